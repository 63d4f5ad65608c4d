//! `kvorum read`: shows a lesson in the terminal, and runs its labs as the user reads.

mod part;

pub use self::part::diagram;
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
/// Returns [`Stop::Usage`] if the lesson doesn't exist.
pub fn read(args: &ReadArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let (lesson, text) = if args.lesson.trim().eq_ignore_ascii_case("source") {
        // The guide has no polls, questions or exercises, so it needs no lesson number.
        (0, kvorum_book::SOURCE_GUIDE)
    } else {
        let lesson = find_lesson(&args.lesson).map_err(|advice| {
            Stop::Usage(format!("no lesson '{}'; {advice}, source", args.lesson))
        })?;
        (lesson.number, lesson.text().unwrap_or_default())
    };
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
