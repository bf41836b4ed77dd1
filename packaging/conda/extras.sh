#!/bin/sh
# extras.sh FROM TO - does nothing. Installation scripts written for versions up to 0.3.0 call it.
echo "extras.sh: nothing to copy: packaging/conda.yml has all that orw needs"
