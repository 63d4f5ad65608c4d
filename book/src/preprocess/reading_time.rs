//! The line below a lesson's title that estimates how long it takes.

/// Reading speed, in words per minute.
const WORDS_PER_MINUTE: f64 = 230.0;
/// The time to predict and run one lab, and to study one diagram.
const MINUTES_PER_LAB: f64 = 1.2;
const MINUTES_PER_DIAGRAM: f64 = 0.3;
/// The time for questions, per step. About every third step is followed by one that takes a minute.
const QUESTION_MINUTES_PER_STEP: f64 = 0.3;

/// Adds the estimate to `expanded`, the page that was made from the lesson's Markdown `text`.
pub(super) fn add_reading_time(text: &str, expanded: &str) -> String {
    let (Some((essentials, _)), Some((title, rest))) = (
        text.split_once("\n## In the interview\n"),
        expanded.split_once('\n'),
    ) else {
        return expanded.to_owned();
    };
    format!(
        "{title}\n\n<p class=\"reading\">The essentials take about {:.0} minutes.</p>\n{rest}",
        reading_minutes(essentials),
    )
}

fn reading_minutes(text: &str) -> f64 {
    let prose = text.lines().filter(|line| !line.starts_with("{{#"));
    let words = prose.flat_map(str::split_whitespace);
    let words = words.filter(|word| word.contains(char::is_alphanumeric));
    words.count() as f64 / WORDS_PER_MINUTE
        + MINUTES_PER_LAB * text.matches("{{#lab ").count() as f64
        + MINUTES_PER_DIAGRAM * text.matches("{{#diagram ").count() as f64
        + QUESTION_MINUTES_PER_STEP * text.matches("\n###").count() as f64
}
