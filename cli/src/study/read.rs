//! `kvorum read`: shows a lesson in the terminal, and runs its labs as the user reads.

mod part;

pub use self::part::diagram;
use kvorum_course::Lesson;
use kvorum_course::units::{step_text, summary_text};
use kvorum_course::{expand_worked, section_text, worked_interview};
use kvorum_quiz::Bank;
use kvorum_quiz::path::UnitStep;

use self::part::{Page, Reader, split_into_parts};
use crate::args::ReadArgs;
use crate::console::name::with_program_name;
use crate::console::pager::Pager;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::study::record;
use crate::topic::{Topic, find_lesson};

/// Shows a lesson or a topic in a pager. Parts are rendered one at a time, as the pager accepts more text.
///
/// # Errors
/// Returns [`Stop::Usage`] if the lesson, the topic or the section doesn't exist.
pub fn read(args: &ReadArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let (lesson, text) = find_text(args.lesson.trim())?;
    let bank = record::bank()?;
    let reader = Reader {
        lesson,
        columns: terminal.columns(),
        bank: &bank,
    };
    let mut pager = Pager::open(terminal)?;
    for (number, part) in split_into_parts(&text).iter().enumerate() {
        let shown = reader.render_part(part);
        let gap = if number > 0 && !shown.is_empty() {
            "\n"
        } else {
            ""
        };
        if !pager.show(&with_program_name(&format!("{gap}{shown}")))? {
            break;
        }
    }
    pager.close()?;
    Ok(Exit::Done)
}

/// Renders a section or the summary of a unit, without the steps under its heading. A lab's result starts a new page.
///
/// # Errors
/// Returns [`Stop::Usage`] if the lesson has no text for the step.
pub(crate) fn step_pages(
    lesson: u8,
    step: &UnitStep,
    bank: &Bank,
    columns: usize,
) -> Result<Vec<Page>, Stop> {
    let text = kvorum_course::lesson(lesson).and_then(|lesson| match step {
        UnitStep::Section { id } => step_text(lesson, id),
        UnitStep::Summary => summary_text(lesson).map(|text| {
            // With only the lesson's title, the step would look like the start of the lesson.
            text.replacen(
                "# ",
                &format!("# Overview of lesson {}: ", lesson.number),
                1,
            )
        }),
        _ => None,
    });
    let text = text.ok_or_else(|| {
        Stop::Usage(format!(
            "lesson {lesson} has no text for this step; run `kvorum read {lesson}` to read the whole lesson"
        ))
    })?;
    let reader = Reader {
        lesson,
        columns,
        bank,
    };
    let mut pages = reader.render_pages(&text);
    for page in &mut pages {
        page.text = with_program_name(&page.text).to_string();
    }
    Ok(pages)
}

/// Returns the Markdown that `name` stands for, and the number of its lesson. The two guides have no polls, questions or
/// exercises, so their number is 0.
fn find_text(name: &str) -> Result<(u8, String), Stop> {
    match name.to_ascii_lowercase().as_str() {
        "source" => return Ok((0, kvorum_book::SOURCE_GUIDE.to_owned())),
        "overview" => {
            let text = expand_worked(kvorum_book::OVERVIEW, worked_interview());
            return Ok((0, text.map_err(Stop::Usage)?));
        }
        _ => {}
    }
    let (name, heading) = match name.split_once('/') {
        Some((lesson, heading)) => (lesson, Some(heading)),
        None => (name, None),
    };
    let (lesson, topic) = find_lesson(name)
        .map_err(|problem| Stop::Usage(format!("cannot read '{name}': {problem}")))?;
    let Some(heading) = heading else {
        let text = topic.and_then(|topic| topic_text(lesson, topic));
        let text = text.unwrap_or_else(|| lesson.text().unwrap_or_default().to_owned());
        return Ok((lesson.number, text));
    };
    let (number, text) = section_text(lesson, heading).ok_or_else(|| {
        Stop::Usage(format!(
            "lesson {0} has no section '{heading}'; write a heading in lowercase with hyphens, such as {0}/in-the-interview",
            lesson.number
        ))
    })?;
    Ok((number, text.to_owned()))
}

/// Returns the sections that teach a topic, and a pointer to their lesson. Returns `None` if it takes the whole lesson.
fn topic_text(lesson: &Lesson, topic: &Topic) -> Option<String> {
    let mut text = String::new();
    for anchor in &topic.sections {
        let (_, section) = section_text(lesson, anchor)?;
        // A section includes its subsections, which the topic may list too.
        if !text.contains(section) {
            text.push_str(section);
        }
    }
    // The first section may only prepare the ground, as "Linearizability" does in the unit about CAP.
    let first_heading = text.lines().next()?.to_lowercase();
    if topic.sections.len() > 1 && !first_heading.contains(&topic.title.to_lowercase()) {
        text.insert_str(0, &format!("# {}\n\n", topic.title));
    }
    // A challenge at the end of a section opens the next topic.
    let lines = text.lines().filter(|it| !it.starts_with("{{#challenge "));
    let (text, Lesson { number, title, .. }) = (Vec::from_iter(lines).join("\n"), lesson);
    Some(format!(
        "{text}\n\nThis is part of lesson {number}, {title}.\n\nTo read all of it, run `kvorum read {number}`.\n"
    ))
}

#[cfg(test)]
mod tests {
    use kvorum_quiz::path::units;

    use super::*;

    #[test]
    fn every_step_of_the_path_has_text_and_only_a_lab_has_a_second_page() {
        let bank = Bank::embedded().unwrap();
        for unit in units() {
            for step in &unit.steps {
                let is_lab = match step {
                    UnitStep::Section { id } => id.starts_with("lab-"),
                    UnitStep::Summary => false,
                    _ => continue,
                };
                let pages = step_pages(unit.lesson, step, &bank, 80).unwrap();
                let pages = Vec::from_iter(pages.into_iter().map(|it| it.text));
                assert_eq!(pages.len(), 1 + usize::from(is_lab), "{step:?}");
                assert!(!pages[0].contains("Result:"), "{step:?}");
                assert!(!is_lab || pages[1].starts_with("Result:\n"), "{step:?}");
                for hidden in ["{{#", "Challenge:", "Quick poll", "Make your prediction"] {
                    assert!(!pages.concat().contains(hidden), "{step:?}: {hidden}");
                }
            }
            for anchor in unit.optional.iter().chain(&unit.deep_dives) {
                let name = format!("{}/{anchor}", unit.lesson);
                assert!(find_text(&name).is_ok(), "{name}");
            }
        }
    }
}
