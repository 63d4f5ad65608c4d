//! Lists the files of the book, so that `src/source.rs` can embed them, and computes the key of the course's cache.
#![expect(clippy::disallowed_methods, reason = "a build script uses real files")]

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::Path;
use std::{env, fs, io};

/// The files and folders that are needed to build the site.
const SOURCES: [&str; 5] = [
    "book.toml",
    "predictions.toml",
    "generated",
    "text",
    "theme",
];

const PARTS: &str = "../lessons/design/graph/parts";

/// Everything that can change the built course: its text, and the code that runs its labs and renders it.
const INPUTS: [&str; 5] = [
    "../Cargo.lock",
    "../book",
    "../engine",
    "../lessons",
    "../quizzes",
];

/// The names inside [`INPUTS`] that can't change the built course.
const NOT_INPUTS: [&str; 9] = [
    "README.md",
    "__pycache__",
    "benches",
    "fuzz",
    "output",
    "pictures",
    "target",
    "tests",
    "tests.rs",
];

fn main() -> io::Result<()> {
    let mut paths = Vec::new();
    for source in SOURCES {
        println!("cargo::rerun-if-changed={source}");
        collect(source.to_owned(), &[], &mut paths)?;
    }
    // The modules' scripts reach the site as bundles, and their style sheets as they are.
    println!("cargo::rerun-if-changed=modules");
    collect("modules".to_owned(), &[], &mut paths)?;
    paths.retain(|path| !path.starts_with("modules/") || path.ends_with(".css"));
    paths.sort();
    println!("cargo::rustc-env=KVORUM_SOURCES_HASH={}", hash_inputs()?);
    let out_dir = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
    // Each part of a store links to its source code.
    let (mut part_files, mut parts) = (Vec::new(), String::new());
    println!("cargo::rerun-if-changed={PARTS}");
    collect(PARTS.to_owned(), &NOT_INPUTS, &mut part_files)?;
    part_files.sort();
    for path in part_files {
        parts += &fs::read_to_string(path)?;
        parts.push('\n');
    }
    let sources = parts.lines().filter_map(|it| it.strip_prefix("source = "));
    let sources = Vec::from_iter(sources.map(|it| format!("../{}", it.trim_matches('"'))));
    fs::write(
        Path::new(&out_dir).join("part_sources.rs"),
        format!("embedded!{sources:?}"),
    )?;
    fs::write(
        Path::new(&out_dir).join("files.rs"),
        format!("embedded!{paths:?}"),
    )
}

fn hash_inputs() -> io::Result<u64> {
    let mut paths = Vec::new();
    for input in INPUTS {
        collect(input.to_owned(), &NOT_INPUTS, &mut paths)?;
    }
    paths.retain(|path| Path::new(path).is_file());
    paths.sort();
    let mut hasher = DefaultHasher::new();
    for path in paths {
        // Watching whole folders would compile this crate again after each change to a test.
        println!("cargo::rerun-if-changed={path}");
        (fs::read(&path)?, path).hash(&mut hasher);
    }
    Ok(hasher.finish())
}

fn collect(path: String, skipped: &[&str], paths: &mut Vec<String>) -> io::Result<()> {
    if !Path::new(&path).is_dir() {
        paths.push(path);
        return Ok(());
    }
    for entry in fs::read_dir(&path)? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        // Editors and file managers leave hidden files and backups behind.
        let is_leftover = name.starts_with(['.', '#']) || name.ends_with('~');
        if !is_leftover && name != "node_modules" && !skipped.contains(&name.as_str()) {
            collect(format!("{path}/{name}"), skipped, paths)?;
        }
    }
    Ok(())
}
