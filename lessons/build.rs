//! Generates the list of each lesson's files, which `src/catalogue.rs` embeds in the binary.
#![expect(
    clippy::disallowed_methods,
    reason = "a build script writes for the compiler"
)]

use std::path::{Path, PathBuf};
use std::{env, fs, io};

fn main() -> io::Result<()> {
    let root = env::current_dir()?;
    let mut lessons = String::new();
    for folder in sorted(&root)? {
        let name = folder.file_name().unwrap_or_default().to_string_lossy();
        if !folder.is_dir() || !name.starts_with(|first: char| first.is_ascii_digit()) {
            continue;
        }
        println!("cargo::rerun-if-changed={}", folder.display());
        lessons.push_str("&[");
        for file in sorted(&folder)?.iter().filter(|file| file.is_file()) {
            let path = file.file_name().unwrap_or_default().to_string_lossy();
            lessons.push_str(&format!("(\"{name}/{path}\", include_str!({file:?})),\n"));
        }
        lessons.push_str("],\n");
    }
    let out = env::var_os("OUT_DIR").unwrap_or_default();
    fs::write(Path::new(&out).join("lessons.rs"), format!("[{lessons}]"))
}

fn sorted(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut paths = entries.collect::<io::Result<Vec<PathBuf>>>()?;
    paths.sort();
    Ok(paths)
}
