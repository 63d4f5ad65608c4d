//! Splits `CONFIG` between this node, which knows the fixed settings, and the leaders, which store
//! `notify-keyspace-events`.

use bytes::Bytes;

use super::client::SessionWait;
use super::dispatch::SessionContext;
use super::routing::ShardFanOut;
use crate::commands::KeyspaceCall;
use crate::data::{EVENTS_SETTING, EventFlags, Fallible};
use crate::resp::Resp;
use crate::resp::pattern::KeyPattern;
use crate::resp::words::lowercase_argument;
use crate::shard::WorkStep;

impl SessionContext<'_> {
    pub(super) fn run_config(&mut self, words: &[Bytes]) -> Result<(), Resp> {
        let (call, shards) = (self.prepare_config_call(words)?, self.host.options().shards);
        if shards > 1 && call.command().writes {
            self.continue_fan_out(Box::new(ShardFanOut::for_setting(shards, call)));
        } else {
            // The last shard is changed last, so its value has reached all the others.
            self.submit_step(shards - 1, WorkStep::Command(call), SessionWait::Replies);
        }
        Ok(())
    }

    /// Like [`prepare_config_call`](Self::prepare_config_call), in a transaction.
    pub(super) fn prepare_queued_config_call(
        &mut self,
        words: &[Bytes],
    ) -> Result<KeyspaceCall, Resp> {
        let call = self.prepare_config_call(words)?;
        if self.host.options().shards > 1 && call.command().writes {
            return Err(Resp::err(format_args!(
                "{EVENTS_SETTING} applies to all shards; set it outside a transaction"
            )));
        }
        Ok(call)
    }

    /// Returns the command for the leader, or the reply if the leader isn't needed.
    fn prepare_config_call(&mut self, words: &[Bytes]) -> Result<KeyspaceCall, Resp> {
        let (subcommand, arguments) = (lowercase_argument(&words[1]), &words[2..]);
        let mut call = vec![Bytes::from("config"), Bytes::from(subcommand.clone())];
        let matches = |word: &Bytes| {
            KeyPattern::new(&lowercase_argument(word).into())
                .is_ok_and(|pattern| pattern.matches(EVENTS_SETTING.as_bytes()))
        };
        let (events, fixed): (Vec<_>, Vec<_>) = arguments
            .chunks(2)
            .partition(|pair| pair[0].eq_ignore_ascii_case(EVENTS_SETTING.as_bytes()));
        match (&*subcommand, &events[..]) {
            ("get", _) if arguments.iter().any(matches) => {
                if let Resp::Map(settings) = self.run_config_on_node(words)? {
                    for setting in settings {
                        if let [Resp::Bulk(name), Resp::Bulk(value)] = setting
                            && name != EVENTS_SETTING
                        {
                            call.extend([name, value]);
                        }
                    }
                }
            }
            ("set", [[_, letters]]) => {
                if !fixed.is_empty() {
                    self.run_config_on_node(&[&words[..2], &fixed.concat()].concat())?;
                }
                call.push(EventFlags::parse(letters)?.to_letters().into());
            }
            ("set", [_, _, ..]) => {
                return Err(Resp::err(format_args!(
                    "CONFIG SET failed (possibly related to argument '{EVENTS_SETTING}') - duplicate parameter"
                )));
            }
            _ => return Err(self.run_config_on_node(words)?),
        }
        KeyspaceCall::new(call)
    }

    fn run_config_on_node(&mut self, words: &[Bytes]) -> Fallible<Resp> {
        match self.run_node_command("config", words)? {
            error @ Resp::Error(_) => Err(error),
            reply => Ok(reply),
        }
    }
}
