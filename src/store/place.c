/* place.c - is a result already there, and is it the one that is asked for? */
#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/local.h"
#include "base/redact.h"
#include "identity.h"

static const char *const generations[] = {ORW_CHECKPOINT, ORW_CHECKPOINT_PREVIOUS};
enum { GENERATIONS = sizeof generations / sizeof *generations };

orw_status orw_place_path(const orw_place *place, const char *name, char *path, size_t capacity) {
    if ((size_t)snprintf(path, capacity, "%s/%s", place->directory, name) < capacity) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: the path is too long; expected fewer than %zu characters", place->directory,
                     capacity);
}

/* DIRECTORY/name until the end of the block. A path that is too long is the system's to refuse. */
#define IN(place, name) ORW_FORMAT("%s/%s", (place)->directory, name)

orw_status orw_place_damaged(const orw_place *place, orw_status status) {
    if (status != ORW_ERR_INPUT) return status; /* what a disk cannot read now may be whole */
    return orw_error(status, "%s; put back a copy of the file, or move %s out of the results to have it made again",
                     orw_error_text(), place->directory);
}

/* What lies in a directory; changes nothing. */
typedef struct finding {
    orw_place_state state;
    bool foreign;     /* what is complete there is another identity's */
    bool continues;   /* a limit has cut it short, and is higher now */
    char sources[65]; /* of what is complete and ours, where it was made by other code than ours; else "" */
} finding;

/* `needed`: "KEY = N", the least limit at which a result that ended early can continue, or NULL. A limit of 0 is none.
 */
static bool is_limit_raised(const orw_place *place, const char *needed) {
    char key[64];
    int least;
    if (!needed || sscanf(needed, "%63s = %10d", key, &least) != 2 || !orw_config_has(place->config, key)) return false;
    const int limit = atoi(orw_config_raw(place->config, key));
    return limit == 0 || limit >= least;
}

/* `bound`: "KEY = X", a limit that has cost a result some of its samples, or NULL. */
static bool is_above(const orw_place *place, const char *bound) {
    char key[64];
    double value;
    return bound && sscanf(bound, "%63s = %32lf", key, &value) == 2 && orw_config_has(place->config, key) &&
           atof(orw_config_raw(place->config, key)) > value;
}

/* `path` is a result, or the tables of an interrupted one. */
static bool is_to_redo(const orw_place *place, const char *path) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *found = NULL;
    if (!place->redo || orw_dictionary_create(&found) != ORW_OK || orw_run_file_provenance(path, found) != ORW_OK)
        return false;
    const char *ours = orw_dictionary_get(place->about, "sources"), *theirs = orw_dictionary_get(found, "sources");
    return ours && (!theirs || strcmp(ours, theirs) != 0);
}

/* Is it what the place asks for, and by whose code? One that does not say is older than the digest, so by other code,
 * too. One that cannot be read is refused: it may have cost days. */
static orw_status look_at_result(const orw_place *place, const char *path, finding *what) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *found = NULL;
    ORW_CALL(orw_dictionary_create(&found));
    ORW_CALL(orw_place_damaged(place, orw_run_file_provenance(path, found)));
    const char *ours = orw_dictionary_get(place->about, "sources"), *theirs = orw_dictionary_get(found, "sources");
    what->foreign =
        !orw_place_is_result(place, found) || orw_place_unlisted_difference(place, found) || is_to_redo(place, path);
    if (what->foreign) return ORW_OK;
    what->state = ORW_PLACE_COMPLETE;
    what->continues = place->extend && is_limit_raised(place, orw_dictionary_get(found, "continues_with"));
    what->continues |= is_above(place, orw_dictionary_get(found, "continues_above"));
    if (!theirs) theirs = "unknown";
    if (ours && strcmp(ours, theirs) != 0) snprintf(what->sources, sizeof what->sources, "%s", theirs);
    return ORW_OK;
}

/* What figures are made from must be whole, too. */
static orw_status check_tables(const orw_place *place) {
    static const char *const names[] = {"run.h5", "evaluation.h5"};
    char path[ORW_PATH], kind[ORW_STORE_KIND];
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        ORW_CALL(orw_place_path(place, names[i], path, sizeof path));
        if (orw_file_exists(path)) ORW_CALL(orw_place_damaged(place, orw_store_kind(path, kind)));
    }
    return ORW_OK;
}

static orw_status look(const orw_place *place, const char *final, finding *what) {
    char path[ORW_PATH];
    *what = (finding){.state = ORW_PLACE_EMPTY};
    ORW_CALL(orw_place_path(place, final, path, sizeof path));
    if (orw_file_exists(path)) {
        ORW_CALL(look_at_result(place, path, what));
        return what->foreign ? ORW_OK : check_tables(place);
    }
    for (int i = 0; i < GENERATIONS; i++) {
        ORW_CALL(orw_place_path(place, generations[i], path, sizeof path));
        if (orw_file_exists(path)) what->state = ORW_PLACE_INTERRUPTED;
    }
    if (what->state == ORW_PLACE_INTERRUPTED && is_to_redo(place, IN(place, "run.h5")))
        *what = (finding){.state = ORW_PLACE_EMPTY, .foreign = true};
    return ORW_OK;
}

/* Identity of the newest generation that can be read; caller frees. NULL: none can, and loading it will say why. */
static char *interrupted_identity(const orw_place *place) {
    for (int i = 0; i < GENERATIONS; i++) {
        char *text, *path = IN(place, generations[i]);
        if (orw_file_exists(path) && orw_checkpoint_identity(path, &text) == ORW_OK) return text;
    }
    return NULL;
}

/* Is it what the place asks for, and can go on? `untold`: the answer where no checkpoint can be read. */
static bool goes_on(const orw_place *place, bool untold) {
    ORW_LOCAL(orw_free) char *theirs = interrupted_identity(place);
    return theirs ? orw_place_is(place, theirs) : untold;
}

/* ---------------------------------------------------------------- names beside it ------------------------------- */

static const char mark[] = ".replaced-";

/* The directory without slashes at its end, which a shell's completion leaves there. */
static orw_status stem_of(const orw_place *place, char stem[ORW_PATH]) {
    size_t length = strlen(place->directory);
    while (length > 1 && place->directory[length - 1] == '/') length--;
    const size_t most = ORW_PATH - sizeof mark - 10; /* .replaced-N has room behind it */
    if (length > most)
        return orw_error(ORW_ERR_INPUT, "%s: the path is too long; expected at most %zu characters", place->directory,
                         most);
    memcpy(stem, place->directory, length);
    stem[length] = '\0';
    return ORW_OK;
}

/* DIRECTORY.replaced-N. */
static orw_status path_aside(const orw_place *place, int number, char path[ORW_PATH]) {
    ORW_CALL(stem_of(place, path));
    sprintf(path + strlen(path), "%s%d", mark, number);
    return ORW_OK;
}

/* ---------------------------------------------------------------- more rounds ----------------------------------- */

static const char state_name[] = "state.h5";

/* How long the result of an identity is, by the key `extend`; 0: it has none. */
static int length_of(const orw_place *place, const char *identity) {
    const char *length = place->extend ? orw_identity_value(identity, place->extend, strlen(place->extend)) : NULL;
    return length ? atoi(length) : 0;
}

/* The length of an identity that differs from what is asked for in nothing else, or 0. */
static int length_alone(const orw_place *place, const char *identity) {
    ORW_LOCAL(orw_free) char *text = place->extend && identity ? orw_place_differences(place, identity) : NULL;
    const bool alone = text && orw_choice_of(place->extend, text, strcspn(text, " ")) == 0 && !strstr(text, "; ");
    return alone ? length_of(place, identity) : 0;
}

bool orw_place_extends(const orw_place *place) {
    ORW_LOCAL(orw_free) char *theirs = place->extend ? interrupted_identity(place) : NULL;
    return length_alone(place, theirs) > 0;
}

/* The same file under another name, which costs no room on the disk where the file system has links. */
static orw_status share_file(const char *from, const char *to) {
    ORW_LOCAL(orw_free) void *bytes = NULL;
    size_t count = 0;
    if ((unlink(to) == 0 || errno == ENOENT) && link(from, to) == 0) return ORW_OK;
    ORW_CALL(orw_read_file(from, &bytes, &count));
    return orw_replace_file(to, bytes, count);
}

/* Before the complete result makes room: can its state go on as what is asked for? */
static orw_status check_extension(const orw_place *place) {
    ORW_LOCAL(orw_free) char *theirs = NULL;
    const char *path = IN(place, state_name);
    if (!orw_file_exists(path))
        return orw_error(ORW_ERR_INPUT, "--extend: %s: not there, expected it kept by checkpoint.keep = true", path);
    const bool read = orw_checkpoint_identity(path, &theirs) == ORW_OK;
    ORW_LOCAL(orw_free) char *text = read ? orw_place_differences(place, theirs) : NULL;
    const int had = read ? length_alone(place, theirs) : 0, asked = length_of(place, place->identity);
    if (had == 0)
        return orw_error(ORW_ERR_INPUT, "--extend: %s was made with other settings, expected another %s alone: %s",
                         place->directory, place->extend, text ? text : orw_error_text());
    if (asked >= had) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "--extend: %s has %s = %d, expected more and not %d", place->directory,
                     place->extend, had, asked);
}

/* What the rounds so far have left in a folder, ASIDE/NAME/round-*: the longer run has it, too. */
static orw_status share_rounds(const char *aside, const orw_place *place, const char *name) {
    const char *from = ORW_FORMAT("%s/%s", aside, name), *to = IN(place, name);
    DIR *all = opendir(from);
    orw_status status = all ? orw_make_directories(to) : ORW_OK;
    for (const struct dirent *entry; all && status == ORW_OK && (entry = readdir(all));)
        if (strncmp(entry->d_name, "round-", 6) == 0)
            status = share_file(ORW_FORMAT("%s/%s", from, entry->d_name), ORW_FORMAT("%s/%s", to, entry->d_name));
    if (all) closedir(all);
    return status;
}

/* The state of DIRECTORY.replaced-N as the checkpoint of the directory. If it cannot be, all is as it was before. */
static orw_status bring_state(const orw_place *place, int number) {
    char aside[ORW_PATH];
    ORW_CALL(path_aside(place, number, aside));
    const orw_status status = share_file(ORW_FORMAT("%s/%s", aside, state_name), IN(place, generations[0]));
    if (status != ORW_OK && rmdir(place->directory) == 0 && rename(aside, place->directory) == 0)
        orw_warn("%s: is back where it was", place->directory);
    if (status == ORW_OK &&
        (share_rounds(aside, place, "samples") != ORW_OK || share_rounds(aside, place, "policies") != ORW_OK))
        orw_warn("%s: samples and policies of its first rounds stay in %s: %s", place->directory, aside,
                 orw_error_text());
    const char *calls = ORW_FORMAT("%s/calls.txt", aside); /* loop/limit.c */
    if (status == ORW_OK && orw_file_exists(calls)) return share_file(calls, IN(place, "calls.txt"));
    return status;
}

void orw_place_keep_state(const orw_place *place) {
    if (orw_comm_rank(place->comm) == 0 && share_file(IN(place, generations[0]), IN(place, state_name)) != ORW_OK)
        orw_warn("%s: its state could not be kept: %s", place->directory, orw_error_text());
}

/* ---------------------------------------------------------------- what was moved aside -------------------------- */

/* Number N of an entry NAME.replaced-N; 0: it is none. */
static int number_aside(const char *entry, const char *name) {
    size_t length = strlen(name);
    if (strncmp(entry, name, length) != 0 || strncmp(entry + length, mark, strlen(mark)) != 0) return 0;
    const char *digits = entry + length + strlen(mark);
    size_t count = strspn(digits, "0123456789");
    return count > 0 && count < 10 && !digits[count] ? atoi(digits) : 0;
}

/* Where something that the place asks for was moved to, and how far it had come: complete or else interrupted; *most:
 * the largest number there is. Damaged files are not worth an error here. */
static orw_place_state search_aside(const orw_place *place, const char *final, char found[ORW_PATH], int *most) {
    char parent[ORW_PATH];
    bool complete = false, interrupted = false;
    *most = 0;
    if (stem_of(place, parent) != ORW_OK) return ORW_PLACE_EMPTY;
    char *slash = strrchr(parent, '/');
    const char *name = slash ? slash + 1 : parent;
    if (slash) *slash = '\0';
    DIR *all = opendir(!slash ? "." : *parent ? parent : "/");
    for (const struct dirent *entry; all && (entry = readdir(all));) {
        char path[ORW_PATH];
        orw_place other = *place;
        finding what;
        int number = number_aside(entry->d_name, name);
        if (number > *most) *most = number;
        if (number == 0 || complete || path_aside(place, number, path) != ORW_OK) continue;
        other.directory = path;
        if (look(&other, final, &what) != ORW_OK) continue;
        complete = what.state == ORW_PLACE_COMPLETE;
        if (complete || (!interrupted && what.state == ORW_PLACE_INTERRUPTED && goes_on(&other, false))) {
            interrupted = true;
            memcpy(found, path, sizeof path);
        }
    }
    if (all) closedir(all);
    return complete ? ORW_PLACE_COMPLETE : interrupted ? ORW_PLACE_INTERRUPTED : ORW_PLACE_EMPTY;
}

/* How the result in the directory differs from what is asked for. Caller frees; NULL: it does not say. */
static char *stored_differences(const orw_place *place, const char *final) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *found = NULL;
    const char *path = IN(place, final);
    if (!orw_file_exists(path) || orw_dictionary_create(&found) != ORW_OK) return NULL;
    const char *identity =
        orw_run_file_provenance(path, found) == ORW_OK ? orw_dictionary_get(found, "identity") : NULL;
    if (!identity) return NULL;
    const char *unlisted = orw_place_unlisted_difference(place, found);
    if (unlisted && orw_place_is(place, identity)) return strdup(unlisted);
    ORW_LOCAL(orw_free) char *theirs = orw_redact("identity", identity);
    ORW_LOCAL(orw_free) char *ours = orw_redact("identity", place->identity);
    orw_place redacted = *place;
    redacted.identity = ours;
    return theirs && ours ? orw_place_differences(&redacted, theirs) : NULL;
}

static orw_status move_aside(const orw_place *place, const char *final, int number) {
    ORW_LOCAL(orw_free) char *why = stored_differences(place, final);
    char stem[ORW_PATH], aside[ORW_PATH];
    ORW_CALL(stem_of(place, stem)); /* a link's name with a slash is that of the folder behind it */
    ORW_CALL(path_aside(place, number, aside));
    if (rename(stem, aside) == 0) {
        if (place->extend || place->redo)
            orw_log("%s: the earlier result is kept as %s", place->directory, aside);
        else
            orw_warn("%s was made with other settings: it is now %s%s%s", place->directory, aside,
                     why ? "; it had " : "", why ? why : "");
        return ORW_OK;
    }
    return orw_error(ORW_ERR_INPUT, "%s was made with other settings and cannot be moved aside: %s", place->directory,
                     strerror(errno));
}

/* What was made with these settings before comes back. */
static orw_status bring_back(const orw_place *place, const char *final, const char *from, int number) {
    char stem[ORW_PATH];
    ORW_CALL(stem_of(place, stem));
    if (rmdir(stem) != 0 && errno != ENOENT) ORW_CALL(move_aside(place, final, number));
    if (rename(from, stem) != 0)
        return orw_error(ORW_ERR_SYSTEM, "%s cannot be moved back to %s: %s", from, place->directory, strerror(errno));
    orw_log("%s: made before with these settings, back from %s", place->directory, from);
    return ORW_OK;
}

/* ---------------------------------------------------------------- the decision ---------------------------------- */

/* What the place asks for: does it lie there, or elsewhere? Then `from` says where, else it is "". */
typedef struct decision {
    finding there;
    char from[ORW_PATH];
    int next; /* number of the next thing moved aside */
} decision;

static orw_status decide(const orw_place *place, const char *final, decision *made) {
    *made = (decision){.next = 1};
    ORW_CALL(look(place, final, &made->there));
    if (made->there.continues) made->there.state = ORW_PLACE_INTERRUPTED;
    if (made->there.continues || made->there.state == ORW_PLACE_COMPLETE) return ORW_OK;
    int most;
    const orw_place_state aside = search_aside(place, final, made->from, &most);
    /* Loading will say what cannot be read. What goes on there while the same, of the same parents, lies complete
     * beside it is an extension that was broken off. */
    const bool broken_off = aside == ORW_PLACE_COMPLETE && !place->settings_only;
    const bool stays = made->there.state == ORW_PLACE_INTERRUPTED && !broken_off && goes_on(place, true);
    if (aside == ORW_PLACE_EMPTY || stays) *made->from = '\0';
    made->next = most + 1;
    return ORW_OK;
}

bool orw_place_find(const orw_place *place, const char *final, char path[ORW_PATH]) {
    char aside[ORW_PATH];
    finding what;
    int most;
    const bool here = look(place, final, &what) == ORW_OK && what.state == ORW_PLACE_COMPLETE;
    if (!here && search_aside(place, final, aside, &most) != ORW_PLACE_COMPLETE) return false;
    return snprintf(path, ORW_PATH, "%s/%s", here ? place->directory : aside, final) < ORW_PATH;
}

/* Nothing there, but what was moved aside last can go on as what is asked for: a kill came between. */
static bool was_extending(const orw_place *place, const decision *made) {
    char aside[ORW_PATH];
    orw_place other = *place;
    other.directory = aside;
    return place->extend && made->there.state == ORW_PLACE_EMPTY && !made->there.foreign && made->next > 1 &&
           path_aside(place, made->next - 1, aside) == ORW_OK && check_extension(&other) == ORW_OK;
}

/* Makes an interrupted result of one that ended early. It stays in its folder, since its identity is the same. */
static orw_status reopen(const orw_place *place, const char *final, finding *now) {
    ORW_CALL(share_file(IN(place, state_name), IN(place, generations[0])));
    if (rename(IN(place, final), ORW_FORMAT("%s/earlier-%s", place->directory, final)) != 0)
        return orw_error(ORW_ERR_SYSTEM, "%s: cannot be renamed: %s", IN(place, final), strerror(errno));
    return look(place, final, now);
}

static orw_status prepare(const orw_place *place, const char *final, finding *now) {
    decision made;
    ORW_CALL(decide(place, final, &made));
    *now = made.there;
    if (*made.from) {
        ORW_CALL(bring_back(place, final, made.from, made.next));
        ORW_CALL(look(place, final, now));
    }
    if (now->continues) return reopen(place, final, now);
    if (*made.from) return ORW_OK;
    const bool cut_short = was_extending(place, &made), extends = made.there.foreign && place->extend;
    if (extends) ORW_CALL(check_extension(place));
    if (made.there.foreign) ORW_CALL(move_aside(place, final, made.next));
    ORW_CALL(orw_make_directories(place->directory));
    if (extends || cut_short) ORW_CALL(bring_state(place, made.next - cut_short));
    return look(place, final, now);
}

static orw_status tell_of_code(const orw_place *place, finding *what) {
    ORW_CALL(orw_comm_broadcast(place->comm, what, sizeof *what));
    return *what->sources && place->other_code ? place->other_code(place->context, place, what->sources) : ORW_OK;
}

orw_status orw_place_inspect(const orw_place *place, const char *final, orw_place_state *state) {
    const bool decides = orw_comm_rank(place->comm) == 0;
    if (!place->identity)
        return orw_error(ORW_ERR_INTERNAL, "%s: found no identity, expected that of orw_place_identity",
                         place->directory);
    decision first = {.there = {.state = ORW_PLACE_EMPTY}};
    ORW_CALL(orw_comm_agree(place->comm, decides ? decide(place, final, &first) : ORW_OK));
    ORW_CALL(tell_of_code(place, &first.there));
    *state = first.there.state;
    if (*state == ORW_PLACE_COMPLETE) {
        if (!orw_is_dry_run(place->mode)) /* a kill, or a disk that failed at the very end, may have left them */
            orw_place_remove_checkpoints(place);
        return ORW_OK;
    }
    if (place->claim) ORW_CALL(place->claim(place->context, place, first.there.foreign && !*first.from));
    if (orw_is_dry_run(place->mode)) return ORW_OK;
    /* Until the place was ours alone, another program may have gone on there. */
    finding now = {.state = ORW_PLACE_EMPTY};
    ORW_CALL(orw_comm_agree(place->comm, decides ? prepare(place, final, &now) : ORW_OK));
    ORW_CALL(tell_of_code(place, &now));
    *state = now.state;
    return ORW_OK;
}

/* A checkpoint that loading would refuse: says so before anything is done. */
static orw_status refuse_early(const orw_place *place) {
    ORW_LOCAL(orw_free)
    char *theirs = interrupted_identity(place), *text = orw_place_differences(place, theirs ? theirs : "");
    if (!text) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    return orw_error(ORW_ERR_INPUT,
                     "%s: what was interrupted there belongs to another experiment: its identity "
                     "differs: %s; expected the same settings, another --out, or --allow-change",
                     place->directory, text);
}

/* Do two values, each to its line's end, name the same things? Weights of a sum make no columns. */
static bool name_the_same(const char *one, const char *other) {
    static const char weights[] = "0123456789.*+- ";
    do {
        one += strspn(one, weights);
        other += strspn(other, weights);
        if (*one != *other) return false;
    } while (*one && *one++ != '\n' && *other++);
    return true;
}

/* The tables of what was interrupted go on: what decides their columns cannot change. */
static orw_status refuse_columns(const orw_place *place) {
    const char *const *keys = place->columns;
    ORW_LOCAL(orw_free) char *theirs = interrupted_identity(place);
    for (size_t k = 0; keys && keys[k] && theirs; k++) {
        const char *old = orw_identity_value(theirs, keys[k], strlen(keys[k]));
        const char *now = orw_identity_value(place->identity, keys[k], strlen(keys[k]));
        if (old && now && !name_the_same(old, now))
            return orw_error(ORW_ERR_INPUT,
                             "--allow-change: %s was interrupted with %s = %.*s, which its tables have columns for; "
                             "found %.*s, expected the same or another --out",
                             place->directory, keys[k], (int)strcspn(old, "\n"), old, (int)strcspn(now, "\n"), now);
    }
    return ORW_OK;
}

orw_status orw_place_validate(const orw_place *place, const char *final, bool *interrupted) {
    decision made = {.there = {.state = ORW_PLACE_EMPTY}};
    orw_status status = ORW_OK;
    if (orw_comm_rank(place->comm) == 0) {
        status = decide(place, final, &made);
        *interrupted = made.there.state == ORW_PLACE_INTERRUPTED && !*made.from;
        if (status == ORW_OK && *interrupted && !place->allow_change && !goes_on(place, true) &&
            !orw_place_extends(place))
            status = refuse_early(place);
        if (status == ORW_OK && *interrupted && place->allow_change) status = refuse_columns(place);
        if (status == ORW_OK && made.there.foreign && place->extend && !*made.from) {
            status = check_extension(place);
            *interrupted = true;
        }
    }
    ORW_CALL(orw_comm_agree(place->comm, status));
    return orw_comm_broadcast(place->comm, interrupted, sizeof *interrupted);
}

void orw_place_remove_checkpoints(const orw_place *place) {
    static const char *const names[] = {ORW_CHECKPOINT, ORW_CHECKPOINT_PREVIOUS, ORW_CHECKPOINT ".partial",
                                        ORW_CHECKPOINT ".link"}; /* the last two: of a kill */
    for (int i = 0; i < 4 && orw_comm_rank(place->comm) == 0; i++) unlink(IN(place, names[i]));
}

const char *orw_place_name(const orw_place *place) {
    const char *name = place->directory;
    for (const char *at = name; *at; at++)
        if (*at == '/' && at[1] && at[1] != '/') name = at + 1;
    return name;
}
