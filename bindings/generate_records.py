"""Generates the records of the design API, in Python and Java, from the Rust types that are serialized.

    python bindings/generate_records.py && mvn spotless:apply    rewrite the files
    python bindings/generate_records.py --check                  list the outdated files, and fail if there are any

It reads the Rust source, because the doc comments exist only there. A type or a serde attribute that it doesn't know
is an error.
"""

import html
import keyword
import re
import sys
import textwrap
import tomllib
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
PYTHON_FILE = ROOT / "bindings/python/python/kvorum/design/records.py"
JAVA_FOLDER = ROOT / "bindings/java/src/main/java/dev/kvorum/design"
DESIGN_FOLDER = ROOT / "designs/design"
# What each table of settings belongs to, unless that is only a box.
SETTING_OWNERS = {
    "Call": ["Box", "Arrow"],
    "Pattern": ["Operation"],
    **{it: [it] for it in ["Workload", "Region", "Arrow", "Operation", "Attribute", "Table"]},
}
SOURCES = [
    "cli/src/args/learner.rs",
    "cli/src/experiment/design_api/records.rs",
    "designs/check/src/finding.rs",
    "designs/check/src/verdict.rs",
    "designs/board/src/review/records.rs",
    "designs/load-model/src/cost.rs",
    "designs/load-model/src/result.rs",
]
RESULTS = [
    "DesignContents",
    "LoadRun",
    "ClaimResult",
    "CapacityEstimate",
    "StorePart",
    "StoreFigure",
    "ReviewQuestions",
    "DesignReview",
]
NOTICE = "Generated from the Rust types by bindings/generate_records.py. Don't edit this file."
COMMENT_COLUMNS = 108

# Each Rust type's name in Python, and its boxed name and reader in Java.
SCALARS = {
    "bool": ("bool", "Boolean", "(Boolean) {}"),
    "f64": ("float", "Double", "toDouble({})"),
    "WrittenSettings": ("dict[str, str]", "Map<String, String>", "toSettings({})"),
    **dict.fromkeys(["u32", "u64", "usize"], ("int", "Long", "((Number) {}).longValue()")),
    **dict.fromkeys(["String", "&'static str"], ("str", "String", "(String) {}")),
}
# The doc comment and the attributes above a type or a member.
PREFIX = r"((?:^ *(?:///|#\[).*\n)*)"
VISIBILITY = r"(?:pub(?:\(\w+\))? )?"


@dataclass
class Member:
    """A struct's field, or an enum's variant."""

    name: str
    rust_type: str
    doc: str


@dataclass
class RustType:
    name: str
    doc: str
    is_enum: bool
    members: list[Member]


def read_doc(prefix: str) -> str:
    return " ".join(re.findall(r"/// (.*)", prefix)).removesuffix(".") + "."


def read_serde(prefix: str) -> str:
    return ", ".join(re.findall(r"#\[serde\((.*)\)\]", prefix))


def read_type(source: str, name: str) -> RustType:
    found = re.search(rf"{PREFIX}^{VISIBILITY}(struct|enum) {name} {{\n((?s:.*?))^}}", source, re.MULTILINE)
    if not found:
        sys.exit(f"error: the type {name} is unknown; add its file to SOURCES, or add it to SCALARS")
    is_enum = found[2] == "enum"
    member = re.compile(rf"{PREFIX}^    {VISIBILITY}(\w+)(?:: (.+))?,$", re.MULTILINE)
    allowed = ['rename_all = "lowercase"'] if is_enum else ["", "deny_unknown_fields"]
    if read_serde(found[1]) not in allowed or member.sub("", found[3]).strip():
        sys.exit(f"error: {name} must be a plain struct, or an enum of lowercase names")
    members = []
    for prefix, field, rust_type in member.findall(found[3]):
        if "#[doc(hidden)]" in prefix:
            continue
        match read_serde(prefix).split(" = "):
            case [""]:
                members.append(Member(field.lower(), rust_type, read_doc(prefix)))
            case ["rename", quoted]:
                members.append(Member(quoted.strip('"'), rust_type, read_doc(prefix)))
            case ["flatten"]:
                members += read_type(source, rust_type).members
            case ["skip"]:
                pass
            case _:
                sys.exit(f"error: {name}.{field} has an unsupported serde attribute")
    return RustType(name, read_doc(found[1]), is_enum, members)


def split_generic(rust_type: str) -> tuple[str, str]:
    outer, _, inner = rust_type.removesuffix(">").partition("<")
    return outer, inner


def collect_types(source: str, rust_type: str, types: dict[str, RustType]) -> None:
    """Adds a type to `types`, after every type that it uses."""
    outer, inner = split_generic(rust_type)
    if outer in ("Vec", "Option"):
        collect_types(source, inner, types)
    elif outer not in SCALARS and outer not in types:
        record = read_type(source, outer)
        for member in [] if record.is_enum else record.members:
            collect_types(source, member.rust_type, types)
        types[outer] = record


def python_type(rust_type: str) -> str:
    outer, inner = split_generic(rust_type)
    if inner:
        return f"list[{python_type(inner)}]" if outer == "Vec" else f"{python_type(inner)} | None"
    return SCALARS[outer][0] if outer in SCALARS else outer


def python_class(head: str, doc: str, members: list[tuple[str, str]]) -> str:
    def docstring(text: str) -> str:
        return '    """' + "\n    ".join(textwrap.wrap(text, COMMENT_COLUMNS)) + '"""\n'

    return f"{head}:\n{docstring(doc)}\n" + "".join(f"    {code}\n{docstring(text)}" for code, text in members)


def python_module(types: dict[str, RustType], inputs: RustType) -> str:
    imports = "from dataclasses import dataclass\nfrom enum import StrEnum\nfrom typing import TypedDict\n"
    parts = [f'# {NOTICE}\n"""The records of ``kvorum.design``. A later release can add fields."""\n\n{imports}']
    for record in types.values():
        if record.is_enum:
            head = f"class {record.name}(StrEnum)"
            members = [(f'{it.name.upper()} = "{it.name}"', it.doc) for it in record.members]
        else:
            head = f"@dataclass(frozen=True, kw_only=True)\nclass {record.name}"
            members = [(f"{it.name}: {python_type(it.rust_type)}", it.doc) for it in record.members]
        parts.append(python_class(head, record.doc, members))
    members = [(f"{it.name}: str | float", it.doc) for it in inputs.members]
    parts.append(python_class("class CapacityInputs(TypedDict, total=False)", inputs.doc, members))
    return "\n\n".join(parts)


def java_type_and_reader(rust_type: str, value: str, types: dict[str, RustType]) -> tuple[str, str]:
    outer, inner = split_generic(rust_type)
    if inner:
        container, variable = ("List", "item") if outer == "Vec" else ("Optional", "present")
        name, reader = java_type_and_reader(inner, variable, types)
        return f"{container}<{name}>", f"to{container}({value}, {variable} -> {reader})"
    if outer in SCALARS:
        return SCALARS[outer][1], SCALARS[outer][2].format(value)
    return outer, f"toEnum({outer}.class, {value})" if types[outer].is_enum else f"new {outer}({value})"


def javadoc(doc: str, *tags: str) -> str:
    text = re.sub(r"`(.*?)`", r"{@code \1}", html.escape(doc, quote=False).replace("`None`", "empty"))
    lines = [*textwrap.wrap(text, COMMENT_COLUMNS), *([""] if tags else []), *tags]
    return "/**\n" + "".join(f" * {line}".rstrip() + "\n" for line in lines) + " */\n"


def camel_case(name: str) -> str:
    return re.sub(r"_(.)", lambda found: found[1].upper(), name)


def java_file(doc: str, head: str, members: list[str]) -> str:
    body = textwrap.indent("\n\n".join(members), "    ")
    imports = "".join(f"import java.util.{it};\n" for it in ("List", "Map", "Optional") if f" {it}<" in body)
    return f"// {NOTICE}\npackage dev.kvorum.design;\n\n{imports}\n{javadoc(doc)}public {head} {{\n{body}\n}}\n"


def java_record(record: RustType, types: dict[str, RustType]) -> str:
    """Writes a class instead of a Java record, because a new field would break a record's public constructor."""
    if record.is_enum:
        constants = [f"{javadoc(it.doc)}{it.name.upper()}," for it in record.members]
        return java_file(record.doc, f"enum {record.name}", constants)
    members = [f"{record.name}(Object json) {{ super(json); }}"]
    for it in record.members:
        name, reader = java_type_and_reader(it.rust_type, f'field("{it.name}")', types)
        unboxed = name.lower() if name in ("Boolean", "Double", "Long") else name
        accessor = f"public {unboxed} {camel_case(it.name)}() {{ return {reader}; }}"
        members.append(javadoc(it.doc, "@return the value") + accessor)
    return java_file(record.doc, f"final class {record.name} extends DesignRecord", members)


def java_inputs(inputs: RustType) -> str:
    members = [
        "private CapacityInputs(Object json) { super(json); }",
        javadoc("Returns the example of lesson 10, which has 100 million shopping carts.", "@return the inputs")
        + "public static CapacityInputs defaults() { return new CapacityInputs(NO_FIELDS); }",
    ]
    members += [
        javadoc(it.doc, "@param value the new value", "@return the changed inputs")
        + f"public CapacityInputs {camel_case('with_' + it.name)}({name} value) "
        + f'{{ return new CapacityInputs(fieldsWith("{it.name}", value)); }}'
        for it in inputs.members
        for name in ("String", "double")
    ]
    return java_file(inputs.doc, "final class CapacityInputs extends DesignRecord", members)


def read_names() -> dict[str, tuple[str, list[str]]]:
    """Returns the description and the values of each group of constants."""
    claims = re.findall(r'^    \S+, "[^"]+", \["([^"A-Z]+)"', read_design_file("src/claim.rs"), re.MULTILINE)
    claims += [
        it["claim"] for it in tomllib.loads((ROOT / "lessons/requirements.toml").read_text("utf-8"))["requirement"]
    ]
    return {
        "Kind": ("The kinds of box.", list(tomllib.loads(read_design_file("presets.toml")))),
        "Claim": ("The claims that need no operation, time or number.", claims),
        "Example": ("The example designs.", sorted(it.stem for it in (ROOT / "lessons/gallery").glob("*.toml"))),
    }


def read_settings() -> dict[str, list[str]]:
    """Returns the names of the settings that each part of a design accepts."""
    source = read_design_file("src/options.rs") + read_design_file("src/data/options.rs")
    tables = re.findall(r"^    (\w+)Options {\n(.*?)^    }", source, re.MULTILINE | re.DOTALL)
    settings = {"Box": {"parts"}}
    for table, body in tables:
        for owner in SETTING_OWNERS.get(table, ["Box"]):
            settings.setdefault(owner, set()).update(re.findall(r'^ +\w+: \S+ = "([\w.]+)"', body, re.MULTILINE))
    return {owner: sorted(names) for owner, names in settings.items()}


def read_design_file(path: str) -> str:
    return (DESIGN_FOLDER / path).read_text(encoding="utf-8")


def constant_name(value: str) -> str:
    return re.sub(r"\W", "_", value).upper()


def python_names() -> str:
    imports = "from enum import StrEnum\nfrom typing import TypedDict\n\nfrom kvorum.design._calls import Setting\n"
    parts = [f'# {NOTICE}\n"""The names that a design can use, for editors and type checkers."""\n\n{imports}']
    for name, (doc, values) in read_names().items():
        members = "".join(f'    {constant_name(it)} = "{it}"\n' for it in values)
        parts.append(python_class(f"class {name}(StrEnum)", doc, []) + members)
    for owner, names in read_settings().items():
        members = "".join(f"    {it}{'_' * keyword.iskeyword(it)}: Setting\n" for it in names if "." not in it)
        head = f"class {owner}Settings(TypedDict, total=False)"
        parts.append(python_class(head, f"The {owner.lower()} settings.", []) + members)
    return "\n\n".join(parts)


def java_names() -> str:
    settings = sorted({name for names in read_settings().values() for name in names})
    members = ["private DesignNames() {}"]
    for name, (doc, values) in (read_names() | {"Setting": ("The names of settings.", settings)}).items():
        fields = [f'/** The name "{it}". */\npublic static final String {constant_name(it)} = "{it}";' for it in values]
        body = "\n".join([*fields, f"private {name}() {{}}"])
        members.append(f"{javadoc(doc)}public static final class {name} {{\n{body}\n}}")
    return java_file("The names that a design can use, for an editor to complete.", "final class DesignNames", members)


def generate_files() -> dict[Path, str]:
    source = "".join((ROOT / path).read_text(encoding="utf-8") for path in SOURCES)
    types: dict[str, RustType] = {}
    for name in RESULTS:
        collect_types(source, name, types)
    inputs = read_type(source, "EstimateArgs")
    inputs.doc = "The inputs of a capacity estimate. Each is a number, or text such as `200m`, `2KB` or `20%`."
    return {
        PYTHON_FILE: python_module(types, inputs),
        PYTHON_FILE.with_name("names.py"): python_names(),
        JAVA_FOLDER / "DesignNames.java": java_names(),
        JAVA_FOLDER / "CapacityInputs.java": java_inputs(inputs),
        **{JAVA_FOLDER / f"{name}.java": java_record(it, types) for name, it in types.items()},
    }


def main() -> int:
    # Whitespace is left to the formatters.
    outdated = {
        path: text
        for path, text in generate_files().items()
        if not path.exists() or "".join(path.read_text(encoding="utf-8").split()) != "".join(text.split())
    }
    if "--check" in sys.argv:
        for path in outdated:
            print(f"error: {path.name} is out of date; run python bindings/generate_records.py && mvn spotless:apply")
        return 1 if outdated else 0
    for path, text in outdated.items():
        path.write_text(text, encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main())
