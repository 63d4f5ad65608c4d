//! The optional password that clients must send with `AUTH`.
//!
//! It comes from a file or the environment, because other users can read a command line. The supervisor passes it to
//! the nodes in their environment, and nothing writes it to disk.

use core::fmt;
use std::env::VarError;
use std::path::Path;

use kvorum::live::read_text;
use kvorum::live::text::TextError;
use kvorum::{Error, Result};

use crate::limits::PASSWORD_BYTES_MAX;

/// The environment variable that holds the password.
pub const PASSWORD_VARIABLE: &str = "KVORUM_PASSWORD";

/// The limit for a password file, which may have blank lines around the password, in bytes.
const FILE_BYTES_MAX: usize = 8 * PASSWORD_BYTES_MAX;

/// A cluster's password. Its `Debug` output hides it.
#[derive(Clone)]
pub struct ClusterPassword(String);

impl ClusterPassword {
    /// Reads the password from `file`, or else from [`PASSWORD_VARIABLE`]. Returns `None` if there is neither. In a
    /// file, white space around the password is ignored.
    ///
    /// # Errors
    /// Fails if the file can't be read, or if the password is empty, too long or not one line of text.
    pub fn read(file: Option<&Path>) -> Result<Option<Self>> {
        let source = Self::source(file);
        let invalid = |why: &str| Error::invalid(format!("the password in {source} {why}"));
        let too_long = || {
            invalid(&format!(
                "is longer than {PASSWORD_BYTES_MAX} bytes; choose a shorter one"
            ))
        };
        let not_text =
            || invalid("must be one line of UTF-8 text, without tabs or other control characters");
        let text = match file {
            Some(path) => match read_text(path, FILE_BYTES_MAX) {
                Ok(text) => text.trim().to_owned(),
                Err(TextError::Source(why)) => {
                    return Err(Error::io(format!(
                        "cannot read the password file {source}: {why}"
                    )));
                }
                Err(TextError::TooLong { .. }) => return Err(too_long()),
                // The error's own message would show a byte of the password.
                Err(_) => return Err(not_text()),
            },
            None => match std::env::var(PASSWORD_VARIABLE) {
                Ok(text) => text.trim_end_matches(['\r', '\n']).to_owned(),
                Err(VarError::NotUnicode(_)) => return Err(not_text()),
                Err(VarError::NotPresent) => return Ok(None),
            },
        };
        // An empty password is an error, so that a mistake in a script can't leave the cluster open.
        if text.is_empty() {
            let remedy = file.map_or("unset the variable", |_| "omit --password-file");
            Err(invalid(&format!(
                "is empty; put a password there, or {remedy}"
            )))
        } else if text.len() > PASSWORD_BYTES_MAX {
            Err(too_long())
        } else if text.contains(char::is_control) {
            Err(not_text())
        } else {
            Ok(Some(Self(text)))
        }
    }

    /// Names the place that [`read`](Self::read) takes the password from, for use in messages.
    #[must_use]
    pub fn source(file: Option<&Path>) -> String {
        file.map_or(PASSWORD_VARIABLE.to_owned(), |path| {
            path.display().to_string()
        })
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
