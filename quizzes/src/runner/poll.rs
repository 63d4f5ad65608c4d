//! Runs a lesson's poll. The opening vote gets no feedback. After the closing vote, both votes are shown with the
//! explanation.

use super::page::{self, describe_scope};
use super::session::{AnswerRequest, Interruption, QuizSession, to_ending};
use super::{LessonResult, Summary, format_lesson_list};
use crate::bank::{Bank, Poll, PollSide};
use crate::error::QuizError;
use crate::lesson::STAFF_CHAPTER;
use crate::progress::NextStep;
use crate::screen_text::ScreenText;
use crate::vote::{PollRound, latest_vote, vote};

pub(super) fn run_poll(
    mut session: QuizSession<'_>,
    bank: &Bank,
    lesson: u8,
) -> Result<Summary, QuizError> {
    let Some(poll) = bank.poll(lesson) else {
        let having = (1..=STAFF_CHAPTER).filter(|lesson| bank.poll(*lesson).is_some());
        let having = format_lesson_list(having);
        return Err(QuizError::NoPoll { lesson, having });
    };
    let opening = latest_vote(session.record, poll, PollRound::Opening)?;
    let closing = latest_vote(session.record, poll, PollRound::Closing)?;
    let (round, when) = match &opening {
        None => (PollRound::Opening, "before the lesson"),
        Some(_) => (PollRound::Closing, "after the lesson"),
    };
    let mut text = session.new_screen_text();
    text.push_heading(&format!(
        "Kvorum poll: {}, {when}",
        describe_scope(Some(lesson))
    ));
    if let (Some(before), Some(after)) = (&opening, &closing) {
        render_vote_change(&mut text, poll, before, after);
        text.push_paragraphs(
            "\nHere is the closing poll again. Use q to keep your previous answer.",
        );
    }
    session.write(text)?;

    let mut answer = None;
    let ending = to_ending(ask_for_vote(&mut session, poll, round, &mut answer))?;
    let mut text = session.new_screen_text();
    match (&opening, &answer) {
        (None, Some(answer)) => {
            // Only confirm the opening vote, without revealing whether it was correct.
            let stop = match answer.text.ends_with(['.', '!', '?']) {
                true => "",
                false => ".",
            };
            text.push_raw("\n")
                .push_paragraphs(&format!("Saved: \"{}{stop}\"", answer.text));
            text.push_paragraphs("Read the lesson to find out if you're right.");
        }
        (Some(before), Some(after)) => render_vote_change(&mut text, poll, before, after),
        (_, None) => {
            text.push_raw("\n").push_paragraphs(match closing {
                Some(_) => "Your closing answer is unchanged.",
                None => "You didn't answer, so nothing was saved.",
            });
        }
    }
    let is_opened = opening.is_some() || answer.is_some();
    let is_closed = closing.is_some() || opening.is_some() && answer.is_some();
    let next = next_step_after_poll(lesson, is_opened, is_closed);
    page::render_next_step(&mut text, &next);
    session.write(text)?;

    let result = answer.map(|side| LessonResult {
        lesson,
        answered: 1,
        right: usize::from(side.holds),
    });
    Ok(Summary {
        chosen: 1,
        answered: usize::from(result.is_some()),
        right: result.map_or(0, |result| result.right),
        missed: Vec::new(),
        lessons: result.into_iter().collect(),
        ending,
        next,
    })
}

fn ask_for_vote(
    session: &mut QuizSession<'_>,
    poll: &Poll,
    round: PollRound,
    answer: &mut Option<PollSide>,
) -> Result<(), Interruption> {
    let shown = round.vote(poll);
    let mut text = session.new_screen_text();
    text.push_raw("\n")
        .push_paragraphs(&shown.stem)
        .push_optional_blank_line();
    let sides = shown.options.each_ref().map(|side| &side.text);
    text.push_list("Option", "  #  ", &sides);
    session.write(text)?;
    let shown_ms = session.clock.now_ms();
    let request = AnswerRequest {
        accepts: "1 or 2".to_owned(),
        parse: &|line: &str| match line {
            "1" | "a" | "A" => Ok(0),
            "2" | "b" | "B" => Ok(1),
            _ => Err("type 1 or 2".to_owned()),
        },
        hint: None,
    };
    if let Some((chosen, _)) = session.read_valid_answer(&request)? {
        let circumstances = session.answer_timing_since(shown_ms);
        *answer = Some(vote(session.record, poll, round, chosen, &circumstances)?);
    }
    Ok(())
}

/// Renders the opening and closing votes, followed by the explanation.
fn render_vote_change(text: &mut ScreenText, poll: &Poll, before: &PollSide, after: &PollSide) {
    text.push_raw("\n");
    for (label, side) in [("Opening", before), ("Closing", after)] {
        let verdict = match side.holds {
            true => "correct",
            false => "incorrect",
        };
        text.push_labeled(label, &format!("you chose \"{}\" ({verdict}).", side.text));
    }
    text.push_labeled("Why", &poll.because);
    text.push_labeled("Source", &poll.source);
}

fn next_step_after_poll(lesson: u8, is_opened: bool, is_closed: bool) -> NextStep {
    let (text, command) = match (is_opened, is_closed) {
        (false, _) => (
            format!("answer the poll before you read lesson {lesson}."),
            format!("kvorum quiz --poll --lesson {lesson}"),
        ),
        (true, false) => (
            format!("read lesson {lesson} (kvorum learn), then answer its closing poll."),
            format!("kvorum quiz --poll --lesson {lesson}"),
        ),
        (true, true) => (
            format!("take the quiz for lesson {lesson}."),
            format!("kvorum quiz --lesson {lesson}"),
        ),
    };
    NextStep { text, command }
}
