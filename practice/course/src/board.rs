//! Reads the settings that end a line of a diagram: its marks, which the cards draw, and then its stages.

use std::ops::RangeInclusive;

use kvorum_quiz::cards::{BoardLine, Branch};

/// The worked interview's board, as `{{#diagram}}` names it.
pub const BOARD_DIAGRAM: &str = "10-mock-interview/board";

/// Returns the stage at which a branch's board is finished.
#[must_use]
pub fn finished_stage(branch: Branch) -> &'static str {
    match branch {
        Branch::Dynamo => "leaderless",
        Branch::Raft => "leader-based",
    }
}

/// Returns the positions in `stages` of the stages in `FIRST` or `FIRST..LAST`. A stage is a name and a caption.
///
/// # Errors
/// Returns a message if a stage doesn't exist, or the two are in the wrong order.
pub fn parse_stages(
    stages: &[(String, String)],
    names: &str,
) -> Result<(usize, Option<usize>), String> {
    let find = |name: &str| {
        let position = stages.iter().position(|it| it.0 == name.trim());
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

/// Splits off a trailing `stage=ring`, which shows a line from that stage on, or `stage=ring..repair`, which erases it
/// after the second one. Returns the line, and the positions of the stages that show it, if it names any.
///
/// # Errors
/// Returns the errors of [`parse_stages`].
pub fn split_stages<'l>(
    stages: &[(String, String)],
    line: &'l str,
) -> Result<(&'l str, Option<RangeInclusive<usize>>), String> {
    let Some((line, names)) = line.rsplit_once(" stage=") else {
        return Ok((line, None));
    };
    let (first, last) = parse_stages(stages, names)?;
    Ok((line, Some(first..=last.unwrap_or(usize::MAX))))
}

/// Splits off a trailing `mark=NAME for=NAME,NAME`, either part of which may be missing. Returns the rest of the line too.
#[must_use]
pub fn split_marks(line: &str) -> (&str, BoardLine) {
    fn split<'l>(line: &'l str, setting: &str) -> (&'l str, Option<&'l str>) {
        let found = line.rsplit_once(setting).filter(|it| !it.1.contains(' '));
        found.map_or((line, None), |(line, value)| (line, Some(value)))
    }
    let (line, needed_by) = split(line, " for=");
    let (line, mark) = split(line, " mark=");
    let needed_by = needed_by.into_iter().flat_map(|it| it.split(','));
    let marked = BoardLine {
        text: line.to_owned(),
        mark: mark.map(str::to_owned),
        needed_by: needed_by.map(str::to_owned).collect(),
    };
    (line, marked)
}
