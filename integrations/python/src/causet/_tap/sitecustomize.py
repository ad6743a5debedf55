"""Starts the recorder, then runs the `sitecustomize` that this file hides.

Every interpreter that the command starts reads this file, so its syntax must be valid in Python 2 too.
"""

import os
import sys

if sys.version_info >= (3, 9) and os.environ.get("CAUSET_RECORDER_DIR"):
    __import__("_causet_tap.startup")

_folder = os.path.dirname(os.path.abspath(__file__))
# The package finds its modules without this entry, and the project sees the path that it would have had.
sys.path[:] = [entry for entry in sys.path if os.path.abspath(entry) != _folder]

# After the comprehension, whose frame would make coverage.py measure this file anew.
if "_causet_tap.startup" in sys.modules:
    sys.modules["_causet_tap.startup"].start()

# Python 2 clears the globals of a module that has no references.
_this_module = sys.modules.pop("sitecustomize")
# If there is no other one, `site` gets the ImportError that it expects, and ignores it.
__import__("sitecustomize")
