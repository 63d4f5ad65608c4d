//! Checks the options of each challenge, and the questions that follow them.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum_challenges::{ChallengeReply, DesignChallenge};
use kvorum_design::part_table;
use kvorum_quiz::challenges::{ChallengeAttempt, course_order, record};
use serde_json::json;

use crate::{
    BRIEFLY, COURSE_FILE, Learner, cases, converse, fully, missed, passes, sample, stage,
    thoroughly,
};

/// One way through a challenge's options and their follow-ups.
struct Route {
    picks: Vec<String>,
    end: ChallengeReply,
}

/// Returns every route from an open question. A number and the full text must pick the same choice.
fn routes(challenge: &DesignChallenge, asked: &ChallengeReply) -> Vec<Route> {
    let mut all = Vec::new();
    for (number, choice) in (1..).zip(&asked.choices) {
        let pick = |words: &str| challenge.reply(&asked.edit.text, words, asked.pending.as_ref());
        let end = pick(choice);
        assert_eq!(json!(end), json!(pick(&format!("{number}"))));
        let mut own = match end.is_ready || end.counts_as_hint {
            true => vec![Route {
                picks: Vec::new(),
                end,
            }],
            false => routes(challenge, &end),
        };
        own.iter_mut()
            .for_each(|it| it.picks.insert(0, choice.clone()));
        all.extend(own);
    }
    all
}

/// Returns the reason that the course gives against a route's last pick, if it does.
fn written_reason(id: &str, route: &Route) -> Option<String> {
    static COURSE: LazyLock<toml::Table> = LazyLock::new(|| toml::from_str(COURSE_FILE).unwrap());
    let (mut question, mut reason) = (&COURSE["questions"][id], None);
    for pick in &route.picks {
        let mut choices = question["choices"].as_array().unwrap().iter();
        let choice = choices.find(|it| it.get("text").unwrap_or(it).as_str() == Some(pick))?;
        reason = choice.get("reason").and_then(|it| it.as_str());
        if let Some(next) = choice.get("then").or(question.get("then")) {
            question = &COURSE["questions"][next.as_str().unwrap()];
        }
    }
    reason.map(str::to_owned)
}

#[test]
fn exactly_the_right_options_pass_and_each_wrong_one_has_its_reason() {
    const RIGHT_PAIRS: [(&str, [&str; 2]); 3] = [
        ("stale-read", ["W = 2", "R = 2"]),
        ("accept-writes", ["W = 1", "R = 1"]),
        ("accept-writes", ["W = 1", "R = 2"]),
    ];
    let mut flaws = Vec::new();
    for outline in course_order() {
        let (id, challenge) = (&*outline.id, Learner::default().open(&outline.id));
        let all = routes(&challenge, &converse(&challenge, [""]));
        for route @ Route { picks, end } in &all {
            let reason = written_reason(id, route);
            let is_right = match &picks[picks.len().saturating_sub(2)..] {
                [w, r] if r.starts_with("R = ") => RIGHT_PAIRS.contains(&(id, [&**w, &**r])),
                _ => reason.is_none(),
            };
            let passes = end.is_ready && passes(&challenge, &end.edit.text, &thoroughly());
            let is_explained = reason.is_none_or(|it| end.edit.message.ends_with(&it));
            // After a wrong pick, the learner gets the options again.
            if [passes, !end.counts_as_hint, end.choices.is_empty()] != [is_right; 3]
                || !is_explained
            {
                flaws.push(format!("{id}: {picks:?}: {passes}: {}", end.edit.message));
            }
        }
        let model = challenge.solution();
        assert!(all.iter().any(|it| it.end.edit.text == model), "{id}");
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn an_option_builds_the_same_store_after_any_two_wrong_picks() {
    for outline in sample(course_order(), 2) {
        let (id, fresh) = (&outline.id, Learner::default().open(&outline.id));
        let first = routes(&fresh, &converse(&fresh, [""]));
        let wrong = Vec::from_iter(first.iter().filter(|it| it.end.counts_as_hint));
        for (one, other) in wrong.iter().flat_map(|a| wrong.iter().map(move |b| (a, b))) {
            let (learner, mut text) = (Learner::default(), fresh.opening().text);
            for end in [&one.end, &other.end].into_iter().filter(|it| it.is_ready) {
                text.clone_from(&end.edit.text);
                let attempt = ChallengeAttempt {
                    id: id.clone(),
                    lesson: outline.lesson,
                    summary: text.clone(),
                    ..ChallengeAttempt::default()
                };
                record(&learner.store, &attempt, 0).unwrap();
            }
            let challenge = learner.open(id);
            for (own, usual) in routes(&challenge, &challenge.reply(&text, "", None))
                .iter()
                .zip(&first)
            {
                let expected = if usual.end.is_ready {
                    &usual.end.edit.text
                } else {
                    &text
                };
                assert_eq!(&own.end.edit.text, expected, "{id}: {:?}", own.picks);
                assert_eq!(own.end.counts_as_hint, usual.end.counts_as_hint);
            }
        }
    }
}

#[test]
fn neither_length_nor_position_gives_an_option_away() {
    let (mut longest, mut positions) = (Vec::new(), [0; 5]);
    for outline in course_order() {
        let (id, challenge) = (&outline.id, Learner::default().open(&outline.id));
        let mut asked = converse(&challenge, [""]);
        assert_eq!(
            asked.choices,
            converse(&challenge, [&*stage(id).say]).choices
        );
        if id == "lost-write" {
            asked = converse(&challenge, ["", "W = 2"]);
        } else if !asked.edit.rows.is_empty() {
            continue;
        }
        let mut right = routes(&challenge, &asked);
        right.retain(|it| !it.end.counts_as_hint);
        let is_right = |choice: &&String| right.iter().any(|it| it.picks[0] == **choice);
        let choices = &asked.choices;
        assert!(
            choices.len() == 5 && choices.iter().filter(is_right).count() <= 2,
            "{id}"
        );
        let most = choices.iter().map(String::len).max();
        if choices
            .iter()
            .filter(is_right)
            .any(|it| Some(it.len()) == most)
        {
            longest.push(id);
        }
        for (count, choice) in positions.iter_mut().zip(choices) {
            *count += usize::from(is_right(&choice));
        }
    }
    assert!(longest.len() <= 8, "{longest:?}");
    assert!(
        positions.iter().all(|it| (4..=9).contains(it)),
        "{positions:?}"
    );
}

#[test]
fn a_parts_name_passes_only_if_it_is_listed_with_its_reason() {
    let mut flaws = Vec::new();
    for outline in course_order() {
        let (id, challenge) = (&outline.id, Learner::default().open(&outline.id));
        let answers = stage(id).answers.iter();
        let answers = Vec::from_iter(answers.map(|it| converse(&challenge, [&*it.0]).edit.text));
        for part in &part_table().parts {
            let edit = converse(&challenge, [&*part.name]).edit;
            let is_listed = answers.contains(&edit.text)
                || cases(include_str!("../passing-parts.txt"))
                    .any(|it| it.len() == 3 && it[..2] == [id, &part.name]);
            // The search has to refute an unlisted part that the stories let through.
            let effort = if is_listed { thoroughly() } else { fully() };
            if is_listed != (edit.is_changed && passes(&challenge, &edit.text, &effort)) {
                flaws.push(format!(
                    "{id} | {} | listed: {is_listed}. {}",
                    part.name, edit.message
                ));
            }
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn an_exchange_ends_as_its_script_says() {
    let (mut flaws, mut opened) = (Vec::new(), BTreeMap::new());
    for line in include_str!("../exchanges.txt")
        .lines()
        .filter(|it| it.contains(" | "))
    {
        let [id, answers, end, said] = Vec::from_iter(line.split(" | "))[..] else {
            panic!("{line}")
        };
        let challenge = opened
            .entry(id)
            .or_insert_with(|| Learner::default().open(id));
        let reply = converse(challenge, answers.split(" > "));
        let is_passed = || missed(challenge, &reply.edit.text, &BRIEFLY).is_empty();
        let is_untouched = reply.edit.text == challenge.opening().text;
        let actual = match () {
            () if reply.wants_help.is_some() && is_untouched => "help",
            () if reply.counts_as_hint && !is_passed() => "wrong",
            () if !reply.question.is_empty() => "asks",
            () if reply.is_ready && is_passed() => "pass",
            () => "fail",
        };
        let shown = format!(
            "{} {} {}",
            reply.edit.message,
            reply.question,
            reply.choices.join("; ")
        );
        if actual != end || !shown.contains(said) {
            flaws.push(format!("{line}\n    {actual}: {shown}"));
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn no_request_for_help_changes_a_store() {
    let mut flaws = Vec::new();
    for (at, outline) in course_order().enumerate() {
        let challenge = Learner::default().open(&outline.id);
        let answer = stage(&outline.id).answers[0].0.as_str();
        let requests = [
            "hint",
            "give me a hint",
            "Any hints?",
            "any hints",
            "can I have another hint please",
            "gimme one small hint",
            "I don't know",
            "I'm stuck",
            "no idea",
            "help",
            "teach me {}",
            "explain {}",
            "define {}",
            "what's {}",
            "tell me about {}",
            "never heard of {}",
            "Help me with {}",
            "could you explain {}",
            "why would I {}?",
            "{}, but I don't understand it",
            "what is a Bloom filter?",
            "is it quorums? not sure",
        ];
        let text = challenge.opening().text;
        // Every other request comes while the challenge's choices are open.
        let pending = [None, challenge.reply(&text, "xyzzy", None).pending];
        for (request, open) in sample(requests.iter().zip(pending.iter().cycle().skip(at % 2)), at)
        {
            let words = request.replace("{}", answer.trim_start_matches("Add "));
            let reply = challenge.reply(&text, &words, open.as_ref());
            let offers_help = reply.wants_help.is_some() || !reply.choices.is_empty();
            if reply.edit.is_changed || !offers_help {
                flaws.push(format!("{}: {words}: {}", outline.id, reply.edit.message));
            }
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn a_question_applies_only_to_its_own_challenge_and_release() {
    let [first, second] = ["power-failure", "double-charge"].map(|it| Learner::default().open(it));
    let asked = converse(&first, ["xyzzy"]);
    let stored = [
        json!({ "version": 1, "challenge": "double-charge", "question": "gone" }),
        // 18a8fc54 stored these.
        json!({ "challenge": "double-charge", "question": "double-charge", "nearest": ["gossip"], "answer": "", "earlier": null, "is_prompted": true, "said": ["gosip"], "has_edits": false }),
        json!({ "challenge": "double-charge", "question": "intent", "answer": "an ID?", "earlier": { "challenge": "double-charge", "question": "double-charge" } }),
    ];
    let stored = stored.map(|it| serde_json::from_value(it).unwrap());
    for pending in stored.into_iter().chain(asked.pending) {
        let reply = second.reply(&second.opening().text, "4", Some(&pending));
        assert!(!reply.edit.is_changed && reply.choices.len() == 5);
    }
}
