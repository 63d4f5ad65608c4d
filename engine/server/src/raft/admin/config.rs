//! The `CONFIG` command, which reports the node's settings under their Redis names. None can change at run time.

use bytes::Bytes;
use kvorum_keyspace::limits::{DATABASES, STRING_BYTES_MAX};
use kvorum_keyspace::resp::Resp;
use kvorum_keyspace::resp::pattern::KeyPattern;
use kvorum_keyspace::resp::words::{display_argument, lowercase_argument, wrong_arity_error};

use super::{RaftAdmin, subcommand, unknown_subcommand_error};
use crate::cluster::SyncWhen;

impl RaftAdmin {
    pub(super) fn config_command(&self, words: &[Bytes]) -> Result<Resp, Resp> {
        let settings = self.settings();
        match (&*subcommand(words), words.get(2..).unwrap_or_default()) {
            ("get", []) => Err(wrong_arity_error(b"config|get")),
            ("get", patterns) => {
                let patterns = patterns
                    .iter()
                    .map(|word| KeyPattern::new(&lowercase_argument(word).into()));
                let patterns = patterns.collect::<Result<Vec<_>, _>>()?;
                let is_asked = |name: &str| {
                    patterns
                        .iter()
                        .any(|pattern| pattern.matches(name.as_bytes()))
                };
                let asked = settings.into_iter().filter(|(name, _)| is_asked(name));
                Ok(Resp::fields(
                    asked.map(|(name, value)| (name, Resp::text(value))),
                ))
            }
            ("set", pairs) if pairs.is_empty() || pairs.len() % 2 == 1 => {
                Err(wrong_arity_error(b"config|set"))
            }
            ("set", pairs) => {
                // Setting a parameter to its current value succeeds, because client libraries set the values they rely
                // on.
                for pair in pairs.chunks(2) {
                    let (name, value) = (display_argument(&pair[0]), lowercase_argument(&pair[1]));
                    match settings
                        .iter()
                        .find(|(known, _)| known.eq_ignore_ascii_case(&name))
                    {
                        Some((_, current)) if *current == value => {}
                        Some(_) => {
                            return Err(Resp::err(format_args!(
                                "CONFIG SET failed (possibly related to argument '{name}') - can't set immutable config"
                            )));
                        }
                        None => {
                            return Err(Resp::err(format_args!(
                                "Unknown option or number of arguments for CONFIG SET - '{name}'"
                            )));
                        }
                    }
                }
                Ok(Resp::OK)
            }
            _ => Err(unknown_subcommand_error(words, "GET and SET")),
        }
    }

    fn settings(&self) -> Vec<(&'static str, String)> {
        let address = self.plan.address(self.id);
        let sync = match self.plan.sync {
            SyncWhen::Always => "always",
            SyncWhen::EverySecond => "everysec",
        };
        let fixed = [
            ("appendonly", "yes"),
            ("appendfsync", sync),
            ("save", ""),
            ("maxmemory", "0"),
            ("maxmemory-policy", "noeviction"),
            ("notify-keyspace-events", ""),
            ("timeout", "0"),
            ("cluster-require-full-coverage", "no"),
        ];
        let mut settings = vec![
            ("bind", address.ip().to_string()),
            ("port", address.port().to_string()),
            ("databases", DATABASES.to_string()),
            ("maxclients", self.front.files.clients.to_string()),
            ("proto-max-bulk-len", STRING_BYTES_MAX.to_string()),
        ];
        settings.extend(fixed.map(|(name, value)| (name, value.to_owned())));
        settings
    }
}
