//! Generates the list of languages and their starter files, which `src/workspace.rs` embeds in the binary.
#![expect(
    clippy::disallowed_methods,
    reason = "a build script writes for the compiler"
)]

use std::path::{Path, PathBuf};
use std::{env, fs, io};

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=languages");
    let mut code = String::new();
    for folder in sorted(&env::current_dir()?.join("languages"))? {
        let (name, manifest) = (
            folder.file_name().unwrap_or_default(),
            folder.join("language.toml"),
        );
        if manifest.is_file() {
            code.push_str(&format!("({name:?}, &["));
            list_files(&folder.join("template"), "", &mut code)?;
            code.push_str(&format!("(MANIFEST, include_str!({manifest:?}))]),\n"));
        }
    }
    let out = env::var_os("OUT_DIR").unwrap_or_default();
    fs::write(Path::new(&out).join("languages.rs"), format!("&[{code}]"))
}

fn list_files(folder: &Path, prefix: &str, code: &mut String) -> io::Result<()> {
    for path in sorted(folder)? {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if path.is_file() {
            let name = format!("{prefix}{}", name.trim_end_matches(".tmpl"));
            code.push_str(&format!("({name:?}, include_str!({path:?})),\n"));
        } else if !name.starts_with(['.', '_']) {
            // The other folders are caches that tools leave behind, such as `__pycache__`.
            list_files(&path, &format!("{prefix}{name}/"), code)?;
        }
    }
    Ok(())
}

fn sorted(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut paths = entries.collect::<io::Result<Vec<PathBuf>>>()?;
    paths.sort();
    Ok(paths)
}
