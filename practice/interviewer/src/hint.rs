//! The hints for the estimates, the drawing and the open question.

use serde::Serialize;

use crate::actions::InterviewRefusal;
use crate::design::Design;
use crate::phase::Phase;
use crate::session::Session;
use crate::transcript::Event;
use crate::transcript::line_role::LineRole;
use crate::{agenda, probe, requirements};

const NO_MORE: &str =
    "That's all the hints I have for this question. Give it your best try, or skip it.";
const FIXES: &str = "Hint: Any fix that I found for the last run is now shown with its check.";
/// The last hint has at least this many words, so that it's more than "No."
const OPENING_WORDS_MIN: usize = 6;

const ESTIMATE_HINTS: [&str; 3] = [
    "Start with the requests per day. A day has about 100,000 seconds.",
    "Multiply the average rate by the peak factor, and split it into reads and writes. The data size is the number of \
     items times their size.",
    "Multiply the data by the number of replicas. Then count the nodes that storage needs and the nodes that traffic \
     needs, and take the larger number.",
];

/// What the report shows in place of the question for a hint that was given at the whiteboard.
const DRAWING: &str = "Draw your design.";
const DRAWING_HINTS: [&str; 2] = [
    "Go through the requirements one at a time. For each, ask what happens when a zone is down or cut off, and whether \
     the remaining nodes can carry the peak.",
    "Decide three things: whether a leader orders the writes to a key, how many replicas go in how many zones, and how \
     many of them must answer a read and a write.",
];
const SERVICE_TWIST_HINT: &str = "More nodes won't solve this one. Which box does the job, and what happens if it crashes halfway?";
const TWIST_HINT: &str = "Work out which resource or which failure the new requirement affects first, and change only that part of the design.";

/// A hint that the candidate received.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct GivenHint {
    /// The title of the phase.
    pub phase: &'static str,
    /// The question that was open.
    pub question: String,
    /// The hint, starting with its step if it has several, as in `Hint 1 of 3:`.
    pub text: String,
}

/// Returns the hints that the candidate received, in order.
#[must_use]
pub fn hints_received(session: &Session) -> Vec<GivenHint> {
    let (mut title, mut question) = ("", "");
    let mut hints = Vec::new();
    for (event, role) in session
        .transcript
        .events()
        .zip(session.transcript.line_roles())
    {
        match event {
            Event::Phase { phase } => (title, question) = (phase.title(), DRAWING),
            _ if let Some(say) = event.question() => question = say,
            Event::Said { .. } | Event::Passed | Event::Tried { .. } => question = DRAWING,
            Event::Told { say } if role == Some(LineRole::Hint) => hints.push(GivenHint {
                phase: title,
                question: question.to_owned(),
                text: say.clone(),
            }),
            _ => {}
        }
    }
    hints
}

impl Session {
    /// Returns whether the latest run's fixes wait only for the candidate to ask. Their explanation comes first.
    #[must_use]
    pub fn can_show_fixes(&self) -> bool {
        self.is_fixing_alone() && !self.owes_explanation() && !self.is_held_by_assistant()
    }

    /// Shows the latest run's fixes, and records that as a hint. An open question stays open.
    ///
    /// # Errors
    /// Fails unless [`Session::can_show_fixes`].
    pub fn show_fixes(&mut self, now_ms: i64) -> Result<(), InterviewRefusal> {
        if !self.can_show_fixes() {
            return Err(InterviewRefusal::wrong_step(
                match self.owes_explanation() {
                    true => {
                        "explain the failure or skip that question first, and then ask for a fix"
                    }
                    false => "no fix is waiting to be shown",
                },
            ));
        }
        self.tell_with_role(now_ms, LineRole::Hint, FIXES.to_owned());
        Ok(())
    }
}

/// Gives the next hint for the open question, or for the design if no question is open.
pub(crate) fn give_next_hint(session: &mut Session, now_ms: i64) {
    if session.unanswered_question().is_none() && session.is_fixing_alone() {
        return session.tell_with_role(now_ms, LineRole::Hint, FIXES.to_owned());
    }
    let starts_task = |event: &Event| {
        matches!(
            event,
            Event::Phase { .. }
                | Event::Asked { .. }
                | Event::ModelSaid { asks: true, .. }
                | Event::Said { .. }
                | Event::Passed
        )
    };
    let task = session
        .transcript
        .events()
        .rev()
        .take_while(|event| !starts_task(event));
    let given = task
        .zip(session.transcript.line_roles().rev())
        .filter(|(_, role)| *role == Some(LineRole::Hint))
        .filter(|(event, _)| !matches!(event, Event::Told { say } if say == FIXES))
        .count();
    let steps = match session.unanswered_question() {
        Some(question) => hints_for_question(session, session.discussed_phase(), question),
        None => drawing_hints(session),
    };
    if let Some(step) = steps.get(given) {
        let say = format!("Hint {} of {}: {step}", given + 1, steps.len());
        session.count_spoken_puzzle_hint(now_ms);
        session.tell_with_role(now_ms, LineRole::Hint, say);
    } else {
        session.tell(now_ms, NO_MORE);
    }
}

fn drawing_hints(session: &Session) -> Vec<String> {
    let twists = requirements::scenario_twists(session.scenario).take(session.twist_count());
    if let Some((_, twist)) = twists.last() {
        return vec![
            twist
                .service_claim()
                .map_or(TWIST_HINT, |_| SERVICE_TWIST_HINT)
                .to_owned(),
            opening_sentences(twist.strong_answer()).to_owned(),
        ];
    }
    let reference = Design::read(&requirements::reference_design(session.scenario, 0));
    let outline = reference.as_ref().ok().map(Design::store).map(|store| {
        format!(
            "One design that works has {} replicas in {} zones. {} The other settings and the number of nodes are up to you.",
            store.options.replication,
            store.zones,
            store.architecture().about()
        )
    });
    DRAWING_HINTS
        .map(str::to_owned)
        .into_iter()
        .chain(outline)
        .collect()
}

fn hints_for_question(session: &Session, phase: Phase, question: &str) -> Vec<String> {
    if let Some(it) = session.open_board_question() {
        return vec![it.hint];
    }
    if let Some(hint) = session.spoken_puzzle_hint() {
        return vec![hint];
    }
    if session.wants_estimates() {
        return ESTIMATE_HINTS.map(str::to_owned).into();
    }
    // The requirements' own answer names the one that the candidate has to find.
    let strong = probe::strong_answer(session, question).filter(|_| phase != Phase::Requirements);
    let is_general =
        agenda::find_answer(session.scenario, question).is_some() && phase != Phase::DeepDive;
    let nudge = (is_general || strong.is_none()).then(|| generic_phase_hint(phase).to_owned());
    let opening =
        strong.map(|text| format!("You could start like this: \"{}\"", opening_sentences(text)));
    nudge.into_iter().chain(opening).collect()
}

/// Returns a first step that works for any question in a phase.
fn generic_phase_hint(phase: Phase) -> &'static str {
    match phase {
        Phase::Requirements => {
            "Ask how much traffic and data there is. Then ask which is worse during a failure: an error, a stale answer or a lost write."
        }
        Phase::Estimation => {
            "Count the nodes that the data needs and the nodes that the peak traffic needs, and see which number is larger."
        }
        Phase::Api => {
            "Write down one call for each thing that a client does. For each, ask what the client should do after a timeout."
        }
        Phase::HighLevel => {
            "Follow one write: how does it find its nodes, and how many of them store it before the client hears back?"
        }
        Phase::DeepDive => {
            "Name one thing that must always be true. Then try to break it with two clients and one failed node."
        }
        Phase::Failures => {
            "Take away one zone and count the replicas that are left. Are there enough for a read, and for a write?"
        }
        Phase::WrapUp => {
            "Name the requirement that shaped your design, and what you gave up to meet it."
        }
    }
}

/// Returns the first sentence of `text`, or more if that is very short.
fn opening_sentences(text: &str) -> &str {
    let starts = text.match_indices(". ").map(|(at, _)| &text[..=at]);
    let mut long = starts.filter(|start| start.split(' ').count() >= OPENING_WORDS_MIN);
    long.next().unwrap_or(text).trim()
}
