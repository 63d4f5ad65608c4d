"""Runs a command, and on Linux also waits for the orphans that end before it does: adopt.py COMMAND ...

Chromium exits without waiting for its renderers. Their processor time counts toward a stage only if one of the stage's
processes waits for them.
"""

import ctypes
import os
import signal
import subprocess
import sys

PR_SET_CHILD_SUBREAPER = 36


def main(command: list[str]) -> int:
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, ctypes.c_ulong(1))
    child = subprocess.Popen(command)
    # The command gets Ctrl-C too, and needs time to stop its servers.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    while True:
        pid, status = os.wait()
        if pid == child.pid:
            child.returncode = os.waitstatus_to_exitcode(status)
            return 0 if status == 0 else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
