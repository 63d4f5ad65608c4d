//! Tests that the scoring rules rank a strong candidate above a weak one in each scenario, and that every score cites a
//! quote. The transcripts were written for these tests.

use std::collections::BTreeMap;

use kvorum_lessons::exercise;
use kvorum_lessons::has_place;
use kvorum_lessons::interview::design::Design;
use kvorum_lessons::interview::phase::{Length, Level, Phase};
use kvorum_lessons::interview::rubric::rubric;
use kvorum_lessons::interview::scenario::{self, Scenario};
use kvorum_lessons::interview::session::{Session, Step};
use kvorum_lessons::interview::talk::{self, shared};
use kvorum_lessons::interview::transcript::{Claimed, Entry, Event};
use kvorum_lessons::interview::trial::run;
use kvorum_lessons::interview::verdict::{own_limit, propose, verdict};

/// A candidate's answers, keyed by phase name.
type Script = BTreeMap<String, Vec<String>>;

fn read(scenario: &str, who: &str) -> Script {
    let root = env!("CARGO_MANIFEST_DIR");
    let path = format!("{root}/10-mock-interview/interview/{scenario}/transcripts/{who}.toml");
    toml::from_str(&std::fs::read_to_string(&path).expect(&path)).unwrap()
}

/// Runs an interview with scripted answers. Each question gets the phase's next answer, regardless of what was asked.
/// Unused answers are given at the end of the phase.
fn play(
    scenario: &'static Scenario,
    who: &str,
    design: &str,
    strike: fn(&'static Scenario, &Design) -> Event,
) -> Session {
    let mut script = read(&scenario.id, who);
    let began = Event::Began {
        scenario: scenario.id.clone(),
        level: Level::Senior,
        length: Length::Minutes45,
    };
    let entry = Entry {
        at_ms: 0,
        event: began,
    };
    let mut session = Session::of(vec![entry]).unwrap();
    let sample = scenario
        .designs
        .iter()
        .find(|one| one.id == design)
        .unwrap();
    for at_ms in 0.. {
        let step = session.step(at_ms);
        let phase = session.transcript.phase().unwrap_or(Phase::Requirements);
        let said = script.entry(phase.name().to_owned()).or_default();
        let mut note = |event| {
            session.note(at_ms, event);
        };
        match step {
            Step::Begin(phase) => {
                if !said.is_empty() {
                    let text = std::mem::take(said).join("\n");
                    note(Event::Said { text });
                }
                note(Event::Phase { phase });
            }
            Step::Ask(_) if said.is_empty() => note(Event::Passed),
            Step::Ask(say) => {
                note(Event::Asked { say });
                let text = said.remove(0);
                note(Event::Said { text });
            }
            Step::Design => note(Event::Designed {
                text: sample.text.to_owned(),
            }),
            Step::Mend => note(Event::Kept),
            Step::Run => note(strike(scenario, &Design::read(sample.text).unwrap())),
            Step::Mark(_) | Step::OwnLimit | Step::Over => break,
        }
    }
    assert!(script.values().all(Vec::is_empty), "not said: {script:#?}");
    session
}

/// Runs the design under the scenario's faults and returns the resulting transcript event.
fn faults(scenario: &'static Scenario, design: &Design) -> Event {
    let trial = run(scenario, design, &mut |_| {});
    let claims = trial.claims.iter().map(|outcome| Claimed {
        claim: outcome.claim.to_string(),
        held: outcome.held,
        why: outcome.why.clone(),
        script: outcome.script.clone(),
        instead: outcome.would_hold.clone(),
    });
    Event::Tried {
        claims: claims.collect(),
        changes: Vec::new(),
    }
}

/// Returns the proposed score for each dimension, and asserts that each score quotes the candidate or the design.
fn marks(session: &Session) -> Vec<(&'static str, u8)> {
    let proposals = propose(session);
    let transcript = &session.transcript;
    let is_said = |quote: &str| {
        let answers = transcript.answers();
        let design = transcript.design().unwrap_or_default();
        answers.iter().any(|answer| answer.text.contains(quote)) || design.contains(quote)
    };
    for one in &proposals {
        println!("  {} {}", one.dimension, one.mark);
        let grounds = one.grounds.iter().map(|one| (&one.what, &one.quote));
        let slips = one.slips.iter().map(|(slip, quote)| (&slip.what, quote));
        let quoted: Vec<_> = grounds.chain(slips).collect();
        assert!(!quoted.is_empty(), "{one:#?}");
        for (what, quote) in quoted {
            println!("      {what}: {quote}");
            assert!(is_said(quote), "{quote}");
        }
    }
    let marks = proposals.iter().map(|one| (one.dimension, one.mark));
    marks.collect()
}

/// Set `SCENARIO=cart` to test a single scenario.
#[test]
fn the_rules_tell_a_strong_candidate_from_a_weak_one() {
    let wanted = std::env::var("SCENARIO").ok();
    let is_wanted = |one: &&Scenario| wanted.as_ref().is_none_or(|wanted| *wanted == one.id);
    for scenario in scenario::all().iter().filter(is_wanted) {
        let sound = scenario.designs.iter().find(|one| one.falls.is_empty());
        let fallen = scenario.designs.iter().find(|one| !one.falls.is_empty());
        let mut places = Vec::new();
        for (who, design) in [("strong", sound), ("weak", fallen)] {
            let session = play(scenario, who, &design.unwrap().id, faults);
            println!("{} {who}", scenario.id);
            let marks = marks(&session);
            let limit = own_limit(&session);
            let given = verdict(&session, &marks, limit.is_some()).unwrap();
            println!("  {given}, limit {limit:?}\n");
            places.push(rubric().place(given).unwrap());
        }
        assert!(places[0] + 2 <= places[1], "{}: {places:?}", scenario.id);
    }
}

#[test]
fn a_better_candidate_has_better_marks() {
    let cart = scenario::find("cart").unwrap();
    let sums = ["weak", "middling", "good", "strong"].map(|who| {
        println!("{who}");
        let session = play(cart, who, "set", |_, _| Event::Kept);
        marks(&session)
            .into_iter()
            .map(|(_, mark)| mark)
            .sum::<u8>()
    });
    assert!(sums.is_sorted_by(|one, next| one < next), "{sums:?}");
}

#[test]
fn a_talk_names_only_what_there_is() {
    for dimension in &rubric().dimensions {
        let mut places = shared().practise.iter();
        let place = places.find(|place| place.dimension == dimension.id);
        let place = place.expect(&dimension.name);
        assert!(has_place(&place.read), "{}", place.read);
        assert!(exercise::find(&place.exercise).is_some(), "{place:?}");
    }
    for scenario in scenario::all() {
        let talk = talk::of(scenario);
        for evidence in talk.evidence.iter().chain(&shared().evidence) {
            let is_known = rubric().dimension(&evidence.dimension).is_some();
            assert!(
                is_known || evidence.dimension == "own-limit",
                "{evidence:?}"
            );
            assert!((2..=4).contains(&evidence.level) && !evidence.any.is_empty());
        }
        let edges = talk.evidence.iter().filter(|one| one.level == 3);
        assert!(
            edges.count() >= 2,
            "{}: a mechanism and its edge",
            scenario.id
        );
        let mut asked: Vec<&str> = talk.asks.iter().map(|ask| ask.say.as_str()).collect();
        asked.extend(shared().asks.iter().map(|ask| ask.say.as_str()));
        asked.sort_unstable();
        assert!(
            asked.is_sorted_by(|one, next| one < next),
            "asked twice: {asked:#?}"
        );
    }
}
