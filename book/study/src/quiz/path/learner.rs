//! A simulated learner who plays the path through the study calls, as the pages do.

use kvorum::base::rng::Rng;
use kvorum_labs::Declined;
use kvorum_quiz::Circumstances;
use kvorum_quiz::bank::Body;
use kvorum_quiz::cards::save_answer;
use kvorum_quiz::challenges;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path::{Unit, UnitStep, find_question};
use kvorum_quiz::{Bank, DrawnQuestion, MemoryStudyStore};
use serde_json::{Value, json};

use crate::quiz::tests::challenge_pass;
use crate::quiz::{StudyCoach, with_request_time_zone};

/// 2026-11-28 at 06:00 UTC.
const START_MS: i64 = 1_795_845_600_000;

/// How the learner answers a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reply {
    Right,
    RightWithHint,
    DontKnow,
    Guess,
    Skip,
}

pub(super) fn coach() -> StudyCoach {
    let syllabus = kvorum_course::syllabus();
    let bank = syllabus.attach_to(Bank::embedded().unwrap());
    StudyCoach::new(bank, Vec::new())
}

pub(super) struct Learner<'c> {
    coach: &'c StudyCoach,
    pub store: MemoryStudyStore,
    pub now_ms: i64,
    rng: Rng,
}

impl<'c> Learner<'c> {
    pub(super) fn new(coach: &'c StudyCoach, seed: u64) -> Self {
        Self {
            coach,
            store: MemoryStudyStore::from_log(""),
            now_ms: START_MS,
            rng: Rng::from_seed(seed),
        }
    }

    pub(super) fn try_call(&mut self, call: &str, sent: Value) -> Result<Value, Declined> {
        self.now_ms += 5000;
        with_request_time_zone(&json!({ "utc_offset_minutes": 0 }), || {
            self.coach.call(call, &sent, &self.store, self.now_ms)
        })
    }

    pub(super) fn call(&mut self, call: &str, sent: Value) -> Value {
        self.try_call(call, sent).unwrap()
    }

    pub(super) fn wait_days(&mut self, days: i64) {
        self.now_ms += days * DAY_MS - (self.now_ms - START_MS) % DAY_MS;
    }

    pub(super) fn learned(&mut self) -> u64 {
        self.call("path", json!({}))["learned"].as_u64().unwrap()
    }

    /// Returns the unit's state, and whether it is done.
    pub(super) fn state(&mut self, unit: &Unit) -> (String, bool) {
        let row = self.call("path", json!({}))["units"][usize::from(unit.number) - 1].take();
        (
            row["state"].as_str().unwrap().into(),
            row["is_done"] == true,
        )
    }

    /// Returns a random answer that a page would accept.
    fn guess(&mut self, asked: &DrawnQuestion<'_>) -> String {
        let (view, rng) = (asked.view(), &mut self.rng);
        let count = view.options.len();
        let positions = match (view.kind, view.input) {
            ("multiple", _) => {
                let chosen = rng.between(1, (1 << count) - 1);
                Vec::from_iter((1..=count).filter(|at| chosen >> (at - 1) & 1 == 1))
            }
            (_, "choice") => vec![1 + rng.index(count)],
            (_, "order") => {
                let mut order = Vec::from_iter(1..=count);
                order.sort_by_cached_key(|_| rng.next_u64());
                order
            }
            _ => vec![1000_f64.powf(rng.unit()) as usize],
        };
        Vec::from_iter(positions.iter().map(usize::to_string)).join(" ")
    }

    /// Answers the question with this ID, and returns whether the answer was right, or `None` after a skip.
    pub(super) fn answer(&mut self, id: &str, reply: Reply) -> Option<bool> {
        let question = find_question(&self.coach.bank, id).unwrap();
        let seed = self.rng.below(1 << 32);
        let asked = DrawnQuestion::new(question, seed);
        let answer = match reply {
            Reply::Skip => return None,
            Reply::DontKnow => None,
            Reply::Guess => Some(self.guess(&asked)),
            Reply::Right | Reply::RightWithHint => Some(right_answer(&asked)),
        };
        let hints = u8::from(reply == Reply::RightWithHint);
        let sent = json!({ "id": id, "seed": seed, "answer": answer, "hints": hints });
        let mut verdict = self.call("answer", sent);
        if let (Body::Short { .. }, Reply::Right | Reply::RightWithHint) = (&question.body, reply) {
            let had = Vec::from_iter(1..=verdict["notes"].as_array().unwrap().len());
            verdict = self.call("mark", json!({ "attempt": verdict["attempt"], "had": had }));
        }
        verdict["right"].as_bool()
    }

    /// Answers until the session is over, and returns the questions' IDs. The last of `replies` repeats.
    pub(super) fn session(&mut self, mut request: Value, replies: &[Reply]) -> Vec<String> {
        let (mut ids, mut asked) = (Vec::new(), Vec::new());
        loop {
            request["asked"] = json!(asked);
            let step = self.call("next", request.clone());
            let Some(id) = step["question"]["id"].as_str() else {
                return ids;
            };
            let right = self.answer(id, replies[ids.len().min(replies.len() - 1)]);
            asked.push(json!({ "id": id, "right": right }));
            ids.push(id[..8].to_owned());
        }
    }

    pub(super) fn follow_ups(&mut self, unit: &Unit, replies: &[Reply]) -> Vec<String> {
        self.session(json!({ "mode": "unit", "unit": unit.id }), replies)
    }

    pub(super) fn review(&mut self, replies: &[Reply]) -> Vec<String> {
        self.session(json!({ "mode": "review" }), replies)
    }

    pub(super) fn pass_challenges(&mut self, unit: &Unit) {
        for id in unit.challenges() {
            self.now_ms += 5000;
            challenges::record(&self.store, &challenge_pass(id), self.now_ms).unwrap();
        }
    }

    /// Passes the unit's challenges, and answers all its questions in the same way. Only `Right` makes its card's points.
    pub(super) fn play(&mut self, unit: &Unit, reply: Reply) {
        self.pass_challenges(unit);
        for step in &unit.steps {
            if let UnitStep::Question { id } = step {
                let sent = json!({ "mode": "unit", "unit": unit.id, "question": id });
                let question = self.call("next", sent)["question"].take();
                self.answer(question["id"].as_str().unwrap(), reply);
            }
        }
        self.follow_ups(unit, &[reply]);
        let card = unit.own_card();
        let said = (1..=card.points.len()).filter(|_| reply == Reply::Right);
        let circumstances = Circumstances {
            at_ms: self.now_ms,
            ..Circumstances::default()
        };
        save_answer(&self.store, card, &said.collect(), &circumstances).unwrap();
    }

    /// Answers the unit's follow-up with the first reply, and practices its next questions with the others.
    pub(super) fn practice(&mut self, unit: &Unit, replies: &[Reply]) -> Vec<String> {
        let mut asked = self.follow_ups(unit, replies);
        let others = unit.questions.iter().filter(|id| **id != unit.follow_up);
        for (id, reply) in others.zip(&replies[1..]) {
            self.answer(id, *reply);
            asked.push(id.clone());
        }
        asked
    }
}

/// Returns an answer that the grader accepts, or the model of a short answer.
fn right_answer(asked: &DrawnQuestion<'_>) -> String {
    let (view, count) = (asked.view(), asked.options().len());
    let grade = |line: &str| asked.grade(&asked.parse(line).ok()?).ok();
    let join = |places: Vec<usize>| Vec::from_iter(places.iter().map(usize::to_string)).join(" ");
    let lines: Vec<String> = match (view.kind, view.input) {
        ("short", _) => return asked.question().interview.clone(),
        (_, "choice") => Vec::from_iter((1..1_usize << count).map(|chosen| {
            join(Vec::from_iter(
                (1..=count).filter(|at| chosen >> (at - 1) & 1 == 1),
            ))
        })),
        (_, "order") => {
            let mut order = Vec::from_iter(1..=count);
            let key = grade(&join(order.clone())).unwrap().key;
            order.sort_by_key(|at| key.find(&view.options[at - 1]));
            vec![join(order)]
        }
        (_, "number") => {
            let key = grade("7").unwrap().key;
            vec![key.split(' ').next().unwrap().to_owned(), key]
        }
        _ => vec![asked.run_prediction_script().unwrap().unwrap()],
    };
    let mut lines = lines.into_iter();
    let right = lines.find(|line| grade(line).is_some_and(|it| it.right));
    right.unwrap_or_else(|| panic!("no answer is right: {}", view.stem))
}
