//! Checks for claims about data: acknowledged writes are durable and visible, and deleted or expired values are gone.

use core::time::Duration;

use kvorum::Code;
use kvorum::base::time::Mono;
use kvorum::script::{ScriptError, StepResult};
use kvorum_design::{GraphOperation, OperationEffect};

use super::answer::{counter_total, has_item, is_success, items};
use super::checks::RunOutput;
use super::client::WantedAnswer;
use super::fault::parse_duration;
use super::fixture::{Client, DesignFixture};
use super::run_spec::{ContactNodeChoice, FaultTiming};
use super::writes::MergeStyle;

/// The time between two writes that are meant to be in order. Timestamps can't order writes in the same millisecond.
pub(super) const WRITE_GAP: Duration = Duration::from_millis(2);

/// An upper bound on the time that a read takes, including its timeout.
const READ_TIME_MAX: Duration = Duration::from_secs(1);

const OUTLIVED: &str = "A write was acknowledged, but it is gone, because its TTL ran out.";

impl<'a> DesignFixture<'a> {
    /// Returns whether only one client should write in this run. The faulty node may acknowledge a write at the last
    /// moment and then lose it, and a second write would hide that loss.
    pub(super) fn has_single_writer(&self) -> bool {
        let timing = self.run_spec.timing;
        matches!(timing, FaultTiming::AtOnce | FaultTiming::AfterAnswer)
            && self.run_spec.spots[0] == ContactNodeChoice::Victim
    }

    /// Has one client write, then checks that the write survived the fault if it was acknowledged.
    pub fn check_write_survives(
        &mut self,
        write: &GraphOperation,
    ) -> Result<RunOutput, ScriptError> {
        self.inject_fault()?;
        let begun = self.cluster().now();
        let told = self.run_operation(write, Client::Near, WantedAnswer::Any)?;
        let done = is_success(&told).then_some(Client::Near);
        self.end_fault_and_check_writes(write, done.as_slice(), begun)
    }

    /// Has both clients write concurrently, then checks that every acknowledged write survived the fault.
    pub fn check_all_writes_survive(
        &mut self,
        write: &GraphOperation,
    ) -> Result<RunOutput, ScriptError> {
        self.inject_fault()?;
        let begun = self.cluster().now();
        let told = self.run_concurrently(write, WantedAnswer::Any)?;
        let mut done = Client::BOTH.to_vec();
        done.retain(|side| is_success(&told[*side as usize]));
        self.end_fault_and_check_writes(write, &done, begun)
    }

    /// Ends the fault, and checks that a read returns the writes of the clients in `done`.
    fn end_fault_and_check_writes(
        &mut self,
        write: &GraphOperation,
        done: &[Client],
        begun: Mono,
    ) -> Result<RunOutput, ScriptError> {
        if done.is_empty() {
            return Ok(unacknowledged_output(write));
        }
        self.end_fault()?;
        let is_late = self.may_have_expired(write, begun);
        if is_late && self.is_lease(write) {
            return Ok(expired_output());
        }
        let words: Vec<&str> = done
            .iter()
            .map(|side| self.written_value(write, *side))
            .collect();
        let counts = write.effect == OperationEffect::Count;
        let is_kept = |seen: &StepResult| match counts {
            true => counter_total(seen) >= done.len() as u64,
            false => words.iter().all(|word| has_item(seen, word)),
        };
        let right = match counts {
            true => done.len().to_string(),
            false => words.join(", "),
        };
        let seen = self.assert_on_all_replicas(&right, is_kept)?;
        let lost = words.iter().find(|word| !has_item(&seen, word));
        Ok(RunOutput::Tested(match lost {
            _ if is_kept(&seen) => "Every acknowledged write is still there.".to_owned(),
            _ if !is_success(&seen) => unreadable_message(&seen),
            _ if is_late => OUTLIVED.to_owned(),
            Some(lost) if !counts => format!(
                "The write of '{lost}' was acknowledged, but it was lost. A read returns '{seen}'."
            ),
            _ => format!("The acknowledged count is {right}, but a read returns '{seen}'."),
        }))
    }

    /// Has the clients write one after the other, then checks that the last acknowledged value survived the fault.
    pub(super) fn check_last_write_survives(
        &mut self,
        write: &GraphOperation,
    ) -> Result<RunOutput, ScriptError> {
        self.inject_fault()?;
        let begun = self.cluster().now();
        let mut last = None;
        // A write with an unknown outcome may take effect at any later time, and replace an acknowledged value.
        let mut unknown = Vec::new();
        for side in Client::BOTH {
            let told = self.run_operation(write, side, WantedAnswer::Any)?;
            if is_success(&told) {
                last = Some(self.client_value(side));
            } else if told.error_code() == Some(Code::Ambiguous) {
                unknown.push(self.client_value(side));
            }
            if side == Client::Near {
                self.inject_between_requests()?;
                self.wait(WRITE_GAP)?;
            }
        }
        let Some(last) = last else {
            return Ok(unacknowledged_output(write));
        };
        self.end_fault()?;
        let is_late = self.may_have_expired(write, begun);
        let is_kept =
            |seen: &StepResult| has_item(seen, last) || unknown.iter().any(|it| has_item(seen, it));
        let seen = self.assert_on_all_replicas(last, is_kept)?;
        Ok(RunOutput::Tested(match is_kept(&seen) {
            true if has_item(&seen, last) => {
                format!("A read returns '{last}', the last acknowledged write.")
            }
            true => format!("A read returns '{seen}', from a write whose outcome was unknown."),
            false if !is_success(&seen) => unreadable_message(&seen),
            false if is_late => OUTLIVED.to_owned(),
            false => {
                format!("The last acknowledged write was '{last}', but a read returns '{seen}'.")
            }
        }))
    }

    /// Has one client write and the other read. If that works, they swap roles.
    pub fn check_read_sees_write(
        &mut self,
        read: &GraphOperation,
        write: &GraphOperation,
        within: Duration,
    ) -> Result<RunOutput, ScriptError> {
        let deletes = write.effect == OperationEffect::Delete;
        if deletes {
            self.write_initial_value()?;
        }
        self.inject_fault()?;
        let begun = self.cluster().now();
        let mut observed = unacknowledged_output(write);
        for (count, writer, reader) in [
            (1, Client::Near, Client::Far),
            (2, Client::Far, Client::Near),
        ] {
            let word = self.written_value(write, writer);
            if !self.try_operation(write, word, writer)? {
                break;
            }
            self.inject_between_requests()?;
            if !within.is_zero() {
                self.wait(within)?;
            }
            let shows = |seen: &StepResult| match write.effect {
                _ if !is_success(seen) => true,
                OperationEffect::Delete => !has_item(seen, word),
                OperationEffect::Count => counter_total(seen) >= count,
                _ => has_item(seen, word),
            };
            let right = match write.effect {
                OperationEffect::Delete => "(nothing)".to_owned(),
                OperationEffect::Count => count.to_string(),
                _ => word.to_owned(),
            };
            // A rejected read isn't stale, but the next one may be: after the failover, or just after the fault ends.
            for attempt in 0..3 {
                match attempt {
                    0 => {}
                    1 if self.run_spec.timing == FaultTiming::Settled => continue,
                    1 => self.wait(self.setup.failover)?,
                    _ => self.end_fault_without_recovery()?,
                }
                if self.may_have_expired(write, begun) {
                    return Ok(expired_output());
                }
                let seen = self.read_and_assert(read, reader, &right, shows)?;
                if !shows(&seen) {
                    return Ok(RunOutput::Tested(format!(
                        "The {} from client {} was acknowledged, but client {} then reads '{seen}'.",
                        write.name,
                        self.client_name(writer),
                        self.client_name(reader)
                    )));
                }
                if !is_success(&seen) {
                    let why = "A read was rejected instead of returning stale data.";
                    observed = RunOutput::Degraded(why.to_owned());
                    continue;
                }
                if attempt == 0 {
                    let why = "The reader saw what the other client had written.";
                    observed = RunOutput::Tested(why.to_owned());
                }
                break;
            }
            if deletes || matches!(observed, RunOutput::Degraded(_)) {
                break;
            }
        }
        Ok(observed)
    }

    pub(super) fn check_stays_deleted(
        &mut self,
        delete: &GraphOperation,
    ) -> Result<RunOutput, ScriptError> {
        let known = self.design;
        let first = known.data.first.as_str();
        if !self.fault.total_clock_skew().is_zero()
            && (self.run_spec.seed.is_multiple_of(2) || self.fault.partitions_network())
        {
            return self.check_delete_with_clock_skew(delete);
        }
        self.write_initial_value()?;
        // The other client adds an item to what it has read. In half of the runs, it reads before the delete.
        let (add, word) = (
            known.operation_of_kind(OperationEffect::Add),
            self.client_value(Client::Far),
        );
        let early = match add.filter(|_| self.run_spec.seed.is_multiple_of(2)) {
            Some(add) => {
                self.read_before_write(add.effect, word, Client::Far, WantedAnswer::Any)?
            }
            None => None,
        };
        self.inject_fault()?;
        if !self.try_operation(delete, first, Client::Near)? {
            return Ok(unacknowledged_output(delete));
        }
        self.inject_between_requests()?;
        if let Some(add) = add {
            match &early {
                Some(seen) => {
                    self.write_after_read(Some(seen), add, word, Client::Far, WantedAnswer::Any)?
                }
                None => self.run_operation(add, Client::Far, WantedAnswer::Any)?,
            };
        }
        self.end_fault_and_check_deleted("it came back. A read")
    }

    /// Ends the fault, and checks that no replica has the initial item. `problem` says how it could have returned.
    fn end_fault_and_check_deleted(&mut self, problem: &str) -> Result<RunOutput, ScriptError> {
        let first = self.design.data.first.as_str();
        self.end_fault()?;
        let seen = self.assert_on_all_replicas("(nothing)", |seen| !has_item(seen, first))?;
        Ok(match has_item(&seen, first) {
            _ if !is_success(&seen) => RunOutput::Nothing(unreadable_message(&seen)),
            true => RunOutput::Tested(format!(
                "The item '{first}' was deleted, but {problem} returns '{seen}'."
            )),
            false => RunOutput::Tested(format!("The item '{first}' stayed deleted.")),
        })
    }

    /// Writes an item through the node with the fast clock, deletes it through another, and checks that it's gone.
    pub(super) fn check_delete_with_clock_skew(
        &mut self,
        delete: &GraphOperation,
    ) -> Result<RunOutput, ScriptError> {
        let first = self.design.data.first.as_str();
        self.inject_fault()?;
        match self.design.first_write_operation() {
            Some(write) if self.fault.partitions_network() => {
                if !self.try_operation(write, first, Client::Near)? {
                    return Ok(unacknowledged_output(write));
                }
                self.inject_between_requests()?;
            }
            _ => self.write_initial_value()?,
        }
        self.wait(WRITE_GAP)?;
        if !self.try_operation(delete, first, Client::Far)? {
            return Ok(unacknowledged_output(delete));
        }
        self.end_fault_and_check_deleted("its timestamp was later, so a read")
    }

    pub(super) fn check_expiry(&mut self, within: Duration) -> Result<RunOutput, ScriptError> {
        let known = self.design;
        let read = known
            .operation_of_kind(OperationEffect::Read)
            .expect("the scenario must define a read operation");
        let write = known
            .first_write_operation()
            .expect("the scenario must define a write operation");
        self.inject_fault()?;
        if !is_success(&self.run_operation(write, Client::Near, WantedAnswer::Any)?) {
            return Ok(unacknowledged_output(write));
        }
        let written = self.cluster().now();
        self.inject_between_requests()?;
        let left = within.saturating_sub(self.cluster().now().since(written));
        if !left.is_zero() {
            self.wait(left)?;
        }
        let mut observed = RunOutput::Nothing("Every read was rejected.".to_owned());
        for side in Client::BOTH {
            let gone = |seen: &StepResult| items(seen).is_empty();
            let seen = self.read_and_assert(read, side, "(nothing)", gone)?;
            if !gone(&seen) {
                let why = format!("Client {} still reads '{seen}'.", self.client_name(side));
                return Ok(RunOutput::Tested(why));
            }
            if is_success(&seen) {
                observed =
                    RunOutput::Tested("The value expired, and no client read it.".to_owned());
            }
        }
        Ok(observed)
    }

    /// Returns the word that a client's write adds to the item, or removes from it.
    pub(super) fn written_value(&self, write: &GraphOperation, side: Client) -> &'a str {
        match write.effect {
            OperationEffect::Delete => &self.design.data.first,
            OperationEffect::Take => self.client_name(side),
            _ => self.client_value(side),
        }
    }

    /// Returns whether a write acquires a lock with the `lease` command, which needs conditional writes.
    fn is_lease(&self, write: &GraphOperation) -> bool {
        let is_agreed = self.design.merge_style() == MergeStyle::Agreed;
        write.effect == OperationEffect::Take && is_agreed && self.design.data.lease.is_some()
    }

    /// Returns whether a write sent at `begun` could expire before the next read finishes.
    pub(super) fn may_have_expired(&self, write: &GraphOperation, begun: Mono) -> bool {
        let lease = self.design.data.lease.as_deref();
        let lease = lease.filter(|_| self.is_lease(write));
        let ttl = lease.map_or(
            Duration::try_from_secs_f64(self.design.options.ttl).ok(),
            parse_duration,
        );
        let age = self.cluster().now().since(begun) + self.fault.total_clock_skew() + READ_TIME_MAX;
        write.effect != OperationEffect::Delete && ttl.is_some_and(|ttl| age >= ttl)
    }
}

pub(super) fn unacknowledged_output(write: &GraphOperation) -> RunOutput {
    RunOutput::Nothing(format!("No {} was acknowledged.", write.name))
}

fn expired_output() -> RunOutput {
    RunOutput::Nothing("The value's TTL ran out before it could be checked.".to_owned())
}

fn unreadable_message(seen: &StepResult) -> String {
    format!("A write was acknowledged, but the store doesn't recover, and a read returns '{seen}'.")
}
