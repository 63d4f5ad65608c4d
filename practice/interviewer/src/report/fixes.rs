//! Chooses at most three things to practice, each with its moment in the interview and its unit of the path. Mistakes with
//! the same cause count as one thing.

use std::cmp::Reverse;
use std::sync::LazyLock;

use kvorum_design::SystemGuarantee;
use kvorum_quiz::anchor_heading;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::path::{UnitStep, find_puzzle, find_unit};
use serde::{Deserialize, Serialize};

use crate::board_question::asked_questions;
use crate::cause::NamedCause;
use crate::measure::{self, RecordedRun};
use crate::phase::Phase;
use crate::reader::readings;
use crate::requirements::Requirements;
use crate::run_review::{FixHelp, ReviewedRun, reviewed_runs};
use crate::session::Session;
use crate::show_me::{PuzzleOutcome, shown_puzzles};
use crate::transcript::{Claimed, Event};
use crate::trial::ClaimVerdict;

pub(crate) const FIXES_MAX: usize = 3;
/// No challenge practices asking questions, and this topic suggests none.
pub(crate) const UNASKED_SUBJECT: &str = "rubric-requirements";
const PUZZLE_PREFIX: &str = "puzzle/";
/// A reader's score below this, which the rubric calls "hire", is something to practice.
const PASSING_POINTS: f64 = 3.0;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct FixTopic {
    id: String,
    title: String,
    unit: String,
    read: String,
    #[serde(default)]
    challenge: String,
    #[serde(default)]
    covers: Vec<String>,
}

pub(crate) fn has_topic(id: &str) -> bool {
    TOPICS.iter().any(|it| it.id == id)
}

static TOPICS: LazyLock<Vec<FixTopic>> = LazyLock::new(|| {
    #[derive(Deserialize)]
    struct FixFile {
        topic: Vec<FixTopic>,
    }
    crate::data::parse_shared_file::<FixFile>("fixes.toml").topic
});

/// Something to work on after an interview.
#[derive(Clone, Debug, Serialize)]
pub struct NextFix {
    /// What to learn.
    pub title: &'static str,
    /// What happened in the interview.
    pub evidence: String,
    /// The mistakes that share the cause which `evidence` names.
    pub mistakes: Vec<String>,
    /// The index of the transcript's entry for that moment.
    pub entry: usize,
    /// The interview's clock at that moment, such as `12:05`. It is empty if the journal has no such moment.
    pub time: String,
    /// The number of the lesson to read.
    pub lesson: u8,
    /// The step's URL, relative to the book's root.
    pub read: String,
    /// The step's heading.
    pub section: String,
    /// The unit of the path that teaches it. A stored report has none.
    pub unit: Option<FixUnit>,
    /// The ID of the challenge to solve, or nothing.
    pub challenge: &'static str,
    /// The challenge's title.
    pub challenge_title: &'static str,
}

impl NextFix {
    /// Returns the command that prints the step in a terminal.
    #[must_use]
    pub fn read_command(&self) -> String {
        let heading = self.read.split_once('#').map_or("", |it| it.1);
        format!("kvorum read {}/{heading}", self.lesson)
    }
}

/// A unit of the path.
#[derive(Clone, Debug, Serialize)]
pub struct FixUnit {
    /// Its ID.
    pub id: &'static str,
    /// Its position on the path.
    pub number: u8,
    /// Its title.
    pub title: &'static str,
    /// Its URL, relative to the book's root.
    pub href: String,
}

/// The kinds of mistake, most urgent first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MistakeRank {
    UnmetRequirement,
    /// A reader gave this score.
    LowScore(u8),
    /// The design failed a requirement, and the candidate got help with it.
    HelpedRequirement,
    /// A wrong answer to a question of this difficulty. An easy one matters more.
    WrongAnswer(u8),
    FixedRequirement,
    Omission,
}

pub(crate) struct InterviewMistake {
    pub(crate) rank: MistakeRank,
    /// An ID that leads to a [`FixTopic`], or a puzzle's ID after [`PUZZLE_PREFIX`].
    pub(crate) subject: String,
    pub(crate) cause: Option<NamedCause>,
    pub(crate) evidence: String,
    pub(crate) entry: Option<usize>,
}

/// What a [`NextFix`] says about the interview, without the course's titles and links.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct ChosenFix {
    /// As in [`InterviewMistake`].
    subject: String,
    evidence: String,
    mistakes: Vec<String>,
    entry: Option<usize>,
}

/// Groups the mistakes that share a cause, most urgent first.
pub(crate) fn group_by_cause(mut mistakes: Vec<InterviewMistake>) -> Vec<Vec<InterviewMistake>> {
    mistakes.sort_by_key(|it| it.rank);
    let mut groups: Vec<Vec<InterviewMistake>> = Vec::new();
    for mistake in mistakes {
        let shares_cause = |it: &InterviewMistake| {
            it.cause
                .as_ref()
                .zip(mistake.cause.as_ref())
                .is_some_and(|(a, b)| a.name == b.name)
        };
        match groups.iter_mut().find(|it| shares_cause(&it[0])) {
            Some(group) if group.iter().any(|it| it.evidence == mistake.evidence) => {}
            Some(group) => group.push(mistake),
            None => groups.push(vec![mistake]),
        }
    }
    groups.sort_by_key(|it| (it[0].rank, it[0].cause.is_none(), Reverse(it.len())));
    groups
}

/// Returns the most urgent mistakes, each on another topic.
#[must_use]
pub fn next_fixes(session: &Session) -> Vec<NextFix> {
    if let Some(stored) = session.stored_report() {
        return stored.next_fixes(session);
    }
    let mut mistakes = find_mistakes(session);
    mistakes.extend(find_low_scores(session));
    let mut groups = group_by_cause(mistakes);
    // A check can fail in two runs, and have a known cause in only one of them.
    let explained = groups.iter().flatten().filter(|it| it.cause.is_some());
    let explained = Vec::from_iter(explained.map(|it| it.evidence.clone()));
    groups.retain(|it| it[0].cause.is_some() || !explained.contains(&it[0].evidence));
    // A second cause of the same failures comes after the failures that have no advice yet.
    let (mut covered, mut repeats) = (Vec::new(), Vec::new());
    for group in std::mem::take(&mut groups) {
        let subjects = Vec::from_iter(group.iter().map(|it| it.subject.clone()));
        match subjects.iter().all(|it| covered.contains(it)) && group[0].cause.is_some() {
            true => repeats.push(group),
            false => groups.push(group),
        }
        covered.extend(subjects);
    }
    groups.extend(repeats);
    groups.sort_by_key(|it| it[0].rank);
    let mut fixes: Vec<NextFix> = Vec::new();
    // A design can fail a check after a twist without any mistake by its author.
    let chosen = groups.iter().filter_map(|it| summarize_group(it, "result"));
    for fix in chosen.filter_map(|it| it.describe(session)) {
        if fixes.len() < FIXES_MAX && fixes.iter().all(|it| it.title != fix.title) {
            fixes.push(fix);
        }
    }
    fixes
}

/// Returns the dimensions that the first reader scored low.
fn find_low_scores(session: &Session) -> Vec<InterviewMistake> {
    let Some(reading) = readings(session).into_iter().next() else {
        return Vec::new();
    };
    Vec::from_iter(reading.scores.iter().filter_map(|it| {
        let (points, details) = (it.points.filter(|&it| it < PASSING_POINTS)?, &it.details);
        Some(InterviewMistake {
            rank: MistakeRank::LowScore(points as u8),
            subject: format!("rubric-{}", details.dimension),
            cause: None,
            evidence: format!(
                "The score for \"{}\" from {} is {points} of 4.",
                details.name,
                reading.short_name()
            ),
            entry: None,
        })
    }))
}

fn name_mistakes(group: &[InterviewMistake], noun: &str) -> String {
    // A choice in the design can be sound, and still have a result that the candidate didn't expect.
    let noun = match group
        .iter()
        .all(|it| matches!(it.rank, MistakeRank::WrongAnswer(_)))
    {
        true => "unexpected result",
        false => noun,
    };
    let count = group.len();
    let words = ["three", "four", "five", "six", "seven", "eight", "nine"];
    match count {
        ..=1 => format!("this {noun}"),
        2 => format!("both of these {noun}s"),
        _ if let Some(word) = words.get(count - 3) => format!("all {word} of these {noun}s"),
        _ => format!("all {count} of these {noun}s"),
    }
}

/// `noun` is the word for one of the mistakes.
pub(crate) fn summarize_group(group: &[InterviewMistake], noun: &str) -> Option<ChosenFix> {
    let mistake = group.first()?;
    let causes = || group.iter().filter_map(|it| it.cause.as_ref());
    let (subject, evidence, mistakes) = match causes().min_by_key(|it| it.others.is_empty()) {
        Some(cause) => (
            &cause.topic,
            cause.explain_requirement(&name_mistakes(group, noun)),
            Vec::from_iter(
                (group.iter().zip(causes()))
                    .map(|(it, cause)| it.evidence.clone() + &cause.describe_others()),
            ),
        ),
        None => (&mistake.subject, mistake.evidence.clone(), Vec::new()),
    };
    Some(ChosenFix {
        subject: subject.clone(),
        evidence,
        mistakes,
        entry: mistake.entry,
    })
}

impl ChosenFix {
    /// Adds the topic's title, and where the course teaches it.
    pub(crate) fn describe(&self, session: &Session) -> Option<NextFix> {
        let subject = &self.subject;
        let (title, unit, read, challenge) = match subject.strip_prefix(PUZZLE_PREFIX) {
            Some(id) => {
                let (unit, _) = find_puzzle(id)?;
                let heading = unit.steps.iter().find_map(|it| match it {
                    UnitStep::Section { id } => Some(id),
                    _ => None,
                })?;
                (
                    &unit.title,
                    &unit.id,
                    format!("{}#{heading}", unit.page),
                    "",
                )
            }
            None => {
                let topic = TOPICS
                    .iter()
                    .find(|it| it.id == *subject || it.covers.contains(subject));
                let topic = topic.or(TOPICS.last())?;
                (
                    &topic.title,
                    &topic.unit,
                    topic.read.clone(),
                    topic.challenge.as_str(),
                )
            }
        };
        let challenge = challenge_outlines().iter().find(|it| it.id == challenge);
        let unit = find_unit(unit);
        // An interview without phases took place elsewhere, so Kvorum's clock says nothing about it.
        let entry = self.entry.filter(|_| session.transcript.phase().is_some());
        let moment = entry.and_then(|it| session.transcript.timed_entries().nth(it));
        Some(NextFix {
            title,
            evidence: self.evidence.clone(),
            mistakes: self.mistakes.clone(),
            entry: entry.unwrap_or_default(),
            time: moment.map_or_else(String::new, |it| super::format_clock(it.1)),
            lesson: read.split('-').next()?.parse().ok()?,
            read: read.replacen('#', ".html#", 1),
            section: anchor_heading(&read).unwrap_or_default(),
            unit: unit.map(|it| FixUnit {
                id: &it.id,
                number: it.number,
                title: &it.title,
                href: it.href(),
            }),
            challenge: challenge.map_or("", |it| &it.id),
            challenge_title: challenge.map_or("", |it| &it.title),
        })
    }
}

/// Returns the subject of a failed requirement. Under load, the kind of run says more than the requirement does.
fn failure_subject(session: &Session, run: &RecordedRun<'_>, claim: &Claimed) -> String {
    let fault = run.search(claim).map_or("", |it| &it.fault);
    let by_fault = [
        ("hot-key", "hot-key"),
        ("spike", "cold-cache"),
        ("region", "regions"),
        ("clock", "ordering"),
    ];
    let by_fault = by_fault
        .into_iter()
        .find(|it| fault.contains(it.0))
        .map(|it| it.1.to_owned());
    let by_requirement = |twists| {
        let requirements = Requirements::new(session.scenario, twists);
        let check = requirements
            .checks()
            .iter()
            .find(|it| it.name() == claim.claim)?;
        Some(match check.claim().map(|it| it.guarantee) {
            // Two winners are a race, even if the scenario lists that under consistency.
            Some(SystemGuarantee::OneWinner) => "conflicts".to_owned(),
            _ => check.requirement_id().to_owned(),
        })
    };
    by_fault
        .or_else(|| (0..=session.twist_count()).find_map(by_requirement))
        .unwrap_or_default()
}

/// Says when a check first failed, and whether the last run passed it.
fn describe_failed_check(runs: &[ReviewedRun], name: &str) -> String {
    let has = |run: &ReviewedRun, status| {
        run.review
            .checks
            .iter()
            .any(|it| it.name == name && it.status == status)
    };
    let when = match runs.iter().find(|it| has(it, ClaimVerdict::Fails)) {
        Some(run) if run.round > 0 => format!(" after twist {}", run.round),
        _ => String::new(),
    };
    let later = match runs.last() {
        Some(run) if has(run, ClaimVerdict::Holds) => " It held in the last run.",
        // A twist renames a check whose figure it changes.
        _ if runs
            .iter()
            .rfind(|it| has(it, ClaimVerdict::Holds) || has(it, ClaimVerdict::Fails))
            .is_some_and(|it| has(it, ClaimVerdict::Holds)) =>
        {
            " It held in a later run."
        }
        _ => "",
    };
    format!("Your design failed the requirement \"{name}\"{when}.{later}")
}

fn is_answered_in_words(session: &Session, question_entry: usize) -> bool {
    let mut later = session.transcript.events().skip(question_entry);
    let reply =
        later.find(|it| matches!(it, Event::Said { .. } | Event::Passed) || it.ends_questions());
    matches!(reply, Some(Event::Said { text }) if !text.is_empty() && !session.is_conversational_remark(text))
}

pub(crate) fn find_mistakes(session: &Session) -> Vec<InterviewMistake> {
    use MistakeRank::{FixedRequirement, Omission, UnmetRequirement, WrongAnswer};

    let mut mistakes = Vec::new();
    let mut add = |rank, subject: &str, evidence, entry, cause| {
        mistakes.push(InterviewMistake {
            rank,
            subject: subject.to_owned(),
            cause,
            evidence,
            entry,
        });
    };
    for asked in asked_questions(&session.transcript)
        .iter()
        .filter(|it| !it.is_right())
    {
        let rank = if asked.is_answered() {
            WrongAnswer(asked.question.difficulty)
        } else {
            Omission
        };
        add(
            rank,
            &asked.question.topic,
            asked.summary(),
            Some(asked.entry),
            asked.mistake_cause(),
        );
    }
    for puzzle in shown_puzzles(&session.transcript) {
        let rank = match puzzle.attempt.outcome() {
            PuzzleOutcome::SolvedAlone => continue,
            PuzzleOutcome::NotSolved => WrongAnswer(1),
            PuzzleOutcome::SolvedWithHints => FixedRequirement,
            // Kvorum doesn't judge an answer in words, so it can't call that a mistake.
            PuzzleOutcome::NotPlayed if is_answered_in_words(session, puzzle.entry) => continue,
            PuzzleOutcome::NotPlayed => Omission,
        };
        let subject = format!("{PUZZLE_PREFIX}{}", puzzle.attempt.id);
        add(
            rank,
            &subject,
            super::facts::describe_puzzle(&puzzle),
            Some(puzzle.entry),
            None,
        );
    }
    let mut runs = measure::runs(session).into_iter();
    let reviews = reviewed_runs(session);
    let describe_failure = |name: &str| describe_failed_check(&reviews, name);
    for (entry, event) in session.transcript.events().enumerate() {
        let review = reviews
            .iter()
            .find(|it| it.entry == entry)
            .map(|it| &it.review);
        let reviewed = |claim: &Claimed| review?.unmet().find(|it| it.name == claim.claim);
        let cause = |claim: &Claimed| reviewed(claim)?.cause.clone();
        match event {
            Event::Tried { .. } if let Some(run) = runs.next() => {
                let rank = if runs.len() == 0 {
                    UnmetRequirement
                } else if session.help_after_run(entry) != FixHelp::None {
                    MistakeRank::HelpedRequirement
                } else {
                    FixedRequirement
                };
                let mut failed = measure::requirement_outcomes(session, &run);
                failed.retain(|it| it.is_refuted() && reviewed(it).is_some());
                // One overloaded box fails every check under load, so the first of them stands for the rest.
                failed.sort_by_key(|it| {
                    (
                        run.is_load_model_outcome(it),
                        failure_subject(session, &run, it) != "throughput",
                    )
                });
                failed.dedup_by(|it, earlier| {
                    run.is_load_model_outcome(earlier) && cause(it).is_none()
                });
                for claim in failed {
                    add(
                        rank,
                        &failure_subject(session, &run, claim),
                        describe_failure(&claim.claim),
                        Some(entry),
                        cause(claim),
                    );
                }
                for wrong in run.predictions.iter().filter(|it| !it.right) {
                    add(
                        wrong.given.map_or(Omission, |_| WrongAnswer(2)),
                        &wrong.posed.open.id,
                        wrong.sentence(),
                        Some(entry),
                        review.and_then(|it| it.predictions.get(&wrong.posed.open.id).cloned()),
                    );
                }
            }
            // The check at the end of a drill has no line in the transcript, so it has no moment to show.
            _ if let Some(review) = review => {
                for it in review.unmet().filter(|it| it.status == ClaimVerdict::Fails) {
                    add(
                        UnmetRequirement,
                        &it.requirement,
                        describe_failure(&it.name),
                        None,
                        it.cause.clone(),
                    );
                }
            }
            Event::Estimated { estimates } => {
                for wrong in estimates.iter().filter(|it| !it.right) {
                    add(
                        wrong.value.map_or(Omission, |_| WrongAnswer(1)),
                        "estimation",
                        wrong.sentence(),
                        Some(entry),
                        None,
                    );
                }
            }
            Event::Phase {
                phase: Phase::Requirements,
            } if let Some(unheard) = super::facts::describe_unasked(session) => {
                add(Omission, UNASKED_SUBJECT, unheard, Some(entry), None);
            }
            _ => {}
        }
    }
    mistakes
}
