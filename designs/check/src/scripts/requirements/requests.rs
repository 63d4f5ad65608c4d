//! Sends a requirement's requests in the form that the store needs, and compares the answers with what it acknowledged.

use kvorum::script::StepResult;
use kvorum::{Code, NodeId};
use kvorum_design::{capitalize, join_with_and};

use super::badges::{CLIENT, StepBadge};
use super::run::{Played, StoreRun};
use crate::scripts::answer::{has_item, is_success, items};
use crate::scripts::store::ScriptedStore;
use crate::scripts::writes::MergeStyle;

/// The number of other keys in one batch, which is enough to reach every node, and their value.
const BATCH_KEYS: usize = 24;
pub(super) const OTHER_VALUE: &str = "x";
/// The size of the values that fill a store.
pub(super) const VALUE_BYTES: usize = 1_000;
const EDITS: [(&str, &str); 2] = [("phone", "eggs"), ("laptop", "tea")];

pub(super) fn describe_answer(result: &StepResult) -> String {
    match &items(result)[..] {
        _ if !is_success(result) => "an error".to_owned(),
        [] => "nothing".to_owned(),
        items => join_with_and(items),
    }
}

fn lacks_nodes(result: &StepResult) -> bool {
    matches!(
        result.error_code(),
        Some(Code::Ambiguous | Code::Unavailable)
    )
}

/// Returns the positions of the keys of a batch whose result `is_right`.
fn right_positions(result: &StepResult, is_right: impl Fn(&StepResult) -> bool) -> Vec<usize> {
    match result {
        StepResult::Many(all) => (0..all.len()).filter(|&it| is_right(&all[it])).collect(),
        whole => (0..BATCH_KEYS).filter(|_| is_right(whole)).collect(),
    }
}

impl StoreRun<'_> {
    /// Returns the option with which a write replaces the current value, without being conditional on it. Each value's
    /// context is in the variable of the same name.
    fn replacing(&self) -> String {
        let needs_context = self.store.merge_style() != MergeStyle::Agreed;
        self.store
            .write_option(self.value.as_deref().filter(|_| needs_context))
    }

    /// Sends a write, and returns whether it was acknowledged.
    pub(super) fn send(&mut self, line: &str, must_succeed: bool) -> Played<bool> {
        let result = self
            .recorder
            .assert_response(line, "ok", |it| !must_succeed || is_success(it))?;
        self.is_outage = must_succeed && lacks_nodes(&result);
        // A write that times out may still take effect.
        let outcome = match result.error_code() {
            Some(Code::Ambiguous) => "The request times out",
            _ => "The request fails",
        };
        match (is_success(&result), must_succeed) {
            (true, _) => self.report(true, "The store acknowledges it."),
            (_, true) => self.report(false, &format!("{outcome}.")),
            _ => self.report(
                true,
                &format!("{outcome}, so the store has promised nothing."),
            ),
        }?;
        Ok(is_success(&result))
    }

    pub(super) fn write(&mut self, value: &str, via: &str, must_succeed: bool) -> Played {
        self.write_as("client", value, via, must_succeed)
    }

    fn write_as(&mut self, device: &str, value: &str, via: &str, must_succeed: bool) -> Played {
        let key = self.key.clone();
        self.begin_step(
            "step",
            &format!("A {device} writes {key} = {value} through {via}."),
        );
        let mut options = self.replacing();
        // Without its idempotency key, each retry of a write that times out would leave another sibling.
        if self.store.is_idempotent && self.store.merge_style() == MergeStyle::Versions {
            options += &format!(" token={}", self.recorder.line_count());
        }
        let line = format!("put {key} {value}{options} via {via} as ${value}");
        match self.send(&line, must_succeed)? {
            true => {
                (self.value, self.buyer) = (Some(value.to_owned()), None);
                self.possible_siblings.append(&mut self.unconfirmed);
            }
            false => self.unconfirmed.push(value.to_owned()),
        }
        Ok(())
    }

    /// Deletes the key, unless that has been acknowledged already.
    pub(super) fn delete(&mut self, via: &str, must_succeed: bool) -> Played {
        if self.value.is_none() {
            return Ok(());
        }
        let line = format!("delete {}{} via {via}", self.key, self.replacing());
        self.begin_step(
            "step",
            &format!("A client deletes {} through {via}.", self.key),
        );
        if self.send(&line, must_succeed)? {
            self.value = None;
        }
        Ok(())
    }

    pub(super) fn write_other_keys(&mut self, via: &str, must_succeed: bool) -> Played {
        self.begin_step("step", &format!("Clients write {BATCH_KEYS} other keys."));
        let first = self.other_keys.len() + 1;
        let names = (first..).map(|it| format!("k{it}"));
        let unused = names.filter(|it| !self.other_keys.contains(it));
        let keys = Vec::from_iter(unused.take(BATCH_KEYS));
        let pairs = Vec::from_iter(keys.iter().map(|it| format!("{it} {OTHER_VALUE}"))).join(" ");
        let line = format!("mput {pairs}{} via {via}", self.store.blind_write_option());
        let result =
            self.recorder
                .assert_response(&line, &["ok"; BATCH_KEYS].join("; "), |it| {
                    !must_succeed || is_success(it)
                })?;
        self.is_outage = must_succeed && !right_positions(&result, lacks_nodes).is_empty();
        let written = right_positions(&result, is_success);
        self.other_keys
            .extend(written.iter().map(|&it| keys[it].clone()));
        match BATCH_KEYS - written.len() {
            0 => Ok(()),
            failed => self.report(!must_succeed, &format!("That fails for {failed} of them.")),
        }
    }

    pub(super) fn read(&mut self, via: &str, level: &str, must_succeed: bool) -> Played {
        let (key, value, unconfirmed) = (
            self.key.clone(),
            self.value.clone(),
            self.unconfirmed.clone(),
        );
        let is_current = |item: &&str| value.iter().chain(&unconfirmed).any(|it| it == item);
        let siblings = self.possible_siblings.clone();
        let is_right = |result: &StepResult| match &items(result)[..] {
            _ if !is_success(result) => !must_succeed,
            [] => value.is_none(),
            found => {
                let is_known = |item| is_current(item) || siblings.iter().any(|it| it == item);
                found.iter().any(is_current) && found.iter().all(is_known)
            }
        };
        self.begin_step("step", "");
        let result = self.recorder.assert_response(
            &format!("get {key}{level} via {via}"),
            value.as_deref().unwrap_or("(nothing)"),
            is_right,
        )?;
        let (remark, badge) = match (is_success(&result), is_right(&result), &value) {
            (false, true, _) => (
                " That is allowed, because it isn't a stale value.".to_owned(),
                Some("an error, but not stale".to_owned()),
            ),
            (true, false, Some(value)) => (
                format!(" It should get {value}."),
                Some(format!("should be {value}")),
            ),
            (true, false, None) => (
                " The deleted value is back.".to_owned(),
                Some("deleted, but back".to_owned()),
            ),
            _ => (String::new(), None),
        };
        if let Some(text) = badge {
            self.add_badge(StepBadge::judged(CLIENT, is_right(&result), &text));
        }
        let source = if level.is_empty() || self.replicas.len() == 1 || self.store.has_leaders() {
            format!("through {via}")
        } else {
            "from all of its replicas, to see if any still has it".to_owned()
        };
        self.report(
            is_right(&result),
            &format!(
                "A client reads {key} {source}, and gets {}.{remark}",
                describe_answer(&result)
            ),
        )
    }

    /// Reads the key without judging the answer, and marks the files that its first replica searches.
    pub(super) fn show_read(&mut self, via: &str) -> Played {
        let (key, node) = (self.key.clone(), self.replicas[0]);
        let before = self.usage_of(node, |it| it.sstables_searched);
        self.begin_step("step", "");
        let result = self.recorder.run_request(&format!("get {key} via {via}"))?;
        let (files, total) = (
            self.usage_of(node, |it| it.sstables),
            self.usage_of(node, |it| it.sstables_searched),
        );
        let answer = describe_answer(&result);
        let mut caption = format!("A client reads {key} through {via}, and gets {answer}.");
        if self.store.options.has_partition_map && via == node.to_string() {
            caption = format!("The client's partition map names {node}. {caption}");
            if let Some(step) = self.steps.last_mut() {
                step.client_note = Some("has a partition map".to_owned());
            }
        }
        if files > 0 {
            let searched = total.saturating_sub(before).min(files);
            let text = match searched {
                0 => format!("skips all {files}"),
                _ => format!("searches {searched} of {files}"),
            };
            caption +=
                &format!(" For this read, {node} searches {searched} of its {files} SSTables.");
            self.add_badge(StepBadge {
                count: Some(searched),
                ..StepBadge::judged("sstables", searched <= 1, &text)
            });
        }
        self.report(true, &caption)
    }

    /// Returns the option with which a read finds a value that any replica still has.
    fn strongest_level(&self) -> &'static str {
        match self.store.merge_style() {
            MergeStyle::Agreed if self.store.has_leaders() => " read=quorum",
            MergeStyle::Agreed => "",
            _ => " read=all",
        }
    }

    /// An audit asks whether the data still exists, so it doesn't use the store's own read level.
    pub(super) fn read_all_keys(&mut self, via: &str, is_audit: bool) -> Played {
        let level = if is_audit { self.strongest_level() } else { "" };
        self.read(via, level, true)?;
        let count = self.other_keys.len();
        if count == 0 {
            return Ok(());
        }
        let found =
            |result: &StepResult| right_positions(result, |it| items(it) == [OTHER_VALUE]).len();
        let line = format!("mget {}{level} via {via}", self.other_keys.join(" "));
        let result =
            self.recorder
                .assert_response(&line, &vec![OTHER_VALUE; count].join("; "), |it| {
                    found(it) == count
                })?;
        match count - found(&result) {
            0 => self.report(true, &format!("The {count} other keys are there too.")),
            missing => {
                let text = format!("{missing} of {count} keys missing");
                self.add_badge(StepBadge::judged(CLIENT, false, &text));
                self.report(
                    false,
                    &format!("But it can't get {missing} of the {count} other keys."),
                )
            }
        }
    }

    pub(super) fn read_through_each_node(&mut self) -> Played {
        let keys = self.other_keys.join(" ");
        let mut nodes = self
            .cluster()
            .nodes()
            .into_iter()
            .filter(|_| !keys.is_empty());
        nodes.try_for_each(|it| self.act(&format!("mget {keys} via {it}")))
    }

    pub(super) fn run_load(&mut self, options: &str) -> Played {
        self.load = match self.recorder.run_request(&format!("load {options}"))? {
            StepResult::Load(report) => Some(report),
            _ => None,
        };
        Ok(())
    }

    /// Returns the number of writes that gives the average node `count` of them.
    pub(super) fn writes_for_each_node(&self, count: usize) -> usize {
        count * self.small.nodes / self.store.options.replication
    }

    /// Adds about this many kilobytes of new keys to each node.
    pub(super) fn grow(&mut self, kilobytes: usize) -> Played {
        self.run_load(&format!(
            "{} keys=1000000 size={VALUE_BYTES} mix=0% rate=200",
            self.writes_for_each_node(kilobytes)
        ))?;
        self.act("run 1s")?;
        let switches = &self.cluster().config().switches;
        if let Some(load) = self.load.as_ref().filter(|_| switches.memory_bytes > 0) {
            let text = match load.errors {
                0 => format!("all {} puts accepted", load.ok),
                errors => format!("{errors} of {} puts rejected", load.ok + errors),
            };
            self.add_badge(StepBadge::judged(CLIENT, load.errors == 0, &text));
            if let evicted @ 1.. = self.usage_of(self.replicas[0], |it| it.evictions) {
                let text = format!("evicted {evicted} keys");
                self.add_badge(StepBadge::neutral("memtable", &text));
            }
        }
        Ok(())
    }

    pub(super) fn check_load_was_accepted(&mut self) -> Played {
        match self.load.as_ref().map(|it| (it.errors, it.ok + it.errors)) {
            Some((0, _)) => Ok(()),
            Some((errors, all)) => self.report(
                false,
                &format!("The store rejects {errors} of the {all} writes."),
            ),
            None => self.report(false, "The store rejects the writes."),
        }
    }

    /// Has two devices read the key, and then each add an item to what it has read.
    pub(super) fn edit_concurrently(&mut self) -> Played {
        let key = self.key.clone();
        let nodes = [self.replicas[0], self.replicas[self.replicas.len() - 1]];
        self.begin_step("step", &format!("A client writes {key} = milk."));
        let middle = self.replicas[self.replicas.len() / 2];
        self.send(
            &format!("{} via {middle}", self.store.add_request(&key, "milk")),
            true,
        )?;
        self.act("run 1s")?;
        for ((device, _), via) in EDITS.into_iter().zip(nodes) {
            self.begin_step("step", &format!("A {device} reads {key} through {via}."));
            self.name_client(device);
            self.recorder
                .run_request(&format!("get {key} via {via} as ${device}"))?;
        }
        for ((device, item), via) in EDITS.into_iter().zip(nodes) {
            self.begin_step(
                "step",
                &format!("The {device} adds {item} to the cart that it has read, through {via}."),
            );
            self.name_client(device);
            let edit = |store: &ScriptedStore<'_>, seen: &str| {
                let request = match store.merge_style() {
                    MergeStyle::Items => store.add_request(&key, item),
                    _ => store.put_request(&key, &format!("{seen},{item}"), Some(device)),
                };
                format!("{request} via {via}")
            };
            let told = self.recorder.run_request(&edit(&self.store, "milk"))?;
            if told.error_code() == Some(Code::Conflict) {
                self.report(
                    true,
                    "The store rejects this conditional write, because the cart has changed.",
                )?;
                self.begin_step(
                    "step",
                    &format!("The {device} reads the cart again, and repeats its edit."),
                );
                self.name_client(device);
                let seen = self
                    .recorder
                    .run_request(&format!("get {key} via {via} as ${device}"))?;
                self.send(&edit(&self.store, &items(&seen).join(",")), true)?;
            }
            self.act("run 500ms")?;
        }
        Ok(())
    }

    pub(super) fn check_both_edits(&mut self) -> Played {
        let lost =
            |result: &StepResult| EDITS.into_iter().find(|(_, item)| !has_item(result, item));
        self.begin_step("step", "");
        let line = format!(
            "get {} via {}",
            self.key,
            self.replicas[self.replicas.len() / 2]
        );
        let result = self
            .recorder
            .assert_response(&line, "milk,eggs,tea", |it| lost(it).is_none())?;
        let badge = match lost(&result) {
            Some((_, item)) => {
                StepBadge::judged(CLIENT, false, &format!("lost the edit \"{item}\""))
            }
            None => StepBadge::judged(CLIENT, true, "both edits are kept"),
        };
        self.add_badge(badge);
        let remark = match lost(&result) {
            Some((device, item)) => {
                format!("The {device} had added {item}, and that edit is lost.")
            }
            None if self.count_versions(&result) > 1 => {
                "They come as two siblings, which the client merges.".to_owned()
            }
            None => "Both edits are there.".to_owned(),
        };
        self.report(
            lost(&result).is_none(),
            &format!(
                "A client reads {}, and gets {}. {remark}",
                self.key,
                describe_answer(&result)
            ),
        )
    }

    pub(super) fn check_stock(&mut self, customer: &str, via: &str) -> Played {
        self.begin_step("step", "");
        self.name_client(customer);
        let line = format!("get {} via {via} as ${customer}", self.key);
        let seen = self.recorder.run_request(&line)?;
        if items(&seen) == self.value.as_deref().as_slice() {
            self.shoppers.push(customer.to_owned());
        }
        let (name, answer) = (capitalize(customer), describe_answer(&seen));
        self.report(
            true,
            &format!("{name} checks the last item through {via}, and gets \"{answer}\"."),
        )
    }

    pub(super) fn buy(&mut self, customer: &str, via: &str) -> Played {
        if self.shoppers.iter().all(|it| it != customer) {
            return Ok(());
        }
        let name = capitalize(customer);
        self.begin_step("step", &format!("{name} buys it through {via}."));
        self.name_client(customer);
        let request = self.store.put_request(&self.key, &name, Some(customer));
        let result = self.recorder.run_request(&format!("{request} via {via}"))?;
        if !is_success(&result) {
            return self.report(
                true,
                match result.error_code() {
                    Some(Code::Conflict) => "The store rejects that, because the item has changed.",
                    _ => "The request fails, so the sale isn't confirmed.",
                },
            );
        }
        self.report(true, "The store confirms the sale.")?;
        match self.buyer.replace(name.clone()) {
            Some(other) => {
                let caption = format!("{other} and {name} have both bought the last item.");
                let outcome = self.observe(false, &caption);
                self.add_badge(StepBadge::judged(CLIENT, false, "one item, sold twice"));
                outcome
            }
            None => Ok(()),
        }
    }

    /// A set is one version, however many members it has.
    pub(super) fn count_versions(&self, result: &StepResult) -> usize {
        if self.store.merge_style() == MergeStyle::Items {
            1
        } else {
            result.values().len()
        }
    }

    /// Repeats a write after another client has replaced its value, so that a second application shows.
    pub(super) fn retry_late(&mut self) -> Played {
        let (key, options) = (self.key.clone(), self.replacing());
        let (token, remark) = if self.store.is_idempotent {
            (" token=1", ", with the same idempotency key")
        } else {
            ("", "")
        };
        let line = format!("put {key} eggs{options}{token}");
        self.begin_step("fault", &format!("A phone writes {key} = eggs."));
        self.send(&format!("{line} via {} as $eggs", self.replicas[0]), true)?;
        self.name_client("phone");
        self.report(true, "But that reply never reaches the phone.")?;
        if let Some(step) = self.steps.last_mut() {
            step.is_reply_lost = true;
        }
        self.value = Some("eggs".to_owned());
        self.act("run 500ms")?;
        self.write_as("laptop", "tea", &self.contact().to_string(), true)?;
        self.name_client("laptop");
        self.act("run 500ms")?;
        self.begin_step(
            "step",
            &format!("The phone times out and sends its write again{remark}."),
        );
        self.name_client("phone");
        self.send(
            &format!("{line} via {}", self.replicas[self.replicas.len() - 1]),
            true,
        )?;
        let has_eggs = |node: &NodeId| {
            let stored = self.cluster().peek(*node, key.as_bytes());
            stored.is_ok_and(|it| has_item(&StepResult::Values(it), "eggs"))
        };
        let (node, is_skipped, text) = match self.replicas.iter().copied().find(has_eggs) {
            Some(node) => (node, false, "applied it twice"),
            None => (self.replicas[0], true, "skipped the retry"),
        };
        self.add_badge(StepBadge::judged(&node.to_string(), is_skipped, text));
        Ok(())
    }
}
