//! States what Kvorum observed in the conversation. Each statement comes from the journal, and none judges an explanation.

use std::collections::BTreeSet;

use kvorum_design::{DrawnBox, PARTS_SETTING};
use kvorum_estimator::Catalog;

use super::outline::{ReportItem, ReportSection};
use super::{find_overruns, format_clock, hints_received, runs};
use crate::board_question::asked_questions;
use crate::cost::read_estimate;
use crate::design::Design;
use crate::estimates::{CheckedEstimate, NODES};
use crate::measure;
use crate::phase::Phase;
use crate::practice::{recorded_ticks, shown_answers};
use crate::session::Session;
use crate::show_me::{PuzzleOutcome, ShownPuzzle, shown_puzzles};
use crate::transcript::Event;

/// An estimate that is off by a smaller factor gets no figure for its error.
const NOTABLE_FACTOR_MIN: f64 = 1.1;

/// A multiple-choice question about the design, or a prediction.
pub(super) struct CheckedChoice {
    pub(super) is_answered: bool,
    pub(super) is_right: bool,
    sentence: String,
}

impl Session {
    /// Returns the capacity estimates, which are empty if the candidate entered none.
    pub(crate) fn given_estimates(&self) -> &[CheckedEstimate] {
        let found = self.transcript.find_last(|event| match event {
            Event::Estimated { estimates } => Some(estimates.as_slice()),
            _ => None,
        });
        found.unwrap_or_default()
    }
}

/// Describes a box by what the candidate wrote, because the defaults are Kvorum's choices.
fn describe_box(drawn: &DrawnBox) -> ReportItem {
    let written = drawn.settings.iter();
    let settings =
        written.filter(|it| ![PARTS_SETTING, "label", "x", "y"].contains(&it.0.as_str()));
    let settings = Vec::from_iter(settings.map(|(name, value)| format!("{name} = {value}")));
    let mut text = drawn.name().to_owned();
    if !drawn.kind.is_empty() && drawn.kind != text {
        text += &format!(" ({})", drawn.kind);
    }
    if !settings.is_empty() {
        text += &format!(": {}", settings.join(", "));
    }
    let parts = drawn
        .settings
        .get(PARTS_SETTING)
        .filter(|it| !it.is_empty());
    let parts = parts.map(|it| Vec::from_iter(it.split(',').map(str::trim)).join(", "));
    ReportItem {
        text,
        details: Vec::from_iter(parts.map(|it| format!("Parts: {it}"))),
    }
}

/// Returns the entries of a design's stores that Kvorum can't run, and that would make one another store.
fn unrun_entries(design: &Design) -> Vec<String> {
    let graph = design.to_graph(Catalog::built_in()).ok();
    let unrun = graph
        .iter()
        .flat_map(|it| &it.boxes)
        .flat_map(|it| &it.unrun);
    Vec::from_iter(
        unrun
            .filter(|it| it.changes_the_store())
            .map(|it| format!("'{}'", it.entry)),
    )
}

/// Names the parts that the candidate dropped because they don't run, so that nobody credits them with the results.
fn describe_withdrawn_parts(session: &Session, last: &Design) -> Option<String> {
    let earlier = session.transcript.events().filter_map(|event| match event {
        Event::Designed { text } => session.read_design(text),
        _ => None,
    });
    let mut withdrawn = BTreeSet::from_iter(earlier.flat_map(|it| unrun_entries(&it)));
    for kept in unrun_entries(last) {
        withdrawn.remove(&kept);
    }
    (!withdrawn.is_empty()).then(|| {
        format!(
            "An earlier version had entries that Kvorum can't run, so no result is about them: {}.",
            Vec::from_iter(withdrawn).join(", ")
        )
    })
}

pub(super) fn describe_store(session: &Session) -> Option<ReportSection> {
    let design = session.design()?;
    let (title, mut outcome) = match runs::recorded_runs(session).last() {
        _ if session.has_given_design() => ("The design that you were given", String::new()),
        Some(last) if !runs::has_untested_change(session, last) => {
            let twist = if last.round > 0 {
                ", after a twist"
            } else {
                ""
            };
            (
                "",
                format!("In its last run{twist}, {}.", last.describe_tally()),
            )
        }
        None if !session.is_drill() && !session.is_held_by_assistant() => (
            "",
            "Your design wasn't run against the requirements. That happens in the failures phase, which you can also practice by itself.".to_owned(),
        ),
        _ => (
            "",
            "This version of your design wasn't run against the requirements.".to_owned(),
        ),
    };
    if let Some(withdrawn) = describe_withdrawn_parts(session, &design) {
        outcome += &format!(" {withdrawn}");
    }
    if session.is_held_by_assistant() {
        outcome += " Your assistant wrote this design down, and may have replaced or left out parts that Kvorum can't run.";
    } else if !session.has_given_design() && !runs::recorded_runs(session).is_empty() {
        outcome +=
            " The runs test only this drawing, and not a design that you described in words.";
    }
    let drawing = design.written_drawing();
    let boxes = drawing.boxes.iter().map(describe_box);
    // A box without settings, such as the client, appears only among the arrows.
    let mut items =
        Vec::from_iter(boxes.filter(|it| it.text.contains(": ") || !it.details.is_empty()));
    items.extend((!drawing.arrows.is_empty()).then(|| {
        let name = |id: &'_ str| {
            let found = drawing.boxes.iter().find(|it| it.id == id);
            found.map_or(id, DrawnBox::name).to_owned()
        };
        let arrows = drawing.arrows.iter();
        let arrows = arrows.map(|it| format!("{} to {}", name(&it.from), name(&it.to)));
        ReportItem::new(format!("Arrows: {}", Vec::from_iter(arrows).join(", ")))
    }));
    items.extend(design.unrun_notes().into_iter().map(ReportItem::new));
    Some(ReportSection {
        title: match title {
            "" if session.scenario.designs_store() => "Your store",
            "" => "Your design",
            given => given,
        },
        summary: outcome,
        items,
    })
}

/// Returns the topics on which the interviewer answered, or `None` if there was no requirements phase.
pub(super) fn answered_topics(session: &Session) -> Option<Vec<&'static str>> {
    let phase = Phase::Requirements;
    let sheet = crate::facts::sheet(session.scenario).iter();
    let heard = sheet.filter(|it| session.has_heard_any(&[&it.id]));
    let took_place = session.transcript.has(&Event::Phase { phase });
    took_place.then(|| heard.map(|it| it.topic.as_str()).collect())
}

/// Says which essentials never came up. Kvorum can misread a question, so this doesn't claim that none was asked.
pub(super) fn describe_unasked(session: &Session) -> Option<String> {
    let names = session.unheard_essentials();
    (!names.is_empty()).then(|| {
        format!(
            "The interviewer heard no question about {}.",
            names.join(" or ")
        )
    })
}

pub(super) fn describe_questions(session: &Session) -> Option<ReportSection> {
    let topics = answered_topics(session)?;
    let mut sentences = vec![match topics.is_empty() {
        true => "You got no answers about the requirements.".to_owned(),
        false => format!(
            "Your questions and assumptions got answers about: {}.",
            topics.join("; ")
        ),
    }];
    sentences.extend(describe_unasked(session));
    Some(ReportSection {
        title: "What you asked about",
        summary: sentences.join(" "),
        items: Vec::new(),
    })
}

fn describe_estimate(estimate: &CheckedEstimate) -> ReportItem {
    let mut text = estimate.sentence();
    let expected = read_estimate(&estimate.id, &estimate.expected).ok();
    let ratio = estimate.value.zip(expected).map(|(given, it)| given / it);
    if let Some(ratio) = ratio.filter(|it| it.is_normal()) {
        let (factor, side) = if ratio < 1.0 {
            (1.0 / ratio, "lower")
        } else {
            (ratio, "higher")
        };
        text += &match factor {
            _ if factor < NOTABLE_FACTOR_MIN => " That is within 10%.".to_owned(),
            ..10.0 => format!(" Yours is {side} by a factor of {factor:.1}."),
            _ => format!(
                " Yours is {side} by a factor of about {}.",
                round_to_two_digits(factor)
            ),
        };
    }
    let mut details = Vec::from_iter((!estimate.right).then(|| estimate.working.clone()));
    if estimate.id == NODES && estimate.value.is_some() && !estimate.right {
        details.push("Other hardware can justify another node count.".to_owned());
    }
    ReportItem { text, details }
}

/// Rounds a number of at least 10, because the computed estimates have only three digits.
fn round_to_two_digits(number: f64) -> f64 {
    let unit = 10f64.powi(number.log10() as i32 - 1);
    (number / unit).round() * unit
}

pub(super) fn describe_estimates(session: &Session) -> Option<ReportSection> {
    let (all, phase) = (session.given_estimates(), Phase::Estimation);
    let close = all.iter().filter(|it| it.right).count();
    let summary = match all.len() {
        0 if !session.transcript.has(&Event::Phase { phase }) => return None,
        0 => "You entered no numbers in the form, and Kvorum doesn't check those in your spoken answers.".to_owned(),
        count => format!("Close enough: {close} of {count}."),
    };
    Some(ReportSection {
        title: "Your estimates",
        summary,
        items: all.iter().map(describe_estimate).collect(),
    })
}

pub(super) fn checked_choices(session: &Session) -> Vec<CheckedChoice> {
    let asked = asked_questions(&session.transcript).into_iter();
    let asked = asked.map(|it| CheckedChoice {
        is_answered: it.is_answered(),
        is_right: it.is_right(),
        sentence: it.summary(),
    });
    let predictions = measure::runs(session)
        .into_iter()
        .flat_map(|it| it.predictions);
    Vec::from_iter(asked.chain(predictions.map(|it| CheckedChoice {
        is_answered: it.given.is_some(),
        is_right: it.right,
        sentence: it.sentence(),
    })))
}

pub(super) fn describe_choices(session: &Session) -> Option<ReportSection> {
    let (answered, skipped): (Vec<_>, Vec<_>) = checked_choices(session)
        .into_iter()
        .partition(|it| it.is_answered);
    let right = answered.iter().filter(|it| it.is_right).count();
    let mut sentences = Vec::from_iter((!answered.is_empty()).then(|| format!(
        "Your choice matched Kvorum's answer in {right} of the {} that you answered. Kvorum didn't check your explanations.",
        answered.len()
    )));
    sentences
        .extend((!skipped.is_empty()).then(|| format!("You left {} unanswered.", skipped.len())));
    let designs = session
        .transcript
        .events()
        .filter(|it| matches!(it, Event::Designed { .. }));
    if right < answered.len() && designs.count() > 1 {
        sentences.push("Each answer is about your design at the time of the question, and may not hold for your final one.".to_owned());
    }
    let wrong = answered.into_iter().filter(|it| !it.is_right);
    (!sentences.is_empty()).then(|| ReportSection {
        title: "Multiple-choice questions about the design",
        summary: sentences.join(" "),
        items: wrong.map(|it| ReportItem::new(it.sentence)).collect(),
    })
}

pub(super) fn describe_puzzle(puzzle: &ShownPuzzle) -> String {
    let title = &puzzle.attempt.title;
    match puzzle.attempt.outcome() {
        PuzzleOutcome::SolvedAlone => format!("You solved the puzzle \"{title}\" without a hint."),
        PuzzleOutcome::SolvedWithHints => {
            format!("You solved the puzzle \"{title}\" after a hint.")
        }
        PuzzleOutcome::NotSolved => format!("You didn't solve the puzzle \"{title}\"."),
        PuzzleOutcome::NotPlayed => format!(
            "You made no move in the puzzle \"{title}\". Kvorum doesn't judge an answer in words."
        ),
    }
}

pub(super) fn list_puzzles(session: &Session) -> Option<ReportSection> {
    let puzzles = shown_puzzles(&session.transcript);
    let items = puzzles.iter().map(describe_puzzle).map(ReportItem::new);
    ReportSection::list("\"Show me\" puzzles, on the interviewer's store", items)
}

/// Tells a reader that the candidate saw strong answers, and lists the points that they didn't tick.
pub(super) fn describe_comparisons(session: &Session) -> Option<ReportSection> {
    let (shown, ticks) = (shown_answers(session).len(), recorded_ticks(session));
    let mut sentences = Vec::from_iter((shown > 0).then(|| {
        format!(
            "The interviewer gave a strong answer after {shown} of the questions, and a later answer may draw on it. The transcript has each one."
        )
    }));
    let made: usize = ticks.iter().map(|it| it.ticked.len()).sum();
    let missed: usize = ticks.iter().map(|it| it.missed.len()).sum();
    sentences.extend((!ticks.is_empty()).then(|| {
        format!(
            "In the answers that you compared, you ticked {made} of {} points.",
            made + missed
        )
    }));
    let incomplete = ticks.into_iter().filter(|it| !it.missed.is_empty());
    (!sentences.is_empty()).then(|| ReportSection {
        title: "Your answers beside strong ones",
        summary: sentences.join(" "),
        items: Vec::from_iter(incomplete.map(|it| ReportItem {
            text: format!("You didn't tick these points for \"{}\"", it.question),
            details: it.missed,
        })),
    })
}

pub(crate) fn list_hints(session: &Session) -> Option<ReportSection> {
    let hints = hints_received(session).into_iter();
    let hints = hints.map(|it| match it.phase {
        "" => ReportItem::new(it.text),
        phase => ReportItem::new(format!("{phase}. {}", it.text)),
    });
    ReportSection::list("Hints that you used", hints)
}

pub(crate) fn list_overruns(session: &Session) -> Option<ReportSection> {
    let overruns = find_overruns(session).into_iter();
    let overruns = overruns.map(|it| format!("{} by {}", it.phase, format_clock(it.over_ms)));
    ReportSection::list("Where you ran over time", overruns.map(ReportItem::new))
}
