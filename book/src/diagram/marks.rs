//! The board that the cards fill. Each shape carries its marks as attributes, from which a page decides how to draw it.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use kvorum_course::board::{BOARD_DIAGRAM, finished_stage};
use kvorum_labs::html::escape;
use kvorum_quiz::cards::{BoardLine, Branch};

use super::WhiteboardDiagram;
use crate::Arguments;

/// Returns a branch's finished board as a `<figure>`.
pub(crate) fn card_board_html(branch: Branch) -> Result<String, String> {
    let directive = format!("{BOARD_DIAGRAM} stage={}", finished_stage(branch));
    let read = |path: &str| Ok(kvorum_data_files::text(&format!("lessons/{path}")).to_owned());
    let board = WhiteboardDiagram::load(&Arguments::parse(&directive)?, read)?;
    let mut labeled = BTreeSet::new();
    let panels = board.render_panels(
        |BoardLine {
             mark, needed_by, ..
         }| {
            let mut attributes = String::new();
            if let Some(mark) = mark {
                let _ = write!(attributes, " data-mark=\"{mark}\"");
                let label = board.marks.get(&mark);
                if let Some(label) = label.filter(|_| labeled.insert(mark)) {
                    let _ = write!(attributes, " data-label=\"{}\"", escape(label));
                }
            }
            if !needed_by.is_empty() {
                let _ = write!(attributes, " data-needed-by=\"{}\"", needed_by.join(" "));
            }
            attributes
        },
    )?;
    Ok(format!(
        "<figure class=\"lesson-diagram board\"><div class=\"diagram-body\">{panels}</div></figure>"
    ))
}
