//! `kvorum read`: shows a lesson in the terminal, and runs its labs as the user reads.

mod part;

pub use self::part::diagram;
use kvorum_lessons::internal::section_text;
use kvorum_lessons::internal::units::{step_text, summary_text};
use kvorum_quiz::Bank;
use kvorum_quiz::internal::path::UnitStep;

use self::part::{Reader, split_into_parts};
use crate::args::{ReadArgs, find_lesson};
use crate::console::name::with_program_name;
use crate::console::pager::Pager;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::study::record;

/// Shows a lesson in a pager. Parts are rendered one at a time, as the pager accepts more text.
///
/// # Errors
/// Returns [`Stop::Usage`] if the lesson or the section doesn't exist.
pub fn read(args: &ReadArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let (lesson, text) = find_text(args.lesson.trim())?;
    let bank = record::bank()?;
    let reader = Reader {
        lesson,
        columns: terminal.columns(),
        bank: &bank,
    };
    let mut pager = Pager::open(terminal)?;
    for (number, part) in split_into_parts(text).iter().enumerate() {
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
) -> Result<Vec<String>, Stop> {
    let text = kvorum_lessons::lesson(lesson).and_then(|lesson| match step {
        UnitStep::Section { id } => step_text(lesson, id),
        UnitStep::Summary => summary_text(lesson).map(str::to_owned),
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
    let pages = reader.render_pages(&text);
    Ok(Vec::from_iter(
        pages.iter().map(|page| with_program_name(page).to_string()),
    ))
}

/// Returns the Markdown that `name` stands for, and the number of its lesson. The two guides have no polls, questions or
/// exercises, so their number is 0.
fn find_text(name: &str) -> Result<(u8, &'static str), Stop> {
    match name.to_ascii_lowercase().as_str() {
        "source" => return Ok((0, kvorum_book::SOURCE_GUIDE)),
        "overview" => return Ok((0, kvorum_book::internal::OVERVIEW)),
        _ => {}
    }
    let (lesson, heading) = match name.split_once('/') {
        Some((lesson, heading)) => (lesson, Some(heading)),
        None => (name, None),
    };
    let lesson = find_lesson(lesson).map_err(|advice| {
        Stop::Usage(format!("no lesson '{lesson}'; {advice}, overview, source"))
    })?;
    let Some(heading) = heading else {
        return Ok((lesson.number, lesson.text().unwrap_or_default()));
    };
    section_text(lesson, heading).ok_or_else(|| {
        Stop::Usage(format!(
            "lesson {0} has no section '{heading}'; write a heading in lowercase with hyphens, such as {0}/in-the-interview",
            lesson.number
        ))
    })
}

#[cfg(test)]
mod tests {
    use kvorum_quiz::internal::path::units;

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
