//! Runs a story with the learner's parts, and tells what happened in each step.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use kvorum::NodeId;
use kvorum::base::stop::Stop;
use kvorum::blocking::internal::{storage_usage, watch_key};
use kvorum::blocking::{Cluster, sample_keys};
use kvorum::node::full_key;
use kvorum::script::{RunOptions, Session, Step, StepResult};
use serde::Serialize;

use super::{CallLog, FailedPartCheck, Measure, ReplayChecks, StepCalls, Story, StoryStep};
use crate::catalogue::Exercise;
use crate::check::{CheckAudience, CheckRunner, lock_harness};
use crate::cluster::{PluggableExercise, Stage, combine_parts};
use crate::error::ExerciseError;
use crate::failure::{Failure, Happened};
use crate::harness::Harness;
use crate::script_run::step_without_expectation;

/// The number of keys that the measurement `moves` follows. The picture draws the same ones.
const SAMPLE_KEYS: u64 = 120;

/// The learner's code for one exercise. Parts in the same language can share a harness.
#[derive(Debug)]
pub struct StoryPart {
    pub(super) exercise: &'static Exercise,
    pub(super) harness: Arc<Mutex<Harness>>,
    /// There is no file in the browser.
    pub(super) file: Option<PathBuf>,
    pub(super) text: String,
}

/// Is called after each line of the script, with its result unless the learner's code ended it.
pub type LineObserver<'a> = &'a mut dyn FnMut(&Step, Option<&StepResult>, &Cluster);

/// A story that has run.
#[derive(Debug)]
pub struct Replay {
    /// The story.
    pub story: &'static Story,
    /// The number of parts that are the learner's.
    pub(super) part_count: usize,
    /// The first check that a part failed.
    pub failed_check: Option<FailedPartCheck>,
    /// The lines that ran.
    pub script: Vec<String>,
    /// The steps that ran. There are none if a file didn't load.
    pub steps: Vec<ReplayStep>,
    /// The load error, exception, timeout or invalid result that stopped the run.
    pub failure: Option<Failure>,
    /// What an adapter noticed about the learner's results, if the story went wrong.
    pub remark: Option<String>,
    /// The recorded cluster, if it started.
    pub cluster: Option<Cluster>,
}

/// How a step of a replay went.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ReplayStepKind {
    /// It went as the story expects.
    Step,
    /// It injected a fault, as the story expects.
    Fault,
    /// It went wrong, which ended the story.
    Violation,
}

/// One step of a replay.
#[derive(Clone, Debug, Serialize)]
pub struct ReplayStep {
    /// Its first line in the script, counted from 1.
    pub first_line: usize,
    /// Its last line.
    pub last_line: usize,
    /// How it went.
    pub kind: ReplayStepKind,
    /// What happened.
    pub caption: String,
    /// The node to look inside.
    pub node: Option<String>,
    /// A few words on that node.
    pub badge: Option<String>,
    /// The device that sent its requests.
    pub client: Option<String>,
    /// The number of SSTables that the node searched, if the step measures that.
    pub searched: Option<u64>,
    /// What the learner's code did.
    pub calls: StepCalls,
}

impl StoryPart {
    /// Reads the learner's file.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if it can't be read.
    #[expect(clippy::disallowed_methods, reason = "this reads the learner's file")]
    pub fn from_file(
        exercise: &'static Exercise,
        harness: &Arc<Mutex<Harness>>,
        file: PathBuf,
    ) -> Result<Self, ExerciseError> {
        let bytes = std::fs::read(&file).map_err(ExerciseError::map_io_error(&file))?;
        Ok(Self {
            file: Some(file),
            ..Self::from_text(exercise, harness, &String::from_utf8_lossy(&bytes))
        })
    }

    /// Takes code that isn't on disk, for a harness from [`Harness::embedded`].
    #[must_use]
    pub fn from_text(
        exercise: &'static Exercise,
        harness: &Arc<Mutex<Harness>>,
        text: &str,
    ) -> Self {
        Self {
            exercise,
            harness: Arc::clone(harness),
            file: None,
            text: text.to_owned(),
        }
    }

    /// Returns the exercise that the code solves.
    #[must_use]
    pub fn exercise(&self) -> &'static Exercise {
        self.exercise
    }

    pub(super) fn with_runner<T>(&self, work: impl FnOnce(&CheckRunner<'_>) -> T) -> T {
        let (audience, quiet) = (CheckAudience::Nobody, &mut |_: &str| ());
        let runner =
            CheckRunner::from_text(self.exercise, &self.harness, &self.text, audience, quiet);
        work(&runner)
    }
}

impl Story {
    /// Checks the learner's `parts`, and then runs the story with them. The engine supplies all the others.
    ///
    /// # Errors
    /// Returns [`ExerciseError`] for problems that the learner's code didn't cause.
    pub fn replay(
        &'static self,
        parts: &[StoryPart],
        checks: ReplayChecks<'_>,
        observer: LineObserver<'_>,
    ) -> Result<Replay, ExerciseError> {
        let replay = self.load_and_run(parts, checks.find_failure(parts)?, observer);
        // A check that reuses a harness expects the first slot.
        for part in parts {
            lock_harness(&part.harness).select_slot(0);
        }
        replay
    }

    fn load_and_run(
        &'static self,
        parts: &[StoryPart],
        failed_check: Option<FailedPartCheck>,
        observer: LineObserver<'_>,
    ) -> Result<Replay, ExerciseError> {
        let failure = failed_check
            .as_ref()
            .and_then(|it| it.checked.failure.as_ref());
        let is_loadable = !failure.is_some_and(|it| matches!(it.happened, Happened::NotLoaded(_)));
        let mut replay = Replay {
            story: self,
            part_count: parts.len(),
            failed_check,
            script: Vec::new(),
            steps: Vec::new(),
            failure: None,
            remark: None,
            cluster: None,
        };
        if !is_loadable {
            return Ok(replay);
        }
        let (stop, mut stages, mut adapters) = (Stop::default(), Vec::new(), Vec::new());
        for (slot, part) in parts.iter().enumerate() {
            let Some(pluggable) = PluggableExercise::for_exercise(part.exercise) else {
                return Err(self.malformed("its exercise isn't a part of the store"));
            };
            lock_harness(&part.harness).select_slot(slot);
            let file = part.file.clone().unwrap_or_default();
            replay.failure = part.with_runner(|it| it.load_learner_file(&file))?;
            if replay.failure.is_some() {
                return Ok(replay);
            }
            let log = CallLog::new(part.exercise, lock_harness(&part.harness).language());
            let stage = Stage::logged(&part.harness, stop.clone(), slot, log);
            adapters.push((pluggable.adapter)(&stage));
            stages.push(stage);
        }
        let mut run = StoryRun {
            replay,
            parts,
            stages,
            session: Session::recorded(&RunOptions {
                stop: stop.clone(),
                parts: Some(combine_parts(adapters)),
                ..RunOptions::default()
            }),
            stop,
            observer,
            facts: BTreeMap::new(),
        };
        run.execute(&format!("cluster {}", self.cluster))?;
        if let Some(Ok(cluster)) = (!run.stop.is_stopped()).then(|| run.session.cluster_mut()) {
            watch_key(cluster.world_mut(), full_key(0, self.key.as_bytes()));
        }
        for step in &self.steps {
            run.play_step(step)?;
            if !run.replay.follows_story() {
                run.replay.remark = run.first_remark();
                break;
            }
        }
        let has_started = run.session.cluster().is_some();
        let cluster = has_started.then(|| run.session.into_cluster().ok());
        Ok(Replay {
            cluster: cluster.flatten(),
            ..run.replay
        })
    }

    fn malformed(&self, what: impl ToString) -> ExerciseError {
        ExerciseError::Malformed {
            exercise: format!("the story {}", self.id),
            what: what.to_string(),
        }
    }
}

/// A story that is running.
struct StoryRun<'a, 'b> {
    replay: Replay,
    parts: &'a [StoryPart],
    /// One for each part.
    stages: Vec<Stage>,
    session: Session,
    stop: Stop,
    observer: LineObserver<'b>,
    /// The value of each placeholder.
    facts: BTreeMap<&'static str, String>,
}

/// What a measurement saw before its step.
enum Baseline {
    Searches(NodeId, u64),
    /// The members, and the first replica of each sample key.
    Moves(Vec<NodeId>, Vec<Option<NodeId>>),
}

impl StoryRun<'_, '_> {
    fn play_step(&mut self, step: &StoryStep) -> Result<(), ExerciseError> {
        let first_line = self.replay.script.len() + 1;
        if step.script.contains('{') || step.node.is_some() {
            self.name_replicas();
        }
        let node = step.node.as_deref().map(|it| self.fill(it));
        let baseline = step
            .measure
            .and_then(|it| self.begin_measuring(it, node.as_deref()));
        let mut missed = None;
        for line in step.script.lines() {
            if missed.is_none() && !self.stop.is_stopped() {
                missed = Some(self.execute(&self.fill(line))?).filter(|it| !it.ok);
            }
        }
        let (is_within_limit, searched) = baseline.map_or((true, None), |it| self.measure(&it));
        let failed = self.take_failure()?;
        // The captions of a measurement describe its figure, and can't explain a line that failed.
        let otherwise = step.otherwise.as_ref();
        let otherwise = otherwise.filter(|_| missed.is_none() || step.measure.is_none());
        let (kind, caption) = match (&self.replay.failure, &missed, otherwise) {
            (Some(failure), ..) => (
                ReplayStepKind::Violation,
                format!("A call to {} stops the run.", failure.method),
            ),
            (None, None, _) if is_within_limit && step.is_fault => {
                (ReplayStepKind::Fault, self.fill(&step.caption))
            }
            (None, None, _) if is_within_limit => (ReplayStepKind::Step, self.fill(&step.caption)),
            (None, _, Some(otherwise)) => (ReplayStepKind::Violation, self.fill(otherwise)),
            (None, missed, None) => {
                let line = missed.as_ref().map_or("", |it| it.source.as_str());
                let caption =
                    format!("The story can't go on, because \"{line}\" gives: {{result}}");
                (ReplayStepKind::Violation, self.fill(&caption))
            }
        };
        let logs = self
            .stages
            .iter()
            .filter_map(|it| it.with_log(CallLog::take));
        let about = step.about.as_ref().unwrap_or(&self.replay.story.id);
        let wanted = Vec::from_iter(step.calls.iter().map(|it| self.fill(it)));
        let calls = StepCalls::from_logs(&Vec::from_iter(logs), about, &wanted, failed);
        let badge = match searched {
            Some(_) => Some(self.fill("searches {searched} of {files}")),
            None => step.badge.clone(),
        };
        self.replay.steps.push(ReplayStep {
            first_line,
            last_line: self.replay.script.len(),
            kind,
            caption,
            node,
            badge,
            client: step.client.clone(),
            searched,
            calls,
        });
        Ok(())
    }

    /// Runs one line, and shows it to the observer.
    fn execute(&mut self, line: &str) -> Result<Step, ExerciseError> {
        self.replay.script.push(line.to_owned());
        let (story, number) = (self.replay.story, self.replay.script.len());
        let (step, result) = match self.session.execute_typed(&story.id, number, line) {
            Ok(Some(typed)) => (typed.step, Some(typed.result)),
            _ if self.stop.is_stopped() => (step_without_expectation(number, line, ""), None),
            Ok(None) => return Err(story.malformed("a line has no command")),
            Err(error) => return Err(story.malformed(error)),
        };
        // A checker's message may be followed by a diagram.
        let printed = step.printed.lines().next().unwrap_or_default();
        self.facts.insert("result", printed.to_owned());
        if let Some(cluster) = self.session.cluster() {
            while_muted(&self.stages, || {
                (self.observer)(&step, result.as_ref(), cluster)
            });
        }
        Ok(step)
    }

    /// Looks at the cluster, if it is running, without logging the calls that this makes.
    fn inspect<T>(&self, look: impl FnOnce(&Cluster) -> Option<T>) -> Option<T> {
        let cluster = self.session.cluster().filter(|_| !self.stop.is_stopped())?;
        while_muted(&self.stages, || look(cluster))
    }

    /// Looks up the key's replicas once, so that their names stay the same after a node joins.
    fn name_replicas(&mut self) {
        let key = self.replay.story.key.as_bytes();
        let replicas = self.inspect(|it| Some(it.owners(key))).unwrap_or_default();
        for (name, node) in [("first", replicas.first()), ("last", replicas.last())] {
            if let Some(node) = node {
                self.facts.entry(name).or_insert_with(|| node.to_string());
            }
        }
    }

    fn fill(&self, text: &str) -> String {
        // The result comes from the run, so it must not be searched for placeholders.
        let (mut filled, mut rest) = (String::new(), text);
        while let Some((before, after)) = rest.split_once('{')
            && let Some((name, after)) = after.split_once('}')
        {
            filled.extend([before, self.facts.get(name).map_or("?", String::as_str)]);
            rest = after;
        }
        filled + rest
    }

    fn begin_measuring(&self, measure: Measure, node: Option<&str>) -> Option<Baseline> {
        self.inspect(|cluster| match measure {
            Measure::Searches => {
                let node = node?.parse().ok()?;
                let usage = storage_usage(cluster, node).ok()?;
                Some(Baseline::Searches(node, usage.sstables_searched))
            }
            Measure::Moves => Some(Baseline::Moves(cluster.nodes(), first_replicas(cluster))),
        })
    }

    /// Sets the measurement's placeholders. Returns whether it is good, and the number of searches if it counts those.
    fn measure(&mut self, baseline: &Baseline) -> (bool, Option<u64>) {
        let measured = self.inspect(|cluster| match baseline {
            Baseline::Searches(node, before) => {
                let usage = storage_usage(cluster, *node).ok()?;
                let searched = usage.sstables_searched.saturating_sub(*before);
                let figures = vec![("searched", searched), ("files", usage.sstables)];
                // A correct filter also has false positives.
                Some((figures, 2 * searched < usage.sstables, Some(searched)))
            }
            Baseline::Moves(old_nodes, before) => {
                let pairs = before.iter().zip(first_replicas(cluster));
                let targets =
                    Vec::from_iter(pairs.filter_map(|(from, to)| to.filter(|_| *from != to)));
                let reshuffled = targets.iter().filter(|it| old_nodes.contains(it)).count();
                let figures = vec![
                    ("moved", targets.len() as u64),
                    ("reshuffled", reshuffled as u64),
                    ("sample", SAMPLE_KEYS),
                ];
                Some((figures, !targets.is_empty() && reshuffled == 0, None))
            }
        });
        let (figures, is_good, searched) = measured.unwrap_or_default();
        let figures = figures.into_iter();
        self.facts
            .extend(figures.map(|(name, figure)| (name, figure.to_string())));
        (is_good, searched)
    }

    /// Moves the failure that stopped the run to the replay, and returns the index of its part.
    fn take_failure(&mut self) -> Result<Option<usize>, ExerciseError> {
        for (index, (part, stage)) in self.parts.iter().zip(&self.stages).enumerate() {
            let title = &self.replay.story.title;
            if let Some(failure) = part.with_runner(|it| it.take_stopping_failure(stage, title))? {
                // The steps already show the calls and the output.
                self.replay.failure = Some(Failure {
                    program: Vec::new(),
                    printed: String::new(),
                    more: 0,
                    ..failure
                });
                return Ok(Some(index));
            }
        }
        Ok(None)
    }

    fn first_remark(&self) -> Option<String> {
        self.parts
            .iter()
            .zip(&self.stages)
            .find_map(|(part, stage)| {
                let language = lock_harness(&part.harness).language();
                Some(language.convert_inline_code(&stage.diagnostic()?))
            })
    }
}

fn while_muted<T>(stages: &[Stage], work: impl FnOnce() -> T) -> T {
    let mute = |is_muted: bool| {
        for stage in stages {
            stage.with_log(|log| log.is_muted = is_muted);
        }
    };
    mute(true);
    let done = work();
    mute(false);
    done
}

fn first_replicas(cluster: &Cluster) -> Vec<Option<NodeId>> {
    let keys = sample_keys(SAMPLE_KEYS);
    keys.map(|key| cluster.owners(key.as_ref()).first().copied())
        .collect()
}
