//! Renders polls. A poll is a question with two answers that the reader chooses between before reading on. Choosing an
//! answer reveals its reply and collapses the other one, without JavaScript.
//!
//! ```text
//! You add a sixth node. How many keys move?
//! - About one in six. => With a ring, yes. With hash mod N, no.
//! - About five in six. => ...
//! ```

use kvorum_labs::html::{escape, text_to_html};
use kvorum_quiz::PollRound;

use super::place::SourceLocation;
use super::quiz::embedded_bank;
use crate::BookError;

/// The reply to either answer in a lesson's opening vote.
const BEFORE: &str =
    "Keep your answer in mind. You will find out in this lesson whether it is correct.";

/// Renders a vote of a lesson's poll from the question bank, for a directive such as `{{#poll 3 opening}}`.
pub(crate) fn render_bank_poll(words: &[String]) -> Result<String, String> {
    let [lesson, when] = words else {
        return Err("expected a lesson number and a vote, as in {{#poll 3 opening}}".into());
    };
    let when = PollRound::from_name(when)
        .ok_or_else(|| format!("unknown vote '{when}'; use opening or closing"))?;
    let bank = embedded_bank()?;
    let poll = lesson.parse().ok().and_then(|lesson| bank.poll(lesson));
    let poll = poll.ok_or_else(|| format!("lesson {lesson} has no poll"))?;
    let vote = when.vote(poll);
    let sides = vote.options.iter().map(|side| {
        let reply = match (when, side.holds) {
            (PollRound::Opening, _) => BEFORE.to_owned(),
            (PollRound::Closing, true) => format!("Correct. {}", poll.because),
            (PollRound::Closing, false) => format!("Not quite. {}", poll.because),
        };
        (side.text.as_str(), reply)
    });
    let (lesson, round) = (poll.lesson, when.name());
    let data = format!(" data-lesson=\"{lesson}\" data-vote=\"{round}\"");
    let name = format!("poll-{lesson}-{round}");
    Ok(poll_html(&data, &name, &vote.stem, &Vec::from_iter(sides)))
}

fn poll_html(
    data: &str,
    name: &str,
    question: &str,
    answers: &[(&str, impl AsRef<str>)],
) -> String {
    let mut html = format!(
        "<div class=\"poll\"{data}>\n<p class=\"poll-question\">{}</p>\n",
        text_to_html(question.trim())
    );
    for (answer, reply) in answers {
        html.push_str(&format!(
            "<details name=\"{}\"><summary>{}</summary><p>{}</p></details>\n",
            escape(name),
            text_to_html(answer.trim()),
            text_to_html(reply.as_ref().trim())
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
    Ok(poll_html("", &name, question.join(" ").trim(), &answers))
}
