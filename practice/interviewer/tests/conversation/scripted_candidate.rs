//! Plays a candidate through a real interview.

use std::collections::{BTreeMap, VecDeque};

use kvorum_interviewer::phase::{Length, Level, Phase};
use kvorum_interviewer::session::{Session, Step};
use kvorum_interviewer::transcript::{Entry, Event};
use serde_json::{Value, json};

/// The most steps of an interview.
const STEPS_MAX: usize = 300;

/// A question about the design, or a prediction.
#[derive(Clone, Debug)]
pub(crate) struct KeyedQuestion {
    pub(crate) id: String,
    pub(crate) text: String,
    pub(crate) options: Vec<String>,
    pub(crate) right: Vec<usize>,
    pub(crate) rate: Option<f64>,
    pub(crate) why: String,
}

impl KeyedQuestion {
    fn from_board(board: &Value) -> Self {
        let text = |it: &Value| it.as_str().unwrap().to_owned();
        let [options, given] = ["options", "given"].map(|it| board[it].as_array().unwrap());
        Self {
            id: text(&board["id"]),
            text: Vec::from_iter([&board["question"]].into_iter().chain(given).map(text))
                .join("\n"),
            options: options.iter().map(|it| text(&it["text"])).collect(),
            right: (0..options.len())
                .filter(|&it| options[it]["is_right"] == true)
                .collect(),
            rate: board["rate"].as_f64(),
            why: text(&board["why"]),
        }
    }
}

/// Returns the index of an option and any rate, or `None` to skip the question.
pub(crate) type AnswerChooser<'a> =
    Box<dyn FnMut(&KeyedQuestion) -> Option<(usize, Option<f64>)> + 'a>;

pub(crate) struct ScriptedCandidate<'a> {
    pub(crate) session: Session,
    /// The first design, and then its revisions.
    pub(crate) designs: VecDeque<String>,

    pub(crate) asks_for_fixes: bool,
    pub(crate) estimates: BTreeMap<String, String>,
    /// What to say in each phase, before falling back on filler.
    pub(crate) lines: BTreeMap<Phase, VecDeque<String>>,
    pub(crate) choose: AnswerChooser<'a>,
    pub(crate) asked: Vec<KeyedQuestion>,
}

impl ScriptedCandidate<'_> {
    /// Begins an interview with a candidate who knows every answer. `at_ms` shuffles the questions.
    pub(crate) fn begin(
        scenario: &str,
        level: Level,
        length: Length,
        design: &str,
        at_ms: i64,
    ) -> Self {
        let event = Event::Began {
            scenario: scenario.to_owned(),
            level,
            length,
        };
        let mut session = Session::from_entries(vec![Entry { at_ms, event }]).unwrap();
        let mut designs = VecDeque::from([design.to_owned()]);
        session.advance(0);
        if session.starts_with_design() {
            session
                .submit_design(0, designs.pop_front().as_deref())
                .unwrap();
        }
        Self {
            session,
            designs,

            asks_for_fixes: false,
            estimates: BTreeMap::new(),
            lines: BTreeMap::new(),
            choose: Box::new(|it| Some((it.right[0], it.rate))),
            asked: Vec::new(),
        }
    }

    /// Reads the latest questions and their keys from the journal.
    pub(crate) fn posed(&self) -> Vec<KeyedQuestion> {
        let mut events = self.session.transcript.events();
        let last = events.rfind(|it| {
            matches!(
                it,
                Event::Posed { .. }
                    | Event::Predicted { .. }
                    | Event::BoardQuestion { .. }
                    | Event::NoBoardQuestion
                    | Event::BoardAnswered { .. }
            )
        });
        match last {
            Some(Event::Posed { predictions }) => {
                Vec::from_iter(predictions.iter().cloned().map(|it| KeyedQuestion {
                    id: it.open.id,
                    text: it.open.question,
                    options: it.open.options,
                    right: vec![it.actual],
                    rate: None,
                    why: it.why,
                }))
            }
            Some(Event::BoardQuestion { question }) => {
                vec![KeyedQuestion::from_board(&json!(question))]
            }
            _ => Vec::new(),
        }
    }

    pub(crate) fn say(&mut self, text: &str) {
        self.session.say(0, text).unwrap();
        self.session.advance(0);
    }

    fn reply_to(&mut self, question: &str, turn: usize) -> String {
        if let Some(keyed) = self
            .posed()
            .pop()
            .filter(|it| question.starts_with(&it.text))
        {
            let answer = (self.choose)(&keyed);
            self.asked.push(keyed);
            return answer.map_or_else(String::new, |(choice, rate)| {
                let rate = rate.map_or_else(String::new, |it| format!(" {it:.0}"));
                format!(
                    "{}{rate} because of how it is drawn",
                    char::from(b'A' + choice as u8)
                )
            });
        }
        if question.ends_with("Is that right?") {
            return "Yes.".to_owned();
        }
        let lines = self
            .lines
            .get_mut(&self.session.transcript.phase().unwrap());
        lines.and_then(VecDeque::pop_front).unwrap_or_else(|| {
            [
                "Yes, the replicas handle that write.",
                "Yes, the store handles that read.",
            ][turn % 2]
                .to_owned()
        })
    }

    /// Plays until `stops` accepts a step, or the questions are over.
    pub(crate) fn play_until(&mut self, stops: impl Fn(&Step) -> bool) {
        self.play_while(|it| !stops(&it.step(0)));
    }

    pub(crate) fn play_while(&mut self, goes_on: impl Fn(&Session) -> bool) {
        for turn in 0..STEPS_MAX {
            match self.session.step(0) {
                _ if !goes_on(&self.session) => return,
                Step::Ask(_) if self.session.wants_estimates() => {
                    self.session.estimate(0, &self.estimates).unwrap()
                }
                Step::Ask(question) => {
                    let reply = self.reply_to(&question, turn);
                    self.say(&reply);
                }
                Step::Mend if self.session.has_untested_twist() => {
                    self.designs.clear();
                    self.session.submit_design(0, None).unwrap();
                }
                step @ (Step::Design | Step::Mend) => {
                    if step == Step::Mend && self.asks_for_fixes {
                        self.say("Can I have a hint?");
                    }
                    self.session
                        .submit_design(0, self.designs.pop_front().as_deref())
                        .unwrap();
                }
                Step::Run => {
                    let posed = self.posed();
                    let given = posed
                        .iter()
                        .filter_map(|it| Some((it.id.clone(), (self.choose)(it)?.0)));
                    self.session.predict(0, given.collect()).unwrap();
                    self.asked.extend(posed);
                    self.session.run_design(&|| 0, &mut |_| {}).unwrap();
                }
                _ => return,
            }
            self.session.advance(0);
        }
        panic!("the interview is stuck at {:?}", self.session.step(0));
    }

    pub(crate) fn play(&mut self) {
        self.play_until(|_| false);
    }
}
