//! Plugs the learner's hint store into a simulated cluster, where it decides which hints each node keeps and replays.
//! Repair is turned off, so a replica never receives a write whose hint is dropped.

use core::time::Duration;
use std::collections::BTreeMap;
use std::sync::Arc;

use kvorum::NodeId;
use kvorum::base::time::Wall;
use kvorum::blocking::internal::WALL_START;
use kvorum::causal::Cell;
use kvorum::node::{Hint, HintStore};
use kvorum::script::torture::FaultProfile;
use kvorum::sim::OwnParts;

use crate::failure::truncate;
use crate::{Object, Part, Stage, Value, Wrong, call};

pub(crate) const PART: Part = Part {
    name: "In a five-node cluster, your hint store delivers every write that a replica missed",
    ordeal: FaultProfile {
        settings: "repair=off readrepair=off purge=off",
        steps: 30,
        kills: false,
        cuts: true,
        loss: true,
        clocks: false,
        moves: false,
    },
    // Keep a node down during many writes, so that many hints are pending at once.
    then: &[
        "kill n3",
        "load 200 keys=100 size=4 mix=0%",
        "run 2s",
        "restart n3",
        "expect converged within=60s",
    ],
    cases: 4,
    made: |stage| Arc::new(Stores(stage.clone())),
};

/// The maximum number of hints that a node accepts between two restarts. It rejects further ones.
const HINTS_MAX: usize = 100_000;
/// The most characters of a write that the learner's store gets. The node keeps the whole write on its disk.
const WRITE_CHARS_MAX: usize = 100;

#[derive(Debug)]
struct Stores(Stage);

impl OwnParts for Stores {
    fn hint_store(&self, node: NodeId, ttl: Duration) -> Option<Box<dyn HintStore>> {
        let ttl_ms = ttl.as_millis() as u64;
        Some(Box::new(LearnerHintStore {
            node,
            store: self.0.create_object(vec![call!("new", ttl_ms)]),
            stage: self.0.clone(),
            kept: Vec::new(),
            matched: BTreeMap::new(),
            unmatched: Vec::new(),
            begun: None,
        }))
    }
}

/// An adapter for the learner's hint store on one node.
#[derive(Debug)]
struct LearnerHintStore {
    node: NodeId,
    store: Object,
    stage: Stage,
    /// Every hint that the learner's store has accepted. Hint number N is at index N - 1.
    kept: Vec<HintLink>,
    /// The index in `kept` of each hint whose number on disk is known, by its target and that number.
    matched: BTreeMap<(NodeId, u64), usize>,
    /// The indexes of the other hints in `kept`.
    unmatched: Vec<usize>,
    /// The wall time that the learner's store sees as 0. That is the start of the run, unless the node's clock is behind it.
    begun: Option<Wall>,
}

/// Links a hint in the learner's store to the engine's copy on disk.
#[derive(Debug)]
struct HintLink {
    target: NodeId,
    /// The hint's creation time, key and cell digest, which together identify it on disk.
    write: (Wall, Vec<u8>, u64),
    /// The write as the learner's store got it.
    text: String,
}

/// Describes a write by its value, such as `eggs`. Siblings are separated by commas.
fn describe_write(cell: &Cell) -> String {
    let values = cell.values_ignoring_expiry();
    let texts = values.iter().map(|value| match str::from_utf8(value) {
        Ok(text) => text.to_owned(),
        Err(_) => value.escape_ascii().to_string(),
    });
    match values.is_empty() {
        true => "(delete)".to_owned(),
        false => truncate(&Vec::from_iter(texts).join(","), WRITE_CHARS_MAX),
    }
}

impl LearnerHintStore {
    fn elapsed_ms(&mut self, now: Wall) -> u64 {
        now.0
            .saturating_sub(self.begun.get_or_insert(now.min(WALL_START)).0)
    }

    /// Returns the index in `kept` of the hint that was already matched to the on-disk number `on_disk`.
    fn index_of_hint(&self, target: NodeId, on_disk: u64) -> Option<usize> {
        self.matched.get(&(target, on_disk)).copied()
    }

    /// Returns the number of an on-disk hint in the learner's store, or `None` if the hint predates the node's last
    /// restart.
    fn hint_number(&mut self, target: NodeId, hint: &Hint) -> Option<usize> {
        let place = self.index_of_hint(target, hint.number).or_else(|| {
            let write = (hint.at, hint.key.to_vec(), hint.cell.digest());
            let is_it = |place: &usize| {
                let kept = &self.kept[*place];
                kept.target == target && kept.write == write
            };
            let at = self.unmatched.iter().position(is_it)?;
            Some(self.unmatched.remove(at))
        })?;
        self.matched.insert((target, hint.number), place);
        Some(place + 1)
    }

    /// Extracts the hint numbers from the result of `replay`, checking that each hint has its original target and
    /// write.
    fn parse_hint_numbers(&self, target: NodeId, answer: &Value) -> Result<Vec<usize>, Wrong> {
        let wrong = || {
            Wrong::rule(format!(
                "{} called `replay` for {target}. It must return a list of the hints stored for {target}, each with \
                 its number and its write.",
                self.node
            ))
        };
        let number = |hint: &Value| {
            let [number, write] = hint.items()? else {
                return None;
            };
            let number = usize::try_from(number.int()?).ok()?;
            let kept = self.kept.get(number.checked_sub(1)?)?;
            let is_its = kept.target == target && write.text()? == kept.text;
            is_its.then_some(number)
        };
        let hints = answer.items().ok_or_else(wrong)?;
        let numbers: Option<Vec<usize>> = hints.iter().map(number).collect();
        numbers.ok_or_else(wrong)
    }
}

impl HintStore for LearnerHintStore {
    fn add(
        &mut self,
        target: NodeId,
        (key, cell): (&[u8], &Cell),
        _oldest: Option<Wall>,
        now: Wall,
    ) -> bool {
        if self.kept.len() >= HINTS_MAX {
            return false;
        }
        let text = describe_write(cell);
        let missed = call!(
            "add",
            target.to_string(),
            text.as_str(),
            self.elapsed_ms(now)
        );
        let is_kept = self.store.call(missed, |answer| match answer {
            Value::Bool(is_kept) => Ok(*is_kept),
            _ => Err(Wrong::rule(
                "`add` must return a boolean that says whether the hint was stored.",
            )),
        });
        if is_kept == Some(true) {
            self.unmatched.push(self.kept.len());
            self.kept.push(HintLink {
                target,
                write: (now, key.to_vec(), cell.digest()),
                text,
            });
        }
        is_kept.unwrap_or(true)
    }

    fn replay(&mut self, target: NodeId, waiting: &[Hint], now: Wall) -> Vec<usize> {
        let asked = call!("replay", target.to_string(), self.elapsed_ms(now));
        let numbers: Vec<Option<usize>> = waiting
            .iter()
            .map(|hint| self.hint_number(target, hint))
            .collect();
        let listed = self
            .store
            .call(asked, |answer| self.parse_hint_numbers(target, answer));
        let Some(listed) = listed else {
            return (0..waiting.len()).collect();
        };
        if let Some(lost) = numbers
            .iter()
            .flatten()
            .find(|number| !listed.contains(number))
        {
            self.stage.record_diagnostic(|| {
                format!(
                    "The hint store on {} no longer returns hint {lost} for {target}, but {target} has not \
                     confirmed it.",
                    self.node
                )
            });
        }
        let place_of = |number: Option<usize>| numbers.iter().position(|other| *other == number);
        // Replay hints from before the last restart first, because they are older than any hint in the learner's store.
        let unknown = (0..waiting.len()).filter(|place| numbers[*place].is_none());
        let known = listed
            .into_iter()
            .filter_map(|number| place_of(Some(number)));
        unknown.chain(known).collect()
    }

    fn delivered(&mut self, target: NodeId, numbers: &[u64]) {
        for number in numbers {
            if let Some(place) = self.index_of_hint(target, *number) {
                let confirmed = call!("delivered", target.to_string(), (place + 1) as u64);
                self.store.call(confirmed, |_| Ok(()));
            }
        }
    }
}
