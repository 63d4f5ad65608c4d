//! The rules for file and directory names, shared by all `Vfs` implementations.

use crate::{Error, Result};

/// The name of the lock file that [`Vfs::lock`](crate::vfs::Vfs::lock) uses on a real disk. No other file may have this
/// name.
pub(super) const LOCK_NAME: &str = "LOCK";
/// The maximum length of a file name on common file systems, in bytes.
pub(super) const NAME_BYTES_MAX: usize = 255;

/// Returns an error if `name` is not a valid file name, for example because it is a path, is reserved, or would escape
/// the directory.
pub(super) fn validate_file_name(name: &str) -> Result<()> {
    let wrong = if name.is_empty() {
        "is empty"
    } else if name.len() > NAME_BYTES_MAX {
        "is longer than 255 bytes"
    } else if name == "." || name == ".." {
        "refers to a folder"
    } else if name.contains(['/', '\\']) {
        "contains a path separator"
    } else if name.contains('\0') {
        "contains a NUL byte"
    } else if name == LOCK_NAME {
        "is reserved for the lock file"
    } else {
        return Ok(());
    };
    Err(Error::invalid(format!("the file name {name:?} {wrong}")))
}
