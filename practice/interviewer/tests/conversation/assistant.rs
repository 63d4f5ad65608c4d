//! Tests feedback on spoken answers: practice mode, a pasted reply, and a model that reads a long transcript.

use kvorum_interviewer::calls;
use kvorum_interviewer::stored::StoredJournal;
use kvorum_interviewer::transcript::{Entry, Event};
use serde_json::{Value, json};

const ANSWER: &str = "Get returns the value and its version, and put takes a TTL.";

/// One interview's journal, as the page keeps it.
struct PageJournal(Vec<StoredJournal>);

impl PageJournal {
    fn begin(choice: Value) -> Self {
        let change = calls::call("begin", &choice, Vec::new(), &|| 0)
            .unwrap()
            .change
            .unwrap();
        Self(vec![StoredJournal::new(change.id, change.entries)])
    }

    fn try_call(&mut self, name: &str, mut sent: Value) -> Result<Value, String> {
        sent["id"] = json!(self.0[0].id);
        let reply = calls::call(name, &sent, self.0.clone(), &|| 0).map_err(|it| it.message)?;
        self.0[0]
            .entries
            .extend(reply.change.into_iter().flat_map(|it| it.entries));
        Ok(reply.body)
    }

    fn call(&mut self, name: &str, sent: Value) -> Value {
        self.try_call(name, sent).unwrap()
    }

    fn say(&mut self, text: &str) -> Value {
        self.call("say", json!({ "text": text }))
    }

    fn end(&mut self) -> Value {
        self.call("end", json!({}))["step"]["report"].take()
    }

    fn paste(&mut self, text: &str) -> Result<Value, String> {
        self.try_call("prompt", json!({ "reply": text }))
    }

    /// Has a mock model score a dimension. Returns the requests, and the dimension's score.
    fn score(&mut self, dimension: &str, context_tokens: u32) -> (Vec<Value>, Value) {
        let mut sent =
            json!({ "model": "m", "dimension": dimension, "context_tokens": context_tokens });
        let mut requests = Vec::new();
        loop {
            let mut reply = self.call("model-turn", sent.clone());
            let Some(body) = reply["send"]["body"].as_str() else {
                assert_eq!(reply["turn"]["used"], true, "{}", reply["turn"]);
                return (requests, reply["step"]["report"]["scores"][0].take());
            };
            requests.push(serde_json::from_str(body).unwrap());
            let text = json!({ "quote": ANSWER, "reason": format!("Note {}.", requests.len()), "score": 3 });
            sent["outcome"] = json!({ "kind": "reply", "text": text.to_string() });
            sent["exchange"] = reply["send"]["exchange"].take();
        }
    }
}

fn answered_drill(phase: &str) -> PageJournal {
    let mut page = PageJournal::begin(json!({ "phase": phase }));
    page.say(ANSWER);
    page
}

fn item(dimension: &str, quote: &str) -> Value {
    json!({ "dimension": dimension, "quote": quote, "comment": "Add <b>errors</b>, ] too.", "score": 3 })
}

fn points(reply: &Value) -> Vec<&Vec<Value>> {
    reply["said"]
        .as_array()
        .unwrap()
        .iter()
        .filter_map(|it| it["strong"].as_array())
        .collect()
}

#[test]
fn only_practice_mode_follows_an_answer_with_a_strong_one() {
    for practice in [false, true] {
        let mut page = PageJournal::begin(json!({ "minutes": 45, "practice": practice }));
        assert!(points(&page.say("What is the latency target?")).is_empty());
        for count in 1..=2 {
            let reply = page.say(&format!(
                "I'd keep {count} more copies of each key, because a disk can fail."
            ));
            let shown = points(&reply);
            assert_eq!(shown.len(), if practice { count } else { 0 });
            assert!(
                shown.iter().all(|it| (2..=4).contains(&it.len())),
                "{shown:?}"
            );
        }
        assert_eq!(page.end().to_string().contains("Practice mode."), practice);
    }
}

#[test]
fn a_pasted_reply_is_read_as_people_copy_it() {
    let reply = format!(
        "{:#}",
        json!({ "scores": [item("api", ANSWER)], "practice": ["Name *timeouts*."] })
    );
    assert!(
        answered_drill("api")
            .paste(&reply)
            .unwrap_err()
            .contains("no report yet")
    );
    let prompt = answered_drill("api").call("prompt", json!({}))["text"].take();
    let draft = reply.replace(": 3", ": 1");
    for text in [
        format!("Sure! Use {{key}}.\n```json\n{reply}\n```\nGood luck {{:"),
        format!("{}\n{reply}", prompt.as_str().unwrap()),
        format!(
            "\u{feff}{}",
            reply.replace(' ', "\u{a0}").replace('\n', "\r\n")
        ),
        reply.replace("its version", "its\nversion"),
        reply.replace('"', "”"),
        reply.replace(": 3", ": \"3/4\",").replace("api", "API"),
        reply.repeat(2),
        reply.replace(": 3", ": \"3 out of 4\""),
        reply.replace(": 3", ": 3 // Solid, but no \"errors\" {yet}.\n"),
        reply.replace('"', "'"),
        reply.replace("\"scores\"", "Scores"),
        reply
            .replace('[', "\\[")
            .replace(']', "\\]")
            .replace('*', "\\*"),
        format!("> {}", reply.replace('\n', "\n> ")),
        format!("<think>{{\"scores\": []}}, or {{\"scores\": [</think>{reply}"),
        format!("<thinking>\n{draft}\n</thinking>\n{reply}"),
        format!("{draft}\n</think>\n{reply}"),
        format!("I'll fill in {{\"scores\": []}}.\n{reply}"),
        format!("{{\"feedback\": {reply}}}"),
        reply
            .replace("\"quote\"", "[cite_start]\"quote\"")
            .replace("its version", "its version[cite: 12, 14]【4†source】"),
    ] {
        let mut page = answered_drill("api");
        page.end();
        let report = page.paste(&text).expect(&text)["step"]["report"].take();
        let (score, markdown) = (&report["scores"][0], report["markdown"].as_str().unwrap());
        assert!(score["score"] == 3 && score["quote"] == ANSWER, "{text}");
        assert!(
            markdown.contains("model-labeled")
                && markdown.contains(r"Add \<b\>errors\</b\>, \] too."),
            "{markdown}"
        );
        assert!(markdown.contains(r"Name \*timeouts\*."));
    }
}

#[test]
fn a_quote_survives_typography_and_unescaped_quotation_marks() {
    let said = "The read-only calls are \"get\", \"scan\" (by prefix) and \"head\": each returns {value, version} or \"missing\"";
    let escaped = said.replace('"', "\\\"");
    for quote in [
        said.to_owned(),
        escaped.replace('-', "\u{2011}"),
        escaped.replace('-', "\\-").replace("calls", "**calls**"),
        said.replace(" \"", " “").replace('"', "”"),
    ] {
        let mut page = PageJournal::begin(json!({ "phase": "api" }));
        page.say(said);
        page.end();
        let text = format!(
            r#"{{"scores": [{{"dimension": "api", "quote": "{quote}", "comment": "Say "why", too.", "score": 3.5}}],
                "practice": ["Define "timeout" first.", "Name errors.",]}}"#
        );
        let report = page.paste(&text).expect(&text)["step"]["report"].take();
        assert_eq!(report["scores"][0]["quote"], said, "{text}");
        let markdown = report["markdown"].as_str().unwrap();
        for part in ["3.5", "Say \"why\", too.", "Define \"timeout\" first."] {
            assert!(markdown.contains(part), "{part}: {markdown}");
        }
    }
}

#[test]
fn a_malformed_reply_says_what_is_wrong() {
    let mut page = answered_drill("api");
    page.end();
    let prompt = page.call("prompt", json!({}))["text"].take();
    let reply = json!({ "scores": [item("api", ANSWER)] }).to_string();
    for (text, problem) in [
        (" \n", "is empty"),
        ("I'd give it a 4.", "no JSON block"),
        (prompt.as_str().unwrap(), "this is the prompt"),
        (&reply[..60], "cut off"),
        (&format!("{reply} Correction: {}", &reply[..60]), "cut off"),
        (&format!("<think>{reply}"), "no JSON block"),
        (&reply[..reply.len() - 2], "cut off"),
        (&reply.replace(":3", ":3::"), "invalid at: :"),
        (&(reply.replace(":3", ":4") + &reply), "two different"),
        (&reply.replace(":3", ":5"), "from 1 to 4"),
        (&reply.replace(":3", ":0.5"), "from 1 to 4"),
        (&reply.replace(":3", ":\"3/10\""), "from 1 to 4"),
        (
            &reply.replace("version", "timestamp"),
            "isn't in your answers",
        ),
        (
            &reply.replace(ANSWER, "What does the API look like"),
            "isn't in your answers",
        ),
        (&reply.replace("api", "advice"), "no such dimension"),
        (
            &json!({ "scores": vec![item("api", ANSWER); 2] }).to_string(),
            "twice",
        ),
        (r#"{"scores": 4}"#, "must be a list"),
        (&reply.repeat(1000), "too long"),
    ] {
        let message = page.paste(text).unwrap_err();
        assert!(message.contains(problem), "{problem}: {message}");
    }
}

#[test]
fn a_pasted_score_counts_as_given_and_changes_no_fact() {
    let mut page = answered_drill("estimation");
    page.call("estimate", json!({ "values": { "peak_reads": "1" } }));
    let before = page.end();
    let reply = json!({ "scores": [item("estimation", ANSWER), item("api", ANSWER)] });
    let after = page.paste(&reply.to_string()).unwrap();
    assert!(
        after["message"]
            .as_str()
            .unwrap()
            .contains("\"api\" was left out")
    );
    let (report, score) = (&after["step"]["report"], "/scores/0/score");
    assert!(before.pointer(score).unwrap().is_null() && report.pointer(score).unwrap() == 3);
    assert!(before["outline"]["facts"][0].is_object());
    assert_eq!(report["outline"]["facts"], before["outline"]["facts"]);
}

#[test]
fn a_small_model_reads_every_word_in_several_requests() {
    let mut answers = Vec::from_iter(
        (0..12).map(|it| format!("Answer {it}. {}End.", format!("{ANSWER} ").repeat(20))),
    );
    answers.extend([ANSWER.repeat(400), "键".repeat(1500)]);
    for context_tokens in [4096, 65_536] {
        let mut page = PageJournal::begin(json!({ "phase": "api" }));
        page.0[0].entries.extend(answers.iter().map(|it| Entry {
            at_ms: 0,
            event: Event::Said { text: it.clone() },
        }));
        page.end();
        let (requests, score) = page.score("api", context_tokens);
        assert_eq!(requests.len() == 1, context_tokens > 4096);
        assert_eq!(score["summary"], format!("Note {}.", requests.len()));
        let mut read = Vec::new();
        for (earlier, body) in requests.iter().enumerate() {
            let [system, user] = [0, 1].map(|at| body["messages"][at]["content"].as_str().unwrap());
            let reply_tokens = body["max_tokens"].as_u64().unwrap() as usize;
            // English has about four bytes per token.
            assert!(
                reply_tokens >= 1024
                    && (system.len() + user.len()) / 4 + reply_tokens <= context_tokens as usize
            );
            assert_eq!(user.contains(&format!("Note {earlier}.")), earlier > 0);
            let lines = user.lines().filter_map(|it| it.strip_prefix("candidate: "));
            read.extend(lines.map(|it| serde_json::from_str::<String>(it).unwrap()));
        }
        assert_eq!(read[..12], answers[..12]);
        assert_eq!(read.concat(), answers.concat());
    }
}

#[test]
fn only_a_model_that_read_the_deep_dives_scores_them() {
    let mut page = PageJournal::begin(json!({ "scenario": "cart", "phase": "deep-dive" }));
    page.say(ANSWER);
    for text in [
        "A, because the replicas overlap.",
        "B, because a zone is down.",
    ] {
        page.say(text);
    }
    assert!(page.end()["scores"][0]["score"].is_null());
    let (_, score) = page.score("deep-dives", 4096);
    assert!(
        score["quote"] == ANSWER && score.to_string().contains("Note 1."),
        "{score}"
    );
}

#[test]
fn the_context_window_must_hold_a_request_and_its_reply() {
    let window = |url: &str, tokens_max: u32, context_tokens: Value| {
        let sent = json!({ "url": url, "model": "m", "tokens_max": tokens_max, "context_tokens": context_tokens });
        calls::call("model-setup", &sent, Vec::new(), &|| 0)
            .ok()?
            .body["context_tokens"]
            .as_u64()
    };
    assert_eq!(
        window("https://models.example", 2048, Value::Null),
        Some(65_536)
    );
    for (tokens_max, typed, expected) in [
        (2048, Value::Null, Some(4096)),
        (3000, Value::Null, Some(6072)),
        (16_000, Value::Null, Some(19_072)),
        (4000, json!(8192), Some(8192)),
        (8000, json!(8192), None),
        (2048, json!(-1), None),
    ] {
        assert_eq!(window("http://localhost", tokens_max, typed), expected);
    }
}

#[test]
fn a_mistyped_model_setting_gets_a_message_with_its_range() {
    for (field, words) in [
        (
            "timeout_seconds",
            "the timeout must be a whole number of seconds from 1 to",
        ),
        (
            "tokens_max",
            "the token limit must be a whole number from 1 to",
        ),
        ("context_tokens", "the context window"),
    ] {
        for typed in [0.0, -5.0, 5000.5, 1e30] {
            let sent = json!({ "url": "http://127.0.0.1:1/v1", "model": "m", field: typed });
            let refusal = calls::call("model-setup", &sent, Vec::new(), &|| 0).unwrap_err();
            assert!(refusal.message.contains(words), "{typed}: {refusal}");
        }
    }
}
