//! The optional password that clients must send with `AUTH`.
//!
//! It comes from a file or the environment, because other users can read a command line. The supervisor passes it to
//! the nodes in their environment, and nothing writes it to disk.

use core::fmt;
use std::env::VarError;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use kvorum::{Error, Result};

use crate::limits::PASSWORD_BYTES_MAX;

/// The environment variable that holds the password.
pub const PASSWORD_VARIABLE: &str = "KVORUM_PASSWORD";

/// A cluster's password. Its `Debug` output hides it.
#[derive(Clone)]
pub struct ClusterPassword(String);

impl ClusterPassword {
    /// Reads the password from `file`, or else from [`PASSWORD_VARIABLE`]. Returns `None` if there is neither.
    ///
    /// # Errors
    /// Fails if the file can't be read, or if the password is empty, too long or not one line of text.
    pub fn read(file: Option<&Path>) -> Result<Option<Self>> {
        let (bytes, source) = match (file, std::env::var(PASSWORD_VARIABLE)) {
            (Some(path), _) => (read_start(path)?, path.display().to_string()),
            (None, Ok(text)) => (text.into_bytes(), PASSWORD_VARIABLE.to_owned()),
            (None, Err(VarError::NotUnicode(text))) => {
                (text.into_encoded_bytes(), PASSWORD_VARIABLE.to_owned())
            }
            (None, Err(VarError::NotPresent)) => return Ok(None),
        };
        let text = str::from_utf8(&bytes).unwrap_or_default();
        let text = text.trim_end_matches(['\r', '\n']);
        // An empty password is an error, so that a mistake in a script can't leave the cluster open.
        if text.is_empty()
            || bytes.len() > PASSWORD_BYTES_MAX + "\r\n".len()
            || text.len() > PASSWORD_BYTES_MAX
            || text.contains(char::is_control)
        {
            return Err(Error::invalid(format!(
                "the password in {source} must be one line of UTF-8 text, from 1 to {PASSWORD_BYTES_MAX} bytes long"
            )));
        }
        Ok(Some(Self(text.to_owned())))
    }

    /// Returns the password itself.
    #[must_use]
    pub fn expose(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for ClusterPassword {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ClusterPassword(..)")
    }
}

/// Reads enough of a file to tell whether it is too long for a password.
fn read_start(path: &Path) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| {
            file.take(2 * PASSWORD_BYTES_MAX as u64)
                .read_to_end(&mut bytes)
        })
        .map_err(|why| {
            Error::io(format!(
                "cannot read the password file {}: {why}",
                path.display()
            ))
        })?;
    Ok(bytes)
}
