"""The language in which each area describes its commands.

A form is a command in which placeholders stand for random words, and each part in square brackets can be left out.
`K` is a key. Most keys start with a letter that tells their usual type: s for string, h for hash, l for list,
e for set, z for sorted set and x for stream.
"""

import random
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

Command = list[str]
KEY_LETTERS = "shlezx"

COMMON_WORDS: dict[str, Sequence[object]] = {
    "M": ["a", "b", "c", "ab", "", "7", "\xff\r\n"],
    "V": ["milk", "", "0", "12", "-3", "1.5", "007", " 1", "a\0b"],
    "I": [0, 0, 1, 1, 2, 3, 9, -1, -1, -2, -9, "x", "+1"],
    "HUGE": [2**63 - 1, -(2**63), 2**63, 1, -1],
    "PATTERN": ["*", "a*", "?", "*[12]", "[^s]*", "[a-h]*", "\\s*", "*s*1", "[b-a]", "[a"],
}


@dataclass(frozen=True)
class Area:
    # Forms separated by semicolons, under the letters of the keys that they mostly use.
    forms: Mapping[str, str]
    # The words for each placeholder, in addition to COMMON_WORDS.
    words: Mapping[str, Sequence[object]] = field(default_factory=dict)
    # Removes from a reply what Redis doesn't promise or the docs list as different. It never sees an error.
    comparable: Callable[[Command, Any], Any] = lambda _, reply: reply
    # The commands whose arguments must not be cut short, because their effect would then be random.
    never_cut: frozenset[str] = frozenset()
    # Functions that each return some commands that forms can't express.
    generators: Sequence[Callable[[random.Random], list[Command]]] = ()

    def all_forms(self) -> list[tuple[str, str]]:
        return [(letters, form.strip()) for letters, forms in self.forms.items() for form in forms.split(";")]

    def draw(self, rng: random.Random, letters: str, form: str) -> Command:
        def word(part: str) -> str:
            if part == "K":
                return rng.choice(letters if rng.random() < 0.95 else KEY_LETTERS) + rng.choice("123")
            return str(rng.choice(self.words.get(part) or COMMON_WORDS.get(part) or [part]))

        command = [word(part) for part in re.sub(r"\[(.*?)]", lambda found: rng.choice(["", found[1]]), form).split()]
        if rng.random() < 0.03 and command[0] not in self.never_cut:
            return rng.choice([command[: rng.randint(1, len(command))], [*command, "x"]])
        return command
