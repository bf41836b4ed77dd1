#!/bin/bash
# figures.sbatch PROFILE|FILE.conf OUT - verdicts, figures and the report of everything in OUT. jobs/submit.sh submits it.
set -euo pipefail
. "${ORW_TREE:-}jobs/common.sh"
export BUILD
case $1 in *.conf) option=--conf ;; *) option=--profile ;; esac
status=0
attend USR1 "${tree:-./}reproduce.sh" figures $option "$1" --out "$2" || status=$?
[ $status -ne 75 ] || go_on_later
exit $status
