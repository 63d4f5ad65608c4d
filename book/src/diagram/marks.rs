//! The board that the cards fill. Each shape carries its marks as attributes, from which a page decides how to draw it.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use kvorum_course::board::{BOARD_DIAGRAM, finished_stage, split_marks, split_stages};
use kvorum_labs::html::escape;
use kvorum_quiz::cards::{BoardLine, Branch};

use super::WhiteboardDiagram;
use crate::Arguments;

/// The mark of the outline's shapes. No card has it, and the page never sees it.
const OUTLINE: &str = "outline";

impl WhiteboardDiagram {
    /// Keeps the shapes of the first stage that the selected one has erased, such as the box of the whole store. Their `for=`
    /// lists the marks that take their place.
    fn keep_outline(&mut self) {
        let shown = self.new_stages.as_ref().map_or(0, |it| *it.end());
        for panel in &mut self.panels {
            let staged = panel.draw.lines().filter_map(|line| {
                let (line, stages) = split_stages(&self.stages, line).ok()?;
                Some((line, stages?))
            });
            let (kept, erased): (Vec<_>, Vec<_>) = staged.partition(|it| it.1.contains(&shown));
            let mut outline = String::new();
            for (line, stages) in erased.iter().filter(|it| it.1.contains(&0)) {
                let later = kept.iter().filter(|it| it.1.start() > stages.end());
                let later = later.map(|it| split_marks(it.0).1);
                let marks = later.flat_map(|it| it.mark.into_iter().chain(it.needed_by));
                let marks = Vec::from_iter(BTreeSet::from_iter(marks)).join(",");
                let _ = write!(outline, "\n{line} mark={OUTLINE} for={marks}");
            }
            panel.draw += &outline;
        }
    }
}

/// Returns a branch's finished board as a `<figure>`.
pub(crate) fn card_board_html(branch: Branch) -> Result<String, String> {
    let directive = format!("{BOARD_DIAGRAM} stage={}", finished_stage(branch));
    let read = |path: &str| Ok(kvorum_data_files::text(&format!("lessons/{path}")).to_owned());
    let mut board = WhiteboardDiagram::load(&Arguments::parse(&directive)?, read)?;
    board.keep_outline();
    let mut labeled = BTreeSet::new();
    let panels = board.render_panels(
        |BoardLine {
             mark, needed_by, ..
         }| {
            if mark.as_deref() == Some(OUTLINE) {
                return format!(" data-until=\"{}\"", needed_by.join(" "));
            }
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
