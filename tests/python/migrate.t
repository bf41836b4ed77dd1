#!/bin/sh
# migrate.t - orw.tune recognises the function that release 0.4.0 pickled into a folder, so its scores are kept.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
has_python orw cloudpickle || skip_all "the Python package is not installed: scripts/dev/python.sh does that"
echo 'SCALE = 2' > physics.py
cat > study.py << 'END'
import hashlib, sys
from pathlib import Path
import cloudpickle, physics
from orw.migrate import is_function_of_0_4, remove_pickles

function, stored = lambda table: physics.SCALE * table.x, Path("pickled_reward.py")
if not stored.exists():
    stored.write_text('"""Written by orw.tune: the function that it was given, pickled."""\n'
                      f"# The modules that it may import have the digest {hashlib.sha256(Path('physics.py').read_bytes()).hexdigest()}.\n"
                      f"function = pickle.loads({cloudpickle.dumps(function)!r})\n")
if sys.argv[1:]:
    remove_pickles(Path())
print(is_function_of_0_4(Path(), function), is_function_of_0_4(Path(), lambda table: table.y), stored.exists())
END
study() { PYTHONPATH="$ORW_ROOT/python" python3 -B study.py "$@"; }

is "$(study)" "True False True" "the same function is recognised, and no other"
echo 'SCALE = 3' > physics.py
is "$(study)" "False False True" "nor is it after an edit of its module"
is "$(study remove)" "False False False" "the pickle, which may hold secrets, is removed"
done_testing
