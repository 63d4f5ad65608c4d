//! Closes a phase. After the last question, the candidate chooses between moving on and saying more. A message that isn't
//! clearly either one counts as an addition, and the choice is offered again.

use crate::conversation::REPEATED_WORDS_MIN;
use crate::phase::Phase;
use crate::session::Session;
use crate::transcript::Event;
use crate::{facts, paths, probe, talk};

const FIRST_INVITATION: &str =
    "That's all I wanted to ask in this phase. Is there anything you'd like to add?";
const REPEATED_INVITATION: &str = "Noted. Is there anything else you'd like to add?";
const LATER_INVITATION: &str = "Go ahead, and tell me when you'd like to move on.";
pub(crate) const OUT_OF_TIME: &str = "We're out of time for this phase, so let's move on.";
/// The phrases that decline an invitation, if the message has nothing else but [`PADDING`].
const DECLINING: &str = "no, nope, nah, not really, not right now, not for now, nothing, nothing else, nothing more, \
    nothing to add, I don't think so, I'm good, I'm fine, we're good, all good, that covers it, done, next, move on, \
    moving on, ready, I'm ready, let's go, let's continue, that's all, that's it, that's everything, all set, \
    I have nothing, I have nothing else, let's keep going, we can continue, no questions, no more questions, that covers everything";
const PADDING: &str = "ok okay alright well so then thanks thank you please I am think for now";
/// The words that can follow one of the [`DECLINING`] phrases, as in "nothing from my side".
const AFTER_DECLINING: &str =
    "from on my side end me here with this that part phase at the moment point to add really";
/// The phrases that turn to the next phase, if only [`DESTINATIONS`] follow.
const TURNING: &str = "let me, let's, let us, on to, onto, ready, we can, we could, happy to, time to, I'd like to, move, moving, next";
const DESTINATIONS: &str = "to the on with it up ahead into go get move proceed start begin do sketch draw wrap \
    next part phase section step numbers estimates estimation API high level design architecture whiteboard deep dive failures";

/// Returns whether a question only asks if the candidate has more to say.
pub(crate) fn is_invitation(question: &str) -> bool {
    let mut shared = talk::shared().asks.iter();
    [FIRST_INVITATION, REPEATED_INVITATION, LATER_INVITATION].contains(&question)
        || shared.any(|ask| ask.phase == Some(Phase::Requirements) && ask.say == question)
}

/// Returns the question that keeps the phase open after an answer. There is none if the candidate skipped the last
/// question, asked to move on, repeated their previous message or has stopped answering.
pub(crate) fn next_invitation(session: &Session) -> Option<&'static str> {
    let entries = session.transcript.current_phase_entries().iter().rev();
    let mut turns = entries.map(|entry| &entry.event).filter(|event| {
        matches!(
            event,
            Event::Said { .. } | Event::Asked { .. } | Event::Estimated { .. }
        )
    });
    let Event::Said { text } = turns.next()? else {
        return None;
    };
    let is_repeated = text.split_whitespace().count() >= REPEATED_WORDS_MIN
        && matches!(&session.transcript.answers()[..], [.., previous, _] if previous.text == text);
    let is_finished = text.is_empty()
        || is_repeated
        || facts::ends_with_request_to_move_on(session.scenario, text)
        || session.consecutive_unanswered_count() >= probe::UNANSWERED_MAX;
    let was_invited =
        turns.any(|event| matches!(event, Event::Asked { say } if is_invitation(say)));
    let has_added = session.rules().repeats_closing_choice && !wants_to_add(text);
    (!is_finished).then_some(match (was_invited, has_added) {
        (false, _) => FIRST_INVITATION,
        (true, true) => REPEATED_INVITATION,
        (true, false) => LATER_INVITATION,
    })
}

pub(crate) fn wants_to_add(text: &str) -> bool {
    matches!(
        &*text.trim_end_matches(['.', '!']).to_lowercase(),
        "y" | "yes"
    )
}

/// Returns whether `text` answers with a no, as "No, that should do it" does. "No call can scan" and "No, wait" don't.
fn answers_no(text: &str) -> bool {
    let (first, rest) = text.split_once([',', '.', '!', ';']).unwrap_or((text, ""));
    matches!(&*first.to_lowercase(), "n" | "no")
        && !rest.contains('?')
        && !paths::is_qualified(&facts::word_stems(rest))
}

impl Session {
    /// Returns whether the open question is the choice between moving on and saying more.
    pub(crate) fn is_closing_phase(&self) -> bool {
        self.unanswered_question().is_some_and(is_invitation)
    }

    /// Handles a message that makes that choice. Returns false for any other message.
    pub(crate) fn respond_to_invitation(&mut self, now_ms: i64, text: &str) -> bool {
        let is_choice = self.is_closing_phase();
        let moves_on = is_choice && declines(self, text);
        let is_handled = moves_on || is_choice && wants_to_add(text);
        if is_handled {
            let text = text.to_owned();
            self.record_event(now_ms, Event::Said { text });
        }
        if moves_on {
            self.record_event(now_ms, Event::Passed);
        }
        is_handled
    }
}

/// Returns whether `text` declines an invitation to say more.
pub(crate) fn declines(session: &Session, text: &str) -> bool {
    answers_no(text) || has_nothing_to_add(session, text)
}

/// Returns whether `text` says that the candidate has finished.
pub(crate) fn has_nothing_to_add(session: &Session, text: &str) -> bool {
    let padding = facts::word_stems(PADDING);
    let clauses = |text: &str| -> Vec<Vec<String>> {
        let mut all = Vec::from_iter(text.split([',', '.', '!', ';']).map(facts::word_stems));
        for stems in &mut all {
            stems.retain(|stem| !padding.contains(stem));
        }
        all.retain(|stems| !stems.is_empty());
        all
    };
    let has_form = |clause: &[String], openings, others| {
        let others = facts::word_stems(others);
        clauses(openings)
            .iter()
            .filter_map(|it| clause.strip_prefix(&it[..]))
            .any(|rest| rest.iter().all(|it| others.contains(it)))
    };
    // "Let me think" is only its opening, once the padding is gone.
    let turns = |clause: &Vec<String>| {
        has_form(clause, TURNING, DESTINATIONS) && !clauses(TURNING).contains(clause)
    };
    let said = clauses(text);
    text.is_empty()
        || !said.is_empty()
            && said
                .iter()
                .all(|clause| has_form(clause, DECLINING, AFTER_DECLINING) || turns(clause))
        || facts::ends_with_request_to_move_on(session.scenario, text)
            && !session.prepare_response(text).waits
}
