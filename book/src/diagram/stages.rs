//! The stages of a whiteboard that grows. A line that ends in `stage=ring` appears from that stage on, and one that ends
//! in `stage=ring..repair` is erased after the second stage.

use super::WhiteboardDiagram;

const STAGE_SETTING: &str = " stage=";

impl WhiteboardDiagram {
    /// Applies the directive's `stage=`, which names the stage to draw, or the range of stages that are new in it.
    pub(super) fn select_stages(&mut self, setting: Option<&str>) -> Result<(), String> {
        let drawings = self.panels.iter().map(|it| &it.draw).chain([&self.text]);
        for line in drawings.flat_map(|it| it.lines()) {
            if let Some((_, names)) = line.rsplit_once(STAGE_SETTING) {
                self.parse_stages(names)?;
            }
        }
        let Some(names) = setting else {
            return Ok(());
        };
        let (first, last) = self.parse_stages(names)?;
        let new_stages = first..=last.unwrap_or(first);
        let captions = self.stages[new_stages.clone()].iter();
        self.caption = Vec::from_iter(captions.map(|it| it.1.as_str())).join(" ");
        self.new_stages = Some(new_stages);
        Ok(())
    }

    /// Returns a line without its stages and whether it is new, or `None` if the selected stage doesn't have it.
    pub(super) fn line_at_stage<'a>(&self, line: &'a str) -> Option<(&'a str, bool)> {
        let Some((line, names)) = line.rsplit_once(STAGE_SETTING) else {
            return Some((line, false));
        };
        let (first, last) = self.parse_stages(names).ok()?;
        let (new_stages, final_stage) = (self.new_stages.as_ref(), self.stages.len() - 1);
        let shown = new_stages.map_or(final_stage, |it| *it.end());
        let is_new = new_stages.is_some_and(|it| it.contains(&first));
        (first..=last.unwrap_or(final_stage))
            .contains(&shown)
            .then_some((line, is_new))
    }

    /// Returns the positions of the stages in `FIRST` or `FIRST..LAST`.
    fn parse_stages(&self, names: &str) -> Result<(usize, Option<usize>), String> {
        let find = |name: &str| {
            let position = self.stages.iter().position(|it| it.0 == name.trim());
            position.ok_or_else(|| format!("the diagram has no stage '{name}'"))
        };
        let Some((first, last)) = names.split_once("..") else {
            return Ok((find(names)?, None));
        };
        match (find(first)?, find(last)?) {
            (first, last) if first <= last => Ok((first, Some(last))),
            _ => Err(format!("the stages '{names}' are in the wrong order")),
        }
    }
}
