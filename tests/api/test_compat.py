"""Checks that everything that exists only for released programs is in a `src/compat/`, and that nothing else uses it.

Rust doesn't warn about a deprecated `pub use`, and a frozen type isn't deprecated, so the compiler can't check this.
"""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
COMMENT_OR_LITERAL = re.compile(r"""//.*|r(#+)"(?s:.*?)"\1|'\\?"'|"(?s:\\.|[^"\\])*\"""")
REEXPORT = re.compile(r"(?:#\[allow\(deprecated\)\]\s*)?pub use (?:crate::)?compat::(?:\w+::)*([^;]+);")
# A field can't be declared apart from its struct, so it may stay, with its type and its initial value.
DEPRECATED_FIELD = re.compile(r"#\[deprecated.*\s*(?:#\[.*\s*)*pub (\w+):.*")
RULES = {
    "move the deprecated item to src/compat/": re.compile(r"#\[deprecated"),
    "move the alias to src/compat/": re.compile(r"pub use (?!kvorum_\w+ as)[^;]* as (?!_\b)\w+"),
    "only `pub use` may name compat": re.compile(r"\bcompat::"),
    # These methods describe a design in the older format's settings, which omit its parts.
    "read the graph, or `design.store()`": re.compile(r"\bdesign\s*\.(?:setting|number|is_ranged|architecture)\("),
    # An attribute with a `reason` is for a third-party item.
    "use the new name instead of allowing the old one": re.compile(r"(?:allow|expect)\(deprecated\)"),
}
# The only living code that may name an older format: where it opens an old file, or passes on an old request.
ENTRIES = {
    "lessons/design/scenarios/src/design/mod.rs": "use crate::compat::OlderFormat;",
    "lessons/design/board/src/convert.rs": "use crate::compat::OlderFile;",
    "lessons/design/board/src/request.rs": "crate::compat::handle_older_request",
    # Interviews that began under earlier rules keep their checked scores.
    "lessons/interviewer/src/score.rs": "use crate::compat::checked_scores;",
    # A journal stores a question's text, which an earlier release may have worded differently.
    "lessons/interviewer/src/deep_dive.rs": "use crate::compat::wording::current_wording;",
    "lessons/interviewer/src/probe.rs": "use super::compat::wording::{current_wording, retired_strong_answer};",
    # Another book's load labs are written in that format. Kvorum's own lessons have none.
    "book/src/load_lab.rs": "use kvorum_load_model::SystemDesign;",
}


def living_code(text: str) -> str:
    """Removes tests, comments, strings and deprecated fields."""
    code = COMMENT_OR_LITERAL.sub("", text.split("#[cfg(test)]\nmod tests {", maxsplit=1)[0])
    for field in DEPRECATED_FIELD.findall(code):
        code = re.sub(rf"\n +{field}: .*", "", code)
    return DEPRECATED_FIELD.sub("", code)


def module_path(file: str) -> list[str]:
    """Returns a crate's folder, followed by the modules that lead to a file."""
    crate, rest = file.removesuffix(".rs").split("/src/", 1)
    return [crate, *(part for part in rest.split("/") if part not in ("lib", "mod"))]


def used_names(file: str, code: str, crates: dict[str, str]) -> Iterator[tuple[str, str]]:
    """Yields each name that the code uses, after the module or the crate's folder that it comes from.

    A module's name ends with `::`, because a function can have the same name.
    """
    path = module_path(file)
    roots = crates | {"crate": path[0], "self": path[-1], "super": path[-2:][0]}
    for module, name, group in re.findall(r"\b(\w+)::(?=([a-z]\w*::|\w+)|\{([^}]*))", code):
        for member in re.findall(r"(?:^|,)\s*([a-z]\w*::|\w+)", name or group):
            yield roots.get(module, module), member
    # A bare lowercase name can also be a variable, so only types and constants count.
    for name in re.findall(r"(?<![\w:])[A-Z]\w+", code):
        yield path[-1], name


def is_local_item(file: str, module: str, name: str, living: dict[str, str]) -> bool:
    """Returns whether a file or its child is `module` and declares `name`. An unrelated module can share that name."""
    path = module_path(file)
    declaration = re.compile(rf"\b(struct|enum) {name}\b|\benum \w+ \{{[^}}]*\n    {name},")
    return any(
        declaration.search(code)
        for other, code in living.items()
        if module_path(other) == (path if path[-1] == module else [*path, module])
    )


def violations(files: dict[str, str], crates: dict[str, str]) -> list[str]:
    """Describes each broken rule. `files` maps paths to Rust source, and `crates` maps library names to folders."""
    living = {file: living_code(text) for file, text in files.items() if "/src/compat/" not in file}
    old_names = {
        (module_path(file)[-1], spelling): module_path(file)[0]
        for file, code in living.items()
        for names in REEXPORT.findall(code)
        for name in re.findall(r"\w+", names)
        for spelling in (name, f"{name}::")
        if spelling == name or f"{module_path(file)[0]}/src/compat/{name}.rs" in files
    }
    found = []
    for file, whole in living.items():
        code = REEXPORT.sub("", whole)
        found += [f"{file}: {advice}" for advice, pattern in RULES.items() if pattern.search(code)]
        # The `kvorum` and `kvorum_lessons` crates re-export the crates in their folders.
        visible = (module_path(file)[0], *(crates[it] for it in re.findall(r"\b(kvorum\w*)::", code) if it in crates))
        used = {it for it in used_names(file, code, crates) if old_names.get(it, "").startswith(visible)}
        used = {it for it in used if not is_local_item(file, *it, living)}
        found += [f"{file}: {module}::{name} is only for released programs" for module, name in sorted(used)]
    return found


def read_files(pattern: str) -> dict[str, str]:
    """Returns the text of the matching files that git doesn't ignore, by path."""
    command = ["git", "ls-files", "--cached", "--others", "--exclude-standard", pattern]
    names = subprocess.check_output(command, cwd=ROOT, text=True).splitlines()
    return {name: (ROOT / name).read_text(encoding="utf-8") for name in names if (ROOT / name).exists()}


def test_living_code_does_not_use_compat() -> None:
    crates = {
        found[1].replace("-", "_"): file.removesuffix("/Cargo.toml")
        for file, text in read_files("*/Cargo.toml").items()
        if (found := re.search(r'^name = "(.*)"', text, re.MULTILINE))
    }
    files = read_files("*/src/*.rs")
    assert "cli/src/compat/mod.rs" in files
    for file, entry in ENTRIES.items():
        assert files[file].count(entry) == 1, f"{file} must have `{entry}` once; update ENTRIES"
        files[file] = files[file].replace(entry, "")
    found = violations(files, crates)
    assert not found, "\n".join(found)


@pytest.mark.parametrize(
    ("file", "code", "is_allowed"),
    [
        ("a/src/x.rs", "#[deprecated]\npub fn old() {}", False),
        ("a/src/x.rs", "pub use new as older;", False),
        ("a/src/x.rs", "use crate::compat::aliases::Old;", False),
        ("a/src/x.rs", "#[allow(deprecated)]\nfn f() { it.old() }", False),
        ("a/src/x.rs", "use crate::ring::{New, Old};", False),
        ("a/src/x.rs", "fn f() { design.setting(name) }", False),
        ("a/src/ring/x.rs", "fn f() { super::old() }", False),
        ("b/src/x.rs", "fn f() { kvorum_a::former() }", False),
        ("a/src/x/ring.rs", "use crate::ring::Old;", False),
        ("a/src/x/ring.rs", "pub struct Old;", True),
        ("a/src/x.rs", "use crate::ring::New; // not ring::Old", True),
        ("a/src/x.rs", "pub struct A {\n    #[deprecated]\n    pub b: u8,\n}", True),
        ("a/src/compat/x.rs", "#[deprecated]\npub use crate::ring::Old as Older;", True),
    ],
)
def test_each_rule_is_enforced(file: str, code: str, is_allowed: bool) -> None:
    files = {
        "a/src/lib.rs": "pub use crate::compat::aliases::former;",
        "a/src/ring/mod.rs": "#[allow(deprecated)]\npub use crate::compat::aliases::{Old, old};",
        file: code,
    }
    assert len(violations(files, {"kvorum_a": "a"})) == (0 if is_allowed else 1)
