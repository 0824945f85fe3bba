"""Starts Python nodes in virtual time, each as a fork of this process, which has the standard library loaded.

Arguments: the harness's socket, then the user's script (or -m and a module) and its arguments.
Each line of input is `start ID SETTINGS`, with JSON, or `kill ID`.
At the end of the input, all nodes are killed.
"""

import sys

if sys.version_info < (3, 9):
    sys.exit("it needs Python 3.9 or later, and this is %d.%d" % sys.version_info[:2])

# The adapter's folder may be read-only, or under version control.
writes_no_bytecode, sys.dont_write_bytecode = sys.dont_write_bytecode, True
from quorate_lockstep.server import serve  # noqa: E402

sys.dont_write_bytecode = writes_no_bytecode
serve(sys.argv[1], sys.argv[2:])
