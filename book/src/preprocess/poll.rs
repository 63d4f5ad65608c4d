//! Renders polls. A poll is a question with two answers that the reader chooses between before reading on. Choosing an
//! answer reveals its reply and collapses the other one, without JavaScript.
//!
//! ```text
//! You add a sixth node. How many keys move?
//! - About one in six. => With a ring, yes. With hash mod N, no.
//! - About five in six. => ...
//! ```

use kvorum_quiz::PollRound;
use kvorum_stage::html::{escape, text_to_html};

use super::place::SourceLocation;
use super::quiz::embedded_bank;
use crate::BookError;

/// The reply to either answer in a lesson's opening vote.
const BEFORE: &str =
    "Keep your answer in mind. You will find out in this lesson whether it is correct.";

/// Renders a vote of a lesson's poll from the question bank, for a directive such as `{{#poll 3 opening}}`.
pub(crate) fn render_bank_poll(
    place: SourceLocation<'_>,
    words: &[String],
) -> Result<String, BookError> {
    let [lesson, when] = words else {
        return Err(place.error("expected a lesson number and a vote, as in {{#poll 3 opening}}"));
    };
    let when = PollRound::from_name(when)
        .ok_or_else(|| place.error(format!("unknown vote '{when}'; use opening or closing")))?;
    let bank = embedded_bank(place)?;
    let poll = lesson
        .parse()
        .ok()
        .and_then(|lesson| bank.poll(lesson))
        .ok_or_else(|| place.error(format!("lesson {lesson} has no poll")))?;
    let vote = when.vote(poll);
    let sides = vote.options.iter().map(|side| {
        let reply = match (when, side.holds) {
            (PollRound::Opening, _) => BEFORE.to_owned(),
            (PollRound::Closing, true) => format!("Correct. {}", poll.because),
            (PollRound::Closing, false) => format!("Not quite. {}", poll.because),
        };
        (side.text.clone(), reply)
    });
    let data = format!(
        " data-lesson=\"{}\" data-vote=\"{}\"",
        poll.lesson,
        when.name()
    );
    let name = format!("poll-{}-{}", poll.lesson, when.name());
    Ok(poll_html(
        &data,
        &name,
        &vote.stem,
        &sides.collect::<Vec<_>>(),
    ))
}

fn poll_html(data: &str, name: &str, question: &str, answers: &[(String, String)]) -> String {
    let mut html = format!(
        "<div class=\"poll\"{data}>\n<p class=\"poll-question\">{}</p>\n",
        text_to_html(question.trim())
    );
    for (answer, reply) in answers {
        html.push_str(&format!(
            "<details name=\"{}\"><summary>{}</summary><p>{}</p></details>\n",
            escape(name),
            text_to_html(answer.trim()),
            text_to_html(reply.trim())
        ));
    }
    html.push_str("</div>");
    html
}

/// The number of answers that a poll must have.
const ANSWERS: usize = 2;

pub(crate) fn render_inline_poll(
    place: SourceLocation<'_>,
    body: &str,
) -> Result<String, BookError> {
    let mut question = Vec::new();
    let mut answers = Vec::new();
    for (index, line) in body.lines().enumerate() {
        let here = SourceLocation {
            file: place.file,
            line: place.line + 1 + index,
        };
        match line.trim().strip_prefix("- ") {
            Some(answer) => answers.push(answer.split_once(" => ").ok_or_else(|| {
                here.error("write each poll answer on one line, as '- answer => reply'")
            })?),
            None if answers.is_empty() => question.push(line.trim()),
            None if line.trim().is_empty() => {}
            None => return Err(here.error("a poll's question must come before its answers")),
        }
    }
    if answers.len() != ANSWERS {
        return Err(place.error(format!(
            "a poll must have two answers, not {}",
            answers.len()
        )));
    }
    let name = format!("{}-{}", place.file.replace(['/', '.'], "-"), place.line);
    let answers: Vec<(String, String)> = answers
        .into_iter()
        .map(|(answer, reply)| (answer.to_owned(), reply.to_owned()))
        .collect();
    Ok(poll_html("", &name, question.join(" ").trim(), &answers))
}
