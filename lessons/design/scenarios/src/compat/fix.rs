//! Finds fixes that a file in the older format can express, because released programs apply them to its keys.

use std::collections::BTreeMap;

use kvorum_design::internal::WrittenSettings;
use kvorum_design_check::internal::{DrawingEdits, FixableDesign, complete_fix, find_fix};
use kvorum_estimator::Catalog;

use super::{OlderDesign, OlderFormat, SETTINGS, older_design};
use crate::design::Design;
use crate::internal::methods::*;
use crate::requirements::{reference_design, scenario_twists};
use crate::scenario::OperationKind;
use crate::trial::{
    DesignGoal, DesignUnderTest, SearchProgress, VerifiedCure, count_runs, describe_cure,
};

impl OlderFormat {
    /// Returns the fix of each failed goal that has one, or `None` if the design is a graph file.
    pub(crate) fn find_cures(
        &self,
        subject: &DesignUnderTest<'_>,
        failed: &[usize],
        progress: &mut dyn FnMut(SearchProgress),
    ) -> Option<BTreeMap<usize, VerifiedCure>> {
        self.file.as_ref()?;
        let mut subject = subject.clone();
        (subject.written, subject.reopen) =
            (DrawingEdits::new(&subject.graph.drawing), reopen_older_file);
        let cure = |&goal: &usize| Some((goal, fix(&subject, goal, progress)?));
        Some(failed.iter().filter_map(cure).collect())
    }
}

fn fix(
    subject: &DesignUnderTest<'_>,
    goal: usize,
    progress: &mut dyn FnMut(SearchProgress),
) -> Option<VerifiedCure> {
    let (file, goals) = (older_design(subject.design.as_ref()?), subject.goals);
    let hints = match file.is_store_only() && goals.iter().any(DesignGoal::is_required) {
        true => file.reference_settings(),
        false => Vec::new(),
    };
    let progress = &mut count_runs(goals[goal].name(), true, progress);
    let mut fix = find_fix(subject, goal, &hints, &subject.effort, progress)?;
    // The fix meets the other requirements too. The load checks go first, because they are quick.
    let is_kept = |&it: &usize| {
        it == goal
            || goals[it].is_required()
            || !hints.is_empty() && !fix.broken.contains(&it) && subject.seems_met(it, &mut || {})
    };
    let kept = Vec::from_iter((0..goals.len()).rev().filter(is_kept));
    let complete = complete_fix(&fix.design, &kept, &hints, progress);
    if let Some(complete) = &complete {
        fix.broken.retain(|&it| !complete.seems_met(it, progress));
    }
    let [fixed, complete] = [&fix.design, complete.as_ref().unwrap_or(&fix.design)]
        .map(|it| it.design.as_ref().map(older_design));
    let (text, changes) = file.describe_fix(fixed?, complete?);
    Some(describe_cure(goals, &fix, text, changes))
}

/// Returns `None` if the file's keys can't express the edit.
fn reopen_older_file<'a>(
    subject: &DesignUnderTest<'a>,
    edits: &DrawingEdits,
) -> Option<DesignUnderTest<'a>> {
    let design = subject.design.as_ref()?;
    let mut file =
        older_design(design).with_graph_changes(subject.written.drawing(), edits.drawing())?;
    // A program may have changed this public field.
    file.load = design.load;
    let design = file.convert(design.clone());
    let graph = design
        .to_graph(subject.catalog.unwrap_or(Catalog::built_in()))
        .ok()?;
    Some(DesignUnderTest {
        design: Some(design),
        // Such a file has no boxes or arrows, so its fix is worded in its own keys instead.
        written: DrawingEdits::new(&graph.drawing),
        graph,
        effort: subject.effort.clone(),
        ..*subject
    })
}

impl OlderDesign {
    /// Returns the reference designs' numbers of nodes, and then their protocols, as edits for the search for a fix.
    fn reference_settings(&self) -> Vec<WrittenSettings> {
        let texts = (0..=scenario_twists(self.scenario).count())
            .map(|it| reference_design(self.scenario, it));
        let mut edits = Vec::new();
        for design in texts.filter_map(|text| Design::read_for(self.scenario, &text).ok()) {
            let model = older_design(&design);
            let level = |reads| {
                self.scenario
                    .operations
                    .iter()
                    .find(|it| (it.kind == OperationKind::Read) == reads)
                    .map(|it| model.level(&it.name))
            };
            let levels = [("read", level(true)), ("write", level(false))]
                .into_iter()
                .filter_map(|it| Some((it.0, it.1?)));
            let used = SETTINGS.iter().filter(|it| {
                model.uses_setting(it) && !matches!(it.name, "retries" | "tokens" | "partitions")
            });
            let all = used
                .map(|it| (it.name, model.setting(it.name)))
                .chain(levels);
            edits.push([("nodes".to_owned(), model.setting("nodes").to_owned())].into());
            edits.push(all.map(|it| (it.0.to_owned(), it.1.to_owned())).collect());
        }
        edits
    }
}
