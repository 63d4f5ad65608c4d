//! Renders a lesson's quiz questions. Without JavaScript, the reader can expand each answer. With JavaScript, each
//! question becomes a form, and the examiner grades and records the submissions.

use std::sync::LazyLock;

use kvorum_labs::PAGE_SEED;
use kvorum_labs::html::{escape, text_to_html};
use kvorum_labs::steps::highlighted;
use kvorum_quiz::{AnswerVerdict, Bank, DrawnQuestion, Question, anchor_heading};

use super::place::SourceLocation;
use crate::BookError;

/// Returns the built-in question bank. Dozens of directives need it, so it is parsed only once.
pub(super) fn embedded_bank() -> Result<&'static Bank, String> {
    static BANK: LazyLock<Result<Bank, String>> =
        LazyLock::new(|| Bank::embedded().map_err(|wrong| wrong.to_string()));
    BANK.as_ref().map_err(String::clone)
}

/// The location in errors about a question that no directive asked for.
pub(super) const BANK_LOCATION: SourceLocation<'static> = SourceLocation {
    file: "quizzes/bank",
    line: 1,
};

/// Renders the ways to practice all of a lesson's questions.
pub(crate) fn render_practice_link(lesson: &str) -> Result<String, String> {
    let number: u8 = lesson.parse().map_err(|_| {
        format!("'{lesson}' is not a lesson number; for example, write {{{{#quiz 2}}}}")
    })?;
    let questions = embedded_bank()?.lesson_questions(number);
    match questions.iter().filter(|it| !it.is_exam).count() {
        0 => Err(format!("lesson {number} has no questions")),
        count => Ok(format!(
            "<p class=\"more\">This lesson has {count} questions, and many use new numbers each time. \
             <a href=\"review.html?mode=practice&amp;lesson={number}\">Practice in your browser</a>, or run \
             <code>kvorum quiz --lesson {number}</code>.</p>"
        )),
    }
}

/// Renders a question under its own heading of the given level. Its anchor stays the same when the lesson changes.
pub(super) fn render_page_question(question: &Question, level: usize) -> Result<String, BookError> {
    let asked = DrawnQuestion::new(question, PAGE_SEED);
    let told = verdict_with_correct_answer(&asked)
        .map_err(|wrong| BANK_LOCATION.error(format!("question {}: {wrong}", question.id)))?;
    let topic = anchor_heading(&question.anchor).unwrap_or_default();
    Ok(format!(
        "<h{level} class=\"question-title\" id=\"question-{:08x}\">Question: {}</h{level}>\n\
         <div class=\"quiz\">\n{}</div>\n",
        question.id.as_fields().0,
        escape(&topic),
        render_question(&asked, &told)
    ))
}

/// Renders misconceptions from the question bank, for a directive such as `{{#misconceptions perfect-balance
/// vnodes-cure-hot-key}}`.
pub(crate) fn render_misconceptions(ids: &[String]) -> Result<String, String> {
    let bank = embedded_bank()?;
    let mut html = String::from("<ul class=\"misconceptions\">\n");
    for id in ids {
        let told = bank
            .misconception(id)
            .ok_or_else(|| format!("misconception '{id}' is not in quizzes/misconceptions.toml"))?;
        html.push_str(&format!(
            "<li id=\"misconception-{}\"><strong>\u{201c}{}\u{201d}</strong> {} <em>{}</em></li>\n",
            escape(id),
            text_to_html(&told.name),
            text_to_html(&told.truth),
            text_to_html(&format!("Why people believe it: {}", told.tempting)),
        ));
    }
    if ids.is_empty() {
        return Err("expected at least one id, as in {{#misconceptions id id}}".into());
    }
    html.push_str("</ul>");
    Ok(html)
}

/// Grades a placeholder answer in order to get the verdict, which includes the correct answer and its explanation.
fn verdict_with_correct_answer(asked: &DrawnQuestion<'_>) -> Result<AnswerVerdict, String> {
    let line = match asked.view().input {
        "order" => (1..=asked.options().len())
            .map(|position| position.to_string())
            .collect::<Vec<_>>()
            .join(" "),
        _ => "1".to_owned(),
    };
    let input = asked.parse(&line)?;
    asked.grade(&input).map_err(|wrong| wrong.to_string())
}

fn render_question(asked: &DrawnQuestion<'_>, told: &AnswerVerdict) -> String {
    let view = asked.view();
    let mut html = format!(
        "<section class=\"question\" data-id=\"{}\" data-kind=\"{}\" data-accepts=\"{}\" data-hint=\"{}\" \
         data-script=\"{}\">\n<div class=\"stem\">{}</div>\n",
        escape(&view.id),
        escape(view.kind),
        escape(&view.accepts),
        escape(&view.hint),
        escape(&asked.script().unwrap_or_default()),
        text_to_html(&view.stem),
    );
    if let Some(script) = &view.script {
        html.push_str(&format!(
            "<pre class=\"kv\"><code class=\"nohighlight\">{}</code></pre>\n",
            highlighted(script.trim())
        ));
    }
    if !view.options.is_empty() {
        html.push_str("<ol class=\"options\">\n");
        for option in &view.options {
            html.push_str(&format!("<li>{}</li>\n", text_to_html(option)));
        }
        html.push_str("</ol>\n");
    }
    let (page, part) = told.anchor.split_once('#').unwrap_or((&told.anchor, ""));
    let (separator, name) = match anchor_heading(&told.anchor) {
        None => ("", "the lesson".to_owned()),
        Some(heading) => ("#", heading),
    };
    html.push_str(&format!(
        "<details class=\"answer\"><summary>Answer</summary>\n<p class=\"key\">{}</p>\n<p>{}</p>\n\
         <p class=\"interview\"><strong>In an interview, say:</strong> {}</p>\n<p class=\"source\">Source: {}</p>\n\
         <p class=\"where\">Review this topic: <a href=\"{}.html{separator}{}\">{}</a></p>\n</details>\n</section>\n",
        text_to_html(&told.key),
        text_to_html(&told.explanation),
        text_to_html(&told.interview),
        text_to_html(&told.source),
        escape(page),
        escape(part),
        escape(&name),
    ));
    html
}
