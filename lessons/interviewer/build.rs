//! Lists the files of the built-in scenarios, which `src/scenario/catalog.rs` embeds.
#![expect(
    clippy::disallowed_methods,
    reason = "a build script writes for the compiler"
)]

use std::path::Path;
use std::{env, fs, io};

const ROOT: &str = "../10-mock-interview/interview/";

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed={ROOT}");
    let mut paths = list_files("")?;
    // The files at the top belong to no scenario, and only the tests read `model.toml`.
    paths.retain(|it| it.contains('/') && !it.ends_with("/model.toml"));
    paths.sort();
    let entries = paths.iter().map(|path| {
        format!(
            "({path:?}, include_str!(concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/{ROOT}\", {path:?})))"
        )
    });
    let list = format!("[{}]", Vec::from_iter(entries).join(",\n"));
    let out = env::var_os("OUT_DIR").unwrap_or_default();
    fs::write(Path::new(&out).join("scenario_files.rs"), list)
}

fn list_files(folder: &str) -> io::Result<Vec<String>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(format!("{ROOT}{folder}"))? {
        let entry = entry?;
        let path = format!("{folder}{}", entry.file_name().display());
        if entry.path().is_dir() {
            paths.extend(list_files(&format!("{path}/"))?);
        } else if !path.contains("/.") && (path.ends_with(".toml") || path.ends_with(".kv")) {
            paths.push(path);
        }
    }
    Ok(paths)
}
