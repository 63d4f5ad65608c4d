"""Shows that the API check reports each kind of break, and accepts compatible changes."""

import re
import subprocess
from dataclasses import replace

import cargo_build
import command_api
import examples
import java_api
import pytest
import python_api
import rust_api
from check import ROOT, describe_breaks, workspace_build

RUST = """
mod inner { #[derive(Clone)] pub struct Config { pub nodes: u32 } }
pub use inner::Config;
pub enum Mode { Raft, Primary { replicas: u8 } }
#[non_exhaustive] pub enum Open { First }
pub struct Cluster { seed: u64 }
impl Cluster { pub fn new(config: &Config) -> Option<Self> { None } }
pub trait Part { fn run(&self); }
#[doc(hidden)] pub use Mode as OldMode;
impl Mode { #[doc(hidden)] pub fn old_name(&self) {} }
#[doc(hidden)] pub mod legacy { pub mod internal { pub fn documented() {} } }
#[doc(hidden)] pub mod internal { pub trait Hook {} impl Hook for super::Mode {} }
--- pub use engine::{Cluster, Mode};
"""
PYTHON = "class Cluster:\n    def put(self, key: str, ttl: int = 0, *, via: str = 'n1') -> bool: ..."
JAVA = "package kv; public interface Part { enum Mode { RAFT } int run(int key); }"
COMMAND = """
use clap::{Arg, ArgAction, Command};
pub fn command() -> Command {
    let serve = Command::new("serve").alias("start")
        .arg(Arg::new("folder").required(true))
        .arg(Arg::new("n").long("replication").alias("copies").short('n').env("REPLICAS"))
        .arg(Arg::new("m").long("mode").value_parser(["raft", "leaderless"]).action(ArgAction::Append))
        .arg(Arg::new("j").long("join").hide(true).action(ArgAction::SetTrue));
    Command::new("kvorum").subcommand(serve).subcommand(Command::new("record").hide(true))
}
"""
BREAKS = [
    (RUST, "pub nodes: u32", "pub nodes: u32, pub zones: u32", "fields(nodes, zones)"),
    (RUST, "pub nodes: u32", "pub nodes: u32, zones: u32", "exhaustive engine::Config"),
    (RUST, "nodes: u32", "nodes: u64", "nodes: u64"),
    (RUST, "Raft,", "Raft, #[doc(hidden)] Chain,", "variants(Chain, Primary, Raft)"),
    (RUST, "replicas: u8", "replicas: u8, lag: u8", "fields(lag, replicas)"),
    (RUST, "pub enum Mode", "#[non_exhaustive] pub enum Mode", "exhaustive engine::Mode"),
    (RUST, "&Config", "&mut Config", "new(&mut engine::Config)"),
    (RUST, "#[derive(Clone)]", "", "impl Clone for engine::Config"),
    (RUST, "seed: u64", "seed: std::rc::Rc<u64>", "impl Send for engine::Cluster"),
    (RUST, "fn run(&self);", "fn run(&self); fn stop(&self);", "run, stop"),
    (RUST, "{Cluster, Mode}", "Cluster", "use facade::Mode"),
    (RUST, "OldMode", "OtherMode", "use engine::OldMode"),
    (RUST, "old_name", "new_name", "fn engine::Mode::old_name"),
    (RUST, "documented", "renamed", "fn engine::legacy::internal::documented"),
    (COMMAND, '"record"', '"progress"', "command kvorum record"),
    (COMMAND, '.alias("start")', "", "command kvorum start"),
    (COMMAND, '"join"', '"connect"', "serve --join"),
    (COMMAND, '.alias("copies")', "", "serve --copies"),
    (COMMAND, ".short('n')", "", "serve -n"),
    (COMMAND, '.env("REPLICAS")', "", "--replication: REPLICAS"),
    (COMMAND, '"raft", ', "", "--mode: raft"),
    (COMMAND, "SetTrue", "Set", "--join: takes no value"),
    (COMMAND, "Append", "Set", "--mode: repeats"),
    (COMMAND, '.long("mode")', '.long("mode").required(true)', "serve: (#1 --mode)"),
    (COMMAND, ".required(true)", '.long("folder")', "serve #1"),
    (PYTHON, "via", "node", "put.via"),
    (PYTHON, "*,", "*, level: int,", "put(self, key, level)"),
    (PYTHON, "ttl", "level: int = 1, ttl", "position cluster.Cluster.put.ttl"),
    (JAVA, "int key", "long key", "run(long)"),
    (JAVA, "int run", "void stop(); int run", "stop()"),
    (JAVA, "RAFT", "RAFT, CHAIN", "CHAIN, RAFT"),
]
COMPATIBLE = [
    (RUST, "First", "First, Second"),
    (RUST, "seed: u64", "seed: u64, pub name: String"),
    (RUST, "inner", "moved"),
    (RUST, "config:", "settings:"),
    (RUST, "pub struct Cluster", "#[doc(hidden)] pub type Cluster = Db; pub struct Db"),
    (RUST, "fn run(&self);", "fn run(&self); fn stop(&self) {}"),
    (RUST, "Hook", "Callback"),
    (COMMAND, '.long("mode")', '.long("protocol").alias("mode")'),
    (COMMAND, '("serve")', '("run").alias("serve").arg(Arg::new("p").long("port"))'),
    (COMMAND, ".required(true)", ""),
    (PYTHON, "*,", "*, level: int = 1,"),
    (PYTHON, "key: str", "key: str | bytes"),
    (JAVA, "int run", "default void stop() {} int run"),
]


def list_api(original, source, folder, released):
    if original == PYTHON:
        (folder / "cluster.py").write_text(source)
        return python_api.list_api(folder)
    if original == JAVA:
        (folder / "Part.java").write_text(source)
        java_api.build(folder, folder)
        return java_api.list_api(folder)
    if original == COMMAND:
        cli = replace(workspace_build().libraries["kvorum_cli"], source=folder / "cli.rs", rlib=folder / "libcli.rlib")
        cli.source.write_text(f"pub mod args {{ {source} }}")
        subprocess.run(["rustc", cli.source, "--crate-type=lib", *cli.arguments, "-o", cli.rlib], check=True)
        return command_api.list_api(cli, released)
    return list_rust([source], folder, released)[0]


def list_rust(sources, folder, released):
    """Lists each source's API. They are modules of one workspace, because rustdoc takes a second to start."""

    def in_module(text, index):
        return re.sub(r"\b(engine|facade)::", rf"\1::case{index}::", text)

    (folder / "Cargo.toml").write_text('[workspace]\nresolver = "3"\nmembers = ["engine", "facade"]')
    for part, name in enumerate(("engine", "facade")):
        modules = [f"pub mod case{i} {{ {in_module(it.split('---')[part], i)} }}" for i, it in enumerate(sources)]
        (folder / name / "src").mkdir(parents=True, exist_ok=True)
        (folder / name / "src/lib.rs").write_text("\n".join(modules))
        dependency = '[dependencies]\nengine.path = "../engine"' if name == "facade" else ""
        (folder / name / "Cargo.toml").write_text(f'[package]\nname = "{name}"\nedition = "2024"\n{dependency}')
    cases = range(len(sources))
    libraries = cargo_build.build(folder, "--target-dir target").libraries
    lines = rust_api.list_api(libraries, {in_module(line, i) for line in released for i in cases})
    return [{line.replace(f"case{i}::", "") for line in lines if f"case{i}::" in line} for i in cases]


@pytest.fixture(scope="module")
def report(tmp_path_factory):
    """Returns a function that edits a source and describes the breaks."""
    folder = tmp_path_factory.mktemp
    released = {it: list_api(it, it, folder("released"), set()) for it in (RUST, PYTHON, JAVA, COMMAND)}
    edits = [RUST.replace(old, new) for source, old, new, *_ in BREAKS + COMPATIBLE if source == RUST]
    listed = dict(zip(edits, list_rust(edits, folder("edited"), released[RUST]), strict=True))

    def describe(source, old, new):
        assert old in source
        edited = source.replace(old, new)
        current = listed.get(edited) or list_api(source, edited, folder("edited"), released[source])
        return "\n".join(describe_breaks(released[source], current))

    return describe


@pytest.mark.parametrize(("source", "old", "new", "expected"), BREAKS)
def test_a_break_is_reported(source, old, new, expected, report):
    assert expected in report(source, old, new)


@pytest.mark.parametrize(("source", "old", "new"), COMPATIBLE)
def test_a_compatible_change_passes(source, old, new, report):
    assert report(source, old, new) == ""


def test_a_broken_documentation_link_fails(report, capfd):
    with pytest.raises(SystemExit, match="rustdoc failed on engine"):
        report(RUST, "pub trait Part", "/** See [`Missing`]. */ pub trait Part")
    assert "unresolved link to `Missing`" in capfd.readouterr().err


def test_an_alias_restores_a_renamed_item_and_its_uses_unless_the_item_changed(tmp_path_factory):
    old = "#[derive(Clone)] pub struct Old(pub u8); pub fn old(_: Old) {} ---"
    new = old.replace("Old", "New").replace("old", "new")
    both = set().union(*list_rust([old, new], tmp_path_factory.mktemp("released"), set()))
    aliases = "pub use {New as Old, new as old};"
    sources = [new, aliases + new, aliases + new.replace("u8", "u16"), "pub use new as old; pub struct Old;" + new]
    renamed, restored, changed, copied = list_rust(sources, tmp_path_factory.mktemp("edited"), both)
    assert "use engine::old = engine::old" in both - renamed
    assert restored == both
    assert both - changed == {"field engine::Old::0: u8", "field engine::New::0: u8"}
    assert "fn engine::old(engine::Old) -> ()" in both - copied


def test_an_example_that_uses_a_missing_item_fails_in_each_language(capfd):
    assert not examples.compile_rust({"1/a.rs": "fn main() { kvorum::gone() }"}, workspace_build().libraries)
    assert "cannot find function `gone`" in capfd.readouterr().err
    assert not examples.compile_java({"1/A.java": "class A { Gone it; }"}, ".")
    assert "class Gone" in capfd.readouterr().err
    assert not examples.compile_python({"1/a.py": "import kvorum\ndef main(): kvorum.Cluster().gone()"}, ROOT)
    assert 'no attribute "gone"' in capfd.readouterr().out
