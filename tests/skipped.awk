# skipped.awk TAP... - lists what the tests have skipped, with the reasons, and counts it. With -v allowed=REGEX, a reason that does not
# match gives status 1.
function tell(how, why) {
    why = substr($0, index(toupper($0), "# SKIP") + 7)
    if (seen[FILENAME, why]++) return
    if (allowed != "" && why !~ allowed) refused = refused FILENAME ": not ok - must not be " how ": " why "\n"
    else print FILENAME ": " how ": " why
}
toupper($0) ~ /^1\.\.0 # SKIP/ { programs++; tell("skipped") }
toupper($0) ~ /^OK [^#]*# SKIP/ { checks++; tell("partly skipped") }
END {
    printf "Skipped: %d of %d test programs, and %d checks in the others.\n%s", programs, ARGC - 1, checks, refused
    exit refused != ""
}
