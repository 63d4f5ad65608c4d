//! Checks two rules by reading the source: the node's imports follow its layers, and the engine's core never calls the
//! operating system.
#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::fs;
use std::path::Path;

/// The modules that make up the node, lowest layer first.
const LAYERS: [&str; 7] = [
    "types",
    "facts",
    "replica",
    "messages",
    "context",
    "protocols",
    "dispatcher",
];

/// The crate's other sources: its re-exports, and the building blocks that every layer may use.
const UNLAYERED: [&str; 6] = [
    "lib.rs",
    "node.rs",
    "causal/",
    "crdt/",
    "membership/",
    "ring/",
];

/// Returns the path under `root` and the code of each source file, without comments and tests.
fn sources(root: &Path) -> Vec<(String, String)> {
    let (mut found, mut folders) = (Vec::new(), vec![root.to_owned()]);
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.file_stem().unwrap() == "tests" {
                continue;
            }
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|ending| ending == "rs") {
                let name = path.strip_prefix(root).unwrap().to_str().unwrap();
                let text = fs::read_to_string(&path).unwrap();
                let lines = text.lines().take_while(|line| *line != "mod tests {");
                let code: Vec<&str> = lines
                    .filter(|line| !line.trim_start().starts_with("//"))
                    .collect();
                found.push((name.replace('\\', "/"), code.join("\n")));
            }
        }
    }
    found
}

/// Parses a path such as `a::{b, c::d}` at the start of `text`, appends each full path to `paths`, and returns the
/// remaining text.
fn expand<'a>(mut path: Vec<&'a str>, mut text: &'a str, paths: &mut Vec<Vec<&'a str>>) -> &'a str {
    loop {
        if let Some(mut rest) = text.strip_prefix('{') {
            while !rest.trim_start().starts_with('}') {
                rest = expand(path.clone(), rest.trim_start(), paths);
                rest = &rest[rest.find([',', '}']).unwrap()..];
                rest = rest.strip_prefix(',').unwrap_or(rest);
            }
            return &rest.trim_start()[1..];
        }
        let end = text.find(|c: char| !c.is_alphanumeric() && c != '_');
        let (name, rest) = text.split_at(end.unwrap_or(text.len()));
        match name {
            "crate" => path.clear(),
            "super" => drop(path.pop()),
            "self" => {}
            _ => path.push(name),
        }
        let Some(rest) = rest.strip_prefix("::") else {
            paths.push(path);
            return rest;
        };
        text = rest;
    }
}

/// Returns the paths that `code`, the file `file` under `src`, may not name.
fn violations(file: &str, code: &str) -> Vec<String> {
    let module: Vec<&str> = file
        .trim_end_matches(".rs")
        .split('/')
        .filter(|part| *part != "mod")
        .collect();
    let layer = |path: &[&str]| LAYERS.iter().position(|name| path.first() == Some(name));
    let own = layer(&module).unwrap_or_else(|| panic!("{file} is in none of the layers"));

    let (mut paths, mut rest) = (Vec::new(), code);
    while let Some(start) = ["crate::", "super::"]
        .iter()
        .filter_map(|word| rest.find(word))
        .min()
    {
        rest = expand(module.clone(), &rest[start..], &mut paths);
    }
    let allowed = |path: &[&str]| match layer(path) {
        Some(other) if other == own && path[0] == "protocols" => path.get(1) == module.get(1),
        Some(other) => other <= own,
        // The re-exports of `node` itself would hide which layer an item comes from.
        None => path.first() != Some(&"node"),
    };
    paths.retain(|path| !allowed(path));
    paths.iter().map(|path| path.join("::")).collect()
}

#[test]
fn imports_follow_the_layers() {
    let mut files = sources(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
    files.retain(|(file, _)| !UNLAYERED.iter().any(|path| file.starts_with(path)));
    assert!(files.len() > 50, "only {} files were found", files.len());
    for (file, code) in &files {
        let found = violations(file, code);
        assert!(found.is_empty(), "{file} may not use {found:?}");
    }
}

#[test]
fn upward_and_sibling_imports_are_detected() {
    let check = |code| violations("protocols/paxos/read.rs", code);
    assert!(check("use super::{a, b::C}; use crate::{Error, context::D};").is_empty());
    assert_eq!(
        check("use super::super::topology::A;"),
        ["protocols::topology::A"]
    );
    assert_eq!(
        check("use crate::{\n types::A as B,\n dispatcher::{C},\n};"),
        ["dispatcher::C"]
    );
    assert_eq!(
        check("let a = crate::node::Node::boot();"),
        ["node::Node::boot"]
    );
    assert_eq!(
        violations("types/mod.rs", "use super::replica::A;"),
        ["replica::A"]
    );
}

/// The source paths that may call the operating system. They contain the code behind the `live` feature.
const LIVE_PATHS: [&str; 4] = ["live/", "live.rs", "vfs/os/", "vfs/os.rs"];

/// The standard library modules and types that the sans-IO core must not use. The lint in `clippy.toml` bans individual
/// functions, whereas this list bans whole modules.
const BANNED: [&str; 9] = [
    "std::fs",
    "std::net",
    "std::thread",
    "std::process",
    "std::env",
    "std::io",
    "Instant",
    "SystemTime",
    "RandomState",
];

#[test]
fn the_core_never_calls_the_operating_system() {
    let engine = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    for name in ["base", "storage", "node", "sim", "script"] {
        let files = sources(&engine.join(name).join("src"));
        assert!(files.len() > 5, "the sources of {name} were not found");
        for (file, code) in files {
            let is_live = name == "storage" && LIVE_PATHS.iter().any(|path| file.starts_with(path));
            let found = BANNED.iter().find(|banned| code.contains(**banned));
            assert!(
                is_live || found.is_none(),
                "{name}/src/{file} uses {found:?}"
            );
        }
    }
}
