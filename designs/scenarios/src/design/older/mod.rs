//! Converts the older design format, which describes one store in settings and sections, to a graph file.
//!
//! ```text
//!   with a scenario:  read --> OlderAnswer --> draw_answer --.
//!   without one:      SystemDesign --------> draw_system ----+--> rewire, if the file has a [board] --> a graph file
//! ```
//!
//! The two kinds of file have different settings and defaults, which `store_setting` and `system_setting` list.

mod answer;
mod board;
mod draw_answer;
mod draw_system;
mod notes;
mod read;
mod rewire;
mod sections;
mod store_setting;
mod system;
mod system_setting;
mod wiring;

use kvorum_design::{DesignDocument, DesignDrawing, DrawnNote};
use toml::Table;

use super::read::extract_comments;
use super::{Problem, find_setting_line_number};
use crate::scenario::Scenario;
use system::SystemDesign;

/// The keys that both formats have. A file with only these describes no store.
const SHARED_KEYS: [&str; 4] = ["scenario", "claims", "workload", "regions"];

pub(super) const FIX_ADVICE: &str = "This file is in the older format, so a fix names the boxes and settings of its \
    conversion. To get that as a file, add --save new.toml.";

/// Returns the graph file that an older file stands for, or `None` for any other text. Its drawing may be unfinished,
/// and its comments follow the drawing. `scenario` overrides the one that the file names.
pub(super) fn convert(
    text: &str,
    scenario: Option<&'static Scenario>,
) -> Result<Option<String>, Vec<Problem>> {
    if DesignDrawing::is_graph_file(text) {
        return Ok(None);
    }
    let mut file: Table = toml::from_str(text).unwrap_or_default();
    let own_keys = Vec::from_iter(file.keys().filter(|it| is_older_key(it)));
    if own_keys.is_empty() {
        return Ok(None);
    }
    let has_only_workload = own_keys == ["load"];
    let board = sections::take_board(text, &mut file).map_err(|it| vec![it])?;
    let claims = file.remove("claims").map_or(Ok(Vec::new()), |list| {
        let message = "claims must be a list of sentences, such as [\"durable\"]";
        list.try_into()
            .map_err(|_| vec![problem_at(text, "claims", message)])
    })?;
    let mut document = DesignDocument::default();
    if scenario.is_some() || file.contains_key("scenario") {
        let answer = read::read_answer(text, &file, scenario)?;
        document.drawing = (answer.draw(board.as_ref())).map_err(|it| vec![it.locate(text)])?;
        let lost = answer.describe_lost_settings();
        document.notes = Vec::from_iter(lost.map(|text| DrawnNote { text, at: None }));
    } else {
        let mut system = SystemDesign::default();
        system.apply(&file).map_err(|it| vec![it.locate(text)])?;
        document.drawing = draw_system::draw(&system);
        board.iter().for_each(|it| it.rewire(&mut document.drawing));
    }
    if has_only_workload {
        document.drawing.boxes.clear();
        document.drawing.arrows.clear();
    }
    let named = file.get("scenario").and_then(toml::Value::as_str);
    document.drawing.scenario = named.map(str::to_owned);
    document.drawing.claims = claims;
    board.iter().for_each(|it| it.annotate(&mut document));
    let comments = extract_comments(text).into_iter().map(|it| it + "\n");
    Ok(Some(document.to_toml() + &String::from_iter(comments)))
}

fn is_older_key(key: &str) -> bool {
    let is_known = matches!(key, "board" | "levels" | "load")
        || store_setting::find(key).is_some()
        || system_setting::own_keys().contains(&key);
    is_known && !SHARED_KEYS.contains(&key)
}

fn problem_at(text: &str, setting: &str, message: &str) -> Problem {
    Problem {
        line: find_setting_line_number(text, setting).unwrap_or(1),
        message: message.to_owned(),
    }
}
