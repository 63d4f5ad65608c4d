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

/// The code that runs the course's labs and renders it, and the book's own files.
const INPUTS: [&str; 7] = [
    "../Cargo.lock",
    "../book",
    "../designs",
    "../engine",
    "../lessons",
    "../practice",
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
    paths.sort();
    println!("cargo::rustc-env=KVORUM_SOURCES_HASH={}", hash_inputs()?);
    let out_dir = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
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
    // The cache hashes the data files at run time, so that editing one doesn't compile this crate again.
    let is_data = |path: &str| {
        let is_text = [".kv", ".md", ".toml"].iter().any(|it| path.ends_with(it));
        is_text && !path.starts_with("../book/") && !path.starts_with("../practice/project/")
    };
    paths.retain(|path| Path::new(path).is_file() && !is_data(path));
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
