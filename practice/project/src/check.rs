//! Runs a stage's scenarios against a program, and shrinks the first one that fails.

use kvorum::base::shrink::shrink_list;
use serde::{Deserialize, Serialize};

use crate::cost::{self, CostComparison};
use crate::error::ProjectError;
use crate::limits::SHRINK_RUNS_MAX;
use crate::process::{NodeProcess, Program};
use crate::protocol::node_name;
use crate::replay::{DETERMINISM, check_determinism};
use crate::rules::{BrokenRule, PROTOCOL};
use crate::scenarios::{StageScenario, generate_scenarios};
use crate::sim::ProjectSim;
use crate::sim::actions::ScenarioAction;
use crate::stages::ProjectStage;
use crate::timeline::{Timeline, select_summary_lines};
use crate::trace::Trace;

/// A run in which the program broke a rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Failure {
    /// The number of the stage.
    pub stage: u8,
    /// The name of the scenario.
    pub scenario: String,
    /// The seed that reproduces the failure.
    pub seed: u64,
    /// The rule's name in the stage's text, or `Protocol` or `Determinism`.
    pub rule: String,
    /// The evidence.
    pub message: String,
    /// The run's faults, requests, results and state changes, each with its time.
    pub actions: Vec<String>,
    /// Every step of the run.
    pub trace: Trace,
    #[serde(default)]
    pub(crate) milestones: Vec<usize>,
    pub(crate) stalled_node: Option<usize>,
}

struct FinishedRun {
    broken: Option<BrokenRule>,
    /// The number of the scenario's actions that were started.
    performed: usize,
    trace: Trace,
    timeline: Timeline,
}

/// Checks one program. Its processes are reused from run to run, and killed when this is dropped.
#[derive(Debug)]
pub struct StageChecker {
    program: Program,
    processes: Vec<NodeProcess>,
    shrinks: bool,
    /// The last stage whose passing runs were replayed. One seed per stage is enough to test for determinism.
    pub(crate) replayed_stage: Option<u8>,
}

impl StageChecker {
    /// Creates a checker, without starting any process yet.
    #[must_use]
    pub fn new(program: Program) -> Self {
        Self {
            program,
            processes: Vec::new(),
            shrinks: true,
            replayed_stage: None,
        }
    }

    /// Reports each failure as it was found, without replaying or shrinking it.
    #[must_use]
    pub fn without_shrinking(self) -> Self {
        Self {
            shrinks: false,
            ..self
        }
    }

    /// Runs every scenario of one stage with one seed, and returns the first failure.
    ///
    /// # Errors
    /// Fails if the program can't be started.
    pub fn check_stage(
        &mut self,
        stage: &ProjectStage,
        seed: u64,
    ) -> Result<Option<Failure>, ProjectError> {
        let stage = stage.number;
        let is_first_seed = self.replayed_stage.replace(stage) != Some(stage);
        let mut witness = is_first_seed
            .then(|| NodeProcess::spawn(&self.program))
            .transpose()?;
        for scenario in generate_scenarios(stage, seed) {
            let mut run = self.run_scenario(stage, &scenario, &scenario.actions)?;
            if let (None, Some(witness)) = (&run.broken, &mut witness) {
                // The busiest node has usually been a leader, so it has run most of the program.
                let names = (0..scenario.layout.node_count()).map(node_name);
                let busiest = names.max_by_key(|name| {
                    run.trace
                        .steps()
                        .filter(|step| step.event.dest == *name)
                        .count()
                });
                run.broken =
                    check_determinism(witness, &run.trace, &busiest.unwrap_or_default()).err();
            }
            if self.shrinks {
                run = self.replay_and_shrink_failure(stage, &scenario, run)?;
            }
            if let Some(BrokenRule { rule, message }) = run.broken {
                let (scenario, rule) = (scenario.name.to_owned(), rule.to_owned());
                return Ok(Some(Failure {
                    stage,
                    scenario,
                    seed,
                    rule,
                    message,
                    actions: run.timeline.lines,
                    milestones: run.timeline.milestones,
                    stalled_node: run.timeline.stalled_node,
                    trace: run.trace,
                }));
            }
        }
        Ok(None)
    }

    /// Measures the program and Kvorum's engine on the same requests. The program must have passed `stage`.
    ///
    /// # Errors
    /// Fails if the program can't be started, or doesn't serve the requests.
    pub fn compare_cost(&mut self, stage: &ProjectStage) -> Result<CostComparison, ProjectError> {
        let layout = cost::layout_for_stage(stage.number);
        self.start_processes(layout.node_count())?;
        cost::compare_program_with_engine(
            ProjectSim::new(stage.number, &layout, &mut self.processes, 0),
            &layout,
        )
    }

    fn start_processes(&mut self, count: usize) -> Result<(), ProjectError> {
        while self.processes.len() < count {
            self.processes.push(NodeProcess::spawn(&self.program)?);
        }
        Ok(())
    }

    fn run_scenario(
        &mut self,
        stage: u8,
        scenario: &StageScenario,
        actions: &[ScenarioAction],
    ) -> Result<FinishedRun, ProjectError> {
        self.start_processes(scenario.layout.node_count())?;
        let mut sim = ProjectSim::new(stage, &scenario.layout, &mut self.processes, scenario.seed);
        let mut performed = 0;
        let (first, last) = (ScenarioAction::Heal, ScenarioAction::Verify);
        let counted = actions.iter().inspect(|_| performed += 1);
        let broken = [&first]
            .into_iter()
            .chain(counted)
            .chain([&last])
            .find_map(|action| sim.perform_action(action).err());
        let (trace, timeline) = sim.into_trace_and_timeline();
        if broken
            .as_ref()
            .is_some_and(|broken| broken.rule == PROTOCOL)
        {
            self.processes.clear();
        }
        Ok(FinishedRun {
            broken,
            performed,
            trace,
            timeline,
        })
    }

    /// Blames a failure on nondeterminism if it doesn't replay. Otherwise, finds a shorter run that breaks the same rule.
    fn replay_and_shrink_failure(
        &mut self,
        stage: u8,
        scenario: &StageScenario,
        mut run: FinishedRun,
    ) -> Result<FinishedRun, ProjectError> {
        // Repeating a hang or a flood would take minutes.
        let rule = match run.broken.as_ref().map(|broken| broken.rule) {
            None | Some(PROTOCOL | DETERMINISM) => return Ok(run),
            Some(rule) => rule,
        };
        let mut witness = NodeProcess::spawn(&self.program)?;
        for node in (0..scenario.layout.node_count()).map(node_name) {
            if let Err(broken) = check_determinism(&mut witness, &run.trace, &node) {
                return Ok(FinishedRun {
                    broken: Some(broken),
                    ..run
                });
            }
        }
        shrink_list(
            scenario.actions[..run.performed].to_vec(),
            0,
            SHRINK_RUNS_MAX,
            |actions| {
                // The processes are gone if a shorter run made one of them misbehave.
                if self.processes.is_empty() {
                    return Ok(false);
                }
                let shorter = self.run_scenario(stage, scenario, actions)?;
                let fails = shorter
                    .broken
                    .as_ref()
                    .is_some_and(|broken| broken.rule == rule);
                if fails {
                    run = shorter;
                }
                Ok::<_, ProjectError>(fails)
            },
        )?;
        Ok(run)
    }
}

/// Returns the indexes of the `actions` to print. A long run keeps its end, and the faults and elections before it.
#[must_use]
pub fn summary_lines(failure: &Failure) -> Vec<usize> {
    select_summary_lines(failure.actions.len(), &failure.milestones)
}

/// Returns the node that fell behind, or else the node that took the last step.
#[must_use]
pub fn node_to_replay(failure: &Failure) -> String {
    match (failure.stalled_node, failure.trace.steps().next_back()) {
        (None, Some(step)) => step.event.dest.clone(),
        (node, _) => node_name(node.unwrap_or(0)),
    }
}

/// Saves the time of replaying the next stage's passing runs, for a program that is known to be deterministic.
pub fn skip_determinism_check(checker: &mut StageChecker, stage: &ProjectStage) {
    checker.replayed_stage = Some(stage.number);
}
