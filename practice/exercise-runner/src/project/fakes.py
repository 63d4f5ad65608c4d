"""The fakes that the checks of exercise NUMBER use, which are in adapter.py. Kvorum keeps this folder up to date."""

import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent.parent))

from kvorum_testing import Solution  # noqa: E402


def with_fakes() -> Solution:
    """Returns your solution. A call on it goes to the function of the same name in adapter.py, if there is one."""
    return Solution("NUMBER", HERE.parent / "FILE", "CLASS", HERE / "adapter.py")
