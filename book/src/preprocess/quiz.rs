//! Renders a lesson's quiz questions. Without JavaScript, the reader can expand each answer. With JavaScript, each
//! question becomes a form, and the examiner grades and records the submissions.

use std::sync::LazyLock;

use kvorum_quiz::{AnswerVerdict, Bank, DrawnQuestion, QuestionView, anchor_heading};
use kvorum_stage::PAGE_SEED;
use kvorum_stage::html::{escape, text_to_html};
use kvorum_stage::steps::highlighted;

use super::place::SourceLocation;
use crate::BookError;

/// Returns the built-in question bank. Dozens of directives need it, so it is parsed only once.
pub(super) fn embedded_bank(place: SourceLocation<'_>) -> Result<&'static Bank, BookError> {
    static BANK: LazyLock<Result<Bank, String>> =
        LazyLock::new(|| Bank::embedded().map_err(|wrong| wrong.to_string()));
    BANK.as_ref().map_err(|wrong| place.error(wrong))
}

/// Renders the quiz questions for a lesson's page as HTML.
pub(crate) fn render_questions(
    place: SourceLocation<'_>,
    lesson: &str,
) -> Result<String, BookError> {
    let number: u8 = lesson.parse().map_err(|_| {
        place.error(format!(
            "'{lesson}' is not a lesson number; for example, write {{{{#quiz 2}}}}"
        ))
    })?;
    let bank = embedded_bank(place)?;
    let questions = bank.page_questions(number);
    if questions.is_empty() {
        return Err(place.error(format!("lesson {number} has no questions for its page")));
    }
    let mut html = String::from("<div class=\"quiz\">\n");
    for (index, question) in questions.iter().enumerate() {
        let asked = DrawnQuestion::new(question, PAGE_SEED);
        let told = verdict_with_correct_answer(&asked)
            .map_err(|wrong| place.error(format!("question {}: {wrong}", question.id)))?;
        let count = format!("Question {} of {}", index + 1, questions.len());
        html.push_str(&render_question(&asked.view(), &told, &count));
    }
    html.push_str(&render_more_questions_note(bank, number));
    html.push_str("</div>");
    Ok(html)
}

/// Renders misconceptions from the question bank, for a directive such as `{{#misconceptions perfect-balance
/// vnodes-cure-hot-key}}`.
pub(crate) fn render_misconceptions(
    place: SourceLocation<'_>,
    ids: &[String],
) -> Result<String, BookError> {
    let bank = embedded_bank(place)?;
    let mut html = String::from("<ul class=\"misconceptions\">\n");
    for id in ids {
        let told = bank.misconception(id).ok_or_else(|| {
            place.error(format!(
                "misconception '{id}' is not in quizzes/misconceptions.toml"
            ))
        })?;
        html.push_str(&format!(
            "<li id=\"misconception-{}\"><strong>\u{201c}{}\u{201d}</strong> {} <em>{}</em></li>\n",
            escape(id),
            text_to_html(&told.name),
            text_to_html(&told.truth),
            text_to_html(&format!("Why people believe it: {}", told.tempting)),
        ));
    }
    if ids.is_empty() {
        return Err(place.error("expected at least one id, as in {{#misconceptions id id}}"));
    }
    html.push_str("</ul>");
    Ok(html)
}

/// Renders a note with the number of the lesson's questions that aren't on its page, and the command to practice them.
fn render_more_questions_note(bank: &Bank, lesson: u8) -> String {
    let mut rest = bank.lesson_questions(lesson);
    rest.retain(|question| !question.on_page && !question.is_exam);
    if rest.is_empty() {
        return String::new();
    }
    let fresh = match rest.iter().any(|question| !question.params.is_empty()) {
        true => " (some use new numbers each time)",
        false => "",
    };
    format!(
        "<p class=\"more\">For {} more questions{fresh}, run <code>kvorum quiz --lesson {lesson}</code> or \
         <a href=\"review.html?mode=practice&amp;lesson={lesson}\">practice in your browser</a>.</p>\n",
        rest.len()
    )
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

fn render_question(view: &QuestionView, told: &AnswerVerdict, count: &str) -> String {
    let mut html = format!(
        "<section class=\"question\" data-id=\"{}\" data-kind=\"{}\" data-accepts=\"{}\" data-hint=\"{}\">\n\
         <p class=\"about\">{count} · {} · difficulty {} of 5</p>\n<p class=\"stem\">{}</p>\n",
        escape(&view.id),
        escape(view.kind),
        escape(&view.accepts),
        escape(&view.hint),
        escape(question_type_label(view.kind)),
        view.difficulty,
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

fn question_type_label(name: &str) -> &str {
    match name {
        "single" => "choose one",
        "multiple" => "choose all that apply",
        "numeric" => "enter a number",
        "ordering" => "put in order",
        "short" => "answer in a sentence or two",
        "predict" => "predict the result",
        other => other,
    }
}
