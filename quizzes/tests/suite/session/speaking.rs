//! Tests speaking practice: the choice of cards, how a spoken answer ends, and what the progress database stores.

use std::cell::Cell;
use std::collections::VecDeque;
use std::io;
use std::rc::Rc;
use std::time::Duration;

use kvorum_quiz::cards::{
    Branch, Card, CardRound, SpokenMark, cards, choose_cards, find_card, run_speaking, save_rating,
    speaking_sheet,
};
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path::{mark_unit_read, units};
use kvorum_quiz::{
    AttemptFilter, AttemptKind, Bank, Circumstances, Clock, Ending, Line, Lines, SessionOptions,
    Terminal,
};

use super::desk::Desk;

const START_MS: i64 = 1_000_000;
const MINUTE: Duration = Duration::from_secs(60);

/// A `Desk` fixture with the built-in bank.
struct Lectern {
    desk: Desk,
    bank: Bank,
    round: CardRound,
}

impl Lectern {
    fn new() -> Self {
        Self {
            desk: Desk::new(),
            bank: Bank::embedded().unwrap(),
            round: CardRound::Practice,
        }
    }

    fn chosen(&self, lesson: Option<u8>, count: usize, now_ms: i64) -> Vec<&'static Card> {
        let picks = choose_cards(&self.desk.record, &self.bank, lesson, count, now_ms).unwrap();
        picks.into_iter().map(|pick| pick.card).collect()
    }

    fn says(&self, card: &Card, said: SpokenMark, at_ms: i64) -> u32 {
        let circumstances = Circumstances {
            at_ms,
            ..Circumstances::default()
        };
        let saved = save_rating(&self.desk.record, card, said, &circumstances);
        saved.unwrap().due_days
    }
}

/// A clock that advances only while the session waits for a key.
#[derive(Clone, Default)]
struct Waited(Rc<Cell<i64>>);

impl Clock for Waited {
    fn now_ms(&self) -> i64 {
        START_MS + self.0.get()
    }
}

/// A simulated terminal that delivers each key after its given delay in seconds.
struct Speaker {
    clock: Waited,
    keys: VecDeque<(i64, Line)>,
    screen: String,
    bars: Vec<String>,
}

impl Speaker {
    fn new(keys: &[(i64, &str)]) -> Self {
        let line = |key: &str| match key {
            "^C" => Line::Interrupted,
            key => Line::Text(key.to_owned()),
        };
        Self {
            clock: Waited::default(),
            keys: keys
                .iter()
                .map(|(after, key)| (*after, line(key)))
                .collect(),
            screen: String::new(),
            bars: Vec::new(),
        }
    }

    fn speaks(&mut self, lectern: &Lectern, options: &SessionOptions<'_>) -> Ending {
        let clock = self.clock.clone();
        run_speaking(
            self,
            &clock,
            &lectern.bank,
            &lectern.desk.record,
            (lectern.round, MINUTE),
            options,
        )
        .unwrap()
    }
}

impl Terminal for Speaker {
    fn read_line(&mut self) -> io::Result<Line> {
        let next = self.keys.pop_front();
        Ok(next.map_or(Line::End, |(after, line)| {
            self.clock.0.set(self.clock.0.get() + after * 1000);
            line
        }))
    }

    fn read_key_within(&mut self, timeout: Duration) -> io::Result<Option<Line>> {
        let timeout = i64::try_from(timeout.as_millis()).unwrap();
        match self.keys.front_mut() {
            Some((after, _)) if *after * 1000 > timeout => {
                *after -= 1;
                self.clock.0.set(self.clock.0.get() + timeout);
                Ok(None)
            }
            _ => self.read_line().map(Some),
        }
    }

    fn write(&mut self, text: &str) -> io::Result<()> {
        self.screen.push_str(text);
        Ok(())
    }

    fn write_footer(&mut self, line: &str) -> io::Result<()> {
        self.bars.push(line.to_owned());
        Ok(())
    }

    fn has_keys(&self) -> bool {
        true
    }

    fn is_typed_into(&self) -> bool {
        true
    }
}

fn options(count: usize) -> SessionOptions<'static> {
    SessionOptions {
        lesson: Some(3),
        count,
        ..SessionOptions::default()
    }
}

#[test]
fn a_spoken_answer_ends_on_enter_or_timeout_and_its_score_is_saved() {
    let lectern = Lectern::new();
    let mut speaker = Speaker::new(&[(40, ""), (5, "g"), (90, "x"), (1, "h"), (2, "q"), (0, "")]);
    assert_eq!(speaker.speaks(&lectern, &options(3)), Ending::Stopped);
    let screen = &speaker.screen;
    for part in [
        "Kvorum speak: lesson 3, Replication, 3 questions",
        "Question 1 of 3  (lesson 3)",
        "You took 40 s.",
        "Which of these did you say?",
        "You made every point.",
        "Saved. This card is due in 2 days.",
        "Time is up.",
        "The points have the numbers 1 to ",
        "see lesson 3, Replication: \"",
        "Saved. This card is due tomorrow.",
        "You answered 2, and made every point in 1.",
    ] {
        assert!(screen.contains(part), "no '{part}' in {screen}");
    }
    let mut lines = screen.lines().map(|line| line.trim_start_matches("> "));
    assert!(lines.all(|line| line.chars().count() <= 80), "{screen}");
    assert!(speaker.bars.iter().any(|bar| bar.ends_with(" 20 s left")));
    assert!(speaker.bars.iter().all(|bar| bar.chars().count() < 80));
    let kept = lectern
        .desk
        .record
        .attempts(&AttemptFilter::default())
        .unwrap();
    let marks: Vec<_> = kept
        .iter()
        .map(|kept| &kept.attempt)
        .map(|one| (one.kind, one.answer.as_str(), one.right, one.hints))
        .collect();
    let mock = AttemptKind::Mock;
    assert_eq!(marks, [(mock, "good", true, 0), (mock, "hard", true, 1)]);
    assert_eq!(kept[0].attempt.elapsed_ms, 40_000);
}

#[test]
fn ctrl_c_ends_a_spoken_answer_without_saving_it() {
    let lectern = Lectern::new();
    let mut speaker = Speaker::new(&[(3, "^C")]);
    assert_eq!(speaker.speaks(&lectern, &options(2)), Ending::Interrupted);
    assert!(speaker.screen.contains("No answers scored."));
    assert_eq!(lectern.desk.record.count().unwrap(), 0);
}

#[test]
fn plain_mode_announces_the_remaining_time() {
    let lectern = Lectern::new();
    // The key arrives after the time limit, so it is read as the self-assessment instead of ending the answer.
    let mut speaker = Speaker::new(&[(90, "a")]);
    let plain = SessionOptions {
        plain: true,
        ..options(1)
    };
    assert_eq!(speaker.speaks(&lectern, &plain), Ending::Done);
    assert!(speaker.screen.contains("30 seconds left.\n"));
    assert!(speaker.screen.contains("Time is up."));
    assert!(speaker.screen.contains("Point 1: "));
    assert!(speaker.screen.contains("Missed: "));
    assert!(speaker.bars.iter().all(String::is_empty));
}

#[test]
fn with_line_buffered_input_enter_ends_a_spoken_answer() {
    let lectern = Lectern::new();
    let mut screen = Vec::new();
    let mut lines = Lines::new(&b"\nhard\n"[..], &mut screen).with_interactive_input();
    let clock = Waited::default();
    let ending = run_speaking(
        &mut lines,
        &clock,
        &lectern.bank,
        &lectern.desk.record,
        (lectern.round, MINUTE),
        &options(1),
    );
    assert_eq!(ending.unwrap(), Ending::Done);
    let screen = String::from_utf8(screen).unwrap();
    assert!(screen.contains("Then press Enter"), "{screen}");
    assert_eq!(lectern.desk.record.count().unwrap(), 1);
}

#[test]
fn cards_due_for_review_come_before_new_ones() {
    let lectern = Lectern::new();
    let first = lectern.chosen(None, 3, START_MS);
    assert!(first.iter().all(|card| card.lesson == 1), "{first:?}");
    let [good, missed, hard] = first[..] else {
        panic!("three were asked for");
    };
    assert!(
        lectern.says(good, SpokenMark::Good, START_MS)
            > lectern.says(hard, SpokenMark::Hard, START_MS)
    );
    lectern.says(missed, SpokenMark::Again, START_MS - 1);
    let soon = lectern.chosen(None, 999, START_MS + 1000);
    assert!(!soon[..9].contains(&good), "it is fresh, and comes last");
    let in_course = cards().iter().filter(|card| card.lesson <= 10);
    assert_eq!(soon.len(), in_course.count());
    let later = lectern.chosen(None, 4, START_MS + 10 * DAY_MS);
    assert_eq!(later[..3], [missed, hard, good]);
    assert!(!first.contains(&later[3]));
}

#[test]
fn cards_alternate_between_started_lessons() {
    let lectern = Lectern::new();
    for lesson in [2, 5] {
        let card = lectern.chosen(Some(lesson), 1, START_MS)[0];
        lectern.says(card, SpokenMark::Good, START_MS);
    }
    let lessons: Vec<u8> = lectern
        .chosen(None, 4, START_MS)
        .iter()
        .map(|card| card.lesson)
        .collect();
    assert_eq!(lessons, [2, 5, 2, 5]);
}

#[test]
fn piped_output_lists_questions_and_key_points_and_saves_nothing() {
    let lectern = Lectern::new();
    let sheet = speaking_sheet(
        &lectern.bank,
        &lectern.desk.record,
        lectern.round,
        &options(99),
        START_MS,
    )
    .unwrap();
    let of_it = cards().iter().filter(|card| card.lesson == 3);
    assert_eq!(sheet.matches("A strong answer:").count(), of_it.count());
    assert!(sheet.starts_with("Question 1 of "));
    assert!(!sheet.contains("Why now"));
    assert_eq!(lectern.desk.record.count().unwrap(), 0);
}

#[test]
fn a_typed_answer_stops_the_timer_and_only_its_ticks_are_saved() {
    let lectern = Lectern::new();
    let card = lectern.chosen(Some(3), 1, START_MS)[0];
    // Neither the q nor the s of a sentence is a command.
    let mut speaker = Speaker::new(&[
        (5, "q"),
        (200, "uorums secretly"),
        (1, "w"),
        (1, "9"),
        (1, "1, 3"),
    ]);
    assert_eq!(speaker.speaks(&lectern, &options(1)), Ending::Done);
    let screen = &speaker.screen;
    assert!(
        screen.contains("The whole answer") && !screen.contains("Time is up"),
        "{screen}"
    );
    let saved = lectern
        .desk
        .record
        .attempts(&AttemptFilter::default())
        .unwrap();
    let missed = card
        .points
        .iter()
        .enumerate()
        .filter(|(at, _)| ![0, 2].contains(at));
    assert_eq!(
        saved[0].attempt.missed,
        Vec::from_iter(missed.map(|it| it.1.id.clone()))
    );
    assert!(saved.len() == 1 && !format!("{saved:?}").contains("secretly"));
}

#[test]
fn the_run_through_draws_only_what_was_answered_and_dashes_a_miss() {
    let mut lectern = Lectern::new();
    lectern.round = CardRound::Interview(Branch::Dynamo);
    let mut speaker = Speaker::new(&[]);
    assert_eq!(speaker.speaks(&lectern, &options(1)), Ending::Done);
    assert!(speaker.screen.contains("no questions yet"));

    for number in [1, 15, 23] {
        mark_unit_read(&lectern.desk.record, &units()[number - 1], START_MS).unwrap();
    }
    let mut speaker = Speaker::new(&[(1, ""), (1, "g"), (1, "s"), (0, ""), (1, ""), (1, "1 2 4")]);
    assert_eq!(speaker.speaks(&lectern, &options(1)), Ending::Done);
    let (asked, board) = speaker.screen.split_once("Your answer so far").unwrap();
    let asked = Vec::from_iter(asked.split_whitespace()).join(" ");
    let places = ["scope", "node", "repair"].map(|it| asked.find(&find_card(it).unwrap().ask));
    assert!(places[0].is_some() && places.is_sorted(), "{asked}");
    let sign = |words: &str| {
        board
            .lines()
            .find(|it| it.contains(words))?
            .trim()
            .chars()
            .next()
    };
    assert_eq!(
        [sign("Read repair"), sign("Merkle"), sign("Memtable")],
        [Some('✓'), Some('?'), None],
        "{board}"
    );
    assert!(board.contains("You can say 1 of 3 answers."), "{board}");
}
