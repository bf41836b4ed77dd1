/* test_table.c - tables as spreadsheets save them, what is refused, standardisation, and rows that are written. */
#include <math.h>
#include <string.h>

#include "../scratch.h"
#include "../tap.h"
#include "base/local.h"
#include "table/tabular.h"

/* `settings`: KEY=VALUE, with bars between. */
static orw_status open_file(const char *path, const char *settings, orw_dataset **set) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    char copy[200], name[4200];
    ORW_CALL(orw_config_create(&config, (const orw_option *const[]){orw_tabular_options, NULL}));
    snprintf(copy, sizeof copy, "%s", settings);
    for (char *one = strtok(copy, "|"); one; one = strtok(NULL, "|")) ORW_CALL(orw_config_set(config, one));
    snprintf(name, sizeof name, "table:%s", path);
    return orw_tabular_open(name, config, set);
}

static orw_status open_text(const char *text, const char *settings, orw_dataset **set) {
    return open_file(scratch_write("t.csv", text, strlen(text)), settings, set);
}

typedef struct example {
    const char *what, *text, *settings;
} example;

static void test_forms(void) {
    static const float expected[] = {1234.5f, -0.25f, 2, 1e-3f, -7, 3};
    static const example forms[] = {
        {"commas", "a,b c\n1234.5,-0.25\n2,0.001\n-7,3\n", ""},
        {"tabs, no last line end", "a\tb c\n1234.5\t-.25\n2\t1E-03\n-7\t+3", ""},
        {"semicolons and decimal commas", "a;b c\n1234,5;-0,25\n2;0,001\n-7;3\n", ""},
        {"thousands and typeset signs", "a;b c\n1.234,5;−0,25\n2;0,001\n−7;3\n", ""},
        {"quoted thousands", "\"a\",\"b c\"\n\"1,234.5\",-0.25\n2,0.001\n-7,3\n", ""},
        {"quoted decimal commas", "a,b c\n\"1234,5\",\"-0,25\"\n2,\"0,001\"\n-7,3\n", ""},
        {"a byte order mark, CRLF, sep=", "\xef\xbb\xbfsep=;\r\na;b c\r\n1234.5;-0.25\r\n2;0.001\r\n-7;3\r\n", ""},
        {"titles and empty rows", "Designs, 2024;;\n;;\na;b c;\n1234,5;-0,25;\n;;\n2;0,001;\n-7;3;\n;;\n", ""},
        {"percentages", "a,b c\n1234.5,-25%\n2,0.1 %\n-7,300%\n", ""},
        {"percentages alone", "a;b c\n123450%;-25%\n200%;0,1%\n-700%;300%\n", ""},
        {"percentages as names", "5%,50%,95%,a,b c\n1,1,1,1234.5,-0.25\n1,1,1,2,0.001\n1,1,1,-7,3\n",
         "data.drop=5%,50%,95%"},
        {"Windows-1252", "\x80/m\xb3,a,b\240c\n1,1234.5,-0.25\n1,2,0.001\n1,-7,3\n",
         "data.drop=€/m³|data.encoding=windows-1252"},
        {"Windows-1251", "\xe2\xe5\xf1,a,b c\n1,1234.5,-0.25\n1,2,0.001\n1,-7,3\n",
         "data.drop=вес|data.encoding=CP1251"},
        {"UTF-8 whatever the key", "вес,a,b c\n1,1234.5,-0.25\n1,2,0.001\n1,-7,3\n",
         "data.drop=вес|data.encoding=CP1251"},
        {"a wrapped name", "a,\"b\nc\"\n1234.5,-0.25\n2,0.001\n-7,3\n", ""},
        {"the index of pandas", ",a,b c\n0,1234.5,-0.25\n1,2,0.001\n2,-7,3\n", ""},
        {"the header of numpy.savetxt", "# a,b c\n1234.5,-0.25\n2,0.001\n-7,3\n", ""},
        {"joined files", "a,b c\n1234.5,-0.25\na,b c\n2,0.001\n-7,3\n", ""},
        {"a row of units", "a,b c\nmm,kg\n1234.5,-0.25\n2,0.001\n-7,3\n", "data.header=1"},
        {"columns left out", "id,a,b c,note\nw 1,1234.5,-0.25,\nw 2,2,0.001,ok\nw 3,-7,3\n", "data.drop=ID,note"},
        {"names that begin with #", "id,a,b c\n#1,1234.5,-0.25\n#2,2,0.001\n#3,-7,3\n", "data.drop=id"},
        {"COMSOL's text", "% Model:  m.mph\n% Nodes:  3\n% a    b c\n1234.5 -0.25\n2 0.001\n-7 3\n", ""},
        {"COMSOL's CSV", "% Model,m.mph\n% Nodes,3\n% a,b c\n1234.5,-0.25\n2,0.001\n-7,3\n",
         "data.columns=\"% a\",\"b c\""},
        {"MATLAB's comment sign", "% a \"b c\"\n1234.5 -0.25\n2 0.001\n-7 3\n", ""},
        {"MATLAB's comments", "% beams\n% a,b c\n1234.5,-0.25\n2,0.001\n-7,3\n", ""},
        {"names that begin with %", "% C,% Mn,a,b c\n% wt,% wt,m,m\n1,2,1234.5,-0.25\n1,2,2,0.001\n1,2,-7,3\n",
         "data.header=1|data.drop=\"% C\",\"% Mn\""},
        {"R's row names", "\"a\" \"b c\"\n\"w 1\" 1234.5 -0.25\n\"w 2\" 2 0.001\n\"w 3\" -7 3\n", ""},
        {"R's row numbers without quotes", "a\tb c\n1\t1234.5\t-0.25\n2\t2\t0.001\n3\t-7\t3\n", ""},
        {"a report of Fluent", "\"r-file\"\n\"a\" \"b etc..\"\n(\"a\" \"b c\")\n1234.5 -0.25\n2 0.001\n-7 3\n", ""},
        {"LabVIEW",
         "LabVIEW Measurement\t\nSamples\t3\t3\n***End_of_Header***\nX_Value\ta\tb "
         "c\tComment\n0\t1234.5\t-0.25\n0\t2\t0.001\n0\t-7\t3\n",
         "data.drop=X_Value,Comment"},
        {"OpenFOAM's tabs and blanks", "# Force\n#\n# t\ta \"b c\"\n0\t1234.5 -0.25\n0\t2 0.001\n0\t-7 3\n",
         "data.drop=t"},
        {"Origin's units and comments", "a\tb c\nmm\t1\nfirst\tsecond\n1234.5\t-0.25\n2\t0.001\n-7\t3\n",
         "data.header=1"},
        {"a remark below the names", "# a \"b c\"\n# of the second study\n1234.5 -0.25\n2 0.001\n-7 3\n", ""},
        {"units in brackets", "# t [s] a \"b c\"\n0 1234.5 -0.25\n0 2 0.001\n0 -7 3\n", "data.drop=\"t [s]\""},
        {"a last column that no row has", "a,b c,result\n1234.5,-0.25\n2,0.001\n-7,3\n", "data.drop=result"},
        {"the same with blanks behind commas", "a, b c, result\n1234.5, -0.25\n2, 0.001\n-7, 3\n", "data.drop=result"},
        {"the same with a name like a unit", "a,b c,rpm\n1234.5,-0.25\n2,0.001\n-7,3\n", "data.header=1|data.drop=rpm"},
        {"a name without its unit", "\"b c\" a (kN)\n-0.25 1234.5\n0.001 2\n3 -7\n", "data.columns=a,\"b c\""},
        {"a last unit left out", "a \"b c\" [kN]\n1234.5 -0.25\n2 0.001\n-7 3\n", "data.drop=\"[kN]\""},
        {"names like units below a remark",
         "# results of the second engine test\nrpm kW Nm a \"b c\"\n1 1 1 1234.5 -0.25\n1 1 1 2 0.001\n1 1 1 -7 3\n",
         "data.drop=rpm,kW,Nm"},
        {"a standard design", "id,a,b c\nMin,1234.5,-0.25\nStd,2,0.001\nMax,-7,3\n", "data.drop=id"},
        {"designs called min and max", "id,a,b c\nmin,1234.5,-0.25\nmean,2,0.001\nmax,-7,3\n", "data.drop=id"},
        {"columns chosen", "b c,z,a\n-0.25,9,1234.5\n0.001,x,2\n3,,-7\n", "data.columns=a,\"b c\""}};
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
        const bool read = open_text(forms[i].text, forms[i].settings, &set) == ORW_OK;
        const orw_tabular *t = orw_tabular_of(set);
        if (!read) diag("%s", orw_error_text());
        ok(read && set->count == 3 && set->channels == 2 && memcmp(t->rows, expected, sizeof expected) == 0 &&
               strcmp(t->columns->names[0], "a") == 0 && strcmp(t->columns->names[1], "b c") == 0,
           "read: %s", forms[i].what);
    }
}

static void test_refusals(void) {
    static const example bad[] = {
        {"line 3, column 'b': found 'n/a', expected a number", "a,b\n1,2\n3,n/a\n5,6\n", ""},
        {"line 3, column 'a': found an empty cell", "a,b\n1,2\n,4\n5,6\n", ""},
        {"line 3, column 'b': found an empty cell", "a,b\n1,2\n3,\n5,6\n", ""},
        {"line 3, column 'a': found '#N/A'", "a,b\n1,2\n#N/A,#N/A\n5,6\n", ""},
        {"line 2, column 'id': found 'x', expected a number; data.drop", "id,a,b\nx,1,2\ny,3,4\n", ""},
        {"line 2, column 'b': found '1e39', expected a number of float32", "a,b\n1,1e39\n3,4\n", ""},
        {"t.csv:3: is not UTF-8; save it as UTF-8, or name its encoding, as by --set data.encoding=",
         "a,b\n1,2\n3\xb0,4\n", ""},
        {"t.csv:2: is cut, damaged or not CP1252", "a,b\n\x81,2\n", "data.encoding=CP1252"},
        {"t.csv:2: is cut, damaged or not UTF-8", "\xef\xbb\xbf#,b\n\xb0,2\n", "data.encoding=CP1252"},
        {"iconv cannot read ansi", "\xb0,b\n1,2\n", "data.encoding=ansi"},
        {"line 3: found 1 cell, expected 2", "a,b\n1,2\n3\n5,6\n", ""},
        {"line 3: found 3 cells, expected 2", "a,b\n1,2\n3,4,9\n5,6\n", ""},
        {"found '1,234', expected data.decimal", "a;b\n1,234;2\n3;4\n", ""},
        {"found '3.5', expected a decimal comma, as in line 2", "a;b\n1,5;2\n3.5;4\n", ""},
        {"lines 1 and 2 may both name", "a,b\nmm,kg\n1,2\n", ""},
        {"line 2: found a value in column 1", ",a,b\n1.5,1,2\n9.25,3,4\n", ""},
        {"line 4: found 'Total'", "id,a,b\nx,1,2\ny,3,4\nTotal,4,6\n", "data.drop=id"},
        {"line 4: found 'Mean'", "id,a,b\nx,1,2\ny,3,4\nMean,2,3\nStd. dev.,1,1\nMin,1,2\nMax,3,4\n", "data.class=id"},
        {"line 2: found 'count'", ",a,b\ncount,2,2\nmean,2,3\nmin,1,2\nmax,3,4\n0,1,2\n1,3,4\n", ""},
        {"lines 1 and 2 may both name", "# a,b\n# [m],[kN]\n1,2\n", ""},
        {"lines 1 and 3 may both name", "a,b\n\nmm,kg\n1,2\n", ""},
        {"lines 1 and 3 may both name", "a,b\nmm,kg\nleft,right\n1,2\n", ""},
        {"found 3 names, expected 2", "beam width load\n1 2\n3 4\n", "data.columns=width|data.header=1"},
        {"found 4 names, expected 3", "beam width load note\n1 2 ok\n3 4 ok\n", "data.columns=width"},
        {"found 4 names, expected 3", "a,mm,b,c\n1,2,3\n4,5,6\n", "data.columns=a,b"},
        {"found 4 names, expected 3", "a, top,b,c\n1,2,3\n4,5,6\n", "data.columns=a,b"},
        {"found 4 names, expected 3", "f(x,y),b,c\n1,2,3\n4,5,6\n", "data.columns=b"},
        {"found 4 names, expected 3", "%\ta\tb\tc\n1\t2\t3\n4\t5\t6\n", "data.columns=a,b"},
        {"found 'a', expected a column", "a (mm),a (in)\n1,2\n", "data.columns=a"},
        {"line 4: found 'Total'", "id,a,b\nsteel total,1,2\ny,3,4\nTotal,4,6\n", "data.drop=id"},
        {"row names", "\"a\" \"b\"\n5 1 2\n9 3 4\n", ""},
        {"row names", "id,a\n1,2,5\n2,3,5\n", ""},
        {"columns 1 and 2 are both called 'a'", "a,a\n1,2\n", ""},
        {"the nearest one is 'span'", "span,b\n1,2\n", "data.drop=spam"},
        {"no column is left", "a,b\n1,2\n", "data.drop=a,b"},
        {"line 3, column 'k': found an empty cell", "k,a,b\nx,1,2\n,3,4\n", "data.class=k"},
        {"found no row of numbers", "a,b\n", ""},
        {"is empty", "", ""}};
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
        const orw_status status = open_text(bad[i].text, bad[i].settings, &set);
        if (!ok(status == ORW_ERR_INPUT && !set && strstr(orw_error_text(), bad[i].what), "refused: %s", bad[i].what))
            diag("%s", orw_error_text());
    }
}

static void test_standardisation(void) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
    ORW_LOCAL(orw_columns_destroy) orw_columns *again = NULL;
    float z[4], rows[6];
    if (!ok(open_text("a,g,b\n10,9.81,-1\n30,9.81,-2\n", "", &set) == ORW_OK, "a constant column is read")) return;
    const orw_tabular *t = orw_tabular_of(set);
    orw_columns_standardise(t->columns, 2, t->rows, z);
    ok(t->columns->varying == 2 && z[0] == -1 && z[1] == 1 && z[2] == 1 && z[3] == -1,
       "the others get mean 0 and variance 1");
    if (!ok(orw_columns_parse(t->columns->text, &again) == ORW_OK, "columns are read from their text")) return;
    orw_columns_restore(again, 2, (float[]){0.5f, 0, -3, 2}, rows);
    ok(memcmp(rows, (float[]){25, 9.81f, -1.5f, -10, 9.81f, -0.5f}, sizeof rows) == 0,
       "and give the table's units, with the constant");
    orw_columns_destroy(&again);
    ok(orw_columns_parse("{\"names\":[\"a\"],\"mean\":[0],\"scale\":[-1]}", &again) == ORW_ERR_INPUT && !again,
       "a negative scale is refused");
}

static void test_writing(void) {
    static const char text[] = "=A1+1;\"x;\"\"y\";reward;k\n0,1;1e-20;9,81;@b\n16777216;-3,1415927;9,81;a\n";
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *set = NULL;
    ORW_LOCAL(orw_free) char *printed = NULL;
    size_t length;
    if (!ok(open_text(text, "data.class=k", &set) == ORW_OK && set->classes == 2, "a column of classes")) return;
    const orw_tabular *t = orw_tabular_of(set);
    const float classes[] = {set->labels[0], set->labels[1]};
    const double reward[] = {0.5, NAN};
    orw_sheet sheet = {t->columns, 2, t->rows, classes, 1, (const char *[]){"reward"}, (const double *[]){reward}};
    FILE *out = open_memstream(&printed, &length);
    orw_sheet_print(&sheet, ',', '.', out);
    fclose(out);
    if (!ok(strcmp(printed, "'=A1+1,\"x;\"\"y\",reward,k,reward_\n0.1,1e-20,9.81,'@b,0.5\n"
                            "16777216,-3.1415927,9.81,a,nan\n") == 0,
            "formulas stay text, names stay apart, numbers are short"))
        diag("%s", printed);
    sheet.extras = 0;
    for (int i = 0; i < 4; i++) {
        ORW_LOCAL(orw_dataset_destroy) orw_dataset *again = NULL;
        const char *path = scratch(i < 2 ? "out.csv" : "out.tsv");
        ok(orw_sheet_write(&sheet, path, i % 2) == ORW_OK && open_file(path, "data.class=k", &again) == ORW_OK &&
               strcmp(again->digest, set->digest) == 0,
           "%s with decimal %s is read as the same table", i < 2 ? "CSV" : "TSV", i % 2 ? "commas" : "points");
    }
}

int main(void) {
    orw_log_enable(false);
    test_forms();
    test_refusals();
    test_standardisation();
    test_writing();
    return done_testing();
}
