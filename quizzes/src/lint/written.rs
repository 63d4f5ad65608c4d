//! Collects the prose from the bank's entries, labeled by field, for the readability and spelling rules.

use crate::bank::{Bank, Misconception, Poll, Question, TextUse, is_picture_row, is_step};
use crate::cards::Card;
use crate::drawn::DrawnQuestion;

/// The dummy value that replaces the `{{answer}}` placeholder while linting.
const KEY: &str = "1";

/// A text and the name of the field that contains it.
pub(super) struct FieldText {
    pub field: &'static str,
    pub text: String,
}

/// All the learner-facing prose of one question, poll, misconception or prompt.
pub(super) struct AuthoredTexts {
    pub id: String,
    /// The entry's main text, which identifies it in the report.
    pub head: String,
    pub texts: Vec<FieldText>,
}

/// Returns the prose of every question, poll and misconception in the bank.
pub(super) fn all_texts(bank: &Bank) -> impl Iterator<Item = AuthoredTexts> {
    let questions = bank.questions().iter().map(question_texts);
    let polls = bank.polls().map(poll_texts);
    questions
        .chain(polls)
        .chain(bank.misconceptions().map(misconception_texts))
}

/// Returns a question's prose, with the placeholders filled in from the variant for seed 0.
fn question_texts(question: &Question) -> AuthoredTexts {
    let asked = DrawnQuestion::new(question, 0);
    let prose = question
        .all_texts()
        .into_iter()
        .filter(|(_, _, text_use)| matches!(text_use, TextUse::Asked | TextUse::Told));
    AuthoredTexts {
        id: question.id.to_string(),
        head: question.stem.clone(),
        texts: prose
            .flat_map(|(field, text, _)| match field {
                "stem" => stem_texts(&asked.stem()),
                _ => vec![FieldText {
                    field,
                    text: asked.fill_feedback(text, KEY),
                }],
            })
            .collect(),
    }
}

/// Separates a stem's sentences from its steps and the rows of its picture, which have their own limits.
fn stem_texts(stem: &str) -> Vec<FieldText> {
    let (listed, sentences): (Vec<&str>, Vec<&str>) = stem
        .split('\n')
        .partition(|line| is_step(line) || is_picture_row(line));
    let listed = listed.into_iter().map(|line| ("step", line.to_owned()));
    let all = listed.chain([("stem", sentences.join("\n"))]);
    all.map(|(field, text)| FieldText { field, text }).collect()
}

fn poll_texts(poll: &Poll) -> AuthoredTexts {
    let mut texts = vec![("because", &poll.because), ("source", &poll.source)];
    for (vote, stem, options) in [
        (&poll.opening, "opening.stem", "opening.options"),
        (&poll.closing, "closing.stem", "closing.options"),
    ] {
        texts.push((stem, &vote.stem));
        texts.extend(vote.options.iter().map(|side| (options, &side.text)));
    }
    authored_texts(poll.id.to_string(), &poll.opening.stem, texts)
}

fn misconception_texts(misconception: &Misconception) -> AuthoredTexts {
    let texts = vec![
        ("name", &misconception.name),
        ("tempting", &misconception.tempting),
        ("truth", &misconception.truth),
    ];
    authored_texts(misconception.id.clone(), &misconception.name, texts)
}

pub(super) fn prompt_texts(prompt: &Card) -> AuthoredTexts {
    let mut texts = vec![("ask", &prompt.ask)];
    texts.extend(prompt.weak.iter().map(|weak| ("weak", weak)));
    texts.extend(prompt.points.iter().map(|point| ("points", &point.text)));
    authored_texts(prompt.id.to_string(), &prompt.ask, texts)
}

fn authored_texts(id: String, head: &str, texts: Vec<(&'static str, &String)>) -> AuthoredTexts {
    let text = |(field, text): (&'static str, &String)| FieldText {
        field,
        text: text.clone(),
    };
    AuthoredTexts {
        id,
        head: head.to_owned(),
        texts: texts.into_iter().map(text).collect(),
    }
}
