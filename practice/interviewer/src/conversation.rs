//! Replies to the candidate's clarifying questions and remarks.

use crate::facts::{
    self, AskedIn, Clarification, ClarificationKind, Clarified, SheetFact, TopicRole,
};
use crate::hint;
use crate::phase::Phase;
use crate::session::Session;
use crate::transcript::Event;

const MOVING_ON: &str = "That's okay. Let's leave that one.";
const LISTENING: &str = "Okay, keep going.";
const WAITING_FOR_DESIGN: &str = "We'll move on as soon as you finish this step at the whiteboard.";
/// The start of a reply that says something again.
const REPEATING: &str = "Sure. ";
/// The start of the reply to a request for other words, which a scripted interviewer doesn't have.
const NOT_REPHRASING: &str = "I can only repeat it, but ask me about any part that's unclear. ";
/// The words that ask for another wording.
const REPHRASE_WORDS: &str =
    "rephrase reword differently different another simpler plain mean elaborate";
/// The stems by which a request to repeat means the open question, and not the last reply.
const QUESTION_STEMS: [&str; 5] = ["question", "prompt", "problem", "task", "design"];
/// What a candidate should establish in the requirements phase, each with the facts that do so.
const ESSENTIALS: [(&str, &[&str]); 7] = [
    ("the traffic", &["traffic", "peak", "scale", "users"]),
    ("the total data size", &["total", "scale"]),
    ("consistency", &["consistency", "priority"]),
    ("availability", &["availability", "priority"]),
    ("durability", &["durability", "failures"]),
    ("latency", &["latency"]),
    (
        "the scope",
        &["scope", "operations", "scans", "transactions"],
    ),
];
/// The most essentials that one reply points out.
const UNASKED_MAX: usize = 2;

impl Session {
    /// Records a line of the interviewer that needs no answer.
    pub(crate) fn tell(&mut self, now_ms: i64, say: impl Into<String>) {
        self.record_event(now_ms, Event::Told { say: say.into() });
    }

    /// Records a question of the interviewer.
    pub(crate) fn ask(&mut self, now_ms: i64, say: impl Into<String>) {
        self.record_event(now_ms, Event::Asked { say: say.into() });
    }
    /// Returns what the interviewer says about a fact now: nothing that is about to be graded, and nothing outdated.
    pub(crate) fn current_answer(&self, fact: &SheetFact) -> String {
        let will_estimate = self.length.phases().contains(&Phase::Estimation)
            && self.transcript.phase() <= Some(Phase::Estimation)
            && !self
                .transcript
                .events()
                .any(|it| matches!(it, Event::Estimated { .. } | Event::Ended));
        match will_estimate || self.is_estimating_late() {
            true => facts::answer_before_estimates(self.scenario, fact),
            false => facts::answer_after_twists(self.scenario, fact, self.twist_count()),
        }
    }

    /// Replies to the message that was just recorded, if the candidate was only thinking aloud.
    pub(crate) fn acknowledge_statement(&mut self, now_ms: i64, text: &str) {
        if self.look_up_replies(text, 1).replies.is_empty() {
            self.tell(now_ms, LISTENING);
        }
    }

    /// Returns the scripted replies to the last event, if that is a clarifying question.
    pub(crate) fn pending_clarification_replies(&self) -> Option<Clarified> {
        let Event::Inquired { text } = self.transcript.events().next_back()? else {
            return None;
        };
        let mut response = self.look_up_replies(text, 1);
        if response.replies.is_empty() {
            response = self.look_up_replies(&format!("{}?", text.trim_end_matches(['.', '!'])), 1);
        }
        Some(response)
    }

    pub(crate) fn asks_to_move_on(&self, response: &Clarified) -> bool {
        let mut replies = response.replies.iter();
        replies.any(|reply| facts::reply_role(self.scenario, reply) == Some(TopicRole::MoveOn))
    }

    /// Returns the replies to a message that isn't in the transcript yet.
    pub(crate) fn prepare_response(&self, text: &str) -> Clarified {
        let mut response = self.look_up_replies(text, 0);
        let is_stuck_again = |reply: &Clarification| {
            facts::reply_role(self.scenario, reply) == Some(TopicRole::Stuck)
                && self.replies_since_question().any(|say| say == reply.say)
        };
        if matches!(&response.replies[..], [reply] if is_stuck_again(reply)) {
            response.waits = false;
            response.replies = vec![go_ahead(text, MOVING_ON)];
        }
        response
    }

    /// Returns whether a message that isn't in the transcript yet is the same as the one before it.
    pub(crate) fn repeats_last_message(&self, text: &str) -> bool {
        self.transcript
            .answers()
            .last()
            .is_some_and(|it| it.text == text)
    }

    pub(crate) fn skipped_last_question(&self) -> bool {
        self.transcript.find_last(|event| match event {
            Event::Said { text } => Some(text.is_empty() || self.is_conversational_remark(text)),
            _ => None,
        }) == Some(true)
    }

    /// Returns the phase that the candidate went back to, or else the current one.
    pub(crate) fn discussed_phase(&self) -> Phase {
        let phase = self.revisited_phase().or(self.transcript.phase());
        phase.unwrap_or(Phase::Requirements)
    }

    /// Looks up the replies to `text`. `recorded` is 1 if the transcript already has that message, and 0 otherwise.
    fn look_up_replies(&self, text: &str, recorded: usize) -> Clarified {
        if let Some(say) = self.explain_last_result(text) {
            let (replies, waits) = (vec![go_ahead(text, &say)], true);
            return Clarified { replies, waits };
        }
        let answers = self.transcript.answers();
        let asked_in = AskedIn {
            phase: self.discussed_phase(),
            prompt: self.unanswered_question().unwrap_or(&self.scenario.prompt),
            previous: answers.iter().rev().nth(recorded).map(|answer| answer.text),
        };
        let mut response = facts::respond(self.scenario, text, &asked_in);
        for reply in &mut response.replies {
            if let Some(say) = self.context_specific_reply(reply, &asked_in) {
                reply.say = say;
            }
        }
        response
    }

    /// Returns what to say instead of the fact sheet's reply, if that depends on the interview so far.
    fn context_specific_reply(
        &self,
        reply: &Clarification,
        asked_in: &AskedIn<'_>,
    ) -> Option<String> {
        if let ClarificationKind::Fact(fact) = reply.kind {
            return Some(facts::introduce_answer(
                fact,
                &reply.question,
                &self.current_answer(fact),
            ));
        }
        if reply.kind == ClarificationKind::Repeat {
            let stems = facts::word_stems(&reply.question);
            let means_question = stems.iter().any(|stem| QUESTION_STEMS.contains(&&**stem));
            let wants_other_words = facts::word_stems(REPHRASE_WORDS)
                .iter()
                .any(|stem| stems.contains(stem));
            let opening = if wants_other_words {
                NOT_REPHRASING
            } else {
                REPEATING
            };
            let last = self.last_reply().filter(|_| !means_question);
            let said = last.as_deref().unwrap_or(asked_in.prompt);
            let said = said
                .trim_start_matches(REPEATING)
                .trim_start_matches(NOT_REPHRASING);
            return Some(format!("{opening}{said}"));
        }
        Some(match (facts::reply_role(self.scenario, reply)?, asked_in.phase) {
            (TopicRole::MoveOn, _) if self.unanswered_question().is_none() => WAITING_FOR_DESIGN.to_owned(),
            (TopicRole::Time, _) => self.describe_time_left(),
            (TopicRole::CheckIn, Phase::Requirements) => {
                format!("I'm with you so far. {}", self.describe_unasked_essential_facts())
            }
            (TopicRole::Gaps, Phase::Requirements) => self.describe_unasked_essential_facts(),
            (TopicRole::Depth, Phase::Requirements) => {
                "Keep it high level for now. Settle the guarantees and the numbers, and save the detail for the deep dive.".to_owned()
            }
            (TopicRole::Depth, Phase::DeepDive) => {
                "This is the time for detail. Pick one mechanism, and show me why it works.".to_owned()
            }
            _ => return None,
        })
    }

    /// Returns the latest replies to a message about the open question, apart from small talk.
    fn last_reply(&self) -> Option<String> {
        let events = self.transcript.events().rev();
        let says = events
            .take_while(|event| event.question().is_none())
            .filter(|event| !matches!(event, Event::Role { .. } | Event::PracticeChosen))
            .map(reply_text);
        let says =
            says.map(|say| say.filter(|say| !facts::is_small_talk_reply(self.scenario, say)));
        let mut says: Vec<&str> = says
            .skip_while(Option::is_none)
            .map_while(|say| say)
            .collect();
        says.reverse();
        (!says.is_empty()).then(|| says.join(" "))
    }

    fn describe_time_left(&self) -> String {
        let now_ms = self.transcript.last_ms().unwrap_or(0);
        match self.left_ms(now_ms) {
            ..=0 => "We're out of time for this phase, so finish your thought and we'll move on."
                .to_owned(),
            1..90_000 => "We have about a minute left in this phase.".to_owned(),
            left_ms => format!(
                "We have about {} minutes left in this phase.",
                (left_ms + 30_000) / 60_000
            ),
        }
    }

    /// Returns whether the interviewer has stated one of the facts with these ids.
    pub(crate) fn has_heard_any(&self, ids: &[&str]) -> bool {
        let facts = facts::sheet(self.scenario)
            .iter()
            .filter(|it| ids.contains(&&*it.id));
        let mut wordings = facts.flat_map(|fact| {
            [
                facts::answer_before_estimates(self.scenario, fact),
                fact.say.clone(),
                self.current_answer(fact),
            ]
        });
        wordings.any(|it| {
            self.transcript
                .events()
                .filter_map(reply_text)
                .any(|say| say.ends_with(&it))
        })
    }

    /// Names the first essentials that the candidate hasn't heard about.
    pub(crate) fn unasked_essentials(&self) -> Vec<&'static str> {
        let unasked = ESSENTIALS
            .iter()
            .filter(|(_, ids)| !self.has_heard_any(ids));
        unasked.map(|(name, _)| *name).take(UNASKED_MAX).collect()
    }

    /// Leaves out the essentials that the interviewer offered in reply to an unclear question, which may have been about them.
    pub(crate) fn unheard_essentials(&self) -> Vec<&'static str> {
        let was_offered = |ids: &[&str]| {
            self.transcript.events().any(|event| {
                matches!(event, Event::Offered { topics } if topics.iter().any(|it| ids.contains(&it.as_str())))
            })
        };
        let unheard = ESSENTIALS
            .iter()
            .filter(|(_, ids)| !self.has_heard_any(ids) && !was_offered(ids));
        unheard.map(|(name, _)| *name).take(UNASKED_MAX).collect()
    }

    fn describe_unasked_essential_facts(&self) -> String {
        let names = self.unasked_essentials();
        match names.is_empty() {
            true => "You've asked about the essentials. Tell me which requirement drives the design, and we'll move on.".to_owned(),
            false => format!("You haven't asked about {} yet.", names.join(" or ")),
        }
    }

    /// Records the interviewer's replies.
    pub(crate) fn record_replies(&mut self, now_ms: i64, response: Clarified) {
        let mut topics = Vec::new();
        for reply in response.replies {
            if let ClarificationKind::Unsure(closest) = &reply.kind {
                topics = closest.iter().map(|fact| fact.id.clone()).collect();
            }
            match facts::reply_role(self.scenario, &reply) {
                Some(TopicRole::Hint) => hint::give_next_hint(self, now_ms),
                _ => self.tell(now_ms, reply.say),
            }
        }
        if !topics.is_empty() {
            self.record_event(now_ms, Event::Offered { topics });
        }
    }

    /// Returns what the interviewer has said since asking the latest question.
    pub(crate) fn replies_since_question(&self) -> impl Iterator<Item = &str> {
        let events = self.transcript.events().rev();
        events
            .take_while(|event| event.question().is_none())
            .filter_map(|event| match event {
                Event::Told { say } => Some(say.as_str()),
                _ => None,
            })
    }

    /// Returns whether `text` is only about the conversation, such as "I don't know" or a request for a hint.
    #[must_use]
    pub fn is_conversational_remark(&self, text: &str) -> bool {
        facts::is_conversational_remark(self.scenario, text)
    }
}

fn reply_text(event: &Event) -> Option<&str> {
    match event {
        Event::Told { say }
        | Event::ModelSaid {
            say, asks: false, ..
        } => Some(say),
        _ => None,
    }
}

fn go_ahead(question: &str, say: &str) -> Clarification {
    Clarification {
        question: question.to_owned(),
        kind: ClarificationKind::GoAhead,
        say: say.to_owned(),
    }
}
