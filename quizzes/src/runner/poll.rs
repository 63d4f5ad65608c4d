//! Runs a lesson's poll. The opening vote gets no feedback. After the closing vote, both votes are shown with the
//! explanation.

use super::page::{self, topic};
use super::session::{AnswerRequest, Interruption, QuizSession, ending};
use super::{LessonResult, Summary, listed};
use crate::bank::{Bank, Poll, PollSide};
use crate::error::QuizError;
use crate::lesson::LESSON_COUNT;
use crate::progress::NextStep;
use crate::screen_text::ScreenText;
use crate::vote::{PollRound, vote, voted};

pub(super) fn run(
    mut session: QuizSession<'_>,
    bank: &Bank,
    lesson: u8,
) -> Result<Summary, QuizError> {
    let Some(poll) = bank.poll(lesson) else {
        let having = (1..=LESSON_COUNT).filter(|lesson| bank.poll(*lesson).is_some());
        let having = listed(having);
        return Err(QuizError::NoPoll { lesson, having });
    };
    let opening = voted(session.record, poll, PollRound::Opening)?;
    let closing = voted(session.record, poll, PollRound::Closing)?;
    let (round, when) = match &opening {
        None => (PollRound::Opening, "before the lesson"),
        Some(_) => (PollRound::Closing, "after the lesson"),
    };
    let mut text = session.text();
    text.heading(&format!("Kvorum poll: {}, {when}", topic(Some(lesson))));
    if let (Some(before), Some(after)) = (&opening, &closing) {
        moved(&mut text, poll, before, after);
        text.say("\nHere is the closing poll again. Use q to keep your previous answer.");
    }
    session.write(text)?;

    let mut answer = None;
    let ending = ending(ask(&mut session, poll, round, &mut answer))?;
    let mut text = session.text();
    match (&opening, &answer) {
        (None, Some(answer)) => {
            // Only confirm the opening vote, without revealing whether it was correct.
            let stop = match answer.text.ends_with(['.', '!', '?']) {
                true => "",
                false => ".",
            };
            text.raw("\n")
                .say(&format!("Saved: \"{}{stop}\"", answer.text));
            text.say("Read the lesson to find out if you're right.");
        }
        (Some(before), Some(after)) => moved(&mut text, poll, before, after),
        (_, None) => {
            text.raw("\n").say(match closing {
                Some(_) => "Your closing answer is unchanged.",
                None => "You didn't answer, so nothing was saved.",
            });
        }
    }
    let is_opened = opening.is_some() || answer.is_some();
    let is_closed = closing.is_some() || opening.is_some() && answer.is_some();
    let next = next(lesson, is_opened, is_closed);
    page::next(&mut text, &next);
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

fn ask(
    session: &mut QuizSession<'_>,
    poll: &Poll,
    round: PollRound,
    answer: &mut Option<PollSide>,
) -> Result<(), Interruption> {
    let shown = round.vote(poll);
    let mut text = session.text();
    text.raw("\n").say(&shown.stem).gap();
    let sides = shown.options.each_ref().map(|side| &side.text);
    text.listed("Option", "  #  ", &sides);
    session.write(text)?;
    let shown_ms = session.clock.now_ms();
    let request = AnswerRequest {
        by_key: true,
        accepts: "1 or 2".to_owned(),
        parse: &|line: &str| match line {
            "1" | "a" | "A" => Ok(0),
            "2" | "b" | "B" => Ok(1),
            _ => Err("type 1 or 2".to_owned()),
        },
        hint: None,
    };
    if let Some((chosen, _)) = session.reply(&request)? {
        let circumstances = session.since(shown_ms);
        *answer = Some(vote(session.record, poll, round, chosen, &circumstances)?);
    }
    Ok(())
}

/// Renders the opening and closing votes, followed by the explanation.
fn moved(text: &mut ScreenText, poll: &Poll, before: &PollSide, after: &PollSide) {
    text.raw("\n");
    for (label, side) in [("Opening", before), ("Closing", after)] {
        let verdict = match side.holds {
            true => "correct",
            false => "incorrect",
        };
        text.labelled(label, &format!("you chose \"{}\" ({verdict}).", side.text));
    }
    text.labelled("Why", &poll.because);
    text.labelled("Source", &poll.source);
}

fn next(lesson: u8, is_opened: bool, is_closed: bool) -> NextStep {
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
