//! Tests `kvorum interview` from the first question to the verdict, including resuming after a stop or a kill.

use crate::command;
use crate::command::Place;

/// A design with only one claim, so that simulating it is quick.
const DESIGN: &str = r#"scenario = "cart"
claims = ["no acknowledged add is lost"]
nodes = 9
zones = 3
replication = 3
conflict = "siblings"

[levels]
add = 2
page = 1
"#;

/// Returns piped input that repeats the given answers often enough to cover every possible question.
fn answers(said: &[&str]) -> String {
    let answers = said.iter().map(|say| format!("{say}\n\n"));
    answers.collect::<String>().repeat(6)
}

#[test]
fn each_level_goes_from_the_first_question_to_a_verdict() {
    let place = Place::new();
    let design = place.write("design.toml", DESIGN);
    let design = design.to_str().unwrap();
    let said = answers(&[
        "An add is never refused, so that decides. I leave out payment.",
        "28k reads and 7k writes a second at the peak: 9 nodes.",
        "A put has a version and a token.",
        "Each node knows the ring. A put is synced, then ok at two.",
        "Siblings: both are kept.",
        "A cut hits the adds.",
        "The price is a merge.",
    ]);
    for level in ["junior", "senior", "staff"] {
        let args = ["interview", "--minutes", "45", "--scenario", "cart"];
        let more = ["--level", level, "--design", design];
        let ran = place.feed(&[&args[..], &more].concat(), &said).ends_with(0);
        let ran = ran
            .says("Interviewer: ")
            .says("PASS  no acknowledged add is lost");
        ran.says("\"I leave out payment.\"").says("Verdict: ");
    }
    let ran = place.run(&["interview", "--review"]).ends_with(0);
    ran.says("Shopping cart, staff, 45 min: ").says("Failures");
    let page = place.read("interviews/cart-3/verdict.md");
    assert!(page.contains("A cut hits the adds."), "{page}");
    let kept = place.run(&["progress", "export"]).ends_with(0);
    kept.says("interview/cart/failures");
}

#[test]
fn an_interview_that_stopped_goes_on() {
    let place = Place::new();
    let args = ["interview", "--phase", "api", "--scenario", "cart"];
    let ran = place.feed(&args, "A put has a version.\n\n").ends_with(0);
    ran.says("What does the API look like")
        .says("Everything is saved.");
    let ran = place.feed(&args, "/next\n3\n").ends_with(0);
    let ran = ran
        .says("Resuming the interview")
        .says("\"A put has a version.\"");
    assert!(!ran.out.contains("What does the API look like"), "{ran:#?}");
    place.run(&args).ends_with(0).says("Everything is saved.");
    let anew = place
        .run(&["interview", "--phase", "api", "--new"])
        .ends_with(0);
    anew.says("What does the API look like");
}

#[test]
fn the_interviewer_answers_and_follows_up() {
    let place = Place::new();
    let args = ["interview", "--phase", "requirements", "--scenario", "cart"];
    let ran = place.feed(&args, "What may be lost?\n\nThen it has to scale.\n\n");
    let ran = ran.ends_with(0).says("A slightly stale cart page is fine.");
    ran.says("Interviewer: Can you put a number on that? A rough estimate is fine.");
}

#[test]
fn two_people_get_a_sheet() {
    let place = Place::new();
    let list = place.run(&["interview", "--partner"]).ends_with(0);
    list.says("--partner --scenario cart");
    let sheet = place
        .run(&["interview", "--partner", "--scenario", "cart"])
        .ends_with(0);
    let sheet = sheet.says("0 to 5  Requirements").says("41 to 45  Wrap-up");
    assert!(
        sheet.out.lines().all(|line| line.chars().count() <= 80),
        "{sheet:#?}"
    );
    assert!(!place.record().exists(), "nobody was interviewed");
}

#[test]
fn what_makes_no_sense_is_refused() {
    let place = Place::new();
    place
        .run(&["interview", "--scenario", "chart"])
        .ends_with(2)
        .complains("no scenario 'chart'; use one of: cart");
    let design = place.write("bad.toml", "scenario = \"cart\"\nnodes = \"many\"\n");
    let design = design.to_str().unwrap();
    let ran = place.run(&["interview", "--phase", "failures", "--design", design]);
    ran.ends_with(2).complains("line 2");
    let design = place.write("cart.toml", DESIGN);
    let design = design.to_str().unwrap();
    let ran = place.run(&["interview", "--scenario", "locks", "--design", design]);
    ran.ends_with(2).complains("this design is for 'cart'");
    place.run(&["interview", "--minutes", "50"]).ends_with(2);
}

#[cfg(unix)]
#[test]
fn a_killed_interview_has_every_answer() {
    use command::pty::Typist;

    let place = Place::new();
    let args = ["interview", "--phase", "estimation", "--scenario", "cart"];
    let mut typist = Typist::start(place.command(&args), 80);
    typist.sees("Let's estimate the scale.");
    typist.sees(" > ");
    typist.types("7k writes at the peak, so 9 nodes.\r\r");
    typist.sees("scores");
    let (rows, overflowed) = typist.rows();
    assert!(!overflowed, "{rows:#?}");
    typist.signals("-KILL");
    drop(typist.ends());
    let mut typist = Typist::start(place.command(&args), 80);
    typist.sees("Resuming the interview");
    typist.sees("\"7k writes at the peak, so 9 nodes.\"");
    typist.types("\u{3}");
    let (code, shown) = typist.ends();
    assert_eq!(code, Some(130), "{shown}");
    assert!(shown.contains("Everything is saved."), "{shown}");
}
