//! Checks for claims about data: acknowledged writes are durable and visible, and deleted or expired values are gone.

use core::time::Duration;

use kvorum::script::ScriptError;

use super::answer::{ReadAnswer, is_success};
use super::client::WantedAnswer;
use super::rehearsal::{Client, Rehearsal};
use crate::design::span;
use crate::fault::InterviewFault;
use crate::scenario::{ClientOperation, OperationKind};

impl Rehearsal<'_> {
    /// Has both clients write concurrently during the fault, then checks that every acknowledged write survived.
    pub(super) fn all_is_kept(
        &mut self,
        write: &ClientOperation,
        fault: &InterviewFault,
    ) -> Result<String, ScriptError> {
        self.strike(fault)?;
        let told = self.race(write, WantedAnswer::Any)?;
        self.go_between(fault)?;
        self.end(fault)?;
        let sides = [Client::Near, Client::Far];
        let done = sides
            .into_iter()
            .filter(|side| is_success(&told[*side as usize]));
        let done: Vec<Client> = done.collect();
        if write.kind == OperationKind::Count {
            let right = done.len().to_string();
            let seen = self.look_at_all(&right, |seen| seen.total() >= done.len() as u64)?;
            return Ok(match seen.total() {
                found if found < done.len() as u64 => {
                    format!(
                        "The store acknowledged {} of 2 increments, but the count is {found}.",
                        done.len()
                    )
                }
                _ => "Every acknowledged increment was counted.".to_owned(),
            });
        }
        let written = |side: &Client| match write.kind {
            OperationKind::Take => self.name(*side),
            _ => self.word(*side),
        };
        let words: Vec<&str> = done.iter().map(written).collect();
        let seen = self.look_at_all(&words.join(", "), |seen| {
            words.iter().all(|word| seen.has(word))
        })?;
        Ok(match words.iter().find(|word| !seen.has(word)) {
            Some(lost) => format!(
                "The write of '{lost}' was acknowledged, but it was lost. A read returns '{}'.",
                seen.0
            ),
            None if words.is_empty() => {
                "No write was acknowledged, so none could be lost.".to_owned()
            }
            None => "Every acknowledged write is still there.".to_owned(),
        })
    }

    /// Has the clients write one after the other during the fault, then checks that the last acknowledged value
    /// survived.
    pub(super) fn last_is_kept(
        &mut self,
        write: &ClientOperation,
        fault: &InterviewFault,
    ) -> Result<String, ScriptError> {
        self.strike(fault)?;
        let mut last = None;
        // A later write with an unknown outcome may legitimately replace the last acknowledged value.
        let mut perhaps = None;
        for side in [Client::Near, Client::Far] {
            let told = self.do_one(write, side, WantedAnswer::Any)?;
            if is_success(&told) {
                (last, perhaps) = (Some(self.word(side)), None);
            } else if told == "error ambiguous" {
                perhaps = Some(self.word(side));
            }
            if side == Client::Near {
                self.go_between(fault)?;
            }
        }
        self.end(fault)?;
        let Some(last) = last else {
            return Ok("No write was acknowledged, so none could be lost.".to_owned());
        };
        let stands =
            |seen: &ReadAnswer| seen.has(last) || perhaps.is_some_and(|word| seen.has(word));
        let seen = self.look_at_all(last, stands)?;
        Ok(match stands(&seen) {
            true if seen.has(last) => {
                format!("A read returns '{last}', the last acknowledged write.")
            }
            true => format!(
                "A read returns '{}', from a later write whose outcome was unknown.",
                seen.0
            ),
            false => format!(
                "The last acknowledged write was '{last}', but a read returns '{}'.",
                seen.0
            ),
        })
    }

    pub(super) fn shows(
        &mut self,
        read: &ClientOperation,
        write: &ClientOperation,
        within: Duration,
        fault: &InterviewFault,
    ) -> Result<String, ScriptError> {
        let deletes = write.kind == OperationKind::Delete;
        if deletes {
            self.prepare()?;
        }
        self.strike(fault)?;
        let mut refused = false;
        let mut written = 0;
        for (writer, reader) in [(Client::Near, Client::Far), (Client::Far, Client::Near)] {
            let word = match write.kind {
                OperationKind::Delete => self.scenario().data.first.as_str(),
                OperationKind::Take => self.name(writer),
                _ => self.word(writer),
            };
            if !is_success(&self.do_word(write, word, writer, WantedAnswer::Any)?) {
                continue;
            }
            written += 1;
            if !within.is_zero() {
                self.play.act(&format!("run {}", span(within)))?;
            }
            let shows = |seen: &ReadAnswer| match write.kind {
                _ if seen.is_refused() => true,
                OperationKind::Delete => !seen.has(word),
                OperationKind::Count => seen.total() >= written,
                _ => seen.has(word),
            };
            let right = match write.kind {
                OperationKind::Delete => "(nothing)".to_owned(),
                OperationKind::Count => written.to_string(),
                _ => word.to_owned(),
            };
            let seen = self.read(read, reader, &right, shows)?;
            if !shows(&seen) {
                let (writer, reader) = (self.name(writer), self.name(reader));
                return Ok(match write.kind {
                    OperationKind::Count => format!(
                        "The acknowledged count is {written}, but client {reader} reads '{}'.",
                        seen.0
                    ),
                    _ => format!(
                        "The {} from client {writer} was acknowledged, but client {reader} still reads '{}'.",
                        write.name, seen.0
                    ),
                });
            }
            refused |= seen.is_refused();
            // Skip the reverse direction for a delete, because the item is already gone.
            if deletes {
                break;
            }
        }
        Ok(match (written, refused) {
            (0, _) => format!(
                "No {} was acknowledged, so none could be missed.",
                write.name
            ),
            (_, true) => "A read was rejected instead of returning stale data.".to_owned(),
            _ => "Each client saw what the other had written.".to_owned(),
        })
    }

    pub(super) fn stays_deleted(&mut self, fault: &InterviewFault) -> Result<String, ScriptError> {
        let known = self.scenario();
        let delete = known
            .doing(OperationKind::Delete)
            .expect("a claim about deletes has one");
        let first = known.data.first.as_str();
        self.prepare()?;
        self.strike(fault)?;
        let told = self.do_word(delete, first, Client::Near, WantedAnswer::Any)?;
        // The other client may not have seen the delete, and adds an item based on what it reads.
        if let Some(add) = known.doing(OperationKind::Add) {
            self.do_one(add, Client::Far, WantedAnswer::Any)?;
        }
        self.end(fault)?;
        if !is_success(&told) {
            return Ok(format!("No {} was acknowledged.", delete.name));
        }
        let seen = self.look_at_all("(nothing)", |seen| !seen.has(first))?;
        Ok(match seen.has(first) {
            true => format!(
                "The item '{first}' was deleted, but it came back. A read returns '{}'.",
                seen.0
            ),
            false => format!("The item '{first}' stayed deleted."),
        })
    }

    pub(super) fn ends(
        &mut self,
        within: Duration,
        fault: &InterviewFault,
    ) -> Result<String, ScriptError> {
        let known = self.scenario();
        let read = known
            .doing(OperationKind::Read)
            .expect("every scenario reads");
        let ends = |write: &&ClientOperation| {
            !matches!(write.kind, OperationKind::Read | OperationKind::Delete)
        };
        let write = known.operations.iter().find(ends);
        let write = write.expect("every scenario writes");
        self.strike(fault)?;
        let told = self.do_one(write, Client::Near, WantedAnswer::Any)?;
        self.go_between(fault)?;
        self.play.act(&format!("run {}", span(within)))?;
        for side in [Client::Near, Client::Far] {
            let gone = |seen: &ReadAnswer| seen.items().is_empty();
            let seen = self.read(read, side, "(nothing)", gone)?;
            if !gone(&seen) {
                return Ok(format!(
                    "Client {} still reads '{}'.",
                    self.name(side),
                    seen.0
                ));
            }
        }
        Ok(match is_success(&told) {
            true => "The value expired, and no client can read it.".to_owned(),
            false => "The write was rejected, and no client can read the value.".to_owned(),
        })
    }
}
