//! Tests the mock interview through the calls that the page makes: what is scored and by whom, what is withheld, and
//! what happens to interviews from version 0.1.0.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use kvorum_course::interview::actions::{InterviewRefusal, ModelScore};
use kvorum_course::interview::calls;
use kvorum_course::interview::journal::Journal;
use kvorum_course::interview::phase::Phase;
use kvorum_course::interview::rubric::rubric;
use kvorum_course::interview::session::Session;
use kvorum_course::interview::stored::StoredJournal;
use kvorum_course::interview::talk::shared;
use kvorum_course::interview::transcript::{Entry, Event};
use kvorum_course::interview::{facts, follow_up, model_answer, scenario};
use kvorum_course::{anchor_exists, exercise};
use kvorum_page_calls::CallGroup;
use kvorum_quiz::interview::scored_interviews;
use kvorum_quiz::interviews::logged_interviews;
use kvorum_quiz::path::find_unit;
use kvorum_quiz::{MemoryStudyStore, StudyStore};
use serde_json::{Value, json};

const CLAIMS: &str =
    "scenario = \"cart\"\nclaims = [\"no add is refused\", \"no acknowledged add is lost\"]\n";
const KEYWORDS: &str = "Quorum, idempotency key, hinted handoff, Merkle tree, invariant, out of scope, I'd switch, the cost is.";

fn sound() -> String {
    format!(
        "{CLAIMS}nodes = 9\nzones = 3\nreplication = 3\nconflict = \"orset\"\nsloppy = true\n[levels]\nadd = 2\npage = 1\n"
    )
}

/// Returns a design that loses concurrent adds.
fn lossy() -> String {
    sound().replace("orset", "lww")
}

fn right_numbers() -> Value {
    json!({ "peak_reads": "28k", "peak_writes": "7,000/s", "data": "200 GB", "stored": "600GB", "nodes": "9" })
}

/// Stores journals and scores as the page does.
#[derive(Default)]
struct InterviewPageState {
    journals: Vec<StoredJournal>,
    progress: MemoryStudyStore,
    now_ms: Cell<i64>,
    shown: Value,
}

impl InterviewPageState {
    fn begin(sent: Value) -> Self {
        let mut page = Self::default();
        page.call("begin", sent);
        page
    }

    fn try_call(&mut self, name: &str, sent: Value) -> Result<Value, InterviewRefusal> {
        let reply = calls::call(name, &sent, self.journals.clone(), &|| self.now_ms.get())?;
        if let Some(change) = reply.change {
            change.progress.save(&self.progress).unwrap();
            let stored = serde_json::to_string(&change.entries).unwrap();
            let entries: Vec<Entry> = serde_json::from_str(&stored).unwrap();
            match self
                .journals
                .iter_mut()
                .find(|journal| journal.id == change.id)
            {
                Some(journal) => journal.entries.extend(entries),
                None => self.journals.push(StoredJournal::new(change.id, entries)),
            }
        }
        if reply.body["step"].is_object() {
            self.shown = reply.body.clone();
        }
        Ok(reply.body)
    }

    fn call(&mut self, name: &str, sent: Value) -> Value {
        self.try_call(name, sent)
            .unwrap_or_else(|refusal| panic!("{name}: {refusal}"))
    }

    /// Lets a language model act on the newest interview, and returns the status of a refusal.
    fn let_model(
        &mut self,
        act: impl FnOnce(&mut Session) -> Result<(), InterviewRefusal>,
    ) -> Result<(), u16> {
        let entries = &mut self.journals.last_mut().unwrap().entries;
        let mut session = Session::from_entries(entries.clone()).unwrap();
        act(&mut session).map_err(|it| it.status)?;
        *entries = session.transcript.entries;
        Ok(())
    }

    fn refused(&mut self, name: &str, sent: Value) -> u16 {
        self.try_call(name, sent).expect_err(name).status
    }

    fn step(&self) -> Value {
        self.shown["step"].clone()
    }

    fn wait_minutes(&self, minutes: i64) {
        self.now_ms.set(self.now_ms.get() + minutes * 60_000);
    }

    /// Returns the right option for each open prediction, or a wrong one, by looking into the journal.
    fn predictions(&self, is_right: bool) -> Value {
        let events = self
            .journals
            .iter()
            .flat_map(|journal| &journal.entries)
            .map(|entry| &entry.event);
        let mut given = BTreeMap::new();
        for event in events {
            match event {
                Event::Posed { predictions } => {
                    given = BTreeMap::from_iter(predictions.iter().map(|one| {
                        (
                            one.open.id.clone(),
                            (one.actual + usize::from(!is_right)) % one.open.options.len(),
                        )
                    }))
                }
                Event::Predicted { .. } => given.clear(),
                _ => {}
            }
        }
        json!(given)
    }

    fn right_board_answer(&self) -> String {
        let mut entries = self.journals.iter().flat_map(|it| &it.entries).rev();
        let question = entries
            .find_map(|it| match &it.event {
                Event::BoardQuestion { question } => Some(json!(question)),
                _ => None,
            })
            .unwrap();
        let (letter, _) = ('A'..)
            .zip(list(&question["options"]))
            .find(|it| it.1["is_right"] == true)
            .unwrap();
        question["rate"]
            .as_f64()
            .map_or(letter.to_string(), |it| format!("{letter} {it:.0}"))
    }

    /// Takes steps as `candidate` until the step is of the given kind, and returns that step.
    fn play_until(&mut self, kind: &str, candidate: &ScriptedCandidate) -> Value {
        for _ in 0..200 {
            let step = self.step();
            let dimension = &step["review"]["dimension"];
            match step["kind"].as_str().unwrap() {
                found if found == kind => return step,
                "ask" if step["estimate"].is_object() => {
                    self.call("estimate", json!({ "values": candidate.numbers }))
                }
                "ask" if step["board"].is_object() && candidate.knows_design => {
                    self.call("say", json!({ "text": self.right_board_answer() }))
                }
                "ask" if step["confirm"] == true => self.call("say", json!({ "text": "Yes." })),
                "ask" => self.call("say", json!({ "text": candidate.says })),
                "design" => self.call("design", json!({ "text": candidate.design })),
                "run" => self.call(
                    "run",
                    json!({ "predictions": self.predictions(candidate.predicts_right) }),
                ),
                "mend" if step["twist"] == true && candidate.adapts => self.call(
                    "design",
                    json!({ "text": candidate.design.replace("nodes = 9", "nodes = 60") }),
                ),
                "mend" => self.call("design", json!({})),
                "mark" if candidate.skips.iter().any(|id| dimension == id) => {
                    self.call("next", json!({}))
                }
                "mark" => {
                    assert_eq!(
                        step["review"]["covered"],
                        Value::Null,
                        "nothing is ticked in advance"
                    );
                    let covered: Value = list(&step["review"]["points"])
                        .iter()
                        .map(|point| point["id"].clone())
                        .collect();
                    self.call(
                        "assess",
                        json!({ "dimension": dimension, "covered": covered }),
                    )
                }
                other => panic!("unexpected step {other}"),
            };
        }
        panic!("the interview never reached {kind}");
    }
}

/// A scripted candidate, who ticks every key point unless they skip the dimension.
struct ScriptedCandidate {
    says: &'static str,
    numbers: Value,
    design: String,
    predicts_right: bool,
    /// Whether the candidate answers the multiple-choice questions about the design.
    knows_design: bool,
    /// Whether the candidate adds nodes when the load grows.
    adapts: bool,
    skips: Vec<&'static str>,
}

impl ScriptedCandidate {
    fn strong() -> Self {
        Self {
            says: "Here is my answer.",
            numbers: right_numbers(),
            design: sound(),
            predicts_right: true,
            knows_design: false,
            adapts: true,
            skips: Vec::new(),
        }
    }

    fn interview(&self) -> InterviewPageState {
        let mut page = InterviewPageState::begin(json!({ "scenario": "cart", "minutes": 45 }));
        page.play_until("over", self);
        page
    }
}

fn list(value: &Value) -> &[Value] {
    value
        .as_array()
        .unwrap_or_else(|| panic!("not a list: {value}"))
}

/// Returns a dimension's score and source in the report, such as `4 self`.
fn score(page: &InterviewPageState, dimension: &str) -> String {
    let mut scores = list(&page.shown["step"]["report"]["scores"]).iter();
    let one = scores.find(|one| one["dimension"] == dimension).unwrap();
    format!(
        "{} {}",
        one["score"],
        one["source"].as_str().unwrap_or("none")
    )
}

/// Returns one section of the report's facts, as JSON text.
fn facts_about(page: &InterviewPageState, title: &str) -> String {
    let sections = list(&page.shown["step"]["report"]["outline"]["facts"]);
    let found = sections.iter().find(|it| it["title"] == title);
    found.expect(title).to_string()
}

fn questions(page: &InterviewPageState) -> Vec<&str> {
    let lines = list(&page.shown["said"])
        .iter()
        .filter(|line| line["who"] == "interviewer");
    lines.map(|line| line["text"].as_str().unwrap()).collect()
}

#[test]
fn a_required_claim_that_was_not_tested_is_not_reported_as_failed() {
    const FREE_FORM_BOX: &str = "[board]
        boxes = [{ id = 'c', kind = 'client' }, { id = 'x', kind = 'box', label = 'Proxy' }, { id = 'p', kind = 'partition' }]
        arrows = [{ from = 'c', to = 'x' }, { from = 'x', to = 'p' }]\n";
    let failures = |store: String| {
        let candidate = ScriptedCandidate {
            design: store + FREE_FORM_BOX,
            ..ScriptedCandidate::strong()
        };
        candidate.interview().step()["report"]["outline"]["sheets"][0]["unmet"].to_string()
    };
    let unmet = failures(sound());
    assert!(
        unmet.contains("couldn't be tested") && !unmet.contains("add is lost"),
        "{unmet}"
    );
    // A counterexample still counts, and the box keeps the other claims from holding.
    assert!(failures(lossy()).contains("add is lost"));
}

#[test]
fn each_level_has_its_twists_and_the_design_runs_after_each() {
    for (level, twists) in [("junior", 0), ("senior", 1), ("staff", 2)] {
        let mut page =
            InterviewPageState::begin(json!({ "scenario": "cart", "minutes": 45, "level": level }));
        page.play_until(
            "over",
            &ScriptedCandidate {
                adapts: false,
                ..ScriptedCandidate::strong()
            },
        );
        let asked = questions(&page)
            .into_iter()
            .filter(|it| it.starts_with("Now a requirement changes."));
        let runs: Vec<&Value> = list(&page.shown["said"])
            .iter()
            .filter(|it| it["who"] == "run")
            .collect();
        assert_eq!((asked.count(), runs.len()), (twists, twists + 1));
        let waived = list(&runs[0]["claims"]).iter().filter(|it| {
            it["limits"]
                .as_str()
                .is_some_and(|it| it.contains("Not covered"))
        });
        assert_eq!(
            Vec::from_iter(waived.map(|it| it["claim"].as_str().unwrap())),
            [
                "no acknowledged add is lost",
                "checkout shows every acknowledged add, even with a zone down"
            ]
        );
        let is_overloaded = |run: &&Value| {
            list(&run["claims"])
                .iter()
                .any(|it| it["load"] == true && it["status"] == "fails")
        };
        assert!(!is_overloaded(&runs[0]) && runs[1..].iter().all(is_overloaded));
        let markdown = page.step()["report"]["markdown"]
            .as_str()
            .unwrap()
            .to_owned();
        assert!(
            markdown.contains(
                "| no acknowledged add is lost | held. Not covered: One zone is destroyed along"
            ),
            "{markdown}"
        );
        assert_eq!(
            markdown.contains("| no page is refused | held |"),
            twists == 0
        );
        assert_eq!(
            markdown.contains("[failed](#counterexample-1-of-run-"),
            twists > 0
        );
    }
}

#[test]
fn ticking_every_point_gives_a_verdict_that_is_labeled_as_the_candidates_own() {
    let mut page = ScriptedCandidate {
        skips: vec!["api"],
        knows_design: true,
        ..ScriptedCandidate::strong()
    }
    .interview();
    assert_eq!(
        ["estimation", "failures", "requirements", "api"].map(|id| score(&page, id)),
        ["4 self", "4 self", "4 self", "null none"]
    );
    let report = page.step()["report"].clone();
    assert_eq!(report["verdict"], Value::Null);
    assert!(
        report["verdict_note"]
            .as_str()
            .unwrap()
            .contains("only from you. A verdict would also need scores for: API."),
        "{report}"
    );
    assert_eq!(report["study"][0]["exercise_url"], "exercises.html#1.2");
    assert_eq!(scored_interviews(&page.progress).unwrap()[0].marks.len(), 7);

    let points = &model_answer::for_phase(scenario::find("cart").unwrap(), Phase::Api).points;
    let covered: Vec<&str> = points.iter().map(|point| point.id.as_str()).collect();
    page.call(
        "assess",
        json!({ "id": "cart-1", "dimension": "api", "covered": covered }),
    );
    assert_eq!(
        page.step()["report"]["outline"]["sheets"][0]["headline"],
        "Your own verdict: strong hire, 4.0 of 4 on average"
    );
    assert_eq!(scored_interviews(&page.progress).unwrap()[0].marks.len(), 8);
    let listed = page.call("look", json!({}))["past"][0]["outcome"].to_string();
    assert!(listed.contains("hire\\\" from you"), "{listed}");
}

#[test]
fn a_failed_requirement_stands_beside_a_verdict_and_comes_back_in_review() {
    // The second design doesn't claim the requirement that it breaks.
    let unclaimed = sound()
        .replace("\"no add is refused\", ", "")
        .replace("sloppy = true", "");
    for (design, broken) in [
        (lossy(), "no acknowledged add is lost"),
        (unclaimed, "no add is refused"),
    ] {
        let mut page = ScriptedCandidate {
            design,
            ..ScriptedCandidate::strong()
        }
        .interview();
        let scores = rubric().dimensions.iter();
        let scores = Value::from_iter(scores.map(|it| json!({ "dimension": it.id, "score": 3 })));
        page.call(
            "mark",
            json!({ "id": "cart-1", "reader": "friend", "scores": scores }),
        );
        let report = page.step()["report"].clone();
        assert_eq!(report["verdict"], "hire");
        for sheet in list(&report["outline"]["sheets"]) {
            assert!(sheet["unmet"].to_string().contains(broken), "{sheet}");
        }
        let sources = logged_interviews(&page.progress).unwrap().remove(0).sources;
        assert_eq!(
            Vec::from_iter(sources.iter().map(|it| &it.label)),
            ["self-assessed", "assessed by a friend"]
        );
        let saved = page.progress.counted_attempts().unwrap();
        assert!((2..=3).contains(&list(&report["outline"]["fixes"]).len()));
        for fix in list(&report["outline"]["fixes"]) {
            let item = format!("unit/{}/assigned", fix["unit"]["id"].as_str().unwrap());
            assert!(saved.iter().any(|it| it.item == item), "{item}");
        }
    }
}

#[test]
fn the_design_chooses_the_questions_and_keywords_do_not() {
    let until_the_run = |says, design| {
        let mut page = InterviewPageState::begin(json!({ "scenario": "cart", "minutes": 45 }));
        page.play_until(
            "run",
            &ScriptedCandidate {
                says,
                design,
                skips: vec!["requirements", "api"],
                ..ScriptedCandidate::strong()
            },
        );
        page.call("end", json!({}));
        page
    };
    let (keywords, plain) = (
        until_the_run(KEYWORDS, lossy()),
        until_the_run("Here is my answer.", lossy()),
    );
    assert_eq!(questions(&keywords), questions(&plain));
    assert_eq!(
        keywords.step()["report"]["scores"],
        plain.step()["report"]["scores"]
    );
    assert_eq!(score(&keywords, "api"), "null none");
    let other = until_the_run(KEYWORDS, sound());
    let is_about_durability = |it: &&str| it.contains("go deep on durability");
    assert!(questions(&keywords).iter().any(is_about_durability));
    assert!(!questions(&other).iter().any(is_about_durability));
}

#[test]
fn estimates_are_compared_with_the_load() {
    for (numbers, fact) in [
        (right_numbers(), "Close enough: 5 of 5."),
        (
            json!({ "data": "200 PB", "nodes": "2" }),
            "higher by a factor of about 1000000.",
        ),
        (json!({ "data": " " }), "You entered no numbers"),
    ] {
        let mut page = InterviewPageState::begin(json!({ "scenario": "cart", "minutes": 45 }));
        let candidate = ScriptedCandidate {
            numbers,
            ..ScriptedCandidate::strong()
        };
        page.play_until("design", &candidate);
        page.call("end", json!({}));
        let facts = facts_about(&page, "Your estimates");
        assert!(facts.contains(fact), "{facts}");
        assert_eq!(score(&page, "estimation"), "null none");
    }

    let mut page = InterviewPageState::begin(json!({ "scenario": "cart", "phase": "estimation" }));
    page.call("say", json!({ "text": "I'd start from the peak." }));
    for values in [
        json!({ "nodes": "many" }),
        json!({ "nodes": "1e999" }),
        json!({ "nodes": "-3" }),
        json!({ "cats": "9" }),
    ] {
        assert_eq!(
            page.refused("estimate", json!({ "values": values })),
            422,
            "{values}"
        );
    }
}

#[test]
fn answers_are_withheld_until_the_candidate_has_answered() {
    let cart = scenario::find("cart").unwrap();
    let mut page =
        InterviewPageState::begin(json!({ "scenario": "cart", "phase": "requirements" }));
    assert!(!page.shown.to_string().contains(&cart.deciding));
    assert_eq!(
        page.refused(
            "assess",
            json!({ "dimension": "requirements", "covered": [] })
        ),
        409
    );
    assert_eq!(page.call("next", json!({}))["settled"], "");

    let mut page = InterviewPageState::begin(json!({ "scenario": "cart", "phase": "failures" }));
    let step = page.play_until(
        "run",
        &ScriptedCandidate {
            design: lossy(),
            ..ScriptedCandidate::strong()
        },
    );
    let fields: Vec<&String> = step["predictions"][0].as_object().unwrap().keys().collect();
    assert_eq!(fields, ["id", "options", "question"]);
    let run = |shown: &Value| {
        list(&shown["said"])
            .iter()
            .find(|line| line["who"] == "run")
            .unwrap()
            .clone()
    };
    let fix = |shown: &Value| run(shown)["overview"]["failures"][0]["fix"].clone();
    let lost = |shown: &Value| run(shown)["claims"][1].clone();
    let ran = page.call("run", json!({ "predictions": page.predictions(false) }));
    assert_eq!(
        (&lost(&ran)["status"], &lost(&ran)["cure_edits"]),
        (&json!("fails"), &Value::Null)
    );
    // Neither a clarifying question nor the clock reveals the fix.
    page.wait_minutes(20);
    let asked = page.call("ask", json!({ "text": "what is the latency target" }));
    let explained = page.call("say", json!({ "text": "Two adds overwrite each other." }));
    assert_eq!(
        fix(&explained),
        Value::Null,
        "the first try is the candidate's own"
    );
    let helped = page.call("ask", json!({ "text": "Can I have a hint?" }));
    let cure = fix(&helped).to_string();
    assert!(cure.contains("conflict"), "{cure}");
    assert!(!ran.to_string().contains(&cure) && !asked.to_string().contains(&cure));

    // The revised design passes, but the wrong predictions stand and can't be made again.
    assert_eq!(
        page.call("design", json!({ "text": sound() }))["step"]["predictions"],
        json!([])
    );
    let id = step["predictions"][0]["id"].as_str().unwrap();
    assert_eq!(
        page.refused("run", json!({ "predictions": { id: 0 } })),
        422
    );
    let rerun = page.call("run", json!({}));
    let change =
        json!({ "what": "no acknowledged add is lost", "before": "fell", "after": "held" });
    assert!(
        list(
            &list(&rerun["said"])
                .iter()
                .rfind(|it| it["who"] == "run")
                .unwrap()["changes"]
        )
        .contains(&change),
        "{rerun}"
    );
    assert_eq!(page.refused("design", json!({ "text": lossy() })), 409);
    page.play_until("over", &ScriptedCandidate::strong());
    assert!(facts_about(&page, "The runs of your design").contains("after a hint"));
    let choices = facts_about(&page, "Multiple-choice questions about the design");
    assert!(choices.contains("answer in 0 of the"), "{choices}");
}

#[test]
fn a_clarifying_question_leaves_the_question_open() {
    let mut page = InterviewPageState::begin(json!({ "minutes": 45 }));
    assert_eq!(page.shown["scenario"], "kv");
    let opening = page.step()["say"].clone();
    page.call("say", json!({ "text": "What about the zebras?" }));
    let topic = page.step()["topics"][0]["id"].clone();
    page.call("topic", json!({ "topic": topic }));
    let fact = facts::sheet(&scenario::all()[0])
        .iter()
        .find(|fact| topic == fact.id)
        .unwrap();
    assert_eq!(questions(&page).last(), Some(&fact.say.as_str()));
    assert_eq!(
        (&page.step()["say"], &page.step()["topics"]),
        (&opening, &json!([]))
    );
}

#[test]
fn the_clock_stops_for_pauses_self_assessment_and_absence() {
    let mut page = InterviewPageState::begin(json!({ "minutes": 45 }));
    page.wait_minutes(2);
    page.call("pause", json!({}));
    page.wait_minutes(10);
    assert_eq!(
        page.call("say", json!({ "text": "An answer." }))["left_ms"],
        180_000
    );
    page.wait_minutes(24 * 60);
    assert_eq!(
        page.call("look", json!({}))["interview"]["left_ms"],
        180_000
    );
    page.wait_minutes(4);
    let shown = page.call("say", json!({ "text": "A late answer." }));
    assert_eq!(
        (&shown["spent_ms"], &shown["left_ms"]),
        (&json!(360_000), &json!(240_000))
    );
    let states: Vec<&Value> = list(&shown["phases"])
        .iter()
        .map(|phase| &phase["state"])
        .collect();
    assert_eq!(
        states,
        [
            "done", "current", "ahead", "ahead", "ahead", "ahead", "ahead"
        ]
    );

    let report = page.call("end", json!({}))["step"]["report"].clone();
    assert_eq!(
        report["over_time"],
        json!([{ "phase": "Requirements", "over_ms": 60_000 }])
    );
    assert_eq!(
        (&report["ended_early"], list(&report["reviews"]).len()),
        (&json!(true), 2)
    );
    assert_eq!(page.call("look", json!({}))["interview"], Value::Null);
    assert_eq!(page.refused("next", json!({ "id": "kv-1" })), 409);

    let mut drill = InterviewPageState::begin(json!({ "phase": "api" }));
    assert_eq!(drill.call("next", json!({}))["clock_runs"], false);
}

#[test]
fn the_clock_counts_the_time_with_the_page_open_and_not_the_time_with_it_closed() {
    // The minutes since the last event, those of them with the page closed, and those that count.
    for (gap, away, spent) in [
        (22, 20, 2),
        (600, 597, 3),
        (4, 0, 4),
        (4, -9, 4),
        (20, 9999, 0),
        (50, 5, 0),
    ] {
        let mut page = InterviewPageState::begin(json!({ "minutes": 45 }));
        let question = page.step()["say"].clone();
        page.wait_minutes(gap);
        let shown = page.call("open", json!({ "away_ms": away * 60_000 }));
        assert_eq!(shown["spent_ms"], spent * 60_000, "{gap}, {away}");
        assert!(shown["clock_runs"] == true && shown["step"]["say"] == question);

        page.call("pause", json!({}));
        page.wait_minutes(5);
        assert_eq!(
            page.call("open", json!({ "away_ms": 60_000 }))["paused"],
            true
        );
    }
}

#[test]
fn a_model_must_quote_and_can_score_only_a_phase_that_is_over() {
    let mut page = InterviewPageState::begin(json!({ "scenario": "cart", "minutes": 45 }));
    let line =
        |text: &'static str| move |it: &mut Session| it.record_model_message(0, "tiny", text, true);
    assert_eq!(page.let_model(line("Why?")), Err(409));
    for question in ["Why?", "And then?"] {
        assert_eq!(
            page.call(
                "say",
                json!({ "text": "Adds must\nnever fail.", "hold": true })
            )["step"]["kind"],
            "wait"
        );
        page.let_model(line(question)).unwrap();
        assert_eq!(page.call("open", json!({}))["step"]["say"], question);
    }
    page.call("say", json!({ "text": "That is all.", "hold": true }));
    assert_eq!(page.let_model(line("A third one?")), Err(409));
    assert_eq!(
        page.call("open", json!({ "id": "cart-1" }))["step"]["kind"],
        "ask"
    );
    page.play_until(
        "design",
        &ScriptedCandidate {
            numbers: json!({ "nodes": "2" }),
            ..ScriptedCandidate::strong()
        },
    );

    let scored = |dimension: &'static str, quote: &'static str| {
        let scored = ModelScore {
            model: "tiny",
            dimension,
            score: 2,
            quote,
            reason: "<b>",
        };
        move |it: &mut Session| it.record_model_score(0, scored)
    };
    for quote in ["Adds may always fail.", "must", "", "And then?"] {
        assert_eq!(
            page.let_model(scored("requirements", quote)),
            Err(422),
            "{quote}"
        );
    }
    assert_eq!(
        page.let_model(scored("failures", "must never fail")),
        Err(409)
    );
    page.let_model(scored("requirements", "must never  fail"))
        .unwrap();
    let report = page.call("end", json!({}))["step"]["report"].clone();
    assert_eq!(
        [score(&page, "requirements"), score(&page, "estimation")],
        ["2 model", "null none"]
    );
    assert!(
        report["markdown"]
            .as_str()
            .unwrap()
            .contains("(assessed by tiny). \\<b\\>"),
        "{report}"
    );
}

/// Loads the journals that version 0.1.0 wrote.
fn released() -> InterviewPageState {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/interviews-0.1.0");
    let journals = Vec::from_iter(Journal::stored(&root).into_iter().map(|it| it.1));
    let now_ms = journals
        .iter()
        .flat_map(|journal| &journal.entries)
        .map(|entry| entry.at_ms)
        .max()
        .unwrap();
    InterviewPageState {
        journals,
        now_ms: Cell::new(now_ms),
        ..InterviewPageState::default()
    }
}

#[test]
fn interviews_from_the_first_release_open_with_truthful_labels() {
    let mut page = released();
    let before = page
        .journals
        .iter()
        .map(|journal| journal.entries.len())
        .sum::<usize>();
    let report = page.call("open", json!({ "id": "cart-1" }))["step"]["report"].clone();
    assert_eq!(
        (&report["verdict"], &report["legacy"]),
        (&json!("lean no hire"), &json!(true))
    );
    let scores = rubric().dimensions.iter().map(|one| score(&page, &one.id));
    assert_eq!(
        scores.collect::<Vec<_>>(),
        [2, 2, 3, 3, 2, 1, 2, 2].map(|score| format!("{score} keywords"))
    );
    page.call("open", json!({ "id": "locks-1" }));
    assert_eq!(score(&page, "api"), "3 keywords");
    assert_eq!(
        page.journals
            .iter()
            .map(|journal| journal.entries.len())
            .sum::<usize>(),
        before
    );

    let unfinished = page.call("open", json!({ "id": "cart-2" }));
    assert_eq!(
        unfinished["step"]["say"],
        "What does a client call, and what does each call promise?"
    );
    page.journals.retain(|journal| journal.id == "cart-2");
    page.play_until("over", &ScriptedCandidate::strong());
    assert_eq!(
        [score(&page, "estimation"), score(&page, "failures")],
        ["4 self", "4 self"]
    );
}

#[test]
fn a_torn_write_loses_no_later_entry() {
    let root = tempfile::tempdir().unwrap();
    let entries = InterviewPageState::begin(json!({ "minutes": 45 }))
        .journals
        .remove(0)
        .entries;
    let journal = Journal::create(root.path(), "kv-1").unwrap();
    journal
        .write(
            "answers.jsonl",
            &format!("{}\n{{\"at_ms\":1,\"ev", json!(entries[0])),
        )
        .unwrap();
    journal.append(&entries[1..]).unwrap();
    assert_eq!(Journal::all(root.path())[0].1.transcript.entries, entries);
}

/// Sends calls in a random order, with plausible and absurd values. Set `SEED` to replay a run, and `FULL=1` for more.
#[test]
fn no_sequence_of_calls_panics_or_gets_stuck() {
    let runs = if std::env::var_os("FULL").is_some() {
        300
    } else {
        10
    };
    let seed = std::env::var("SEED")
        .ok()
        .map(|seed| seed.parse::<u64>().unwrap());
    for seed in seed.map_or(0..runs, |seed| seed..seed + 1) {
        println!("SEED={seed}");
        let mut state = seed;
        let mut below = |bound: usize| {
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            (state >> 33) as usize % bound
        };
        let scenario = &scenario::all()[seed as usize % scenario::all().len()];
        let mut page = InterviewPageState::begin(json!({ "scenario": scenario.id, "minutes": 45 }));
        let id = page.shown["id"].clone();
        let names: Vec<&str> = CallGroup::Interview
            .calls()
            .iter()
            .map(|it| it.name)
            .filter(|name| !["begin", "end", "run"].contains(name))
            .collect();
        for _ in 0..150 {
            let mut sent = json!({
                "id": id,
                "text": (["", "An answer in words.", "How many users?", "é?\u{0}", &sound()][below(5)]),
                "dimension": rubric().dimensions[below(8)].id,
                "covered": [], "reader": "friend", "scores": [{ "dimension": "api", "score": below(6) }], "hold": below(4) == 0,
                "model": "tiny", "values": right_numbers(),
            });
            let fields: Vec<String> = sent.as_object().unwrap().keys().cloned().collect();
            sent[&fields[below(fields.len())]] =
                [json!(null), json!(-1), json!([[]]), json!(1e300)][below(4)].clone();
            page.wait_minutes([0, 0, 1, -3, 7, 90][below(6)]);
            let _ = page.try_call(names[below(names.len())], sent);
        }
        let step = page.call("open", json!({ "id": id }))["step"].clone();
        assert_ne!(step["kind"], "wait");
        assert_eq!(
            page.call("end", json!({ "id": id }))["step"]["kind"],
            "over"
        );
    }
}

#[test]
fn going_back_adds_to_an_earlier_phase_and_returns_to_the_same_step() {
    let mut page = InterviewPageState::begin(json!({ "scenario": "cart", "minutes": 45 }));
    assert_eq!(page.refused("topic", json!({ "phase": "api" })), 409);
    for _ in 0..3 {
        page.call("next", json!({}));
    }
    let question = page.step();
    page.call("topic", json!({ "phase": "estimation" }));
    page.call("estimate", json!({ "values": right_numbers() }));
    assert_eq!(page.step(), question);

    let drawing = page.play_until("design", &ScriptedCandidate::strong());
    page.call("topic", json!({ "phase": "api" }));
    page.call(
        "say",
        json!({ "text": "Each add carries an idempotency key." }),
    );
    assert_eq!(page.step(), drawing);
    // The right numbers have been shown, so there is no second try.
    page.call("topic", json!({ "phase": "estimation" }));
    assert_eq!(
        page.refused("estimate", json!({ "values": right_numbers() })),
        409
    );

    let report = page.call("end", json!({}))["step"]["report"].clone();
    let api = list(&report["reviews"])
        .iter()
        .find(|it| it["dimension"] == "api")
        .unwrap();
    assert_eq!(
        api["answers"][0]["text"],
        "Each add carries an idempotency key."
    );
    assert!(facts_about(&page, "Your estimates").contains("5 of 5"));
}

#[test]
fn every_topic_to_practice_has_a_unit_a_lesson_step_and_a_challenge() {
    let read = |text: &str| toml::from_str::<Value>(text).unwrap();
    let fixes = read(include_str!(
        "../../../../lessons/10-mock-interview/interview/fixes.toml"
    ));
    for topic in list(&fixes["topic"]) {
        assert!(anchor_exists(topic["read"].as_str().unwrap()), "{topic}");
        assert!(
            find_unit(topic["unit"].as_str().unwrap()).is_some(),
            "{topic}"
        );
        let challenges = kvorum_quiz::design_challenges::challenge_outlines();
        // No challenge practices an explanation.
        assert!(
            topic["id"].as_str().unwrap().starts_with("rubric-")
                || challenges.iter().any(|it| topic["challenge"] == it.id),
            "{topic}"
        );
    }
    for dimension in &rubric().dimensions {
        let id = format!("rubric-{}", dimension.id);
        assert!(
            list(&fixes["topic"]).iter().any(|it| it["id"] == id),
            "{id}"
        );
    }
    let choices = read(include_str!("../../../../designs/check/choices.toml"));
    for choice in list(&choices["choice"])
        .iter()
        .filter(|it| it["name"].is_string())
    {
        assert!(
            list(&fixes["topic"])
                .iter()
                .any(|it| it["id"] == choice["topic"]),
            "{choice}"
        );
    }
    let questions = read(include_str!(
        "../../../../lessons/10-mock-interview/interview/predictions.toml"
    ));
    for question in list(&questions["prediction"]) {
        let id = &question["id"];
        let covers = |topic: &Value| topic["covers"].as_array().is_some_and(|it| it.contains(id));
        assert!(
            list(&fixes["topic"])
                .iter()
                .any(|it| it["id"] == *id || covers(it)),
            "{id}"
        );
    }
}

#[test]
fn the_study_material_exists_and_no_question_is_repeated() {
    for dimension in &rubric().dimensions {
        let place = shared()
            .practise
            .iter()
            .find(|place| place.dimension == dimension.id)
            .expect(&dimension.name);
        assert!(anchor_exists(&place.read), "{}", place.read);
        assert_eq!(
            exercise::find(&place.exercise).unwrap().card.number,
            place.exercise
        );
    }
    for scenario in scenario::all() {
        let main = kvorum_course::interview::talk::for_scenario(scenario)
            .asks
            .iter()
            .chain(&shared().asks);
        let mut seen = BTreeSet::new();
        for say in main
            .map(|ask| &ask.say)
            .chain(follow_up::all(scenario).map(|one| &one.say))
        {
            assert!(seen.insert(say), "{}: asked twice: {say}", scenario.id);
        }
    }
}
