//! Explains a hunt's verdict to the learner and records it, in the same way for the terminal and the browser.

use kvorum::base::mutant::Mutant;
use kvorum::node::ReplicationMode;
use kvorum::script::Step;
use kvorum_quiz::learner::ability::Challenge;
use kvorum_quiz::{Attempt, AttemptKind};

use super::{Hunt, Judged, Played, Verdict};

/// The explanation of a verdict.
#[derive(Debug)]
pub struct HuntReport<'a> {
    /// The verdict in one line.
    pub headline: String,
    /// The run whose failed lines and last events the learner should see.
    pub played: &'a Played,
    /// What the run shows, and what to try next.
    pub advice: String,
}

impl Judged {
    /// Returns whether the script found the bug.
    #[must_use]
    pub fn is_found(&self) -> bool {
        matches!(self.verdict, Verdict::Found)
    }

    /// Explains the verdict.
    #[must_use]
    pub fn report(&self, hunt: &Hunt) -> HuntReport<'_> {
        let Self { broken, sound, .. } = self;
        let report = |headline: &str, played, advice: &str| HuntReport {
            headline: headline.to_owned(),
            played,
            advice: advice.to_owned(),
        };
        match &self.verdict {
            Verdict::Found => report(
                &format!("{} {}: found", hunt.number, hunt.title),
                broken,
                "Your script fails on the broken cluster, as shown above, and passes on a healthy one.",
            ),
            Verdict::Nothing => report(
                "Not found: your script passes on the broken cluster too.",
                broken,
                advice_for_missed_bug(hunt, broken),
            ),
            Verdict::Nearly(seed, other) => report(
                "Almost: your script finds the bug only with some random seeds.",
                other,
                &format!(
                    "With seed={seed}, the message timing is different, and your script fails only on the broken \
                     cluster. {}",
                    match other.mode() {
                        ReplicationMode::Leaderless => "Use that seed, or send more requests.",
                        _ => "Use that seed, or reproduce more of the conditions in the report.",
                    }
                ),
            ),
            Verdict::Overclaims => report(
                "Not found: your script also fails on a healthy cluster.",
                sound,
                &advice_for_false_alarm(broken, sound),
            ),
            Verdict::Luck(seed, other) => report(
                "Not found yet: your script passes on a healthy cluster only by luck.",
                other,
                &format!(
                    "With seed={seed}, the message timing is different, and your script fails on the healthy \
                     cluster. Your expectations must not depend on which message arrives first.{}",
                    match other.mode() {
                        ReplicationMode::Leaderless => "",
                        _ =>
                            " The seed also decides which node leads, so use `leader(KEY)` and `follower(KEY)` \
                              instead of names such as n1.",
                    }
                ),
            ),
        }
    }
}

impl Hunt {
    /// Describes a verdict as an attempt. Its `answer` is also the outcome to pass to
    /// [`Settings::finalize_attempt`](kvorum_exercise_runner::Settings::finalize_attempt), which adds the hints and the time.
    #[must_use]
    pub fn attempt(&self, verdict: &Verdict, now_ms: i64) -> Attempt {
        let outcome = match verdict {
            Verdict::Found => "found",
            Verdict::Nothing => "shows nothing",
            Verdict::Overclaims => "fails on the sound cluster too",
            Verdict::Nearly(..) => "finds it under another seed",
            Verdict::Luck(..) => "holds by luck",
        };
        Attempt {
            at_ms: now_ms,
            kind: AttemptKind::Exercise,
            item: self.item_id(),
            revision: self.revision(),
            lesson: self.lesson,
            seed: 0,
            answer: outcome.to_owned(),
            right: matches!(verdict, Verdict::Found),
            elapsed_ms: 0,
            hints: 0,
            misconceptions: Vec::new(),
            confidence: None,
            challenge: Some(Challenge {
                difficulty: self.difficulty,
                guess: 0.0,
            }),
            forecast: None,
            exam: false,
            missed: Vec::new(),
        }
    }

    /// Returns whether `script` is the starter script, apart from comments.
    #[must_use]
    pub fn is_starter(&self, script: &str) -> bool {
        command_lines(script).eq(command_lines(&self.first))
    }
}

/// Returns the lines of a script that are neither blank nor comments.
fn command_lines(script: &str) -> impl Iterator<Item = &str> {
    let lines = script.lines().map(str::trim);
    lines.filter(|line| !line.is_empty() && !line.starts_with('#'))
}

/// Returns advice for a script that also fails on the healthy cluster.
fn advice_for_false_alarm(broken: &Played, sound: &Played) -> String {
    let fails_there = |step: &&Step| sound.failed_steps().any(|other| other.line == step.line);
    if let Some(step) = broken.failed_steps().find(|step| !fails_there(step)) {
        return format!(
            "However, line {} fails only on the broken cluster. Keep that line, and remove the expectations that a \
             healthy cluster doesn't guarantee.",
            step.line
        );
    }
    match sound.find_step(|step, result| step.expected.is_none() && result.error_code().is_some()) {
        Some(step) => format!(
            "On the healthy cluster, line {} returned `{}`, so that request has no guarantee. What can a client \
             still rely on?",
            step.line,
            step.printed
        ),
        None => "Your script expects something that even a healthy cluster can't guarantee under these faults. What \
             can a client still rely on?"
            .to_owned(),
    }
}

/// Returns advice for a script that passes on the broken cluster.
fn advice_for_missed_bug(hunt: &Hunt, broken: &Played) -> &'static str {
    if !broken.has_claims() {
        "Your script doesn't check anything yet. Add the expected result after a read, as in `get order-1 -> \
         paid`, or add a check such as `expect no-lost-writes`."
    } else if broken
        .find_step(|_, result| result.has_nothing_to_check())
        .is_some()
    {
        "One of your `expect` lines has nothing to check. Send the requests that it covers first."
    } else if hunt.mutant == Mutant::BackfillOverwrites {
        // This bug is a race that needs no fault.
        "These steps don't trigger the bug. Read the report again. In what order did things happen, and what else \
         was going on at the time?"
    } else if !broken.has_faults() {
        "Your script doesn't inject any faults. According to the report, what happened before the problem, and \
         which commands would reproduce that?"
    } else {
        "These faults don't trigger the bug. Read the report again. In what order did things happen, and which \
         nodes were involved?"
    }
}
