//! Judges a bug hunt script by running it on a buggy cluster and on a healthy one.

use kvorum::base::mutant::Mutant;
use kvorum::base::stop::Stop;
use kvorum::base::time::Mono;
use kvorum::blocking::Cluster;
use kvorum::check::CheckVerdict;
use kvorum::draw::{SpacetimeOptions, spacetime_svg, spacetime_text};
use kvorum::node::ReplicationMode;
use kvorum::script::{RunOptions, ScriptError, Session, Step, StepResult, TypedStep, check};

use super::Hunt;

/// Extra seeds for detecting results that depend on luck. They are tried only if every node is a replica of every key.
const OTHER_SEEDS: core::ops::RangeInclusive<u64> = 1..=8;

/// Runs the learner's script with a bug or without, and with another seed or its own.
type RunScript<'a> = dyn Fn(Option<Mutant>, Option<u64>) -> Result<Played, ScriptError> + 'a;

/// The result of running a script on one cluster.
#[derive(Debug)]
pub struct Played {
    /// The result of each script line, in order.
    pub steps: Vec<Step>,
    results: Vec<StepResult>,
    cluster: Cluster,
    /// The simulated time at which the last line other than an `expect` finished.
    acted_until: Mono,
    /// The value of `acted_until` at the first failed line, or its final value if no line failed.
    failed_at: Mono,
}

/// Whether a script reproduces a hunt's bug.
#[derive(Debug)]
pub enum Verdict {
    /// The script found the bug: a line fails on the buggy cluster, and every line passes on the healthy one.
    Found,
    /// The script passes on both clusters, so it doesn't reveal the bug.
    Nothing,
    /// The script misses the bug with its own seed but finds it with this one. Holds the run on the buggy cluster.
    Nearly(u64, Box<Played>),
    /// A line also fails on the healthy cluster, so the script asserts something that the store doesn't guarantee.
    Overclaims,
    /// The script passes on the healthy cluster only by luck. Holds another seed with which it fails there, and that
    /// run.
    Luck(u64, Box<Played>),
}

/// The results of running a script on both clusters.
#[derive(Debug)]
pub struct Judged {
    /// Whether the script reproduces the bug.
    pub verdict: Verdict,
    /// The run on the buggy cluster.
    pub broken: Played,
    /// The run on the healthy cluster.
    pub sound: Played,
}

impl Played {
    /// Returns the script lines that failed. A check that had nothing to check is no evidence either way: a healthy
    /// cluster may reject the only write, which the buggy one acknowledges and then loses.
    pub fn failed_steps(&self) -> impl Iterator<Item = &Step> {
        let steps = self.steps.iter().zip(&self.results);
        steps.filter_map(|(step, result)| {
            (!step.ok && !result.has_nothing_to_check()).then_some(step)
        })
    }

    /// Returns the first line that `matches` with its result.
    pub(super) fn find_step(&self, matches: fn(&Step, &StepResult) -> bool) -> Option<&Step> {
        let mut steps = self.steps.iter().zip(&self.results);
        steps.find_map(|(step, result)| matches(step, result).then_some(step))
    }

    /// Returns the first line that shows wrong behavior, which a check without a verdict doesn't.
    fn first_violation(&self) -> Option<&Step> {
        self.find_step(|step, result| !step.ok && result.verdict() != Some(CheckVerdict::Unknown))
    }

    /// Returns whether the script contains at least one assertion.
    #[must_use]
    pub fn has_claims(&self) -> bool {
        let claims = |step: &Step| step.expected.is_some() || is_expectation(step);
        self.steps.iter().any(claims)
    }

    /// Returns whether any fault, such as a crash or a network partition, was injected during the run.
    #[must_use]
    pub fn has_faults(&self) -> bool {
        let faults = self.cluster.fault_counts();
        // The cluster doesn't count the crashes of a service's process, such as `coordinator kill`.
        let kills_service = |step: &Step| {
            let words = Vec::from_iter(step.source.split_whitespace());
            words.windows(2).any(|pair| {
                matches!(
                    pair,
                    ["coordinator" | "consumer" | "index" | "migration", "kill"]
                )
            })
        };
        faults.iter().any(|(_, count)| count > 0) || self.steps.iter().any(kills_service)
    }

    /// Returns the replication mode of the script's last cluster.
    #[must_use]
    pub fn mode(&self) -> ReplicationMode {
        self.cluster.mode()
    }

    /// Renders the run as a space-time diagram in plain text.
    #[must_use]
    pub fn render_text_diagram(&self, columns: usize) -> String {
        spacetime_text(self.cluster.trace(), &self.diagram_options(), columns)
    }

    /// Renders the last `lines` lines of the text diagram, ending at the first failed script line.
    #[must_use]
    pub fn render_last_events(&self, columns: usize, lines: usize) -> String {
        let options = SpacetimeOptions {
            to: Some(self.failed_at),
            max_lines: Some(lines),
            // The default limit would end the diagram of a busy run before its failure.
            max_messages: usize::MAX,
            ..SpacetimeOptions::default()
        };
        spacetime_text(self.cluster.trace(), &options, columns)
    }

    /// Renders the run as a space-time diagram in SVG.
    #[must_use]
    pub fn render_svg_diagram(&self) -> String {
        spacetime_svg(self.cluster.trace(), &self.diagram_options())
    }

    fn diagram_options(&self) -> SpacetimeOptions {
        SpacetimeOptions {
            to: Some(self.acted_until),
            ..SpacetimeOptions::default()
        }
    }

    /// Returns whether every node is a replica of every key, in which case the replica set doesn't depend on the seed.
    fn is_fully_replicated(&self) -> bool {
        let config = self.cluster.config();
        config.nodes as usize <= config.replication && self.cluster.epoch() <= 1
    }
}

/// Runs a script on the hunt's buggy cluster and on a healthy cluster, and compares the results.
///
/// # Errors
/// Returns [`ScriptError`] if a line is invalid or tries to inject its own bug, or if the script doesn't use the hunt's
/// replication mode.
pub fn judge(hunt: &Hunt, file: &str, text: &str) -> Result<Judged, ScriptError> {
    judge_until(hunt, file, text, &Stop::default())
}

/// Does the same as [`judge`], but gives up once `stop` is set. The verdict is then meaningless.
///
/// # Errors
/// Returns the same errors as [`judge`].
pub fn judge_until(
    hunt: &Hunt,
    file: &str,
    text: &str,
    stop: &Stop,
) -> Result<Judged, ScriptError> {
    let run = |mutant, seed| run_until_stopped(file, text, mutant, seed, stop);
    let sound = run(None, None)?;
    // Check the mode before injecting the bug, because the engine's own error would name the bug.
    let mode = hunt.mode();
    if sound.mode() != mode {
        let mut steps = sound.steps.iter();
        let cluster = steps.rfind(|step| step.source.starts_with("cluster"));
        return Err(ScriptError {
            file: file.to_owned(),
            line: cluster.map_or(1, |step| step.line),
            column: 1,
            message: format!("this hunt needs a `cluster` line with mode={mode}"),
        });
    }
    let broken = run(Some(hunt.mutant), None)?;
    let verdict = match (broken.first_violation(), sound.failed_steps().next()) {
        (_, Some(_)) => Verdict::Overclaims,
        (None, None) if sound.is_fully_replicated() => retry_with_other_seeds(hunt, &run)?,
        (None, None) => Verdict::Nothing,
        (Some(_), None) if sound.is_fully_replicated() => check_healthy_with_other_seeds(&run)?,
        (Some(_), None) => Verdict::Found,
    };
    Ok(Judged {
        verdict,
        broken,
        sound,
    })
}

/// Retries a passing script with other seeds. Coordinators choose replicas at random, and election timeouts are random,
/// so a correct script can miss the bug by chance.
fn retry_with_other_seeds(hunt: &Hunt, run: &RunScript<'_>) -> Result<Verdict, ScriptError> {
    for seed in OTHER_SEEDS {
        let broken = run(Some(hunt.mutant), Some(seed))?;
        let fails = broken.first_violation().is_some();
        if fails && run(None, Some(seed))?.failed_steps().next().is_none() {
            return Ok(Verdict::Nearly(seed, Box::new(broken)));
        }
    }
    Ok(Verdict::Nothing)
}

/// Runs the script on the healthy cluster with other seeds. If it fails there, its failure on the buggy cluster may
/// have nothing to do with the bug.
fn check_healthy_with_other_seeds(run: &RunScript<'_>) -> Result<Verdict, ScriptError> {
    for seed in OTHER_SEEDS {
        let played = run(None, Some(seed))?;
        if played.failed_steps().next().is_some() {
            return Ok(Verdict::Luck(seed, Box::new(played)));
        }
    }
    Ok(Verdict::Found)
}

/// Runs the hunt's incident script on the buggy cluster.
///
/// # Errors
/// Returns an error only if the embedded script is invalid, which the tests rule out.
pub fn run_incident_script(hunt: &Hunt) -> Result<Played, ScriptError> {
    play(&hunt.file(), &hunt.incident, Some(hunt.mutant), None)
}

/// Runs a script on a cluster with the injected bug `mutant`, or on a healthy cluster if it is `None`.
///
/// # Errors
/// Returns [`ScriptError`] if a line is invalid or tries to inject its own bug.
pub fn play(
    file: &str,
    text: &str,
    mutant: Option<Mutant>,
    seed: Option<u64>,
) -> Result<Played, ScriptError> {
    run_until_stopped(file, text, mutant, seed, &Stop::default())
}

fn run_until_stopped(
    file: &str,
    text: &str,
    mutant: Option<Mutant>,
    seed: Option<u64>,
    stop: &Stop,
) -> Result<Played, ScriptError> {
    let text = check(file, text)?;
    let refused = |line: usize, column: usize, message: String| ScriptError {
        file: file.to_owned(),
        line,
        column,
        message,
    };
    let mut session = Session::new(&RunOptions {
        mutant,
        seed,
        stop: stop.clone(),
        ..RunOptions::default()
    });
    let (mut steps, mut acted_until, mut failed_at) = (Vec::new(), Mono(0), None);
    let mut results = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        let Some(TypedStep { step, result, .. }) = session.execute_typed(file, number, line)?
        else {
            continue;
        };
        if step.source.starts_with("cluster ")
            && let Some((before, _)) = line.split_once("mutant=")
        {
            let message = "a hunt's cluster already has its bug: remove 'mutant='";
            let column = before.chars().count() + 1;
            return Err(refused(number, column, message.to_owned()));
        }
        if !is_expectation(&step) {
            acted_until = session.cluster().map_or(acted_until, Cluster::now);
        }
        if !step.ok && !result.has_nothing_to_check() {
            failed_at.get_or_insert(acted_until);
        }
        steps.push(step);
        results.push(result);
    }
    let cluster = session.into_cluster();
    Ok(Played {
        steps,
        results,
        cluster: cluster.map_err(|error| refused(1, 1, error.to_string()))?,
        acted_until,
        failed_at: failed_at.unwrap_or(acted_until),
    })
}

/// Returns whether the step is an `expect` assertion.
fn is_expectation(step: &Step) -> bool {
    step.source.starts_with("expect ")
}
