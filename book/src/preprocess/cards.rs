//! Expands the directives that show cards in a chapter. A reader sees the whole answer, and a link plays the card.

use kvorum_course::follow_up_cards;
use kvorum_labs::html::escape;
use kvorum_quiz::cards::{Card, find_card};

use super::units::REGENERATE;

fn named_card(words: &[String]) -> Result<&'static Card, String> {
    let name = words.first().map_or("", String::as_str);
    find_card(name).ok_or_else(|| format!("no card is named '{name}'; {REGENERATE}"))
}

fn render_link(card: &Card, text: &str) -> String {
    let (name, text) = (&card.name, escape(text));
    format!("<a href=\"speaking.html?card={name}\">{text}</a>")
}

fn render_answer(card: &Card) -> String {
    format!("<blockquote><p>{}</p></blockquote>", escape(&card.strong))
}

/// Expands `{{#your-turn NAME}}`, which comes between a card's question and its answer.
pub(super) fn render_turn(words: &[String]) -> Result<String, String> {
    let card = named_card(words)?;
    Ok(format!(
        "<p class=\"your-turn\" data-card=\"{}\">{}, and then compare.</p>",
        card.id,
        render_link(card, "Answer this first")
    ))
}

/// Expands `{{#card NAME}}` to a card's question and answer.
pub(super) fn render_card(words: &[String]) -> Result<String, String> {
    let card = named_card(words)?;
    Ok(format!(
        "<p><strong>Interviewer:</strong> {}</p>\n{}\n{}",
        escape(&card.ask),
        render_turn(words)?,
        render_answer(card)
    ))
}

/// Expands `{{#probe NAME}}` to a fold.
pub(super) fn render_probe(words: &[String]) -> Result<String, String> {
    let card = named_card(words)?;
    Ok(format!(
        "<details class=\"probe\" id=\"probe-{}\"><summary>Interviewer: {}</summary>{}</details>",
        card.name,
        escape(&card.ask),
        render_answer(card)
    ))
}

/// Expands `{{#cards LESSON}}` to links to a lesson's follow-up questions.
pub(super) fn render_list(words: &[String]) -> Result<String, String> {
    let lesson = words.join(" ").parse();
    let lesson = lesson.map_err(|_| "expected a lesson number, as in {{#cards 2}}")?;
    let items =
        follow_up_cards(lesson).map(|it| format!("<li>{}</li>\n", render_link(it, &it.ask)));
    Ok(format!(
        "<ul class=\"link-list card-list\">\n{}</ul>",
        String::from_iter(items)
    ))
}
