//! Runs a session of cards: those that are due, or the learner's interview so far.

use std::collections::BTreeMap;
use std::time::Duration;

use super::board::render_board;
use super::card::{CardEnd, ask_card, push_points, ticked_marks};
use super::page::describe_scope;
use super::session::{QuizSession, to_ending};
use super::{Ending, SessionOptions, Terminal};
use crate::bank::Bank;
use crate::cards::{Branch, CardPick, choose_cards, chosen_branch, find_card, finish_run_through};
use crate::clock::Clock;
use crate::error::QuizError;
use crate::lesson::reading_reference;
use crate::path::PathProgress;
use crate::record::Record;
use crate::screen_text::{ScreenText, count_with_noun, printable_path};

const NOTHING_YET: &str =
    "Your interview so far has no questions yet. It gets its first one when you finish unit 1.";

/// The cards that a session asks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CardRound {
    /// The options' number of cards, starting with those that are due.
    Practice,
    /// The run-through of this branch.
    Interview(Branch),
    /// The cards with these names, which end a coding round.
    FollowUps(&'static [String]),
}

fn choose(
    bank: &Bank,
    record: &Record,
    round: CardRound,
    options: &SessionOptions<'_>,
    now_ms: i64,
) -> Result<Vec<CardPick>, QuizError> {
    let cards = match round {
        CardRound::Practice => {
            return Ok(choose_cards(
                record,
                bank,
                options.lesson,
                options.count,
                now_ms,
            )?);
        }
        CardRound::Interview(branch) => {
            PathProgress::load(record, bank, now_ms)?
                .run_through(branch)
                .cards
        }
        CardRound::FollowUps(names) => names.iter().filter_map(|name| find_card(name)).collect(),
    };
    let picks = cards.into_iter().map(|card| CardPick {
        card,
        reason: String::new(),
    });
    Ok(picks.collect())
}

/// Runs a session in which the learner has `span` for each answer.
///
/// # Errors
/// Returns [`QuizError`] if the session can't continue. All answers given before the error have been saved.
pub fn run_speaking(
    terminal: &mut dyn Terminal,
    clock: &dyn Clock,
    bank: &Bank,
    record: &Record,
    (round, span): (CardRound, Duration),
    options: &SessionOptions<'_>,
) -> Result<Ending, QuizError> {
    let picks = choose(bank, record, round, options, clock.now_ms())?;
    let mut session = QuizSession::new(terminal, clock, record, options);
    let count = count_with_noun(picks.len(), "question");
    let (branch, title) = match round {
        CardRound::Interview(_) if picks.is_empty() => {
            return session.print_wrapped(NOTHING_YET).map(|()| Ending::Done);
        }
        CardRound::Interview(branch) => {
            (branch, format!("Your interview so far: {}", branch.title()))
        }
        CardRound::FollowUps(_) => (chosen_branch(record)?, "The follow-ups".to_owned()),
        CardRound::Practice => {
            let title = format!("Kvorum speak: {}", describe_scope(options.lesson));
            (chosen_branch(record)?, title)
        }
    };
    let mut text = session.new_screen_text();
    text.push_heading(&format!("{title}, {count}"));
    text.push_paragraphs(&format!(
        "Answer each question as you would in an interview, and then tick the points that you made. Your ticks are \
         saved at once in {}, but your words aren't.",
        printable_path(record.path())
    ));
    session.write(text)?;
    let (mut marks, mut answered, mut complete) = (BTreeMap::new(), 0, 0);
    let mut ask_all = || {
        for (number, pick) in (1..).zip(&picks) {
            let mut text = session.new_screen_text();
            render_heading(&mut text, pick, number, picks.len());
            if !pick.reason.is_empty() {
                text.push_paragraphs(&format!("Why now: {}.", pick.reason));
            }
            text.push_optional_blank_line();
            session.write(text)?;
            if let CardEnd::Answered(said) = ask_card(&mut session, pick.card, branch, span)? {
                marks.extend(ticked_marks(pick.card, &said));
                answered += 1;
                complete += usize::from(said.len() == pick.card.points.len());
            }
        }
        Ok(())
    };
    let ending = to_ending(ask_all())?;
    let mut text = session.new_screen_text();
    let is_interview = matches!(round, CardRound::Interview(_));
    if is_interview && !marks.is_empty() {
        render_board(&mut text, branch, &marks);
    }
    if is_interview && ending == Ending::Done {
        finish_run_through(record, clock.now_ms())?;
    }
    text.push_raw("\n").push_heading(&match answered {
        0 => "No answers scored.".to_owned(),
        _ => format!("You answered {answered}, and made every point in {complete}."),
    });
    let figure = PathProgress::load(record, bank, clock.now_ms())?.figure(record, bank)?;
    if figure.answers > 0 {
        text.push_paragraphs(&format!("{}.", figure.can_say_line()));
    }
    session.write(text)?;
    Ok(ending)
}

/// Renders a session's cards with their points, for piped output. Nothing is saved.
///
/// # Errors
/// Returns [`QuizError::Record`] if the progress database can't be read.
pub fn speaking_sheet(
    bank: &Bank,
    record: &Record,
    round: CardRound,
    options: &SessionOptions<'_>,
    now_ms: i64,
) -> Result<String, QuizError> {
    let mut text = options.new_screen_text(options.width);
    let picks = choose(bank, record, round, options, now_ms)?;
    if picks.is_empty() && round != CardRound::Practice {
        text.push_paragraphs(NOTHING_YET);
    }
    for (number, pick) in (1..).zip(&picks) {
        let card = pick.card;
        render_heading(&mut text, pick, number, picks.len());
        text.push_optional_blank_line().push_paragraphs(&card.ask);
        push_points(&mut text, "A strong answer:", card);
        text.push_labeled("Read more", &reading_reference(card.lesson, &card.anchor));
    }
    Ok(text.into_text().trim_start().to_owned())
}

fn render_heading(text: &mut ScreenText, pick: &CardPick, number: usize, of: usize) {
    let lesson = pick.card.lesson;
    text.push_raw("\n");
    text.push_heading(&match text.is_for_screen_reader() {
        // The path doesn't show the staff chapter, which also holds some of the coding rounds' cards.
        _ if lesson == crate::STAFF_CHAPTER => format!("Question {number} of {of}"),
        true => format!("Question {number} of {of}. Lesson {lesson}."),
        false => format!("Question {number} of {of}  (lesson {lesson})"),
    });
}
