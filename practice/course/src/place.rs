//! Resolves the anchors that link quiz questions and misconceptions to lesson sections.

use crate::catalogue::chapters;
use crate::moved::current_anchor;

/// Returns whether an anchor of the form `folder` or `folder#heading` refers to an existing lesson and heading.
#[must_use]
pub fn anchor_exists(anchor: &str) -> bool {
    find_section(anchor).is_some()
}

/// Returns the text of the lesson that has the section which `anchor` names, and the slug of its heading. The old anchor
/// of a section that has moved still finds it.
pub(crate) fn find_section(anchor: &str) -> Option<(&'static str, Option<&str>)> {
    find_current_section(current_anchor(anchor))
}

/// Does the same as [`find_section`], but only for the headings that the lessons have today.
pub(crate) fn find_current_section(anchor: &str) -> Option<(&'static str, Option<&str>)> {
    let (folder, heading) = match anchor.split_once('#') {
        Some((folder, heading)) => (folder, Some(heading)),
        None => (anchor, None),
    };
    let text = chapters()
        .find(|lesson| lesson.folder() == folder)?
        .text()?;
    if let Some(heading) = heading {
        heading_slugs(text).find(|slug| slug == heading)?;
    }
    Some((text, heading))
}

/// Returns the URL slug of each heading in a Markdown text.
fn heading_slugs(text: &str) -> impl Iterator<Item = String> {
    let headings = text.lines().filter(|line| line.starts_with('#'));
    headings.map(|line| heading_to_slug(line.trim_start_matches('#')))
}

/// Converts a heading to the URL slug that the book uses for it.
pub(crate) fn heading_to_slug(title: &str) -> String {
    let is_kept = |c: &char| c.is_alphanumeric() || matches!(c, ' ' | '-' | '_');
    let title = title.trim().to_lowercase();
    let kept: String = title.chars().filter(is_kept).collect();
    kept.replace(' ', "-")
}

#[cfg(test)]
mod tests {
    use kvorum_quiz::cards::cards;
    use kvorum_quiz::{Bank, anchor_heading};

    use super::anchor_exists;

    #[test]
    fn the_quiz_spells_every_heading_as_its_lesson_does() {
        let bank = Bank::embedded().unwrap();
        let anchors = bank.questions().iter().map(|question| &question.anchor);
        let anchors = anchors.chain(cards().iter().map(|card| &card.anchor));
        let points = cards().iter().flat_map(|card| &card.points);
        let anchors = anchors.chain(points.map(|point| &point.anchor));
        let course: String = crate::chapters().filter_map(|it| it.text()).collect();
        let headings = anchors.filter_map(|anchor| anchor_heading(anchor));
        let (found, misspelled): (Vec<_>, Vec<_>) =
            headings.partition(|heading| course.contains(&format!("# {heading}\n")));
        assert!(
            misspelled.is_empty() && !found.is_empty(),
            "{misspelled:#?}"
        );
    }

    #[test]
    fn an_anchor_must_name_an_existing_lesson_or_heading() {
        for place in [
            "02-consistent-hashing",
            "03-replication",
            "02-consistent-hashing#hot-keys",
            "02-consistent-hashing#secondary-indexes",
            "11-staff-follow-ups#secondary-indexes",
        ] {
            assert!(anchor_exists(place), "{place}");
        }
        for place in [
            "",
            "04-cap",
            "consistent-hashing",
            "02-consistent-hashing#",
            "02-consistent-hashing#nowhere",
            "03-replication#hot-keys",
            "03-replication#secondary-indexes",
        ] {
            assert!(!anchor_exists(place), "{place}");
        }
    }
}
