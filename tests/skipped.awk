# skipped.awk TAP... - lists what the tests have skipped, with the reasons, and counts it.
function reason() { return substr($0, index(toupper($0), "# SKIP") + 7) }
toupper($0) ~ /^1\.\.0 # SKIP/ { programs++; print FILENAME ": skipped: " reason() }
toupper($0) ~ /^OK [^#]*# SKIP/ { checks++; if (!seen[FILENAME, reason()]++) print FILENAME ": partly skipped: " reason() }
END { printf "Skipped: %d of %d test programs, and %d checks in the others.\n", programs, ARGC - 1, checks }
