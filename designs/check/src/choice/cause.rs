//! Finds the choice behind a failure by experiment: the failure goes away when some choices are undone, and stays if
//! this one isn't among them.

use kvorum_design::BoxIndex;
use serde::{Deserialize, Serialize};

use super::run_faults::faults_in_run;
use super::{DesignChoice, DesignHarm, design_choices};
use crate::effort::CheckEffort;
use crate::finding::ClaimVerdict::{Fails, Holds};
use crate::fix::EditableDesign;
use crate::verdict::CheckResult;

/// A choice, and the box that has it.
pub type BoxChoice = (&'static DesignChoice, BoxIndex);

#[derive(Clone, Debug)]
pub struct FoundCause<D> {
    pub choice: &'static DesignChoice,
    pub index: BoxIndex,
    /// The design's other choices that had to be undone too.
    pub others: Vec<BoxChoice>,
    /// The design without the failure, in which all of those are undone.
    pub undone: D,
}

/// The words for a cause. An interview's journal stores them.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct NamedCause {
    /// The subject of a sentence, such as "The sloppy quorum".
    pub name: String,
    pub why: String,
    /// The ID of the topic to study.
    pub topic: String,
    /// The names of the other choices that have to change too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub others: Vec<String>,
}

impl NamedCause {
    /// Says that this is the cause of `effect`.
    pub(crate) fn blame(&self, effect: &str) -> String {
        self.blame_with("caused", effect)
    }

    /// Says that this is the cause of `effect`, and how.
    #[must_use]
    pub fn explain(&self, effect: &str) -> String {
        format!("{} {}", self.blame(effect), self.why)
    }

    /// Does the same for a failed requirement. This cause explains one run, and the requirement may fail in others too.
    #[must_use]
    pub fn explain_requirement(&self, effect: &str) -> String {
        format!("{} {}", self.blame_with("was a cause of", effect), self.why)
    }

    fn blame_with(&self, verb: &str, effect: &str) -> String {
        let verb = match self.others.is_empty() {
            true => verb,
            false => "was one cause of",
        };
        format!("{} {verb} {effect}.", self.name)
    }

    /// Returns a sentence for each further cause, with a space before it.
    #[must_use]
    pub fn describe_others(&self) -> String {
        let others = self.others.iter();
        String::from_iter(others.map(|it| format!(" {it} was a cause too.")))
    }
}

/// Names the cause of the counterexample in `shown`, among the choices that can do this harm.
pub fn name_cause_of_run<D: EditableDesign>(
    design: &D,
    shown: &CheckResult,
    harm: DesignHarm,
    check: &mut dyn FnMut(&D, CheckEffort) -> Option<CheckResult>,
) -> Option<NamedCause> {
    // One claim can fail in several ways. For example, a write that should count once can also be lost.
    let violation = shown.account.violation.as_ref();
    let seen = violation.map_or(harm, |it| DesignHarm::of_anomaly(&it.anomaly));
    // An outage has ended this run before its own test. That test may fail too, but for another reason.
    if seen == DesignHarm::Outage && harm != seen {
        let is_suspect = |it: &DesignChoice, _| it.is_named_cause_of(seen);
        return name_cause_among(design, shown, &is_suspect, &mut |changed, effort| {
            let mut result = check(changed, effort)?;
            let own = result.account.violation.as_ref();
            if own.is_some_and(|it| DesignHarm::of_anomaly(&it.anomaly) != seen) {
                result.status = Holds;
            }
            Some(result)
        });
    }
    let is_suspect =
        |it: &DesignChoice, _| it.is_named_cause_of(harm) || it.is_named_cause_of(seen);
    name_cause_among(design, shown, &is_suspect, check)
}

pub(crate) fn name_cause_among<D: EditableDesign>(
    design: &D,
    shown: &CheckResult,
    is_suspect: &dyn Fn(&DesignChoice, BoxIndex) -> bool,
    check: &mut dyn FnMut(&D, CheckEffort) -> Option<CheckResult>,
) -> Option<NamedCause> {
    let faults = faults_in_run(shown.example.as_ref());
    let fits_run =
        |it: &DesignChoice, index| is_suspect(it, index) && it.why_in_run(&faults).is_some();
    let found = find_cause_of_run(design, shown, &fits_run, check)?;
    let mut needed = [vec![(found.choice, found.index)], found.others].concat();
    // The same fault can expose several flaws. The one that comes first is enough for the run that is shown.
    let mut decides_run = |&(choice, index): &BoxChoice| {
        let changed = choice.undone(design, index).zip(shown.replay());
        let result = changed.and_then(|(changed, replay)| check(&changed, replay));
        result.is_some_and(|it| it.status != Fails)
    };
    let first = (needed.len() > 1).then(|| needed.iter().position(&mut decides_run));
    let (choice, _) = needed.remove(first.flatten().unwrap_or(0));
    let [name, why, topic] =
        [&choice.name, choice.why_in_run(&faults)?, &choice.topic].map(str::to_owned);
    let mut others = Vec::from_iter(needed.iter().map(|it| it.0.name.clone()));
    others.retain(|it| *it != name);
    others.dedup();
    Some(NamedCause {
        name,
        why,
        topic,
        others,
    })
}

/// Returns the first suspect that has to be undone before the design `is_cured`.
pub fn find_cause<D: EditableDesign>(
    design: &D,
    is_suspect: &dyn Fn(&DesignChoice, BoxIndex) -> bool,
    is_cured: &mut dyn FnMut(&D) -> bool,
) -> Option<FoundCause<D>> {
    let (boxes, choices) = (design.graph().boxes.len(), design_choices().iter());
    let all = choices.flat_map(|choice| (0..boxes).map(move |index| (choice, index)));
    let mut suspects = all.filter(|&(choice, index)| is_suspect(choice, index));
    let (mut needed, mut current) = (Vec::new(), None);
    let mut undone = loop {
        let (choice, index) = suspects.next()?;
        if let Some(changed) = choice.undone(current.as_ref().unwrap_or(design), index) {
            needed.push((choice, index));
            if is_cured(&changed) {
                break changed;
            }
            current = Some(changed);
        }
    };
    let mut cure_with = |choices: &[BoxChoice]| {
        let undo = |current: Option<D>, &(choice, index): &BoxChoice| {
            let changed = choice.undone(current.as_ref().unwrap_or(design), index);
            changed.or(current)
        };
        choices.iter().fold(None, undo).filter(|it| is_cured(it))
    };
    // The last choice is usually enough, and passing runs are the slow ones.
    let last = needed.len() - 1;
    if let Some(cured) = (last > 1).then(|| cure_with(&needed[last..])).flatten() {
        (undone, needed) = (cured, needed.split_off(last));
    }
    let mut position = 0;
    while position + 1 < needed.len() {
        let fewer = [&needed[..position], &needed[position + 1..]].concat();
        match cure_with(&fewer) {
            Some(cured) => (undone, needed) = (cured, fewer),
            None => position += 1,
        }
    }
    let (choice, index) = needed.remove(0);
    // Undoing one choice can bring in another, which the design itself doesn't have.
    needed.retain(|it| it.0.is_risky_in(design.graph(), it.1));
    Some(FoundCause {
        choice,
        index,
        others: needed,
        undone,
    })
}

/// Returns the cause of the counterexample in `shown`. A design can have further flaws, but those didn't cause that run.
pub fn find_cause_of_run<D: EditableDesign>(
    design: &D,
    shown: &CheckResult,
    is_suspect: &dyn Fn(&DesignChoice, BoxIndex) -> bool,
    check: &mut dyn FnMut(&D, CheckEffort) -> Option<CheckResult>,
) -> Option<FoundCause<D>> {
    let replay = shown.replay()?;
    let avoids_fault = |result: CheckResult| match result.status {
        Fails => !result.resembles(shown),
        status => status == Holds,
    };
    // The sweep can miss what a random run found, and every edit would then seem to help.
    let effort = match check(design, CheckEffort::WithoutRandomRuns).is_some_and(avoids_fault) {
        true => CheckEffort::default(),
        false => CheckEffort::WithoutRandomRuns,
    };
    // An edit can get past the run by luck, as when it moves a replica. The same fault then breaks the claim elsewhere.
    find_cause(design, is_suspect, &mut |changed| {
        check(changed, replay.clone()).is_some_and(|it| it.status != Fails)
            && check(changed, effort.clone()).is_some_and(avoids_fault)
    })
}
