//! Reads each branch's finished board, and checks that each of its marks belongs to exactly one point.

use std::collections::{BTreeMap, BTreeSet};

use kvorum_quiz::cards::{Board, BoardLine, BoardMark, Branch, Card};
use serde::Deserialize;

use crate::board::{finished_stage, parse_stages, split_marks, split_stages};

/// The label of the only shape that an empty board has.
const CLIENT_LABEL: &str = "\"Client\"";

#[derive(Deserialize)]
struct DiagramsFile {
    board: BoardDiagram,
}

/// The fields of the board's diagram that have marks. The book checks the others.
#[derive(Deserialize)]
struct BoardDiagram {
    stages: Vec<(String, String)>,
    /// The label of each mark.
    marks: BTreeMap<String, String>,
    text: String,
    panel: Vec<Panel>,
}

#[derive(Deserialize)]
struct Panel {
    draw: String,
}

/// Returns the boards of both branches, given the text of lesson 10's `diagrams.toml`.
pub(super) fn read_boards(diagrams: &str, cards: &[Card]) -> Result<Vec<Board>, String> {
    let file: DiagramsFile = toml::from_str(diagrams).map_err(|it| it.to_string())?;
    let boards = Branch::ALL.map(|branch| file.board.finished(branch));
    let boards: Vec<Board> = boards.into_iter().collect::<Result<_, _>>()?;
    for board in &boards {
        check_owners(board, cards)?;
    }
    let drawn = BTreeSet::from_iter(boards.iter().flat_map(|it| &it.marks).map(|it| &it.name));
    match file.board.marks.keys().find(|it| !drawn.contains(it)) {
        Some(name) => Err(format!("no board has the mark '{name}'; remove its label")),
        None => Ok(boards),
    }
}

impl BoardDiagram {
    fn finished_lines(&self, text: &str, branch: Branch) -> Result<Vec<BoardLine>, String> {
        let (finished, _) = parse_stages(&self.stages, finished_stage(branch))?;
        let mut lines = Vec::new();
        for line in text.lines() {
            let (line, shown) = split_stages(&self.stages, line)?;
            if shown.is_none_or(|it| it.contains(&finished)) {
                lines.push(split_marks(line).1);
            }
        }
        Ok(lines)
    }

    fn finished(&self, branch: Branch) -> Result<Board, String> {
        let lines = self.finished_lines(&self.text, branch)?;
        let drawing = String::from_iter(self.panel.iter().map(|it| it.draw.as_str()));
        let shapes = self.finished_lines(&drawing, branch)?;
        let is_unmarked = |it: &&BoardLine| it.mark.is_none() && it.needed_by.is_empty();
        let mut unmarked = shapes.iter().filter(is_unmarked).map(|it| it.text.trim());
        if let Some(shape) = unmarked.find(|it| !it.is_empty() && !it.contains(CLIENT_LABEL)) {
            return Err(format!(
                "only the client is always drawn, so give it mark= or for=: {shape}"
            ));
        }
        let [written, drawn] =
            [&lines, &shapes].map(|it| BTreeSet::from_iter(it.iter().flat_map(|it| &it.mark)));
        if let Some(name) = written.symmetric_difference(&drawn).next() {
            return Err(format!(
                "the mark '{name}' must be in both the text and the drawing of the {} board",
                branch.title()
            ));
        }
        let named = lines.iter().chain(&shapes);
        let mut named = named.flat_map(|it| it.mark.iter().chain(&it.needed_by));
        if let Some(name) = named.find(|it| !self.marks.contains_key(*it)) {
            return Err(format!("the mark '{name}' has no label in [board.marks]"));
        }
        let mut seen = BTreeSet::new();
        let names = lines.iter().flat_map(|it| &it.mark);
        let marks = names.filter(|it| seen.insert(*it)).map(|name| BoardMark {
            name: name.clone(),
            label: self.marks[name].clone(),
        });
        Ok(Board {
            branch,
            marks: marks.collect(),
            lines,
        })
    }
}

fn check_owners(board: &Board, cards: &[Card]) -> Result<(), String> {
    let title = board.branch.title();
    let mut owners = BTreeMap::new();
    let is_shown = |card: &&Card| card.branch.is_none_or(|it| it == board.branch);
    for card in cards.iter().filter(is_shown) {
        for mark in card.points.iter().flat_map(|it| &it.marks) {
            if board.marks.iter().all(|it| it.name != *mark) {
                return Err(format!(
                    "card '{}' names the mark '{mark}', which the {title} board lacks",
                    card.name
                ));
            }
            if let Some(other) = owners.insert(mark, &card.name) {
                return Err(format!(
                    "the mark '{mark}' belongs to two points, of '{other}' and '{}'; keep one",
                    card.name
                ));
            }
        }
    }
    let unowned = board.marks.iter().find(|it| !owners.contains_key(&it.name));
    unowned.map_or(Ok(()), |BoardMark { name, .. }| {
        Err(format!(
            "the mark '{name}' of the {title} board belongs to no point; add it to one point's marks"
        ))
    })
}
