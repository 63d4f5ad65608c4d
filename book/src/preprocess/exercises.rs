//! Expands `{{#exercises 2}}` into lists of the lesson's exercises and bug hunts, and `{{#exercises all}}` into the two
//! tracks, the other exercises and the project. Each entry links to its workspace on the exercises page.

use kvorum_course::chapters;
use kvorum_course::exercise::{Exercise, coding_round, exercises, placement_exercise};
use kvorum_course::exercise::{is_on_a_track, store_track};
use kvorum_course::hunt::{Hunt, hunts};
use kvorum_labs::html::escape;

use crate::outline::practice_chapter;

const PAGE: &str = "exercises.html";
const STORE_INTRODUCTION: &str = "Write six parts of a Dynamo-style store, in the order in which the path introduces \
    them. Each part runs in a simulated cluster as you wrote it.";
const STORE_ENDING: &str =
    "**[Run your whole store](#store)**, with all the parts that you have passed.";
const CODING_ROUND_INTRODUCTION: &str = "The first three are interview rounds of 45 minutes, which you can solve \
    without the lessons. Each adds a requirement whenever your code passes, and ends with two spoken follow-ups. The last \
    is like an online assessment. To add the rounds to your plan, change it on the [home page](index.html), or run \
    `kvorum plan --coding-round on`.";
const OTHERS_INTRODUCTION: &str = "These practice the rest of each lesson. In a bug hunt, you write a script that \
    reproduces a bug from an incident report.";
const PROJECT_INTRODUCTION: &str = "For a longer task, [the project](project.md) grows one program into a sharded Raft \
    cluster, in any language.";

pub(crate) fn render_lesson_exercises(words: &[String]) -> Result<String, String> {
    let lesson: u8 = match words {
        [all] if all == "all" => return Ok(render_course_exercises()),
        [lesson] => lesson.parse().ok(),
        _ => None,
    }
    .ok_or("expected a lesson number, as in {{#exercises 2}}")?;
    let mut text = match lesson_exercises(lesson).first() {
        None => format!("This lesson has no exercises. See [the other exercises]({PAGE})."),
        Some(first) => format!(
            "{}\n\nOpen an exercise to solve it in your browser, or try out an idea in the \
             [playground]({PAGE}#playground). To work in a terminal, run `kvorum exercise start {}` to create \
             a starter file. Add `--lang java` to use Java. Then run `kvorum exercise watch`, which checks your \
             solution each time you save.",
            render_list(&render_exercise_entries(lesson_exercises(lesson), PAGE)),
            first.card.number
        ),
    };
    if let Some(hardest) = placement_exercise(lesson) {
        text += &format!(
            "\n\nIf you pass exercise {} without a hint, you test out of this lesson, and its quiz questions count as \
             known.",
            hardest.card.number
        );
    }
    let mut track = coding_round();
    track.retain(|exercise| exercise.card.lesson() == lesson);
    if !track.is_empty() {
        text += &format!(
            "\n\nThis lesson's ideas also come up in the [coding round]({PAGE}#coding-round) of an interview:\n\n{}",
            render_list(&render_exercise_entries(track, PAGE))
        );
    }
    if let Some(first) = lesson_hunts(lesson).next() {
        text += &format!(
            "\n\nIn a bug hunt, you get a cluster with a hidden bug and an incident report from the on-call engineer. \
             Your task is to write a script that reproduces the bug. In a terminal, run `kvorum hunt start {}`.\n\n{}\n",
            first.number,
            render_list(&render_hunt_entries(lesson, PAGE))
        );
    }
    Ok(text)
}

fn render_course_exercises() -> String {
    let coding = render_list(&render_exercise_entries(coding_round(), ""));
    let store = render_list(&render_exercise_entries(store_track(), ""));
    let lessons = chapters().map(|lesson| {
        let (number, title) = (lesson.number, lesson.title);
        let mut others = lesson_exercises(number);
        others.retain(|one| !is_on_a_track(one));
        let entries = render_exercise_entries(others, "") + &render_hunt_entries(number, "");
        format!("### {number}. {title}\n\n{}\n\n", render_list(&entries))
    });
    format!(
        "## Write your store\n\n{STORE_INTRODUCTION}\n\n{store}\n\n{STORE_ENDING}\n\n\
         ## The coding round {{#coding-round}}\n\n{CODING_ROUND_INTRODUCTION}\n\n{coding}\n\n\
         ## More exercises\n\n{OTHERS_INTRODUCTION}\n\n{}## The project\n\n{PROJECT_INTRODUCTION}\n",
        String::from_iter(lessons)
    )
}

fn render_list(entries: &str) -> String {
    format!("<ul class=\"exercises\">\n{entries}</ul>")
}

/// Returns a lesson's exercises, except for those of the coding round.
fn lesson_exercises(lesson: u8) -> Vec<&'static Exercise> {
    let regular = exercises().iter().filter(|one| !one.is_coding_round());
    regular
        .filter(|one| practice_chapter(&one.card.id, one.card.lesson()) == lesson)
        .collect()
}

fn lesson_hunts(lesson: u8) -> impl Iterator<Item = &'static Hunt> {
    let all = hunts().iter();
    all.filter(move |hunt| practice_chapter(&hunt.item_id(), hunt.lesson) == lesson)
}

fn render_exercise_entries(exercises: Vec<&Exercise>, page: &str) -> String {
    let entries = exercises.into_iter().map(|Exercise { card, .. }| {
        let effort = describe_effort(card.difficulty, card.minutes);
        render_entry(page, &card.number, &card.number, &card.title, &effort)
    });
    entries.collect()
}

fn render_hunt_entries(lesson: u8, page: &str) -> String {
    let entries = lesson_hunts(lesson).map(|hunt| {
        let label = format!("Hunt {}", hunt.number);
        let effort = describe_effort(hunt.difficulty, hunt.minutes);
        render_entry(page, &hunt.item_id(), &label, &hunt.title, &effort)
    });
    entries.collect()
}

fn describe_effort(difficulty: u8, minutes: u32) -> String {
    format!("Difficulty {difficulty} of 5 · {minutes} min")
}

/// Renders one entry. `page` is empty on the exercises page itself, where the entry is also the link's target.
fn render_entry(page: &str, anchor: &str, label: &str, title: &str, effort: &str) -> String {
    let id = match page {
        "" => format!(" id=\"{anchor}\""),
        _ => String::new(),
    };
    format!(
        "<li{id}><a href=\"{page}#{anchor}\"><b>{label}</b> <span>{}</span> <small>{effort}</small></a></li>\n",
        escape(title)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_leads_with_the_tracks_and_gives_each_exercise_one_id() {
        let page = render_course_exercises();
        let headings = page.lines().filter_map(|line| line.strip_prefix("## "));
        assert_eq!(
            Vec::from_iter(headings),
            [
                "Write your store",
                "The coding round {#coding-round}",
                "More exercises",
                "The project"
            ]
        );
        for Exercise { card, .. } in exercises() {
            let id = format!(" id=\"{}\"", card.number);
            assert_eq!(page.matches(&id).count(), 1, "{id}");
        }
    }
}
