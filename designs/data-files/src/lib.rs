//! Reads the course's data files by their paths in the repository: the lessons, the question bank and the tables.
//!
//! No library embeds them, so editing one compiles no library again. A program or a test links them with
//! `use kvorum_lessons as _;`, and without that line the linker reports that `kvorum_embedded_files` is undefined.
//! The WebAssembly modules are checked in, and every rebuild adds megabytes to the history, so they get the files from
//! the page instead.

/// A file's path in the repository, and its contents.
pub type DataFile = (&'static str, &'static [u8]);

#[cfg(target_arch = "wasm32")]
static INSTALLED: std::sync::OnceLock<Vec<DataFile>> = std::sync::OnceLock::new();

/// Supplies the files, sorted by path. Returns false if the module already has them.
#[cfg(target_arch = "wasm32")]
#[must_use]
pub fn install(files: Vec<DataFile>) -> bool {
    INSTALLED.set(files).is_ok()
}

/// Returns every file, sorted by path.
///
/// # Panics
/// Panics if [`install`] hasn't been called.
#[cfg(target_arch = "wasm32")]
#[must_use]
pub fn all() -> &'static [DataFile] {
    INSTALLED.get().expect("the page must send the data first")
}

/// Returns every file, sorted by path.
#[cfg(not(target_arch = "wasm32"))]
#[must_use]
#[expect(unsafe_code, reason = "a crate above this one defines the function")]
pub fn all() -> &'static [DataFile] {
    // SAFETY: `kvorum-lessons` defines the function with this signature.
    unsafe extern "Rust" {
        safe fn kvorum_embedded_files() -> &'static [DataFile];
    }
    kvorum_embedded_files()
}

fn find(path: &str) -> Option<DataFile> {
    let index = all().binary_search_by_key(&path, |it| it.0).ok()?;
    Some(all()[index])
}

fn to_text((path, bytes): DataFile) -> &'static str {
    str::from_utf8(bytes).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Returns a file's contents.
///
/// # Panics
/// Panics if the file doesn't exist.
#[must_use]
pub fn bytes(path: &str) -> &'static [u8] {
    find(path).unwrap_or_else(|| panic!("{path} is missing")).1
}

/// Returns a file's text.
///
/// # Panics
/// Panics if the file doesn't exist, or isn't UTF-8.
#[must_use]
pub fn text(path: &str) -> &'static str {
    find_text(path).unwrap_or_else(|| panic!("{path} is missing"))
}

/// Returns a file's text, or `None` if there is no such file.
#[must_use]
pub fn find_text(path: &str) -> Option<&'static str> {
    find(path).map(to_text)
}

/// Returns the relative path and the text of each file under `folder`, which ends with a slash.
pub fn texts_in(folder: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    let files = all().iter();
    files.filter_map(move |file| Some((file.0.strip_prefix(folder)?, to_text(*file))))
}
