//! Chooses what the interviewer says next. Follow-ups that the last answer triggers come before the phase's main
//! questions.

use std::collections::BTreeSet;

use kvorum_quiz::phrase::normal;

use super::phase::{Level, Phase};
use super::scenario::Scenario;
use super::talk::{Ask, Shown, Talk, Trigger, shared};
use super::transcript::{Event, Sentence, Transcript, sentences};

/// The maximum number of consecutive follow-ups before the interviewer returns to the main questions.
const FOLLOW_UPS_MAX: usize = 2;
/// Word stems, as produced by [`meant`], that indicate a question about the workload.
const LOAD: [&str; 3] = ["users", "bytes", "reque"];
/// Word stems that indicate a question about the required guarantees.
const MUST: [&str; 8] = [
    "lost", "stale", "refus", "consi", "laten", "durab", "guara", "requi",
];
/// Stop words, which are ignored when matching a candidate's question.
const EMPTY: [&str; 16] = [
    "what", "which", "when", "that", "this", "there", "with", "have", "does", "will", "would",
    "should", "could", "they", "ever", "from",
];

/// Returns the interviewer's next question in `phase`, or `None` if there are no more.
#[must_use]
pub fn next<'a>(
    talk: &'a Talk,
    transcript: &Transcript,
    phase: Phase,
    level: Level,
) -> Option<&'a Ask> {
    let asked: Vec<&str> = transcript.events().filter_map(question).collect();
    let is_open = |ask: &&Ask| ask.from <= level && !asked.contains(&ask.say.as_str());
    let here = transcript.of_phase().iter().rev();
    let here: Vec<&str> = here.filter_map(|entry| question(&entry.event)).collect();
    let is_main = |say: &str| main_line(talk, phase).any(|ask| ask.say == say);
    let in_a_row = here.iter().take_while(|say| !is_main(say)).count();
    let answered = Answered::of(transcript);
    if in_a_row < FOLLOW_UPS_MAX
        && !answered.last.is_empty()
        && let Some(last) = here.first()
    {
        let children = find(talk, last).into_iter().flat_map(|ask| &ask.then);
        let anywhere = talk.asks.iter().chain(&shared().asks);
        let anywhere = anywhere.filter(|ask| ask.phase.is_none());
        let mut follow_ups = children.chain(anywhere);
        let next = follow_ups.find(|ask| is_open(ask) && answered.calls_for(&ask.when));
        if next.is_some() {
            return next;
        }
    }
    main_line(talk, phase).find(|ask| is_open(ask) && answered.calls_for(&ask.when))
}

fn question(event: &Event) -> Option<&str> {
    match event {
        Event::Asked { say } => Some(say),
        _ => None,
    }
}

/// Returns the main questions of a phase. Shared questions come before the scenario's own, except in the requirements
/// phase, which opens with the scenario's prompt.
pub fn main_line(talk: &Talk, phase: Phase) -> impl Iterator<Item = &Ask> {
    let (first, then) = match phase {
        Phase::Requirements => (talk, shared()),
        _ => (shared(), talk),
    };
    let asks = first.asks.iter().chain(&then.asks);
    asks.filter(move |ask| ask.phase == Some(phase))
}

/// Finds the question or follow-up whose text is `say`.
#[must_use]
pub fn find<'a>(talk: &'a Talk, say: &str) -> Option<&'a Ask> {
    fn within<'a>(asks: &'a [Ask], say: &str) -> Option<&'a Ask> {
        asks.iter().find_map(|ask| match ask.say == say {
            true => Some(ask),
            false => within(&ask.then, say),
        })
    }
    within(&talk.asks, say).or_else(|| within(&shared().asks, say))
}

/// The interviewer's replies to the candidate's clarifying questions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Replies {
    /// The replies, in order.
    pub say: Vec<String>,
    /// Whether the interviewer waits for the candidate to continue. This is false if the reply is only an
    /// acknowledgment.
    pub waits: bool,
}

/// Returns the interviewer's replies to the questions in `text`: facts from the scenario if any match, and a generic
/// reply otherwise.
#[must_use]
pub fn replies(scenario: &Scenario, text: &str) -> Replies {
    let sentences = sentences(text);
    let questions = || sentences.iter().filter(|sentence| sentence.asks());
    let mut say: Vec<String> = Vec::new();
    for question in questions() {
        let fact = fact(scenario, question.text);
        say.extend(fact.filter(|fact| !say.contains(fact)));
    }
    if !say.is_empty() {
        return Replies { say, waits: true };
    }
    let reply = questions().next_back().and_then(|question| {
        let mut replies = shared().replies.iter();
        replies.find(|reply| {
            let mut about = reply.about.iter();
            reply.about.is_empty() || about.any(|word| question.says(word))
        })
    });
    reply.map_or_else(Replies::default, |reply| Replies {
        say: vec![reply.say.clone()],
        waits: reply.about.is_empty(),
    })
}

/// Returns the scenario's answer that shares the most words with `question`. Falls back to the workload or the hard
/// requirements if the question is about those.
fn fact(scenario: &Scenario, question: &str) -> Option<String> {
    let asked = meant(question);
    let common = |text: &str| meant(text).intersection(&asked).count();
    let answers = scenario.answers.iter().rev();
    let best = answers
        .map(|answer| (2 * common(&answer.asked) + common(&answer.said), answer))
        .max_by_key(|(common, _)| *common);
    let is_about = |words: &[&str]| asked.iter().any(|word| words.contains(&word.as_str()));
    match best {
        Some((2.., answer)) => Some(answer.said.clone()),
        _ if is_about(&LOAD) => Some(load(scenario)),
        Some((1, answer)) => Some(answer.said.clone()),
        _ if is_about(&MUST) => Some(format!(
            "These are the hard requirements: {}.",
            scenario.must.join("; ")
        )),
        _ => None,
    }
}

fn load(scenario: &Scenario) -> String {
    let value = |name: &str| scenario.load.get(name).map_or("?", String::as_str);
    let bytes = value("item");
    let unit = if bytes.ends_with('B') { "" } else { " bytes" };
    format!(
        "We have {} users, and each makes {} requests per day. Writes are {} of the requests, and peak traffic is \
         {} times the average. We store {} items of {bytes}{unit} each.",
        value("users"),
        value("requests"),
        value("writes"),
        value("peak"),
        value("items")
    )
}

/// Returns the stems of the keywords in `text`. Each synonym is first replaced with the first word of its group.
fn meant(text: &str) -> BTreeSet<String> {
    /// The minimum length of a keyword. Shorter words are mostly connectives.
    const LETTERS_MIN: usize = 4;
    /// The length to which keywords are truncated, which removes their endings.
    const LETTERS_MAX: usize = 5;
    let stem = |word: &str| word.chars().take(LETTERS_MAX).collect::<String>();
    let words = normal(text);
    let words = words.split_whitespace().map(|word| {
        let same = &shared().same;
        let same = same.iter().find(|same| same.iter().any(|one| one == word));
        same.map_or(word, |same| same[0].as_str())
    });
    words
        .filter(|word| word.len() >= LETTERS_MIN && !EMPTY.contains(word))
        .map(stem)
        .collect()
}

/// The state that question triggers are matched against: the answers, the design and the latest simulation result.
struct Answered<'t> {
    last: Vec<Sentence<'t>>,
    all: Vec<Sentence<'t>>,
    design: Option<toml::Table>,
    run: Option<Shown>,
}

impl<'t> Answered<'t> {
    fn of(transcript: &'t Transcript) -> Self {
        let last = transcript.events().rev().find_map(|event| match event {
            Event::Said { text } => Some(text.as_str()),
            _ => None,
        });
        let answers = transcript.answers();
        let trials = transcript.trials();
        let fell = trials
            .last()
            .map(|claims| claims.iter().any(|one| !one.held));
        Self {
            last: sentences(last.unwrap_or_default()),
            all: answers.iter().flat_map(|one| sentences(one.text)).collect(),
            design: transcript.design().and_then(|text| text.parse().ok()),
            run: fell.map(|fell| match (fell, trials.len()) {
                (true, _) => Shown::Fell,
                (false, 1) => Shown::Held,
                (false, _) => Shown::Mended,
            }),
        }
    }

    fn calls_for(&self, when: &Trigger) -> bool {
        let claims = |phrase: &String| self.last.iter().any(|one| one.claims(phrase));
        let says = |phrase: &String| self.last.iter().any(|one| one.says(phrase));
        let ever = |phrase: &String| self.all.iter().any(|one| one.says(phrase));
        (when.says.is_empty() || when.says.iter().any(claims))
            && !when.lacks.iter().any(says)
            && !when.never.iter().any(ever)
            && when.run.is_none_or(|shown| self.run == Some(shown))
            && when
                .design
                .iter()
                .all(|(path, value)| self.has(path, value))
    }

    /// Returns whether the design's field at a dotted `path`, such as `read.replicas`, equals `value`.
    fn has(&self, path: &str, value: &toml::Value) -> bool {
        let mut names = path.split('.');
        let first = names.next().unwrap_or_default();
        let field = self.design.as_ref().and_then(|design| design.get(first));
        let field = names.fold(field, |field, name| field?.get(name));
        field.is_some_and(|field| match (field.as_str(), value.as_str()) {
            (Some(one), Some(other)) => normal(one) == normal(other),
            _ => field == value,
        })
    }
}
