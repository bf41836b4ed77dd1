/* rows.h - rows of a table out of the commands. */
#ifndef ORW_CLI_ROWS_H
#define ORW_CLI_ROWS_H

#include "images.h"

/* orw export --rows: those of a samples file or of table:FILE, which `settings` say how to read. `to` "-": printed. */
orw_status orw_cli_rows_export(const char *from, const char *to, const orw_cli_texts *settings, bool decimal_comma);

#endif
