//! Session guarantees (Terry et al. 1994). A session tracks the versions that a client has seen of each key, so that
//! the client never reads older data.

use std::collections::BTreeMap;

use bytes::Bytes;

use crate::base::limits::{SESSION_KEYS_MAX, SESSIONS_MAX};
use crate::causal::Context;
use crate::{Error, Result};

/// The client sessions of one cluster, indexed by session number.
#[derive(Debug, Default)]
pub(super) struct Sessions {
    names: BTreeMap<String, u32>,
    tokens: Vec<BTreeMap<Bytes, Context>>,
}

impl Sessions {
    /// Returns the number of the named session, creating the session if it is new.
    ///
    /// # Errors
    /// Returns [`Error::Overloaded`] if there are already [`SESSIONS_MAX`] sessions.
    pub(super) fn get_or_create(&mut self, name: &str) -> Result<u32> {
        if let Some(number) = self.names.get(name) {
            return Ok(*number);
        }
        if self.tokens.len() >= SESSIONS_MAX {
            return Err(Error::Overloaded {
                detail: format!(
                    "the limit of {SESSIONS_MAX} sessions is reached; start a new cluster"
                ),
            });
        }
        let number = self.tokens.len() as u32;
        self.names.insert(name.to_owned(), number);
        self.tokens.push(BTreeMap::new());
        Ok(number)
    }

    /// Returns the causal context of everything that a session has seen of a table-prefixed key.
    ///
    /// # Errors
    /// Returns [`Error::Overloaded`] for a new key if the session already tracks [`SESSION_KEYS_MAX`] keys, because the
    /// guarantees can't hold for an untracked key.
    pub(super) fn causal_context(&self, session: u32, key: &Bytes) -> Result<Context> {
        let Some(tokens) = self.tokens.get(session as usize) else {
            return Ok(Context::default());
        };
        match tokens.get(key) {
            Some(token) => Ok(token.clone()),
            None if tokens.len() >= SESSION_KEYS_MAX => Err(Error::Overloaded {
                detail: format!(
                    "a session can track at most {SESSION_KEYS_MAX} keys; start a new session"
                ),
            }),
            None => Ok(Context::default()),
        }
    }

    /// Merges the causal context of a response into the session's context for `key`.
    pub(super) fn merge_context(&mut self, session: u32, key: &Bytes, seen: &Context) {
        if let Some(tokens) = self.tokens.get_mut(session as usize) {
            tokens.entry(key.clone()).or_default().join(seen);
        }
    }
}
