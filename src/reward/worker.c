/* worker.c - a program of the user's that scores samples: its words, the protocol (docs/rewards.md), its failures. */
#include "worker.h"

#include <endian.h>
#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/home.h"
#include "base/local.h"

enum { PROTOCOL = 1, HEADER = 40 };
static const double to_start = 300; /* seconds, at least, that loading may take where it has a limit of its own */

/* ---------------------------------------------------------------- words ----------------------------------------- */

int orw_cut_words(char *text, char *words[ORW_WORKER_WORDS + 1]) {
    int count = 0;
    char *to = text;
    for (const char *at = text; *at;) {
        while (*at == ' ' || *at == '\t') at++;
        if (!*at) break;
        if (count == ORW_WORKER_WORDS) return -1;
        words[count++] = to;
        for (char quote = 0; *at && (quote || (*at != ' ' && *at != '\t')); at++) {
            if (quote ? *at == quote : *at == '\'' || *at == '"')
                quote = quote ? 0 : *at;
            else
                *to++ = *at;
        }
        if (*at) at++;
        *to++ = '\0'; /* never beyond what has been read: a blank or the end stood there */
    }
    words[count] = NULL;
    return count;
}

/* 0: it can be started; else why not, as an errno. */
static int is_executable(const char *path) {
    struct stat about;
    if (stat(path, &about) != 0) return errno;
    if (S_ISDIR(about.st_mode)) return EISDIR;
    return access(path, X_OK) == 0 ? 0 : errno;
}

/* A word without a slash is looked for in $PATH, as a shell would. */
static orw_status find_program(orw_worker *me, const char *origin) {
    const char *word = me->words[0], *from = getenv("PATH");
    int why = ENOENT;
    if (strchr(word, '/') || !from || !*from) {
        snprintf(me->program, sizeof me->program, "%s", word);
        why = is_executable(word);
    }
    for (; why && from && !strchr(word, '/') && *from; from += strcspn(from, ":"), from += *from == ':') {
        const int length = (int)strcspn(from, ":");
        snprintf(me->program, sizeof me->program, "%.*s%s%s", length, from, length ? "/" : "", word);
        why = is_executable(me->program);
    }
    me->words[0] = me->program;
    if (!why) return ORW_OK;
    const bool beside = !strchr(word, '/') && access(word, F_OK) == 0;
    return orw_error(ORW_ERR_INPUT, "%s: '%s': %s; expected an executable program%s%s%s", origin, word, strerror(why),
                     why == EACCES ? " (chmod +x)" : "", beside ? ", or ./" : "", beside ? word : "");
}

orw_status orw_worker_take_words(orw_worker *me, const char *origin, const char *line) {
    snprintf(me->text, sizeof me->text, "%s", line);
    const int count = orw_cut_words(me->text, me->words);
    if (count < 1 || !*me->words[0])
        return orw_error(ORW_ERR_INPUT, "%s: expected a program and at most %d words behind it", origin,
                         ORW_WORKER_WORDS - 1);
    for (int w = 0; w < count; w++) me->words[w] = (char *)orw_home_expand(me->words[w]);
    return find_program(me, origin);
}

/* ---------------------------------------------------------------- the state ------------------------------------- */

static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, double *reward);

const orw_worker *orw_worker_of(const orw_reward *reward) {
    return reward->score_double == score ? reward->state : NULL;
}

orw_status orw_worker_open(orw_reward *self, const orw_reward_host *host, const char *argument) {
    orw_worker *me = self->state = calloc(1, sizeof *me);
    if (!me) return orw_error(ORW_ERR_SYSTEM, "no memory for a reward");
    self->score_double = score;
    me->host = host;
    me->timeout = orw_config_real(host->config, "reward.timeout");
    me->piece = orw_piece_asked(host->config);
    me->tolerant = orw_on_nan_is(host->config, "worst");
    snprintf(me->name, sizeof me->name, "%s:%s", self->name, argument);
    ORW_CALL(orw_reward_column_names(host, &me->columns));
    me->command = (orw_child_command){.name = me->name, .words = me->words, .columns = me->columns};
    return ORW_OK;
}

void orw_worker_watch(orw_worker *me, const char *path) {
    me->file[me->watched] = path;
    me->trace[me->watched++] = orw_trace_of(path);
}

orw_status orw_worker_identify(orw_reward *self, const char *const *files) {
    const orw_worker *me = self->state;
    char digest[ORW_SHA256_TEXT];
    ORW_CALL(orw_reward_digest_files(me->host, files, self->identity));
    if (!me->tolerant) return ORW_OK;
    const char *both = ORW_FORMAT("%s %.9g", self->identity, me->timeout);
    ORW_CALL(orw_sha256_bytes(both, strlen(both), digest));
    snprintf(self->identity, sizeof self->identity, "%.32s", digest);
    return ORW_OK;
}

void orw_worker_close(orw_reward *self) {
    orw_worker *me = self->state;
    if (!me) return;
    orw_child_end(&me->child);
    free(me->columns);
    free(me->own);
    free(me);
    self->state = NULL;
}

/* ---------------------------------------------------------------- the protocol ---------------------------------- */

static uint8_t *put(uint8_t *to, uint32_t value) {
    value = htole32(value);
    memcpy(to, &value, sizeof value);
    return to + sizeof value;
}

static uint8_t *put_float(uint8_t *to, float value) {
    uint32_t bits;
    memcpy(&bits, &value, sizeof bits);
    return put(to, bits);
}

/* Captions follow each other with a newline between them. Returns their bytes. */
static uint32_t join_captions(char *texts, int count) {
    char *at = texts;
    for (int i = 0; texts && i < count; i++) {
        at += strlen(at);
        if (i + 1 < count) *at++ = '\n';
    }
    return texts ? (uint32_t)(at - texts) : 0;
}

static orw_status make_request(const orw_worker *me, const orw_scored *samples, uint8_t **request, size_t *bytes) {
    const orw_reward_host *host = me->host;
    const size_t count = (size_t)samples->count;
    const size_t numbers = count * (size_t)host->height * (size_t)host->width * (size_t)host->channels;
    char *captions = NULL;
    orw_status status = orw_reward_captions(host, samples, &captions);
    const uint32_t letters = status == ORW_OK ? join_captions(captions, samples->count) : 0;
    *bytes = HEADER + 8 * count + letters + 4 * numbers;
    uint8_t *to = *request = status == ORW_OK ? malloc(*bytes) : NULL;
    if (to) {
        memcpy(to, "ORWR", 4);
        to = put(put(to + 4, PROTOCOL), HEADER);
        to = put(put(to, (uint32_t)count), (uint32_t)host->height);
        to = put(put(to, (uint32_t)host->width), (uint32_t)host->channels);
        to = put(put_float(put_float(to, -1), 1), letters);
        for (size_t i = 0; i < count; i++) {
            const uint64_t index = (uint64_t)samples->first + i;
            to = put(put(to, (uint32_t)index), (uint32_t)(index >> 32));
        }
        if (letters) memcpy(to, captions, letters);
        to += letters;
        for (size_t k = 0; k < numbers; k++) to = put_float(to, samples->x[k]);
    } else if (status == ORW_OK)
        status = orw_error(ORW_ERR_SYSTEM, "%s: no memory for %zu samples", me->name, count);
    free(captions);
    return status;
}

/* ---------------------------------------------------------------- asking ---------------------------------------- */

/* After its first answer the program has read what it is; later it may be edited. */
static orw_status check_files(const orw_worker *me) {
    for (int f = 0; f < me->watched; f++) ORW_CALL(orw_trace_check(me->name, me->file[f], me->trace[f]));
    return ORW_OK;
}

static orw_status start(orw_worker *me) {
    const double seconds = fmax(me->timeout, to_start);
    me->used = false;
    me->deaf = orw_signals_asked();
    ORW_CALL(orw_child_start(&me->command, &me->child));
    if (!me->preamble && me->tolerant) orw_child_allow_start(me->child, seconds);
    if (!me->preamble) return ORW_OK;
    ORW_CALL(orw_child_ask(me->child, me->preamble, strlen(me->preamble), 0, NULL, seconds));
    return check_files(me);
}

/* *why is set where it fails. */
static orw_status ask_once(orw_worker *me, const orw_scored *samples, double *reward, orw_child_failure *why) {
    ORW_LOCAL(orw_free) uint8_t *request = NULL;
    size_t bytes = 0;
    *why = ORW_CHILD_BROKEN;
    ORW_CALL(make_request(me, samples, &request, &bytes));
    if (!me->child) ORW_CALL(start(me));
    const bool first = !me->used;
    me->used = true;
    const orw_status status = orw_child_ask(me->child, request, bytes, samples->count, reward, me->timeout);
    if (status == ORW_OK) return first && !me->preamble ? check_files(me) : ORW_OK;
    *why = orw_child_why(me->child);
    return status;
}

/* Asks again where the failure may not be the samples' own. */
static orw_status ask(orw_worker *me, const orw_scored *samples, double *reward, orw_child_failure *why) {
    /* One that has outlived a stop signal would lose its simulators to the next, and their samples their scores. */
    if (me->tolerant && orw_signals_asked() && !me->deaf) orw_child_end(&me->child);
    const bool worn = me->child && me->used, signalled = orw_signals_asked();
    orw_status status = ask_once(me, samples, reward, why);
    /* Batch systems send SIGUSR1, then SIGTERM, to every process of a job; the round still needs its rewards. */
    for (int again = 0; again < 2 && orw_child_interrupted(me->child); again++) {
        orw_log("%s; it is started again", orw_error_text());
        orw_child_end(&me->child);
        status = ask_once(me, samples, reward, why);
    }
    if (!me->tolerant || (status != ORW_OK && *why == ORW_CHILD_BROKEN)) return status;
    /* It may have ended for a leak of earlier samples, which differ from rank to rank; or it has outlived such a
     * signal, but not the simulator that it was waiting for. */
    const bool ended = status != ORW_OK && *why == ORW_CHILD_ENDED;
    const bool hit = signalled != orw_signals_asked();
    if (!(ended && worn) && !hit) return status;
    if (hit || *why != ORW_CHILD_RAISED) orw_child_end(&me->child);
    return ask_once(me, samples, reward, why);
}

static orw_scored part_of(const orw_reward_host *host, const orw_scored *samples, int first, int count) {
    const size_t D = (size_t)host->height * (size_t)host->width * (size_t)host->channels;
    return (orw_scored){count, samples->first + first, samples->x + (size_t)first * D,
                        samples->conditions ? samples->conditions + (size_t)first * (size_t)host->condition_width
                                            : NULL};
}

/* Where a piece fails, each of its samples is tried alone: only those that fail then go without a score. */
static orw_status score_piece(orw_worker *me, const orw_scored *samples, double *reward) {
    orw_child_failure why;
    const orw_status status = ask(me, samples, reward, &why);
    me->late = status != ORW_OK && why == ORW_CHILD_LATE;
    if (status == ORW_OK || why == ORW_CHILD_BROKEN || !me->tolerant) return status;
    if (why != ORW_CHILD_RAISED) orw_child_end(&me->child);
    if (why != ORW_CHILD_RAISED && !(me->told & 1U << why)) /* not orw_warn, which only rank 0 hears */
        fprintf(stderr, "warning: %s; a sample that does this alone gets no score\n", orw_error_text());
    me->told |= 1U << why;
    reward[0] = NAN;
    for (int i = 0; i < samples->count && samples->count > 1; i++) {
        const orw_scored one = part_of(me->host, samples, i, 1);
        ORW_CALL(score_piece(me, &one, reward + i));
    }
    return ORW_OK;
}

static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, double *reward) {
    orw_worker *me = self->state;
    const int size = me->piece ? me->piece : samples->count;
    (void)tape;
    for (int i = 0; i < samples->count; i += size) {
        const orw_scored piece = part_of(me->host, samples, i, samples->count - i < size ? samples->count - i : size);
        ORW_CALL(score_piece(me, &piece, reward + i));
    }
    return ORW_OK;
}
