//! `kvorum store dump` and `get`: print keys and values as escaped text.

use std::io::{BufWriter, Write as _};
use std::path::Path;
use std::sync::Arc;

use kvorum::Error;
use kvorum::storage::Store;
use kvorum::vfs::ScratchDisk;
use kvorum_keyspace::shard::has_changes_to_redo;

use super::{open_existing_store, open_read_only, storage_error};
use crate::console::interrupt::Interrupt;
use crate::console::terminal::{Terminal, clipped};
use crate::exit::{Exit, Stop};

pub(super) fn dump_store(
    path: &Path,
    prefix: &str,
    limit: u64,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let prefix = decode_argument("--prefix", prefix)?;
    // Opening a store writes files, such as a new WAL segment. The scratch disk keeps those writes in memory.
    let scratch = ScratchDisk::over(open_read_only(path)?);
    let store = open_existing_store(path, Arc::new(scratch))?;
    warn_if_values_are_stale(&store, terminal);
    let interrupt = Interrupt::listen();
    let damaged = |why: Error| storage_error(path, &why);
    let mut range = store.prefix(&prefix).map_err(damaged)?;
    let watched = terminal.is_stdout_terminal();
    let mut out = BufWriter::new(&mut *terminal);
    let mut shown = 0;
    let mut more = false;
    while let Some((key, value)) = range.next().map_err(damaged)? {
        if shown == limit {
            more = true;
            break;
        }
        let value = value.escape_ascii().to_string();
        let value = if watched {
            clipped(&value)
        } else {
            value.into()
        };
        writeln!(out, "{}\t{value}", key.escape_ascii())?;
        shown += 1;
        if interrupt.is_triggered() {
            out.flush()?;
            return Err(Stop::Interrupted);
        }
    }
    out.flush()?;
    drop(out);
    if more {
        terminal.print_to_stderr(format!(
            "more keys exist; the output stopped at --limit {limit}"
        ));
    }
    Ok(Exit::Done)
}

/// Prints the value of one key.
pub(super) fn print_value(path: &Path, key: &str, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let key = decode_argument("the key", key)?;
    let scratch = ScratchDisk::over(open_read_only(path)?);
    let store = open_existing_store(path, Arc::new(scratch))?;
    warn_if_values_are_stale(&store, terminal);
    let Some(value) = store.get(&key).map_err(|why| storage_error(path, &why))? else {
        terminal.print_to_stderr(format!("key not found: {}", key.escape_ascii()));
        return Ok(Exit::Failed);
    };
    writeln!(terminal, "{}", value.escape_ascii())?;
    Ok(Exit::Done)
}

fn warn_if_values_are_stale(store: &Store, terminal: &mut Terminal) {
    if has_changes_to_redo(store) {
        terminal.print_to_stderr(
            "Warning: this node's latest changes are stored only as Raft log entries, so keys may be missing or show \
             old values. Use `kvorum backup` to save the cluster's current data.",
        );
    }
}

/// Decodes a command-line argument that uses the same escapes as `dump` output. `what` names the argument in the error
/// message.
pub(super) fn decode_argument(what: &str, text: &str) -> Result<Vec<u8>, Stop> {
    unescape(text).ok_or_else(|| {
        Stop::Usage(format!(
            "{what} {text}: a backslash must start an escape such as \\xNN or \\\\"
        ))
    })
}

/// Decodes the escapes that `dump` prints. Returns `None` if a backslash doesn't start a valid escape.
pub(super) fn unescape(text: &str) -> Option<Vec<u8>> {
    if !text.contains('\\') {
        return Some(text.into());
    }
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text.bytes();
    while let Some(byte) = rest.next() {
        if byte != b'\\' {
            bytes.push(byte);
            continue;
        }
        bytes.push(match rest.next()? {
            b'x' => {
                let mut digit = || char::from(rest.next()?).to_digit(16);
                (digit()? * 16 + digit()?) as u8
            }
            b't' => b'\t',
            b'n' => b'\n',
            b'r' => b'\r',
            quoted @ (b'\\' | b'\'' | b'"') => quoted,
            _ => return None,
        });
    }
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use super::unescape;

    #[test]
    fn escaped_bytes_round_trip() {
        let all: Vec<u8> = (0..=255).collect();
        let printed = all.escape_ascii().to_string();
        assert_eq!(unescape(&printed), Some(all));
        assert_eq!(unescape("cart:ä"), Some("cart:ä".into()));
    }

    #[test]
    fn invalid_escape_sequences_are_rejected() {
        for wrong in ["\\", "\\q", "\\x", "\\x4", "\\xgg", "\\x+1"] {
            assert_eq!(unescape(wrong), None, "{wrong}");
        }
    }
}
