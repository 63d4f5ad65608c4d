//! The line below a lesson's title that estimates how long it takes.

use kvorum_quiz::plan::ReadingLength;

/// Adds the study plan's estimate to `page`, which was made from the lesson at `path`, such as `09-expiry/lesson.md`.
pub(super) fn add_reading_time(path: &str, page: &str) -> String {
    let lesson = path.split_once('-').and_then(|it| it.0.parse().ok());
    let lesson = lesson.filter(|_| page.contains("\n## In the interview\n"));
    let (Some(lesson), Some((title, rest))) = (lesson, page.split_once('\n')) else {
        return page.to_owned();
    };
    format!(
        "{title}\n\n<p class=\"reading\">The essentials take about {} minutes, plus questions.</p>\n{rest}",
        ReadingLength::essentials(lesson).minutes(),
    )
}
