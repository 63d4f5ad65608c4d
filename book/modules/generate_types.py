"""Generates the pages' table of calls, and their TypeScript types, from `designs/page-calls/src/table.rs`.

    python3 book/modules/generate_types.py            rewrite book/generated/calls.js and calls.d.ts
    python3 book/modules/generate_types.py --check    fail if one of them is out of date

It reads the Rust source, because the doc comments exist only there. A type or a serde attribute that it doesn't know
is an error.
"""

import json
import re
import sys
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TABLE = ROOT / "designs/page-calls/src"
NOTICE = "// Generated from the Rust table of calls by 'npm run types'. Don't edit this file.\n"
FOLDERS = ["book", "designs", "practice", "quizzes"]

GROUP = re.compile(r'// Dispatched in (\S+)\.\n.* \w+ "([\w/]*)"\n((?: {8}.*\n)+)')
ROW = re.compile(r' +"([\w-]+)" +(\w+) +(\w+) +(\w+) +(\w+) +[\w:]+\((.*)\) -> (.+);')
# The doc comment and the attributes above a type or a member.
PREFIX = r"((?:\s*(?://.*|#\[(?s:.*?)\])\n)*)"
VISIBILITY = r"(?:pub(?:\([\w :]+\))? )?"
DEFINITION = re.compile(
    rf"((?:^(?:///|#\[).*\n)*)^{VISIBILITY}(struct|enum|type) (\w+)(?:<([^>]*)>)?"
    r"(?: = ([^;]+);|\((.+)\);| \{\n((?s:.*?))^\})",
    re.MULTILINE,
)
KNOWN_ATTRIBUTES = {
    *("rename", "rename_all", "tag", "untagged", "flatten", "default", "skip", "skip_serializing_if", "with"),
    *("serialize_with", "deserialize_with", "skip_deserializing", "deny_unknown_fields", "expecting", "alias"),
}

GENERICS = {
    **dict.fromkeys(["Vec", "BTreeSet"], "Array<{}>"),
    **dict.fromkeys(["Box", "Cow"], "{}"),
    "BTreeMap": "Record<string, {}>",
    "Option": "{} | null",
}
# The types that aren't derived from a definition. A field with its own serializer is listed under that serializer.
SCALARS = {
    "bool": "boolean",
    "Value": "unknown",
    **dict.fromkeys(["f32", "f64", "i32", "i64", "u8", "u16", "u32", "u64", "usize"], "number"),
    **dict.fromkeys(["String", "str", "Uuid"], "string"),
    "as_summary": "string",
    "StoreName": '"carts" | "orders" | "cache"',
    # The pages declare these.
    "BehaviorWord": "BoardBehavior",
    "PlayerScene": "Scene",
    "PlayerAction": "LineAction | null",
    "PlayerService": "ServiceLine | null",
    "PlayerOutcome": "StepOutcome | null",
}
# The types that only `SCALARS` or the pages' own types name.
EXTRA_TYPES = ["KeyMoment"]
# The types that are serialized as another type.
SERIALIZED_AS = {"ImportedDesign": "ImportedDrawing"}
# All TypeScript names are global, so these short ones get a longer name.
RENAMED = {
    "Change": "RunChange",
    "Note": "VerdictNote",
    "Partial": "PartialCredit",
    "Phase": "InterviewPhase",
    "PlayerStep": "Step",
    "Settings": "ExerciseSettings",
    "Work": "ExerciseWork",
}


@dataclass(frozen=True)
class Definition:
    """A Rust struct, enum or alias. An alias and a struct with one unnamed field have a `target`."""

    file: Path
    prefix: str
    kind: str
    name: str
    parameters: tuple[str, ...]
    target: str
    body: str


@dataclass(frozen=True)
class Shape:
    """A JSON object: the TypeScript line of each field, and the other types whose fields it also has."""

    fields: dict[str, str]
    others: list[str]
    keys: set[str]

    def render(self) -> str:
        own = "{\n" + "".join(self.fields.values()) + "}" if self.fields else "Record<never, never>"
        return " & ".join([*self.others, own] if self.fields or not self.others else self.others)


@cache
def read_source(file: Path) -> str:
    return file.read_text(encoding="utf-8").partition("#[cfg(test)]\nmod tests {")[0]


@cache
def read_definitions() -> dict[str, list[Definition]]:
    definitions: dict[str, list[Definition]] = {}
    sources = (it for top in FOLDERS for depth in ["", "*/", "*/*/"] for it in ROOT.glob(f"{top}/{depth}src/**/*.rs"))
    for file in sorted(it for it in sources if it.stem != "tests" and it.parent.name != "tests"):
        for prefix, kind, name, parameters, alias, inner, body in DEFINITION.findall(read_source(file)):
            named = tuple(it for it in split(parameters) if not it.startswith("'"))
            target = alias or re.sub(f"^{VISIBILITY}", "", inner)
            definitions.setdefault(name, []).append(Definition(file, prefix, kind, name, named, target, body))
    return definitions


def crate_of(file: Path) -> Path:
    return next(it for it in file.parents if it.name == "src")


def find_definition(path: str, file: Path) -> Definition:
    """Returns the type that `path` means in `file`."""
    *modules, name = path.split("::")
    found = read_definitions().get(SERIALIZED_AS.get(name, name), [])
    preferences: list[Callable[[Definition], bool]] = [
        lambda it: modules[-1:] == [it.file.stem],
        lambda it: it.file == file,
        lambda it: "erialize" in it.prefix,
        lambda it: crate_of(it.file) == crate_of(file),
        lambda it: it.file.is_relative_to(ROOT / "designs") == file.is_relative_to(ROOT / "designs"),
    ]
    for is_likely in preferences:
        found = [it for it in found if is_likely(it)] or found
    if len(found) != 1:
        sys.exit(f"error: {file.relative_to(ROOT)} names {path}, which has {len(found)} definitions; rename one")
    return found[0]


def split(text: str, separator: str = ",") -> list[str]:
    """Splits at the separators that are outside of brackets, strings and comments."""
    pieces, depth = [""], 0
    for token in re.findall(r'//.*|"(?:\\.|[^"\\])*"|(?s:.)', text):
        depth += (token in {"<", "(", "[", "{"}) - (token in {">", ")", "]", "}"})
        if token == separator and depth == 0:
            pieces.append("")
        else:
            pieces[-1] += token
    return [it.strip() for it in pieces if it.strip()]


def read_serde(prefix: str) -> dict[str, str]:
    lists = re.findall(r"#\[serde\((.*?)\)\]", prefix, re.DOTALL)
    pairs = (it.partition(" = ") for each in lists for it in split(each))
    attributes = {name: value.strip('"') for name, _, value in pairs}
    if unknown := attributes.keys() - KNOWN_ATTRIBUTES:
        sys.exit(f"error: the serde attribute {min(unknown)} isn't supported")
    return attributes


def comment(prefix: str, indent: str = "") -> str:
    doc = " ".join(re.findall(r"/// (.*)", prefix))
    return f"{indent}/** {doc.removesuffix('.')}. */\n" if doc else ""


def serde_name(variant: str, rule: str | None) -> str:
    separator = {"lowercase": "", "snake_case": "_", "kebab-case": "-"}
    return re.sub(r"(?<=.)(?=[A-Z])", separator[rule], variant).lower() if rule else variant


def split_generic(rust_type: str) -> tuple[str, list[str]]:
    outer, _, inner = re.sub(r"^&('\w+ )?", "", rust_type).partition("<")
    return outer, [it for it in split(inner.removesuffix(">")) if not it.startswith("'")]


class Declarations:
    """Collects the TypeScript declarations that some Rust types need."""

    def __init__(self) -> None:
        self.sources: dict[str, Definition] = {}
        self.texts: list[str] = []

    def name(self, rust_type: str, file: Path) -> str:
        """Returns a type in TypeScript, and declares what it uses."""
        rust_type = re.sub(r"^&('\w+ )?", "", rust_type)
        if rust_type.startswith("("):
            return f"[{', '.join(self.name(it, file) for it in split(rust_type[1:-1]))}]"
        if rust_type.startswith("["):
            element, *length = split(rust_type[1:-1], ";")
            item = self.name(element, file)
            return f"[{item}, {item}]" if length == ["2"] else f"Array<{item}>"
        outer, arguments = split_generic(rust_type)
        if outer in GENERICS:
            return GENERICS[outer].format(self.name(arguments[-1], file))
        if outer in SCALARS or len(outer) == 1:
            return SCALARS.get(outer, outer)
        definition = find_definition(outer, file)
        if definition.target:
            return self.name(definition.target, definition.file)
        name = self.declare(definition)
        return f"{name}<{', '.join(self.name(it, file) for it in arguments)}>" if arguments else name

    def declare(self, definition: Definition) -> str:
        name = RENAMED.get(definition.name, definition.name)
        if name not in self.sources:
            self.sources[name] = definition
            is_enum = definition.kind == "enum"
            body = self.union(definition) if is_enum else self.shape(definition, definition.body).render()
            parameters = f"<{', '.join(definition.parameters)}>" if definition.parameters else ""
            self.texts.append(f"{comment(definition.prefix)}type {name}{parameters} = {body};\n")
        if self.sources[name] != definition:
            sys.exit(f"error: {definition.file} and {self.sources[name].file} both define {name}; rename one")
        return name

    def keys(self, rust_type: str, file: Path) -> set[str]:
        """Returns the names of the fields that a type can have."""
        outer, arguments = split_generic(rust_type)
        keys = {key for it in arguments for key in self.keys(it, file)}
        if outer in GENERICS or outer in SCALARS or len(outer) == 1:
            return keys
        definition = find_definition(outer, file)
        if definition.kind == "enum":
            return {key for _, it in self.variants(definition) if it for key in it.keys}
        return keys | self.shape(definition, definition.body).keys

    def shape(self, owner: Definition, body: str) -> Shape:
        """Describes the fields of a struct, or of one of an enum's variants. A later field replaces an earlier one."""
        container, shape = read_serde(owner.prefix), Shape({}, [], set())
        if owner.kind == "struct" and "tag" in container:
            shape.fields[container["tag"]] = f'  {container["tag"]}: "{container.get("rename", owner.name)}";\n'
        for member in split(body):
            prefix, name, rust_type = re.findall(rf"{PREFIX}\s*{VISIBILITY}(\w+):\s+((?s:.+))", member)[0]
            serde, (outer, arguments) = read_serde(prefix), split_generic(rust_type)
            if "skip" in serde:
                continue
            if "flatten" in serde:
                is_plain = not arguments and len(outer) > 1
                inner = find_definition(outer, owner.file) if is_plain else None
                if inner and inner.kind == "struct":
                    flattened = self.shape(inner, inner.body)
                else:
                    keys = set() if outer == "BTreeMap" else self.keys(rust_type, owner.file)
                    flattened = Shape({}, [self.name(rust_type, owner.file)], keys)
                shape.fields.update(flattened.fields)
                shape.others.extend(flattened.others)
                shape.keys.update(flattened.keys)
                continue
            # A request can leave out a field that has a default, and a reply one that it skips.
            has_default = "default" in serde or "default" in container
            is_omittable = outer == "Option" and "Serialize" not in owner.prefix and "deserialize_with" not in serde
            if "skip_serializing_if" in serde and outer == "Option" and not has_default:
                rust_type = arguments[0]
            mark = "?" if has_default or is_omittable or "skip_serializing_if" in serde else ""
            name, rust_type = serde.get("rename", name), serde.get("with") or serde.get("serialize_with") or rust_type
            shape.fields[name] = f"{comment(prefix, '  ')}  {name}{mark}: {self.name(rust_type, owner.file)};\n"
        shape.keys.update(shape.fields)
        return shape

    def variants(self, enum: Definition) -> list[tuple[str, Shape | None]]:
        """Returns each variant's type, and its shape if it is an object."""
        container = read_serde(enum.prefix)
        variants: list[tuple[str, Shape | None]] = []
        for member in split(enum.body):
            prefix, name, inner, body = re.findall(rf"{PREFIX}\s*(\w+)(?:\((.+)\)| \{{((?s:.*))\}})?", member)[0]
            serde, is_unit = read_serde(prefix), member.endswith(name)
            word = serde.get("rename") or serde_name(name, container.get("rename_all"))
            is_untagged = "untagged" in serde or "untagged" in container
            if not is_untagged and "tag" not in container:
                content = self.name(f"({inner})" if len(split(inner)) > 1 else inner, enum.file) if inner else ""
                content = content or self.shape(enum, body).render()
                variants.append((f'"{word}"' if is_unit else f'{{ "{word}": {content} }}', None))
            elif inner in SCALARS:
                variants.append((SCALARS[inner], None))
            else:
                shape = self.shape(enum, body)
                if inner:
                    shape = Shape({}, [self.name(inner, enum.file)], self.keys(inner, enum.file))
                if not is_untagged:
                    tag = container["tag"]
                    shape = Shape({tag: f'  {tag}: "{word}";\n', **shape.fields}, shape.others, shape.keys | {tag})
                variants.append((shape.render(), shape))
        return variants

    def union(self, enum: Definition) -> str:
        variants = self.variants(enum)
        if "untagged" not in read_serde(enum.prefix):
            return " | ".join(text for text, _ in variants)
        # Without a tag, a page tells the variants apart by the fields that they lack.
        keys = {key for _, shape in variants if shape for key in shape.keys}
        lacking = [
            "; ".join(f"{it}?: undefined" for it in sorted(keys - shape.keys)) if shape else "" for _, shape in variants
        ]
        return " | ".join(
            f"({text} & {{ {it} }})" if it else text for (text, _), it in zip(variants, lacking, strict=True)
        )


def describe_transport(prefix: str, row: tuple[str, ...]) -> str:
    """Returns a call's entry in `calls.js`. A test of the server compares its route with `PageCall::path`."""
    name, module, time, envelope, route, *_ = row
    seconds = dict(re.findall(r"Self::(\w+) => (\d+),", read_source(TABLE / "columns.rs")))
    entry: dict[str, object] = {
        "route": {"Served": f"/api/{prefix}{name}", "Static": None}[route],
        "module": None if module == "Server" else module.lower(),
        "envelope": envelope.lower(),
        "timeoutMs": 1000 * int(seconds[time]),
    }
    return ", ".join(f"{key}: {json.dumps(value)}" for key, value in entry.items())


def generate() -> dict[str, str]:
    declarations, types, transports = Declarations(), "", ""
    for name in EXTRA_TYPES:
        declarations.name(name, TABLE / "table.rs")
    for dispatcher, prefix, rows in GROUP.findall(read_source(TABLE / "table.rs")):
        for line in rows.splitlines():
            if not (found := ROW.fullmatch(line)):
                sys.exit(f"error: this isn't a row of the table of calls: {line.strip()}")
            row, file = found.groups(), ROOT / dispatcher
            name, *_, request, reply = row
            request = declarations.name(request, file) if request else "Record<never, never>"
            types += f'  "{prefix}{name}": {{ request: {request}; reply: {declarations.name(reply, file)} }};\n'
            transports += f'  "{prefix}{name}": {{ {describe_transport(prefix, row)} }},\n'
    envelopes = " | ".join(sorted(set(re.findall(r'envelope: ("\w+")', transports))))
    head = f"""type Calls = {{
{types}}};

/** How to send a call. `designs/page-calls/src/columns.rs` explains the values. */
type CallTransport = {{
  /** The path under `kvorum learn`, unless only the static site makes the call. */
  route: string | null;
  /** The WebAssembly module, unless the call needs the server. */
  module: "engine" | "plan" | "study" | "python" | null;
  envelope: {envelopes};
  timeoutMs: number;
}};
"""
    table = f"/** @type {{Record<keyof Calls, CallTransport>}} */\nexport const CALLS = {{\n{transports}}};\n"
    return {"calls.d.ts": "\n".join([NOTICE, head, *declarations.texts]), "calls.js": f"{NOTICE}\n{table}"}


def main() -> None:
    if sys.argv[1:] not in ([], ["--check"]):
        sys.exit(__doc__)
    for name, text in generate().items():
        output = ROOT / "book/generated" / name
        if not sys.argv[1:]:
            output.write_text(text, encoding="utf-8", newline="\n")
        elif output.read_text(encoding="utf-8") != text:
            sys.exit(f"error: book/generated/{name} is out of date; run npm run types")


if __name__ == "__main__":
    main()
