//! Translates client operations into script lines for a design's data model. For example, adding to a cart is an `add`
//! if the cart is a set, and a read-modify-write if it is a plain value.

use kvorum::Error;
use kvorum::script::{ScriptError, StepResult};
use kvorum_design::{GraphOperation, OperationEffect};

use super::answer::{is_success, items, store_was_available};
use super::fixture::{Client, DesignFixture, key_for_value, key_prefix};
use super::writes::MergeStyle;

/// The response that a check expects for a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WantedAnswer {
    Any,
    Success,
    Refusal,
    /// The request must fail because another client won the race.
    Conflict,
    /// The request must fail, or return a fencing token above this one.
    TokenAbove(i128),
}

impl DesignFixture<'_> {
    /// Returns whether this kind of operation requires a read before the write.
    fn needs_read_first(&self, kind: OperationEffect) -> bool {
        use MergeStyle::{Agreed, Fields, Items, Latest, Register, Versions};
        use OperationEffect::{Add, Count, Delete, Put, Read, Take};
        let (design, style) = (self.design, self.design.merge_style());
        match kind {
            Read => false,
            Put => style == Versions || design.uses_leaderless_consensus(),
            Add | Delete if design.splits_item_across_keys() => false,
            Delete if design.operation_of_kind(Add).is_none() => false,
            Add | Delete => !matches!(style, Items | Fields),
            Count => matches!(style, Versions | Latest | Register),
            Take => style != Agreed,
        }
    }

    /// Performs the read that precedes a write, or returns `None` if the operation doesn't need one.
    pub(super) fn read_before_write(
        &mut self,
        kind: OperationEffect,
        word: &str,
        side: Client,
        want: WantedAnswer,
    ) -> Result<Option<StepResult>, ScriptError> {
        if !self.needs_read_first(kind) {
            return Ok(None);
        }
        let key = key_for_value(self.design, word);
        let (via, name) = (self.via_clause(side), self.client_name(side));
        let line = format!("get {key}{via} as ${name}");
        let result = match want == WantedAnswer::Success && !self.can_write_without_read(kind) {
            true => self
                .play
                .assert_response(&line, "(nothing)", store_was_available)?,
            false => self.play.run_request(&line)?,
        };
        Ok(Some(result))
    }

    /// Returns whether an operation deletes a whole key from a store that keeps siblings.
    pub(super) fn deletes_with_context(&self, operation: &GraphOperation) -> bool {
        operation.effect == OperationEffect::Delete
            && self.design.merge_style() == MergeStyle::Versions
            && self
                .design
                .operation_of_kind(OperationEffect::Add)
                .is_none()
            && !self.design.splits_item_across_keys()
    }

    /// Reads the key, and keeps its context under the client's name.
    pub(super) fn read_for_context(&mut self, side: Client) -> Result<StepResult, ScriptError> {
        let (via, name) = (self.via_clause(side), self.client_name(side));
        let line = format!("get {}{via} as ${name}", self.design.data.key);
        self.play.run_request(&line)
    }

    /// Returns whether a client can still write after its read failed, by creating a sibling.
    fn can_write_without_read(&self, kind: OperationEffect) -> bool {
        self.design.merge_style() == MergeStyle::Versions && kind != OperationEffect::Take
    }

    /// Builds the script line for an operation. If the earlier read makes the client give up, returns the error that
    /// the client sees.
    fn build_request_line(
        &self,
        operation: &GraphOperation,
        word: &str,
        side: Client,
        seen: Option<&StepResult>,
    ) -> Result<String, StepResult> {
        let (kind, store) = (operation.effect, self.design.merge_style());
        let key = key_for_value(self.design, word);
        let (via, name) = (self.via_clause(side), self.client_name(side));
        // If the read failed and the store keeps siblings, the client can still write without a context.
        let read = match seen {
            Some(seen) if is_success(seen) => Some(name),
            Some(seen) if !self.can_write_without_read(kind) => return Err(seen.clone()),
            _ => None,
        };
        let delete = format!("delete {key}{}", self.design.write_option(read));
        let there = seen.map(items).unwrap_or_default();
        let request = match (kind, store) {
            (OperationEffect::Read, _) => return Ok(self.build_client_read_line(operation, side)),
            (OperationEffect::Add, MergeStyle::Items | MergeStyle::Fields) => {
                self.design.add_request(&key, word)
            }
            (OperationEffect::Delete, MergeStyle::Items) => format!("remove {key} {word}"),
            (OperationEffect::Delete, MergeStyle::Fields) => format!("unset {key} {word}"),
            (OperationEffect::Delete, _)
                if seen.is_none() || self.deletes_with_context(operation) =>
            {
                delete
            }
            (OperationEffect::Count, MergeStyle::Counter | MergeStyle::Agreed) => {
                format!("incr {key}")
            }
            (OperationEffect::Count, MergeStyle::Items) => self.design.add_request(&key, name),
            (OperationEffect::Take, _) if !there.is_empty() => {
                return Err(StepResult::Error(Error::Conflict {
                    detail: format!("{key} is already taken"),
                }));
            }
            (OperationEffect::Take, MergeStyle::Agreed) => match &self.design.data.lease {
                Some(lease) => format!("lease acquire {key} {name} ttl={lease}"),
                None => format!("put {key} {name} if=absent"),
            },
            _ => {
                let value = match kind {
                    OperationEffect::Add => [&there[..], &[word]].concat().join(","),
                    OperationEffect::Delete => {
                        let left: Vec<&str> =
                            there.into_iter().filter(|item| *item != word).collect();
                        left.join(",")
                    }
                    OperationEffect::Count => {
                        let counts = there.iter().filter_map(|item| item.parse::<u64>().ok());
                        (counts.max().unwrap_or(0) + 1).to_string()
                    }
                    OperationEffect::Take => name.to_owned(),
                    OperationEffect::Put | OperationEffect::Read => word.to_owned(),
                };
                match value.is_empty() {
                    true => delete,
                    false => self.design.put_request(&key, &value, read),
                }
            }
        };
        let level = match request.starts_with("lease ") {
            true => String::new(),
            false => self.design.consistency_level_option(operation),
        };
        Ok(format!("{request}{via}{level}"))
    }

    /// Builds the script line for a read at the operation's consistency level.
    pub(super) fn build_client_read_line(
        &self,
        operation: &GraphOperation,
        side: Client,
    ) -> String {
        let level = self.design.consistency_level_option(operation);
        self.build_get_or_scan_line(&format!("{}{level}", self.via_clause(side)))
    }

    pub(super) fn build_get_or_scan_line(&self, rest: &str) -> String {
        match self.design.splits_item_across_keys() {
            true => format!("scan prefix={}{rest}", key_prefix(self.design)),
            false => format!("get {}{rest}", self.design.data.key),
        }
    }

    /// Runs a complete operation for one client, including any preceding read, and returns the response.
    pub(super) fn run_operation(
        &mut self,
        operation: &GraphOperation,
        side: Client,
        want: WantedAnswer,
    ) -> Result<StepResult, ScriptError> {
        self.run_operation_with_value(operation, self.client_value(side), side, want)
    }

    /// Runs an operation that may fail, and returns whether it was acknowledged.
    pub(super) fn try_operation(
        &mut self,
        operation: &GraphOperation,
        word: &str,
        side: Client,
    ) -> Result<bool, ScriptError> {
        let told = self.run_operation_with_value(operation, word, side, WantedAnswer::Any)?;
        Ok(is_success(&told))
    }

    fn run_operation_with_value(
        &mut self,
        operation: &GraphOperation,
        word: &str,
        side: Client,
        want: WantedAnswer,
    ) -> Result<StepResult, ScriptError> {
        let seen = self.read_before_write(operation.effect, word, side, want)?;
        self.write_after_read(seen.as_ref(), operation, word, side, want)
    }

    /// Completes an operation whose preceding read, if it needs one, returned `seen`.
    pub(super) fn write_after_read(
        &mut self,
        seen: Option<&StepResult>,
        operation: &GraphOperation,
        word: &str,
        side: Client,
        want: WantedAnswer,
    ) -> Result<StepResult, ScriptError> {
        match self.build_request_line(operation, word, side, seen) {
            Ok(line) => self.send_request("first", &line, |fixture, line| {
                fixture.send_expecting(operation.effect, line, want)
            }),
            Err(refused) => Ok(refused),
        }
    }

    /// Sends a request, injects the fault if it is due during or right after it, and returns the response. `finish`
    /// runs the line that prints the response.
    pub(super) fn send_request(
        &mut self,
        label: &str,
        request: &str,
        finish: impl FnOnce(&mut Self, &str) -> Result<StepResult, ScriptError>,
    ) -> Result<StepResult, ScriptError> {
        if self.is_fault_due_in_flight() {
            let unsent = self.play.start_request(label, request)?;
            self.inject_fault_in_flight()?;
            return unsent.map_or_else(|| finish(self, &format!("wait {label}")), Ok);
        }
        let told = finish(self, request)?;
        self.inject_deferred_fault()?;
        Ok(told)
    }

    fn send_expecting(
        &mut self,
        kind: OperationEffect,
        line: &str,
        want: WantedAnswer,
    ) -> Result<StepResult, ScriptError> {
        let right = match want {
            WantedAnswer::Success if kind == OperationEffect::Read => &self.design.data.first,
            WantedAnswer::Any | WantedAnswer::Success => "ok",
            WantedAnswer::Conflict | WantedAnswer::TokenAbove(_) => "error conflict",
            WantedAnswer::Refusal => "error unavailable",
        };
        self.play.assert_response(line, right, |told| match want {
            WantedAnswer::Any => true,
            WantedAnswer::Success => store_was_available(told),
            WantedAnswer::TokenAbove(token) if is_success(told) => told.number() > Some(token),
            _ => !is_success(told),
        })
    }

    /// Runs the operation on both clients concurrently, so that both read before either writes. Returns both responses.
    /// `second` is the response that the second client must get if the first succeeds.
    pub(super) fn run_concurrently(
        &mut self,
        operation: &GraphOperation,
        second: WantedAnswer,
    ) -> Result<[StepResult; 2], ScriptError> {
        let (kind, mut reads) = (operation.effect, Vec::new());
        for side in Client::BOTH {
            let word = self.client_value(side);
            reads.push(self.read_before_write(kind, word, side, WantedAnswer::Any)?);
        }
        let mut told = [StepResult::Started, StepResult::Started];
        for (side, seen) in Client::BOTH.into_iter().zip(&reads) {
            let (name, word) = (self.client_name(side), self.client_value(side));
            let refused = match self.build_request_line(operation, word, side, seen.as_ref()) {
                Ok(line) => self.play.start_request(name, &line)?,
                Err(refused) => Some(refused),
            };
            told[side as usize] = refused.unwrap_or(StepResult::Started);
        }
        self.inject_fault_in_flight()?;
        for side in Client::BOTH {
            if told[side as usize] == StepResult::Started {
                let line = format!("wait {}", self.client_name(side));
                let first_won = side == Client::Far && is_success(&told[0]);
                let want = if first_won { second } else { WantedAnswer::Any };
                told[side as usize] = self.send_expecting(kind, &line, want)?;
            }
        }
        self.inject_deferred_fault()?;
        Ok(told)
    }

    /// Reads the key from all replicas and asserts `holds` on the result. `right` is the expected output to show if the
    /// assertion fails.
    pub(super) fn assert_on_all_replicas(
        &mut self,
        right: &str,
        holds: impl Fn(&StepResult) -> bool,
    ) -> Result<StepResult, ScriptError> {
        let level = match self.design.merge_style() {
            MergeStyle::Agreed => "",
            _ => " read=all",
        };
        let line = self.build_get_or_scan_line(&(self.via_clause(Client::Near) + level));
        let mut result = self
            .play
            .assert_response(&line, right, |told| !is_success(told) || holds(told))?;
        if !is_success(&result) {
            // The cluster may still be recovering, which isn't the same as having lost the data.
            self.wait(self.setup.failover)?;
            result = self.play.assert_response(&line, right, holds)?;
        }
        Ok(result)
    }

    /// Reads the key as one client and asserts `holds` on the result. `right` is the expected output to show if the
    /// assertion fails.
    pub(super) fn read_and_assert(
        &mut self,
        operation: &GraphOperation,
        side: Client,
        right: &str,
        holds: impl FnOnce(&StepResult) -> bool,
    ) -> Result<StepResult, ScriptError> {
        let line = self.build_client_read_line(operation, side);
        self.play.assert_response(&line, right, holds)
    }
}
