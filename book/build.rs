//! Lists the files of the book, so that `src/source.rs` can embed them.

use std::path::Path;
use std::{env, fs, io};

/// The files and folders that are needed to build the site.
const SOURCES: [&str; 5] = ["book.toml", "predictions.toml", "apps", "text", "theme"];

#[expect(
    clippy::disallowed_methods,
    reason = "a build script writes real files"
)]
fn main() -> io::Result<()> {
    let mut paths = Vec::new();
    for source in SOURCES {
        println!("cargo::rerun-if-changed={source}");
        collect(source.to_owned(), &mut paths)?;
    }
    paths.sort();
    let out_dir = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
    fs::write(
        Path::new(&out_dir).join("files.rs"),
        format!("embedded!{paths:?}"),
    )
}

fn collect(path: String, paths: &mut Vec<String>) -> io::Result<()> {
    if !Path::new(&path).is_dir() {
        paths.push(path);
        return Ok(());
    }
    for entry in fs::read_dir(&path)? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        // Editors and file managers leave hidden files and backups behind.
        if !name.starts_with(['.', '#']) && !name.ends_with('~') && name != "node_modules" {
            collect(format!("{path}/{name}"), paths)?;
        }
    }
    Ok(())
}
