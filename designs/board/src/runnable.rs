//! Prepares a design file for its two runs. The whiteboard page and `kvorum design` both start here.

use kvorum_design::{BoxIndex, DesignDrawing, DesignGraph, DrawingError, SystemClaim};
use kvorum_design_check::{
    CheckEffort, ClaimVerdict, DrawingEdits, FixableDesign, GoalPriority, StoreRequirement,
    draw_store_alone, store_requirements,
};
use kvorum_estimator::Catalog;
use kvorum_load_model::{DesignError, LoadResult};
use kvorum_load_model::{review_tables, run_graph, validate_graph};
use serde_json::{Value, json};

use super::BoardProblem;
use crate::design::{Design, Problem, find_setting_line_number, open_design_file};
use crate::reading::BoardReading;
use crate::requirements::Requirements;
use crate::trial::{CheckResult, DesignGoal, DesignUnderTest, SearchProgress, count_runs};

/// A valid design file, with or without a scenario.
#[derive(Clone, Debug)]
pub struct RunnableDesign<'a> {
    pub(crate) graph: DesignGraph,
    pub(crate) design: Option<Design>,
    /// The drawing as it is written.
    pub(crate) written: DesignDrawing,
    pub(crate) claims: Vec<SystemClaim>,
    pub(crate) catalog: &'a Catalog,
}

impl<'a> RunnableDesign<'a> {
    /// Parses a design file that uses the hardware profiles in `catalog`.
    ///
    /// # Errors
    /// Returns a message for each mistake in the settings or the drawing.
    pub fn parse(text: &str, catalog: &'a Catalog) -> Result<Self, Vec<String>> {
        let describe = |problem: BoardProblem| match problem.line {
            Some(line) => format!("line {line}: {}", problem.message),
            None => problem.message,
        };
        Self::read(text, catalog).map_err(|problems| problems.into_iter().map(describe).collect())
    }

    pub(super) fn read(text: &str, catalog: &'a Catalog) -> Result<Self, Vec<BoardProblem>> {
        let line_of = |id: &str| find_setting_line_number(text, &format!("boxes.{id}"));
        let unreadable =
            |it: DrawingError| vec![BoardProblem::general(it.message).at_box(it.box_id.as_deref())];
        let opened = open_design_file(text)
            .map_err(|problems| Vec::from_iter(problems.into_iter().map(BoardProblem::from)))?;
        let drawing = DesignDrawing::parse(&opened).map_err(unreadable)?;
        let at_line = |Problem { line, message }| {
            let mut ids = drawing.boxes.iter().map(|it| it.id.as_str());
            let problem = BoardProblem::general(message).at_line((line > 1).then_some(line));
            problem.at_box(ids.find(|it| line_of(it) == Some(line)))
        };
        let design = drawing
            .scenario
            .as_ref()
            .map(|_| Design::read(text))
            .transpose();
        let design =
            design.map_err(|problems| Vec::from_iter(problems.into_iter().map(at_line)))?;
        let graph = design
            .as_ref()
            .map_or_else(|| drawing.read(), |it| it.to_graph(catalog))
            .map_err(unreadable)?;
        validate_graph(&graph, catalog).map_err(|error| {
            let id = error
                .setting
                .rsplit_once('.')
                .map(|it| it.0)
                .filter(|it| graph.find_box(it).is_some());
            let line = id.map_or_else(|| find_setting_line_number(text, &error.setting), line_of);
            vec![
                BoardProblem::general(&error.message)
                    .at_box(id)
                    .at_line(line),
            ]
        })?;
        Self {
            graph,
            written: design
                .as_ref()
                .map_or(&drawing, Design::written_drawing)
                .clone(),
            design,
            claims: Vec::new(),
            catalog,
        }
        .with_claims(text, &drawing.claims)
    }

    /// Parses the file's claims, unless its scenario has done so.
    fn with_claims(mut self, text: &str, sentences: &[String]) -> Result<Self, Vec<BoardProblem>> {
        let (mut problems, line) = (Vec::new(), || find_setting_line_number(text, "claims"));
        self.claims
            .extend(self.design.iter().flat_map(|it| it.claims.clone()));
        for sentence in sentences.iter().filter(|_| self.design.is_none()) {
            match SystemClaim::parse(sentence, &self.graph) {
                Ok(claim) => self.claims.push(claim),
                Err(message) => problems.push(BoardProblem::general(message).at_line(line())),
            }
        }
        problems.is_empty().then_some(self).ok_or(problems)
    }

    /// Runs the workload through the load model.
    ///
    /// # Errors
    /// Returns an error if the load model rejects the design's settings or events.
    pub fn run_load_model(&self) -> Result<LoadResult, DesignError> {
        run_graph(&self.graph, self.catalog)
    }

    /// Returns the design as an answer to its scenario, or `None` if the file has no scenario.
    #[must_use]
    pub fn design(&self) -> Option<&Design> {
        self.design.as_ref()
    }
}

pub(super) fn table_warnings(graph: &DesignGraph, catalog: &Catalog) -> Vec<String> {
    let mut warnings = Vec::new();
    for table in review_tables(graph, catalog) {
        let problems = table.problems.iter();
        warnings
            .extend(problems.map(|it| format!("Table {}: {} {}", table.name, it.text, it.advice)));
    }
    warnings
}

/// Tests a requirement of the main store, and looks for a fix if it fails. The fix names each claim or other
/// requirement that it breaks.
#[must_use]
pub fn test_store_requirement(
    runnable: &RunnableDesign<'_>,
    requirement: &StoreRequirement,
    effort: &CheckEffort,
    observer: CheckObserver<'_>,
) -> CheckResult {
    let others = store_requirements()
        .iter()
        .filter(|it| it.id != requirement.id);
    let is_claimed = |text: &str| runnable.claims.iter().any(|it| it.text == text);
    let mut goals = Vec::from_iter([requirement].into_iter().chain(others).map(|it| {
        let claim =
            SystemClaim::parse(&it.claim, &runnable.graph).expect("a requirement is a valid claim");
        match (is_claimed(&it.claim), it.is_choice) {
            (true, _) => DesignGoal::Claimed(claim),
            (_, true) => DesignGoal::Unclaimed(claim, GoalPriority::TradeOff),
            (_, false) => DesignGoal::Unclaimed(claim, GoalPriority::Preferred),
        }
    }));
    let is_own =
        |claim: &&SystemClaim| store_requirements().iter().all(|it| it.claim != claim.text);
    let claims = runnable.claims.iter().filter(is_own);
    goals.extend(claims.cloned().map(DesignGoal::Claimed));
    let subject = runnable.under_test(&goals, effort);
    observer.test_and_fix(&subject, 0, &requirement.claim)
}

/// Follows a check while it runs.
#[derive(Clone, Copy)]
pub struct CheckObserver<'a> {
    /// This is called after each run.
    pub progress: &'a (dyn Fn(SearchProgress) + Sync),
    /// This gets the result as soon as it has a verdict, and again when a failure has its cause and its fix.
    pub found: &'a (dyn Fn(&CheckResult) + Sync),
}

impl CheckObserver<'_> {
    pub const NONE: CheckObserver<'static> = CheckObserver {
        progress: &|_| {},
        found: &|_| {},
    };

    fn test_and_fix(self, subject: &DesignUnderTest<'_>, goal: usize, name: &str) -> CheckResult {
        let (effort, progress) = (subject.effort.clone(), &mut |it| (self.progress)(it));
        let mut result = subject.check_goal(goal, effort, &mut count_runs(name, false, progress));
        (self.found)(&result);
        if result.status == ClaimVerdict::Fails
            && matches!(subject.effort, CheckEffort::Full { .. })
        {
            subject.explain(goal, &mut result);
            result.fix = subject.find_cures(&[goal], progress).remove(&goal);
            (self.found)(&result);
        }
        result
    }
}

impl RunnableDesign<'_> {
    /// Returns the graph that runs.
    #[must_use]
    pub fn graph(&self) -> &DesignGraph {
        &self.graph
    }

    /// Returns the text of every claim, in the order of their indexes.
    #[must_use]
    pub fn claim_sentences(&self) -> Vec<String> {
        self.claims.iter().map(|it| it.text.clone()).collect()
    }

    /// Tests a claim, and looks for a cure if it fails. Returns `None` if there is no such claim.
    #[must_use]
    pub fn test_claim(&self, index: usize) -> Option<CheckResult> {
        self.test_claim_with(index, &CheckEffort::default(), CheckObserver::NONE)
    }

    /// Does the same with any effort. Only a full check looks for a cause and a cure.
    #[must_use]
    pub fn test_claim_with(
        &self,
        index: usize,
        effort: &CheckEffort,
        observer: CheckObserver<'_>,
    ) -> Option<CheckResult> {
        let requirements = (self.design.as_ref()).map(|it| Requirements::new(it.scenario, 0));
        let required = requirements.iter().flat_map(Requirements::checks);
        let claimed = self.claims.iter().cloned().map(DesignGoal::Claimed);
        let goals = Vec::from_iter(claimed.chain(required.map(DesignGoal::Required)));
        let name = &self.claims.get(index)?.text;
        Some(observer.test_and_fix(&self.under_test(&goals, effort), index, name))
    }

    /// Returns a design that has only this store and a client, so that the store is the main one.
    pub(crate) fn isolate_store(&self, store: BoxIndex) -> Option<Self> {
        let written = draw_store_alone(&self.graph, store, &[], &[]);
        Some(Self {
            graph: written.read().ok()?,
            design: None,
            written,
            claims: Vec::new(),
            catalog: self.catalog,
        })
    }

    fn under_test<'g>(
        &'g self,
        goals: &'g [DesignGoal<'g>],
        effort: &CheckEffort,
    ) -> DesignUnderTest<'g> {
        DesignUnderTest {
            design: self.design.clone(),
            written: DrawingEdits::new(&self.written),
            graph: self.graph.clone(),
            goals,
            catalog: self.catalog,
            effort: effort.clone(),
        }
    }

    /// Returns what a reader has to know before the figures: how the drawing was read, and its tables' problems.
    #[must_use]
    pub fn warnings(&self) -> Vec<String> {
        [
            self.graph.reading().notes,
            table_warnings(&self.graph, self.catalog),
        ]
        .concat()
    }

    /// Describes the design as it was understood.
    #[must_use]
    pub fn reading_json(&self) -> Value {
        json!(BoardReading::new(self))
    }
}
