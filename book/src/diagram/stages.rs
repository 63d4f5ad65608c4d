//! The stages of a whiteboard that grows. A line that ends in `stage=ring` appears from that stage on, and one that ends
//! in `stage=ring..repair` is erased after the second stage.

use kvorum_course::board::{parse_stages, split_stages};

use super::WhiteboardDiagram;

impl WhiteboardDiagram {
    /// Applies the directive's `stage=`, which names the stage to draw, or the range of stages that are new in it.
    pub(super) fn select_stages(&mut self, setting: Option<&str>) -> Result<(), String> {
        let drawings = self.panels.iter().map(|it| &it.draw).chain([&self.text]);
        for line in drawings.flat_map(|it| it.lines()) {
            split_stages(&self.stages, line)?;
        }
        let Some(names) = setting else {
            return Ok(());
        };
        let (first, last) = parse_stages(&self.stages, names)?;
        let new_stages = first..=last.unwrap_or(first);
        let captions = self.stages[new_stages.clone()].iter();
        self.caption = Vec::from_iter(captions.map(|it| it.1.as_str())).join(" ");
        self.new_stages = Some(new_stages);
        Ok(())
    }

    /// Returns a line without its stages and whether it is new, or `None` if the selected stage doesn't have it.
    pub(super) fn line_at_stage<'a>(&self, line: &'a str) -> Option<(&'a str, bool)> {
        let (line, Some(stages)) = split_stages(&self.stages, line).ok()? else {
            return Some((line, false));
        };
        let new_stages = self.new_stages.as_ref();
        let shown = new_stages.map_or(self.stages.len() - 1, |it| *it.end());
        let is_new = new_stages.is_some_and(|it| it.contains(stages.start()));
        stages.contains(&shown).then_some((line, is_new))
    }
}
