//! Expands `{{#challenges 2}}` into the list of a lesson's challenges, `{{#challenges all}}` into the lists of the whole
//! course, and `{{#challenges celebrity}}` into a list of one. Each entry links to the challenges page.

use kvorum_quiz::design_challenges::{
    CHALLENGE_MINUTES, ChallengeOutline, ChallengeTrack, challenge_outlines,
};
use kvorum_quiz::{LESSON_COUNT, STAFF_CHAPTER, lesson_title};
use kvorum_stage::html::escape;

use super::place::SourceLocation;
use crate::BookError;

pub(crate) fn render_challenges(
    place: SourceLocation<'_>,
    words: &[String],
) -> Result<String, BookError> {
    let lesson = match words {
        [all] if all == "all" => return Ok(render_course_challenges()),
        [word] => match challenge_outlines().iter().find(|it| it.id == *word) {
            Some(one) => return Ok(wrap_entries(&render_entry(one))),
            None => word.parse().ok(),
        },
        _ => None,
    };
    let lesson = lesson
        .filter(|it| (1..=LESSON_COUNT).contains(it))
        .ok_or_else(|| {
            place.error("expected a lesson number or a challenge's ID, as in {{#challenges 2}}")
        })?;
    let introduction = match lesson {
        1 => {
            "You run an online shop on one server. Watch it fail, and change the design on the whiteboard."
        }
        _ => {
            "Your shop keeps growing. Continue your own design on the whiteboard, or use a starting design."
        }
    };
    Ok(format!("{introduction}\n\n{}", render_list(Some(lesson))))
}

fn render_course_challenges() -> String {
    let lessons = (1..=STAFF_CHAPTER).map(|lesson| {
        let title = lesson_title(lesson).unwrap_or_default();
        format!("## {lesson}. {title}\n\n{}\n\n", render_list(Some(lesson)))
    });
    let further = format!("## After the course\n\n{}", render_list(None));
    lessons.chain([further]).collect()
}

fn render_list(lesson: Option<u8>) -> String {
    let own = challenge_outlines().iter();
    let entries: String = own
        .filter(|it| it.closes_lesson() == lesson)
        .map(render_entry)
        .collect();
    wrap_entries(&entries)
}

fn wrap_entries(entries: &str) -> String {
    format!("<ul class=\"challenge-list link-list\">\n{entries}</ul>")
}

fn render_entry(outline: &ChallengeOutline) -> String {
    let kind = match outline.track {
        ChallengeTrack::Leaderless => "Challenge on the leaderless branch",
        ChallengeTrack::Leader => "Challenge on the leader branch",
        ChallengeTrack::Trunk | ChallengeTrack::Next => "Challenge",
    };
    let (id, title) = (&outline.id, escape(&outline.title));
    format!(
        "<li data-challenge=\"{id}\"><a href=\"challenges.html?challenge={id}\"><b>{title}</b> \
         <small>{kind} · {CHALLENGE_MINUTES} min</small></a></li>\n"
    )
}
