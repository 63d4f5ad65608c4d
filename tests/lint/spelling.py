"""Checks the course's Markdown for typos and British spellings, without compiling anything."""

import json
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FILES = ["book/text/*.md", "designs/*.md", "lessons/*.md", "practice/*.md"]
NOT_PROSE = [
    r"(?ms)^ *```.*?^ *```",
    r"`[^`\n]*`",
    r"(?m)^(\{\{#|    ).*",
    # A cited title keeps its original spelling.
    r"(?s)\n## Sources\n.*",
    # Identifiers such as RocksDB, n3 and X_MAX.
    r"\w+[A-Z]\w*|\w*[0-9_]\w*",
]


def main() -> int:
    allowed = tomllib.loads((ROOT / "quizzes/spelling.toml").read_text(encoding="utf-8"))["allow"]
    settings = [
        "[default]",
        'locale = "en-us"',
        "check-filename = false",
        f"extend-ignore-re = {json.dumps(NOT_PROSE)}",
    ]
    settings += [f'extend-words.{word} = "{word}"' for word in allowed]
    command = ["git", "ls-files", "--cached", "--others", "--exclude-standard", "--error-unmatch", *FILES]
    files = subprocess.check_output(command, cwd=ROOT, text=True).splitlines()
    with tempfile.TemporaryDirectory() as folder:
        config = Path(folder, "typos.toml")
        config.write_text("\n".join(settings), encoding="utf-8")
        typos = Path(sys.executable).with_name("typos")
        code = subprocess.call([typos, "--isolated", "--format=brief", "--config", config, *files], cwd=ROOT)
    if code != 0:
        print("Correct these words, or add the ones that are right to quizzes/spelling.toml.")
    return code


if __name__ == "__main__":
    sys.exit(main())
