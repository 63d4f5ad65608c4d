//! Tests self-grading: ticking a short answer's key points, and overriding a grade with "I had that". The progress
//! database keeps both the original grade and the learner's.

use std::collections::VecDeque;
use std::io;

use kvorum_quiz::{
    AnswerInput, Circumstances, DrawnQuestion, Line, Terminal, grade_and_save_answer,
    regrade_as_correct, save_self_assessment,
};

use super::desk::{Desk, options};

fn short<'b>(desk: &'b Desk, lesson: u8) -> DrawnQuestion<'b> {
    let question = desk
        .bank
        .lesson_questions(lesson)
        .into_iter()
        .find(|question| question.body.kind() == "short")
        .expect("the lesson has a short answer");
    DrawnQuestion::new(question, 1)
}

#[test]
fn proposed_and_self_assessed_scores_are_both_saved_and_the_latter_counts() {
    let desk = Desk::new();
    let asked = short(&desk, 1);
    let input = AnswerInput::Text("My own words, which no keyword knows.".to_owned());
    let judged =
        grade_and_save_answer(&desk.record, &asked, &input, &Circumstances::default()).unwrap();
    assert!(judged.verdict.is_proposed && !judged.verdict.right);
    let verdict = save_self_assessment(&desk.record, &asked, judged.attempt, &[1, 2]).unwrap();
    assert!(verdict.right && !verdict.is_proposed);
    let kept = desk.attempts();
    let marks: Vec<bool> = kept.iter().map(|attempt| attempt.right).collect();
    assert_eq!(marks, [false, true]);
    assert!(
        kept[1]
            .answer
            .starts_with("the data and the load fit on one "),
        "{}",
        kept[1].answer
    );
    assert_eq!(kept[0].forecast, kept[1].forecast);
    let item = asked.question().id.to_string();
    let state = *desk.record.learner().unwrap().item(&item).unwrap();
    assert_eq!(
        (state.answers, state.lapses, state.last_right),
        (1, 0, true)
    );
    assert_eq!(desk.record.count().unwrap(), 1);
    // A nonexistent key point, another question's attempt and a nonexistent attempt are all rejected.
    assert!(save_self_assessment(&desk.record, &asked, judged.attempt, &[9]).is_err());
    assert!(save_self_assessment(&desk.record, &short(&desk, 2), judged.attempt, &[1]).is_err());
    assert!(regrade_as_correct(&desk.record, 99).is_err());

    let mut lines = Vec::new();
    desk.record.export(&mut lines).unwrap();
    let other = Desk::new();
    let imported = other.record.import(&mut lines.as_slice()).unwrap();
    assert_eq!(imported.answers, 1, "a regrade is the same answer");
    assert!(
        other
            .record
            .learner()
            .unwrap()
            .item(&item)
            .unwrap()
            .last_right
    );
}

/// A simulated interactive terminal with 24 rows and scripted key presses.
struct Keys {
    keys: VecDeque<&'static str>,
    /// The number of answers to generate after `keys` runs out.
    own_answers: usize,
    screen: String,
    /// The number of lines printed since the last key press.
    lines: usize,
    most_lines: usize,
}

impl Keys {
    fn new(keys: &[&'static str]) -> Self {
        Self {
            keys: keys.iter().copied().collect(),
            own_answers: 0,
            screen: String::new(),
            lines: 0,
            most_lines: 0,
        }
    }
}

impl Keys {
    /// Generates an answer to the current question, or an empty line (Enter) if no question is open.
    fn own_answer(&mut self) -> Option<String> {
        if !self.screen.ends_with("> ") {
            return Some(String::new());
        }
        self.own_answers = self.own_answers.checked_sub(1)?;
        let asked = self.screen.rsplit("Type all ").next().unwrap_or_default();
        let count = asked.split(' ').next().and_then(|word| word.parse().ok());
        let places = 1..=count.unwrap_or(1_usize);
        let is_order = asked.lines().count() <= 2;
        let last = if is_order { places } else { 1..=1 };
        let numbers: Vec<String> = last.map(|place| place.to_string()).collect();
        Some(numbers.join(" "))
    }
}

impl Terminal for Keys {
    fn read_line(&mut self) -> io::Result<Line> {
        self.most_lines = self.most_lines.max(self.lines);
        self.lines = 0;
        let key = self.keys.pop_front().map(str::to_owned);
        let key = key.or_else(|| self.own_answer());
        Ok(key.map_or(Line::End, Line::Text))
    }

    fn write(&mut self, text: &str) -> io::Result<()> {
        self.screen.push_str(text);
        self.lines += text.matches('\n').count();
        Ok(())
    }

    fn has_keys(&self) -> bool {
        true
    }

    fn is_typed_into(&self) -> bool {
        true
    }

    fn rows(&self) -> Option<usize> {
        Some(24)
    }
}

#[test]
fn the_learner_can_override_an_incorrect_verdict() {
    let desk = Desk::new();
    // If the feedback takes two screens, the first `i` only advances to the second screen.
    let mut keys = Keys::new(&["4", "i", "i", "i", "", "q"]);
    let summary = desk.run(&mut keys, &options(Some(2), 1)).unwrap();
    let marks: Vec<bool> = desk
        .attempts()
        .iter()
        .map(|attempt| attempt.right)
        .collect();
    assert_eq!(marks, [false, true], "{}", keys.screen);
    assert!(keys.screen.contains("Both scores are saved."));
    assert_eq!((summary.answered, summary.right), (1, 1));
}

#[test]
fn a_verdict_does_not_scroll_off_a_short_terminal() {
    let desk = Desk::new();
    let mut keys = Keys {
        own_answers: 30,
        ..Keys::new(&[])
    };
    desk.run(&mut keys, &options(None, 40)).unwrap();
    let verdicts = keys.screen.matches("Not quite").count() + keys.screen.matches("Right.").count();
    assert!(verdicts > 5, "{}", keys.screen);
    let heading = keys
        .screen
        .split("Press Enter")
        .find(|part| part.contains("\nNot quite"));
    let after = heading
        .and_then(|part| part.split("\nNot quite").nth(1))
        .unwrap();
    assert!(after.lines().count() < 24, "{after}");
}
