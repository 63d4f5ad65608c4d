//! Tests `kvorum speak`: the timer, key points and self-scoring in a terminal, and the printed question list when
//! piped.

use crate::command;
use crate::command::Place;

#[test]
fn piped_output_prints_questions_and_key_points_without_waiting() {
    let place = Place::new();
    let ran = place.run(&["speak", "--lesson", "3", "--count", "2"]);
    let ran = ran.ends_with(0).says("Question 2 of 2  (lesson 3)");
    assert_eq!(ran.out.matches("A strong answer:").count(), 2, "{ran:#?}");
    assert!(!place.record().exists(), "nobody spoke");
    let plain = place.run(&["speak", "--count", "1", "--plain"]);
    plain.ends_with(0).says("Point 1: ");
}

#[test]
fn the_run_through_lists_the_cards_of_finished_units_and_raft_waits_for_its_unit() {
    let place = Place::new();
    let rehearse = |more: &[&str]| place.run(&[&["speak", "--interview"], more].concat());
    rehearse(&[]).ends_with(0).says("no questions yet");
    place.run(&["plan", "--done"]).ends_with(0);
    rehearse(&[]).ends_with(0).says("Question 1 of 1");
    rehearse(&["--mode", "raft"])
        .ends_with(2)
        .complains("finish unit 29");
    rehearse(&["--lesson", "3"]).ends_with(2);
    let progress = place.run(&["progress"]).ends_with(0);
    progress.says("You can say 0 of 1 answer");
    place.run(&["progress", "--json"]).says("\"can_say\":0");
}

#[test]
fn an_invalid_time_limit_is_rejected() {
    let place = Place::new();
    for seconds in ["2", "soon", "3h"] {
        let ran = place.run(&["speak", "--seconds", seconds]);
        ran.ends_with(2).complains("--seconds");
    }
    place.run(&["speak", "--seconds", "2 min"]).ends_with(0);
}

#[cfg(unix)]
#[test]
fn a_score_is_saved_and_the_terminal_is_restored() {
    use command::pty::Typist;

    let place = Place::new();
    let command = place.command(&["speak", "--lesson", "3", "--seconds", "5"]);
    let mut typist = Typist::start(command, 80);
    typist.sees(" s left");
    typist.types("\r");
    typist.sees("You took ");
    typist.sees("0 for none.");
    let (rows, overflowed) = typist.rows();
    assert!(!overflowed, "{rows:#?}");
    assert!(!rows.iter().any(|row| row.contains("s left")), "{rows:#?}");
    typist.types("g\r");
    typist.sees("Saved. This card is due in 2 days.");
    typist.sees("Question 2 of 5");
    typist.sees("Time is up.");
    typist.sees("0 for none.");
    typist.types("q\r");
    typist.sees("You answered 1, and made every point in 1.");
    assert_eq!(typist.is_over().0, Some(0));
    assert!(typist.is_a_shell_s());
    let kept = place.run(&["progress", "export"]).ends_with(0);
    kept.says("\"kind\":\"mock\"").says("\"answer\":\"good\"");
}
