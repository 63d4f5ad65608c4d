//! Lists the files that `src/data.rs` embeds.
#![expect(
    clippy::disallowed_methods,
    reason = "a build script writes for the compiler"
)]

use std::path::Path;
use std::{env, fs, io};

const ROOT: &str = "../../";
const SCENARIOS: &str = "lessons/10-mock-interview/interview/";
const OTHER_FILES: [&str; 3] = [
    "lessons/10-mock-interview/rubric.toml",
    "lessons/interviewer/providers.toml",
    "lessons/interviewer/src/facts/weights.bin",
];

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed={ROOT}{SCENARIOS}");
    let mut paths = list_files(SCENARIOS)?;
    // Only the tests read `model.toml`.
    paths.retain(|it| !it.ends_with("/model.toml"));
    paths.extend(OTHER_FILES.map(String::from));
    paths.sort();
    let entries = paths.iter().map(|path| {
        format!(
            "({path:?}, include_bytes!(concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/{ROOT}\", {path:?})))"
        )
    });
    let list = format!("&[{}]", Vec::from_iter(entries).join(",\n"));
    let out = env::var_os("OUT_DIR").unwrap_or_default();
    fs::write(Path::new(&out).join("files.rs"), list)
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
