"""Lists the public API of a Cargo workspace, from rustdoc's JSON output.

cargo-semver-checks compares one crate at a time and ignores the types in a signature. That isn't enough here, because
the `kvorum` crate consists of re-exports from other crates.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
from collections import defaultdict
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from cargo_build import Library, unstable_environment

Json = Any
# The name of a crate, and the ID of an item in that crate's documentation.
ItemKey = tuple[str, int]

# Programs can't name these traits on stable Rust.
UNSTABLE_TRAITS = {"Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"}


def document(libraries: dict[str, Library]) -> dict[str, Json]:
    """Runs rustdoc on each library, and returns its output by crate name. A warning, such as a broken link, fails."""

    def run_rustdoc(name: str, library: Library) -> Json:
        command = ["rustdoc", str(library.source), f"--crate-name={name}", "--crate-type=lib", *library.arguments]
        command += [
            "-Zunstable-options",
            "--output-format=json",
            "--document-hidden-items",
            "--out-dir=-",
            "-Dwarnings",
        ]
        result = subprocess.run(
            command, env=unstable_environment() | library.environment, stdout=subprocess.PIPE, check=False
        )
        if result.returncode:
            raise SystemExit(f"error: rustdoc failed on {name}; fix the errors above")
        return json.loads(result.stdout)

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        return dict(zip(libraries, pool.map(run_rustdoc, libraries, libraries.values()), strict=True))


class Workspace:
    """The public items of all crates. Each item has one name in the listing, however many paths lead to it."""

    def __init__(self, crates: dict[str, Json], released: set[str]) -> None:
        """Names the items. An item keeps its name from the `released` listing while that path still leads to it."""
        self.crates = crates
        self.definitions = {
            (summary["kind"], *summary["path"]): (name, int(item_id))
            for name, crate in crates.items()
            for item_id, summary in crate["paths"].items()
            if summary["crate_id"] == 0 and item_id in crate["index"]
        }
        self.paths: dict[ItemKey, set[str]] = defaultdict(set)
        for name, crate in crates.items():
            self.visit((name, crate["root"]), name, ())
        old_names = {line.rpartition(" = ")[2] for line in released if line.startswith("use ")}
        self.names = {
            key: min(paths, key=lambda path: (path not in old_names, len(path), path))
            for key, paths in self.paths.items()
        }
        self.names_by_path = {path: self.names[key] for key, paths in self.paths.items() for path in paths}

    def rename_path(self, path: str) -> str:
        """Replaces an alias at the start of a path with its item's name."""
        parent, separator, member = path.rpartition("::")
        return self.names_by_path.get(path) or (parent and self.rename_path(parent)) + separator + member

    def normalize(self, line: str) -> str:
        """Rewrites a released line with this listing's names, because releases can use different names for one item."""
        # The first path of a `use` line must exist exactly as it is written.
        return re.sub(r"(?<!^use )(?<![\w:])\w+(::\w+)+", lambda path: self.rename_path(path[0]), line)

    def item(self, key: ItemKey) -> tuple[str, Json, Json]:
        """Returns an item's kind, the details for that kind, and the whole item."""
        item = self.crates[key[0]]["index"].get(str(key[1]))
        if item is None or item["crate_id"] != 0:
            return "external", None, None
        [(kind, details)] = item["inner"].items()
        return kind, details, item

    def resolve(self, crate: str, item_id: int) -> ItemKey:
        """Follows a reference into the crate that defines the item, and through aliases that only rename a type."""
        key = (crate, item_id)
        if summary := self.crates[crate]["paths"].get(str(item_id)):
            key = self.definitions.get((summary["kind"], *summary["path"]), key)
        kind, details, _ = self.item(key)
        if kind == "type_alias" and (target := details["type"].get("resolved_path")):
            parameters = ", ".join(parameter["name"] for parameter in details["generics"]["params"])
            arguments = (target["args"] or {}).get("angle_bracketed", {}).get("args", [])
            if parameters == ", ".join(
                it.get("lifetime") or it.get("type", {}).get("generic", "?") for it in arguments
            ):
                return self.resolve(key[0], target["id"])
        return key

    def visit(self, key: ItemKey, path: str, parents: tuple[ItemKey, ...]) -> None:
        """Records `path` for an item, or the paths below it for a module."""
        kind, details, item = self.item(key)
        if kind != "module":
            self.paths[key].add(path)
        elif path.endswith("::internal") and {"other": "#[doc(hidden)]"} in item["attrs"]:
            return
        elif key not in parents:
            for name, child in self.exports(key, details):
                self.visit(child, path if name == "*" else f"{path}::{name}", (*parents, key))

    def exports(self, key: ItemKey, module: Json) -> Iterator[tuple[str, ItemKey]]:
        """Yields the names that a module exports, with `*` for a glob."""
        for item_id in module["items"]:
            kind, details, item = self.item((key[0], item_id))
            if kind == "use":
                yield "*" if details["is_glob"] else details["name"], self.resolve(key[0], details["id"])
            elif item and item["name"]:
                yield item["name"], self.resolve(key[0], item_id)

    def render(self, crate: str, node: Json) -> str:
        """Renders a type, a bound or a list of generics, in a form that doesn't depend on IDs or private paths."""
        match node:
            case {"path": path, "id": item_id, "args": arguments}:
                name = self.names.get(self.resolve(crate, item_id), path.rpartition("::")[2])
                return f"{name}<{self.render(crate, arguments)}>".removesuffix("<>")
            case {"borrowed_ref": {"is_mutable": is_mutable, "lifetime": lifetime, "type": target}}:
                prefix = "&'static " if lifetime == "'static" else "&"
                return prefix + ("mut " if is_mutable else "") + self.render(crate, target)
            case {"is_c_variadic": _, "inputs": inputs, "output": output}:
                arguments = ", ".join("self: " * (name == "self") + self.render(crate, it) for name, it in inputs)
                return f"({arguments}) -> {self.render(crate, output) or '()'}"
            case {"kind": {"type": {"is_synthetic": True}}}:
                return ""
            case dict():
                named = {"tuple", "slice", "array", "dyn_trait", "impl_trait", "raw_pointer", "function_pointer"}
                parts = ((key, key if value is True else self.render(crate, value)) for key, value in node.items())
                return " ".join(
                    f"{key}({text})" if key in named else text for key, text in parts if text or key in named
                )
            case list():
                return ", ".join(filter(None, (self.render(crate, it) for it in node)))
        return "" if node in (None, False, "none") else str(node)

    def describe(self, key: ItemKey, name: str) -> Iterator[str]:
        """Yields the lines for one item and its members."""
        crate = key[0]
        kind, details, item = self.item(key)
        if kind == "function":
            qualifiers = "".join(f"{word} " for word in ("async", "unsafe") if details["header"][f"is_{word}"])
            generics = f"<{self.render(crate, details['generics'])}>".removesuffix("<>")
            yield f"{qualifiers}fn {name}{generics}{self.render(crate, details['sig'])}"
            if details["header"]["is_const"]:
                yield f"const fn {name}"
        elif kind == "struct_field":
            yield f"field {name}: {self.render(crate, details)}"
        elif kind in ("constant", "static", "assoc_const", "assoc_type", "type_alias"):
            yield f"{kind} {name}: {self.render(crate, details['type'])}"
        elif kind in ("struct", "enum", "variant"):
            yield f"{kind} {name}<{self.render(crate, details.get('generics'))}>".removesuffix("<>")
            shape, members, is_complete = members_and_shape(kind, details)
            yield from self.describe_members(crate, members, name)
            if is_complete and "non_exhaustive" not in item["attrs"]:
                names = sorted(self.item((crate, it))[2]["name"] for it in members)
                yield f"exhaustive {name}: {shape}({', '.join(names)})"
            yield from self.describe_impls(crate, details.get("impls", []), name)
        elif kind == "trait":
            yield f"trait {name}: {self.render(crate, [details['generics'], details['bounds']])}"
            yield from self.describe_members(crate, details["items"], name)
            yield from self.describe_impls(crate, details["implementations"], name)
            defaults = {"function": "has_body", "assoc_const": "value", "assoc_type": "type"}
            items = (self.item((crate, it)) for it in details["items"])
            required = sorted(member["name"] for sort, inner, member in items if not inner[defaults[sort]])
            yield f"required {name}: {', '.join(required)}"
            if details["is_dyn_compatible"]:
                yield f"dyn {name}"

    def describe_members(self, crate: str, members: list[int], parent: str) -> Iterator[str]:
        """Yields the lines for fields, variants or associated items."""
        for member in members:
            yield from self.describe((crate, member), f"{parent}::{self.item((crate, member))[2]['name']}")

    def describe_impls(self, crate: str, impls: list[int], name: str) -> Iterator[str]:
        """Yields a type's methods, and the traits that it implements, including `Send` and `Sync`."""
        for impl_id in impls:
            _, impl, _ = self.item((crate, impl_id))
            if impl is None or impl["blanket_impl"] or impl["is_negative"]:
                continue
            if impl["trait"] is None:
                yield from self.describe_members(crate, impl["items"], name)
            elif self.mentions_internal_item(crate, [impl["trait"], impl["for"]]):
                continue
            elif (trait := self.render(crate, impl["trait"])) not in UNSTABLE_TRAITS:
                header = f"{trait} for {self.render(crate, impl['for'])}"
                yield f"impl {header}"
                types = [it for it in impl["items"] if self.item((crate, it))[0] == "assoc_type"]
                yield from self.describe_members(crate, types, f"<{header}>")

    def mentions_internal_item(self, crate: str, node: Json) -> bool:
        """Returns whether a type or trait refers to an item of the workspace that has no public path."""
        match node:
            case {"path": _, "id": item_id, "args": arguments}:
                key = self.resolve(crate, item_id)
                is_internal = key not in self.names and self.item(key)[0] != "external"
                return is_internal or self.mentions_internal_item(crate, arguments)
            case dict():
                return self.mentions_internal_item(crate, list(node.values()))
            case list():
                return any(self.mentions_internal_item(crate, it) for it in node)
        return False

    def lines(self) -> Iterator[str]:
        """Yields the whole listing."""
        for key, paths in self.paths.items():
            name, is_external = self.names[key], self.item(key)[0] == "external"
            yield from (f"use {path}" if is_external else f"use {path} = {name}" for path in paths)
            yield from self.describe(key, name)


def members_and_shape(kind: str, details: Json) -> tuple[str, list[int], bool]:
    """Returns the syntax of a struct, enum or variant, its public members, and whether it has no others."""
    if kind == "enum":
        return "variants", details["variants"], not details["has_stripped_variants"]
    match details["kind"]:
        case {"tuple": fields}:
            return "tuple", [it for it in fields if it is not None], None not in fields
        case {"plain": body} | {"struct": body}:
            return "fields", body["fields"], not body["has_stripped_fields"]
    return "unit", [], True


def list_api(libraries: dict[str, Library], released: set[str]) -> set[str]:
    """Lists a workspace's API. `#[doc(hidden)]` items are included, except for modules that are named `internal`."""
    workspace = Workspace(document(libraries), released)
    lines = set(workspace.lines())
    renamed = {old: new for old in released - lines if (new := workspace.normalize(old)) in lines}
    return lines - (set(renamed.values()) - released) | renamed.keys()
