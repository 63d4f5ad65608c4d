//! Answers the candidate's clarifying questions from the scenario's fact sheet.
//!
//! A message is split into sentences, and each sentence that asks something or states an assumption goes to a
//! classifier. If no single topic clearly leads, the interviewer offers the closest ones instead of guessing.

mod classifier;
pub(crate) mod figures;
mod grammar;
mod lookup;
mod neighbors;
mod pattern;
mod question;
mod remark;
mod sheet;
mod twists;
mod weights;
mod words;

pub use sheet::FactSheet;
use sheet::SheetTopic;
pub(crate) use sheet::TopicRole;
pub(crate) use twists::answer_after_twists;

use crate::data::shared_file;
use crate::phase::Phase;
use crate::scenario::{self, Scenario};

/// The most questions of one message that get a reply.
const QUESTIONS_MAX: usize = 25;
/// After the requirements phase, a question that is followed by more words than this is taken to be rhetorical.
const AFTERTHOUGHT_WORDS_MAX: usize = 12;
/// A message with more words than this is about several things, so it isn't classified as a whole.
const BRIEF_MESSAGE_WORDS_MAX: usize = 45;

/// One entry of a fact sheet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SheetFact {
    /// The topic's id, such as `latency`.
    pub id: String,
    /// The topic's name, such as `latency targets`. Sending it as a message asks for this fact.
    pub topic: String,
    /// What the interviewer says.
    pub say: String,
    /// Whether this is a design choice that the interviewer leaves to the candidate.
    pub open: bool,
}

/// The point in the interview at which a message was sent.
#[derive(Clone, Copy, Debug)]
pub struct AskedIn<'a> {
    /// The current phase.
    pub phase: Phase,
    /// The interviewer's current question, which the candidate can ask to hear again.
    pub prompt: &'a str,
    /// The candidate's previous message, so that "the second one" can pick a topic that was offered in reply to it.
    pub previous: Option<&'a str>,
}

/// The interviewer's reply to one question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clarification {
    /// The sentence that asked.
    pub question: String,
    /// What kind of reply this is.
    pub kind: ClarificationKind,
    /// What the interviewer says.
    pub say: String,
}

/// The kinds of reply to a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClarificationKind {
    /// The question clearly matched this fact.
    Fact(&'static SheetFact),
    /// The question was unclear, and these are the closest topics.
    Unsure(Vec<&'static SheetFact>),
    /// The candidate asked to hear the question again.
    Repeat,
    /// The candidate checked in, as in "does that sound good?".
    GoAhead,
}

/// The interviewer's replies to one message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Clarified {
    /// The replies, in order and without duplicates. A statement gets none.
    pub replies: Vec<Clarification>,
    /// Whether the interviewer stays on the current question after replying.
    pub waits: bool,
}

/// Returns a scenario's whole fact sheet.
///
/// # Panics
/// Panics if the scenario isn't embedded or its files are invalid, which the tests rule out.
#[must_use]
pub fn sheet(scenario: &Scenario) -> &'static [SheetFact] {
    &embedded_sheet(scenario).facts
}

/// Returns the interviewer's replies to the questions in a message.
///
/// # Panics
/// Panics in the same cases as [`sheet()`].
#[must_use]
pub fn respond(scenario: &Scenario, text: &str, asked_in: &AskedIn<'_>) -> Clarified {
    embedded_sheet(scenario).respond(text, asked_in)
}

/// Returns a fact's answer without the numbers that the candidate has to estimate.
pub(crate) fn answer_before_estimates(scenario: &Scenario, fact: &SheetFact) -> String {
    let mut topics = embedded_sheet(scenario).topics.iter();
    let topic = topics.find(|topic| topic.fact.id == fact.id);
    topic
        .map_or(&fact.say, |topic| &topic.say_before_estimates)
        .clone()
}

/// Puts the topic before a fact's answer, so that the candidate can tell how `question` was understood. The answer
/// about a design choice already starts with its topic.
pub(crate) fn introduce_answer(fact: &SheetFact, question: &str, answer: &str) -> String {
    match grammar::is_assumption(&words::split_words(question)) {
        _ if fact.open => answer.to_owned(),
        true => format!("Here's what to assume about {}: {answer}", fact.topic),
        false => format!("On {}: {answer}", fact.topic),
    }
}

/// Returns the kind of remark that a reply responds to, if any.
pub(crate) fn reply_role(scenario: &Scenario, reply: &Clarification) -> Option<TopicRole> {
    embedded_sheet(scenario).reply_role(&reply.say)
}

/// Returns whether `say` is the fixed reply to a remark.
pub(crate) fn is_small_talk_reply(scenario: &Scenario, say: &str) -> bool {
    embedded_sheet(scenario).reply_role(say).is_some()
}

/// Returns whether a message is only about the conversation.
pub(crate) fn is_conversational_remark(scenario: &Scenario, text: &str) -> bool {
    embedded_sheet(scenario).is_remark_only_message(text)
}

/// Returns the stem of each word of `text`.
pub(crate) fn word_stems(text: &str) -> Vec<String> {
    let words = words::split_words(text);
    words.iter().map(|word| words::stem(word)).collect()
}

fn embedded_sheet(scenario: &Scenario) -> &'static FactSheet {
    static SHEETS: scenario::PerScenario<FactSheet> = scenario::PerScenario::new();
    SHEETS.get_or_init(scenario, || {
        FactSheet::read(
            scenario,
            shared_file("topics.toml"),
            scenario.file("facts.toml"),
        )
        .unwrap_or_else(|error| panic!("{error}"))
    })
}

fn is_brief_assumption(words: &[String]) -> bool {
    /// A longer sentence uses its assumption to answer the question.
    const WORDS_MAX: usize = 16;
    words.len() <= WORDS_MAX && grammar::is_assumption(words)
}

/// A sentence of the candidate's message.
struct CandidateSentence<'t> {
    text: &'t str,
    words: Vec<String>,
    asks: bool,
}

impl FactSheet {
    /// Returns the interviewer's replies to the questions in a message.
    #[must_use]
    pub fn respond(&'static self, text: &str, asked_in: &AskedIn<'_>) -> Clarified {
        let mut clarified = Clarified::default();
        if let Some(topic) = self
            .topic_by_name(text)
            .or_else(|| self.find_selected_topic(text, asked_in))
            .or_else(|| self.find_invitation_to_ask(text, asked_in.phase))
        {
            clarified.push_answer(text.trim(), topic, asked_in);
            return clarified;
        }
        let mut sentences = self.split_sentences(text, asked_in.phase);
        let is_only_remarks = self.is_remark_only_message(text);
        for one in &mut sentences {
            let is_hint = |topic: &SheetTopic| topic.role == TopicRole::Hint;
            one.asks |= self.is_remark_with_filler(&one.words)
                && (is_only_remarks || self.find_remark_topic(&one.words).is_some_and(is_hint));
        }
        let message = Vec::from_iter(sentences.iter().flat_map(|one| one.words.clone()));
        let is_brief = (1..=BRIEF_MESSAGE_WORDS_MAX).contains(&message.len());
        if sentences.iter().all(|one| !one.asks) {
            if is_brief
                && asked_in.previous != Some(text)
                && !self.ends_with_request_to_move_on(text)
            {
                return self.respond_to_statement(text.trim(), &message, asked_in);
            }
            return clarified;
        }
        self.respond_to_questions(
            &sentences,
            is_brief.then_some(&message),
            is_only_remarks,
            asked_in,
        )
    }

    /// Replies to the sentences that ask something. `message` has the words of all the sentences, if it's brief.
    fn respond_to_questions(
        &'static self,
        sentences: &[CandidateSentence<'_>],
        message: Option<&[String]>,
        is_only_remarks: bool,
        asked_in: &AskedIn<'_>,
    ) -> Clarified {
        let mut clarified = Clarified::default();
        let (mut unclear, mut answered) = (Vec::new(), Vec::<&SheetTopic>::new());
        let questions = sentences.iter().enumerate().filter(|(_, one)| one.asks);
        let mut questions = questions.flat_map(|(at, one)| {
            let clauses = grammar::split_clauses(&one.words).into_iter();
            clauses.map(move |clause| (at, one.text, clause))
        });
        for (at, question, clause) in questions.by_ref().take(QUESTIONS_MAX) {
            let before = at.checked_sub(1).map(|before| &sentences[before]);
            let statement = before.filter(|before| !before.asks);
            let statement = statement.map_or(&[][..], |before| &before.words);
            // After the requirements phase, a statement is part of the answer, unless it's a lone assumption.
            let uses_context = asked_in.phase == Phase::Requirements
                || at <= 1
                    && [statement, clause.whole]
                        .into_iter()
                        .any(is_brief_assumption);
            if let Some(before) = before.filter(|_| uses_context && is_brief_assumption(statement))
            {
                for topic in self.stated_facts(statement) {
                    clarified.push_answer(before.text, topic, asked_in);
                }
            }
            // After a summary, "Sound right?" is about all of it, and not about its last sentence.
            let ends_summary = sentences[..at].iter().filter(|it| !it.asks).count() > 1
                && !grammar::is_assumption(statement)
                && (self.find_remark_topic(clause.whole))
                    .is_some_and(|it| it.role == TopicRole::CheckIn);
            let context = (uses_context && !ends_summary).then_some(statement);
            let mut topics = self.topics_for_clause(&clause, context);
            if answered
                .last()
                .is_some_and(|it| self.elaborates_on(clause.whole, it))
                && topics.iter().all(|it| it.is_fact())
            {
                continue;
            }
            if topics.is_empty()
                && answered.is_empty()
                && uses_context
                && let Some(message) = message.filter(|it| *it != clause.whole)
            {
                let closest = self.rank_topics(clause.whole).closest_facts();
                topics.extend(
                    self.rank_topics(message)
                        .clear()
                        .filter(|it| closest.contains(it)),
                );
            }
            if topics.is_empty() {
                unclear.push((question, clause.whole));
            }
            for topic in topics {
                answered.extend(topic.is_fact().then_some(topic));
                clarified.push_answer(question, topic, asked_in);
            }
        }
        // "Roughly?" or "Is that two?" after a question that was answered needs no reply of its own.
        unclear.retain(|(_, words)| {
            let elaborates = grammar::refers_to_earlier_text(words) && !self.mentions_fact(words);
            clarified.replies.is_empty() || !(elaborates || self.is_only_filler(words))
        });
        let is_answered = !clarified.replies.is_empty() || unclear.len() > 1;
        // The candidate can pick from only one list of topics.
        if let Some(&(question, words)) = unclear.first() {
            let words = message.filter(|_| !is_answered).unwrap_or(words);
            clarified.offer_topics(
                question,
                &self.rank_topics(words).closest_facts(),
                is_answered,
            );
        }
        // "Can I ask something? How many users are there?" needs only the fact.
        let is_go_ahead = |reply: &Clarification| {
            reply.kind == ClarificationKind::GoAhead
                && !matches!(
                    self.reply_role(&reply.say),
                    Some(TopicRole::Hint | TopicRole::Time)
                )
        };
        // Thanks need no reply next to anything else, and a request to move on waits for the other questions.
        for role in [TopicRole::Courtesy, TopicRole::MoveOn] {
            let has_role = |reply: &Clarification| self.reply_role(&reply.say) == Some(role);
            match clarified.replies.iter().all(has_role) {
                true => clarified.replies.truncate(1),
                false => clarified.replies.retain(|reply| !has_role(reply)),
            }
        }
        if let [only] = &clarified.replies[..] {
            clarified.waits &= self.reply_role(&only.say) != Some(TopicRole::MoveOn);
        }
        // A check-in without an answer leaves the question open.
        clarified.waits |= is_only_remarks
            && (clarified.replies.iter())
                .all(|one| self.reply_role(&one.say) != Some(TopicRole::MoveOn));
        if !clarified.replies.iter().all(is_go_ahead) {
            clarified.replies.retain(|reply| !is_go_ahead(reply));
        }
        if let Some((_, question, _)) = questions.next() {
            let say = "That's a lot of questions at once. Ask me the rest in your next message.";
            clarified.push_unique_reply(question, ClarificationKind::GoAhead, say.to_owned());
        }
        clarified
    }

    /// Replies to a brief message that has no question. After the requirements phase, it's an answer, and only an
    /// assumption gets a reply. From the deep dive on, an assumption explains a design that already exists, so it gets none.
    fn respond_to_statement(
        &'static self,
        text: &str,
        words: &[String],
        asked_in: &AskedIn<'_>,
    ) -> Clarified {
        let mut clarified = Clarified::default();
        let is_clarifying = asked_in.phase == Phase::Requirements;
        let is_assuming = asked_in.phase < Phase::DeepDive && is_brief_assumption(words);
        // A statement such as "if a zone fails, we reject writes" describes a design.
        if (!is_clarifying || words[0] == "if") && !is_assuming {
            return clarified;
        }
        let ranking = self.rank_topics(words);
        let wants_check = is_clarifying && grammar::is_assumption(words);
        match ranking.clear() {
            Some(topic) if !topic.is_fact() && is_clarifying => {
                clarified.push_answer(text, topic, asked_in)
            }
            Some(topic) if topic.is_fact() && (wants_check || !topic.fact.open) => {
                clarified.push_answer(text, topic, asked_in);
                clarified.waits = wants_check;
            }
            None if wants_check => clarified.offer_topics(text, &ranking.closest_facts(), false),
            _ => {}
        }
        clarified
    }

    /// Splits a message into sentences, and decides which of them ask something.
    fn split_sentences<'t>(&self, text: &'t str, phase: Phase) -> Vec<CandidateSentence<'t>> {
        let is_clarifying = phase == Phase::Requirements;
        let sentence = |text: &'t str| {
            let words = self.corrected_words(text);
            let has_period = text.ends_with('.');
            let is_answer = !is_clarifying
                && (grammar::is_statement_with_question_opener(&words, has_period)
                    || grammar::is_elliptical_reply(&words, has_period));
            let asks = text.ends_with(['?', '？'])
                || grammar::is_question(&words) && !is_answer
                || is_clarifying
                    && !text.ends_with(['.', '!', ':', ';'])
                    && grammar::is_dictated_question(&words);
            CandidateSentence { text, words, asks }
        };
        let mut sentences: Vec<_> = grammar::split_sentences(text)
            .into_iter()
            .map(sentence)
            .collect();
        let is_terse = |one: &CandidateSentence<'_>| {
            let is_fragment = grammar::is_verbless_fragment(&one.words);
            // Without a final period, the words read as a question even if some are unfamiliar.
            let is_unfinished = !one.text.ends_with(['.', '!']);
            !one.text.ends_with(':')
                && (is_fragment && self.has_only_topics_and_filler(&one.words)
                    || is_unfinished && grammar::is_verbless_choice(&one.words)
                    || is_unfinished
                        && is_fragment
                        && self
                            .rank_topics(&one.words)
                            .clear()
                            .is_some_and(|it| it.role == TopicRole::Fact))
        };
        // Fragments such as "read write ratio" count as questions only if the message contains no statement. Otherwise,
        // they're the candidate's notes.
        if is_clarifying && sentences.iter().all(|one| one.asks || is_terse(one)) {
            sentences.iter_mut().for_each(|one| one.asks = true);
        }
        // In "What if a node dies? Then a follower takes over", the candidate isn't waiting for a reply.
        let (mut words_after, mut is_answered) = (0, false);
        for one in sentences.iter_mut().rev().filter(|_| !is_clarifying) {
            if one.asks {
                one.asks = !is_answered && words_after <= AFTERTHOUGHT_WORDS_MAX;
            } else {
                words_after += one.words.len();
                is_answered = !one
                    .words
                    .first()
                    .is_some_and(|word| ["i", "thanks", "just"].contains(&&**word));
            }
        }
        sentences
    }

    /// Returns the offered topic that a message such as "2" or "the second one" picks.
    fn find_selected_topic(
        &'static self,
        text: &str,
        asked_in: &AskedIn<'_>,
    ) -> Option<&'static SheetTopic> {
        const ORDINALS: [[&str; 3]; 3] = [
            ["1", "1st", "first"],
            ["2", "2nd", "second"],
            ["3", "3rd", "third"],
        ];
        const PADDING: [&str; 11] = [
            "", "the", "one", "number", "option", "topic", "please", "i", "mean", "meant", "yes",
        ];
        let text = text.to_lowercase();
        let words = text.split(|letter: char| !letter.is_alphanumeric());
        let words: Vec<&str> = words.filter(|word| !PADDING.contains(word)).collect();
        let [word] = words[..] else { return None };
        let index = ORDINALS.iter().position(|names| names.contains(&word))?;
        let earlier = self.respond(
            asked_in.previous?,
            &AskedIn {
                previous: None,
                ..*asked_in
            },
        );
        earlier
            .replies
            .iter()
            .rev()
            .find_map(|reply| match &reply.kind {
                ClarificationKind::Unsure(offered) => {
                    self.topic_by_name(&offered.get(index)?.topic)
                }
                _ => None,
            })
    }
}

impl Clarified {
    fn push_answer(&mut self, question: &str, topic: &'static SheetTopic, asked_in: &AskedIn<'_>) {
        let say = topic.fact.say.clone();
        let (kind, say) = match topic.role {
            TopicRole::Fact | TopicRole::Open => (ClarificationKind::Fact(&topic.fact), say),
            TopicRole::Repeat => (
                ClarificationKind::Repeat,
                format!("{say} {}", asked_in.prompt),
            ),
            _ => (ClarificationKind::GoAhead, say),
        };
        self.waits |= match topic.role {
            TopicRole::MoveOn => false,
            // In later phases, these come at the end of an answer.
            TopicRole::CheckIn | TopicRole::Depth | TopicRole::Gaps => {
                asked_in.phase == Phase::Requirements
            }
            _ => true,
        };
        self.push_unique_reply(question, kind, say);
    }

    /// Offers the closest topics. If the message had several questions, the reply says that one of them was unclear.
    fn offer_topics(
        &mut self,
        question: &str,
        topics: &[&'static SheetTopic],
        is_one_of_several: bool,
    ) {
        let names = topics.iter().zip(1..);
        let names: Vec<String> = names
            .map(|(topic, number)| format!("({number}) {}", topic.fact.topic))
            .collect();
        let opening = match is_one_of_several {
            true => "I'm not sure that I understood all of your questions.",
            false if grammar::is_assumption(&words::split_words(question)) => {
                "I can't confirm that yet."
            }
            false => "I'm not sure what you're asking.",
        };
        let say = format!(
            "{opening} The closest topics I have are {}. Pick one, or put it another way.",
            names.join(", ")
        );
        self.waits = true;
        let offered = topics.iter().map(|topic| &topic.fact).collect();
        self.push_unique_reply(question, ClarificationKind::Unsure(offered), say);
    }

    fn push_unique_reply(&mut self, question: &str, kind: ClarificationKind, say: String) {
        if self.replies.iter().all(|reply| reply.say != say) {
            let question = question.to_owned();
            self.replies.push(Clarification {
                question,
                kind,
                say,
            });
        }
    }
}
