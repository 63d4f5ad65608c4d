"""Shows that the API check reports each kind of break, and accepts compatible changes."""

import subprocess
from dataclasses import replace

import cargo_build
import command_api
import java_api
import pytest
import python_api
import rust_api
from check import describe_breaks, workspace_build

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
#[doc(hidden)] pub mod internal { pub trait Hook {} impl Hook for crate::Mode {} }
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


def list_api(original, source, folder, released):
    if original == PYTHON:
        (folder / "cluster.py").write_text(source)
        return python_api.list_api(folder)
    if original == JAVA:
        (folder / "Part.java").write_text(source)
        return java_api.list_api(folder)
    if original == COMMAND:
        cli = replace(workspace_build().libraries["kvorum_cli"], source=folder / "cli.rs", rlib=folder / "libcli.rlib")
        cli.source.write_text(f"pub mod args {{ {source} }}")
        subprocess.run(["rustc", cli.source, "--crate-type=lib", *cli.arguments, "-o", cli.rlib], check=True)
        return command_api.list_api(cli, released)
    (folder / "Cargo.toml").write_text('[workspace]\nresolver = "3"\nmembers = ["engine", "facade"]')
    for name, code in zip(("engine", "facade"), source.split("---"), strict=True):
        (folder / name / "src").mkdir(parents=True, exist_ok=True)
        (folder / name / "src/lib.rs").write_text(code)
        dependency = '[dependencies]\nengine.path = "../engine"' if name == "facade" else ""
        (folder / name / "Cargo.toml").write_text(f'[package]\nname = "{name}"\nedition = "2024"\n{dependency}')
    return rust_api.list_api(cargo_build.build(folder, "--target-dir target").libraries, released)


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    return {it: list_api(it, it, tmp_path_factory.mktemp("released"), set()) for it in (RUST, PYTHON, JAVA, COMMAND)}


def report(source, old, new, folder, released):
    assert old in source
    current = list_api(source, source.replace(old, new), folder, released[source])
    return "\n".join(describe_breaks(released[source], current))


@pytest.mark.parametrize(
    ("source", "old", "new", "expected"),
    [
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
    ],
)
def test_a_break_is_reported(source, old, new, expected, tmp_path, released):
    assert expected in report(source, old, new, tmp_path, released)


@pytest.mark.parametrize(
    ("source", "old", "new"),
    [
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
    ],
)
def test_a_compatible_change_passes(source, old, new, tmp_path, released):
    assert report(source, old, new, tmp_path, released) == ""


def test_a_broken_documentation_link_fails(tmp_path, released, capfd):
    with pytest.raises(SystemExit, match="rustdoc failed on engine"):
        report(RUST, "pub trait Part", "/** See [`Missing`]. */ pub trait Part", tmp_path, released)
    assert "unresolved link to `Missing`" in capfd.readouterr().err


def test_an_alias_restores_a_function_that_an_earlier_release_renamed(tmp_path_factory):
    def listing(source, released):
        return list_api(RUST, f"{source} ---", tmp_path_factory.mktemp("release"), released)

    both = listing("pub fn old() {}", set()) | listing("pub fn new() {}", set())
    assert both <= listing("pub fn new() {} pub use new as old;", both)
    assert not both <= listing("pub fn new() {}", both)
