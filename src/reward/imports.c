/* imports.c - finds imports by reading the source, so that nothing is executed and those inside functions count too.
 * Installed packages are left out. Where the source leaves a doubt, a module counts. */
#include "imports.h"

#include <ctype.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/local.h"

typedef struct search {
    orw_dictionary *files;
    orw_dictionary *roots; /* the keys are the folders of the search path */
} search;

static bool is_a(mode_t kind, const char *path) {
    struct stat about;
    return stat(path, &about) == 0 && (about.st_mode & S_IFMT) == kind;
}

/* In place. */
static char *parent_of(char *path) {
    char *slash = strrchr(path, '/');
    if (slash) slash[slash == path] = '\0';
    return path;
}

/* ---------------------------------------------------------------- the search path ------------------------------- */

static orw_status add_root(search *self, const char *folder) {
    ORW_LOCAL(orw_free) char *real = realpath(folder, NULL);
    const bool installed = real && (strstr(real, "-packages") || strstr(real, "/lib-dynload") ||
                                    is_a(S_IFREG, ORW_FORMAT("%s/os.py", real)));
    return real && !installed ? orw_dictionary_set(self->roots, real, "%s", "") : ORW_OK;
}

static orw_status add_roots_of(search *self, const char *variable) {
    for (const char *at = getenv(variable); at && *at; at += strcspn(at, ":"), at += *at == ':')
        ORW_CALL(add_root(self, ORW_FORMAT("%.*s", (int)strcspn(at, ":"), at)));
    return ORW_OK;
}

/* `named` has the texts of a statement on sys.path, joined by slashes. They may start from any of these folders. */
static orw_status add_named_roots(search *self, const char *folder, const char *named) {
    ORW_CALL(add_root(self, *named ? named : "."));
    ORW_CALL(add_root(self, ORW_FORMAT("%s/%s", folder, named)));
    return add_root(self, ORW_FORMAT("%s/../%s", folder, named));
}

/* ---------------------------------------------------------------- modules --------------------------------------- */

static orw_status add_file(search *self, const char *path, const char *name) {
    ORW_LOCAL(orw_free) char *real = is_a(S_IFREG, path) ? realpath(path, NULL) : NULL;
    return real && !orw_dictionary_get(self->files, real) ? orw_dictionary_set(self->files, real, "%s", name) : ORW_OK;
}

/* A module's source, a package's, or an extension module. `name` is a path without an ending. */
static orw_status add_files_of(search *self, const char *root, const char *name) {
    const char *stem = ORW_FORMAT("%s/%s", root, name);
    ORW_CALL(add_file(self, ORW_FORMAT("%s.py", stem), ORW_FORMAT("%s.py", name)));
    ORW_CALL(add_file(self, ORW_FORMAT("%s/__init__.py", stem), ORW_FORMAT("%s/__init__.py", name)));
    ORW_CALL(add_file(self, ORW_FORMAT("%s.so", stem), ORW_FORMAT("%s.so", name)));
    glob_t found = {0};
    orw_status status = ORW_OK;
    glob(ORW_FORMAT("%s.*.so", stem), GLOB_NOESCAPE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc && status == ORW_OK; i++)
        status = add_file(self, found.gl_pathv[i], found.gl_pathv[i] + strlen(root) + 1);
    globfree(&found);
    return status;
}

/* "a.b" runs a, and then b. `package` is a folder in the root, or "". */
static orw_status add_module_in(search *self, const char *root, const char *package, const char *module) {
    char *name = ORW_FORMAT("%s", package);
    for (const char *at = module; *at; at += strcspn(at, "."), at += *at == '.') {
        orw_append(name, ORW_FORMATTED, "%s%.*s", *name ? "/" : "", (int)strcspn(at, "."), at);
        ORW_CALL(add_files_of(self, root, name));
    }
    return ORW_OK;
}

/* `folder` is the importing file's. */
static orw_status add_module(search *self, const char *folder, const char *module) {
    const size_t dots = strspn(module, ".");
    if (dots) {
        char *package = ORW_FORMAT("%s", folder);
        for (size_t up = 1; up < dots; up++) parent_of(package);
        return add_module_in(self, parent_of(ORW_FORMAT("%s", package)), basename(package), module + dots);
    }
    for (int i = 0; i < orw_dictionary_size(self->roots); i++) {
        const char *root, *unused;
        orw_dictionary_at(self->roots, i, &root, &unused);
        ORW_CALL(add_module_in(self, root, "", module));
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- tokens ---------------------------------------- */

typedef enum token { END_OF_FILE, END_OF_STATEMENT, NAME, TEXT } token;

typedef struct scanner {
    const char *source, *at;
    const char *start;     /* of the token */
    int depth;             /* of brackets */
    char word[ORW_OUTPUT]; /* a name with its dots, or the content of a text */
} scanner;

static bool is_in_name(char c) {
    return isalnum((unsigned char)c) || c == '_' || c == '.' || (unsigned char)c > 0x7f;
}

static token read_text(scanner *s) {
    const size_t quotes = s->at[1] == *s->at && s->at[2] == *s->at ? 3 : 1;
    const char *first = s->at + quotes, *end = first;
    while (*end && strncmp(end, s->at, quotes) != 0 && (quotes == 3 || *end != '\n'))
        end += 1 + (*end == '\\' && end[1]);
    snprintf(s->word, sizeof s->word, "%.*s", (int)(end - first), first);
    s->at = *end && *end != '\n' ? end + quotes : end;
    return TEXT;
}

static token next_token(scanner *s) {
    while (*(s->start = s->at)) {
        if (*s->at == '"' || *s->at == '\'') return read_text(s);
        while (is_in_name(*s->at)) s->at++;
        if (s->at > s->start) {
            snprintf(s->word, sizeof s->word, "%.*s", (int)(s->at - s->start), s->start);
            return NAME;
        }
        const char sign = *s->at++;
        if (sign == '#') s->at += strcspn(s->at, "\n");
        if (sign == '\\') s->at += strspn(s->at, "\r\n");
        if (strchr("([{", sign)) s->depth++;
        if (strchr(")]}", sign) && s->depth > 0) s->depth--;
        if ((sign == '\n' || sign == ';') && s->depth == 0) return END_OF_STATEMENT;
    }
    return END_OF_FILE;
}

static bool next_in_statement(scanner *s, token *found) {
    *found = next_token(s);
    return *found == NAME || *found == TEXT;
}

static bool begins_line(const scanner *s) {
    return s->depth == 0 && (s->start == s->source || s->start[-1] == '\n');
}

/* ---------------------------------------------------------------- statements ------------------------------------ */

/* What follows "import". With `from`, each name may be a module of that package. */
static orw_status read_names(search *self, scanner *s, const char *folder, const char *from) {
    const char *dot = *from && from[strlen(from) - 1] != '.' ? "." : "";
    ORW_CALL(add_module(self, folder, from));
    for (token found; next_in_statement(s, &found);) {
        if (strcmp(s->word, "as") == 0)
            next_token(s);
        else
            ORW_CALL(add_module(self, folder, ORW_FORMAT("%s%s%s", from, dot, s->word)));
    }
    return ORW_OK;
}

static orw_status read_folders(search *self, scanner *s, const char *folder) {
    char named[ORW_FORMATTED] = "";
    for (token found; next_in_statement(s, &found);)
        if (found == TEXT) orw_append(named, sizeof named, "%s%s", *named ? "/" : "", s->word);
    return add_named_roots(self, folder, named);
}

static orw_status read_source(search *self, const char *source, const char *folder, bool script) {
    scanner s = {.source = source, .at = source};
    char from[sizeof s.word] = "";
    bool skipped = false; /* the block of `if __name__ == "__main__":` */
    for (token found; (found = next_token(&s)) != END_OF_FILE;) {
        if (found != NAME) *from = '\0';
        if (found == NAME && begins_line(&s)) skipped = !script && strncmp(s.start, "if __name__ ==", 14) == 0;
        if (found != NAME || skipped) continue;
        if (strcmp(s.word, "from") == 0) {
            if (next_token(&s) == NAME) memcpy(from, s.word, sizeof from);
        } else if (strcmp(s.word, "import") == 0) {
            ORW_CALL(read_names(self, &s, folder, from));
            *from = '\0';
        } else if (strncmp(s.word, "sys.path", 8) == 0 || strcmp(s.word, "site.addsitedir") == 0) {
            ORW_CALL(read_folders(self, &s, folder));
        } else if (orw_is_choice("importlib.import_module|import_module|__import__", s.word)) {
            if (next_token(&s) == TEXT) ORW_CALL(add_module(self, folder, s.word));
        }
    }
    return ORW_OK;
}

static orw_status read_file(search *self, const char *path, bool script) {
    ORW_LOCAL(orw_free) void *bytes = NULL;
    size_t count = 0;
    ORW_CALL(orw_read_file(path, &bytes, &count));
    ORW_LOCAL(orw_free) char *source = strndup(count ? bytes : "", count);
    if (!source) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to read it", path);
    const size_t mark = strncmp(source, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
    return read_source(self, source + mark, parent_of(ORW_FORMAT("%s", path)), script);
}

orw_status orw_imports_add(orw_dictionary *files, const char *path, bool script) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *roots = NULL;
    ORW_LOCAL(orw_free) char *real = realpath(path, NULL);
    const int first = orw_dictionary_size(files);
    if (!real) return ORW_OK;
    ORW_CALL(orw_dictionary_create(&roots));
    search self = {files, roots};
    ORW_CALL(add_file(&self, path, basename(path)));
    ORW_CALL(add_root(&self, parent_of(real)));
    ORW_CALL(add_roots_of(&self, "PYTHONPATH"));
    for (int i = first; i < orw_dictionary_size(files); i++) {
        const char *file, *name;
        orw_dictionary_at(files, i, &file, &name);
        const char *ending = strrchr(name, '.');
        if (!ending || strcmp(ending, ".so") != 0) ORW_CALL(read_file(&self, file, script && i == first));
    }
    return ORW_OK;
}
