//! Keeps the boxes of a drawing in step with the sections of its file.
//!
//! The sections decide which boxes exist. Older drawings have boxes without sections, and no `version`. In those, each
//! box implies its section.

use kvorum_load_model::SystemDesign;
use toml::{Table, Value};

use super::graph::{BoardGraph, BoxKind};
use super::{COPIES_MAX, ZONES_MAX, setting, wiring};
use crate::design::{Problem, find_setting_line_number};

/// The current version of `[board]`. Since version 2, every box has a section.
pub const BOARD_VERSION: i64 = 2;
/// The settings that the drawing decides, in the order of [`BoardGraph::zone_and_replica_counts`], with their maximum
/// values.
pub const DRAWN: [(&str, u32); 2] = [("zones", ZONES_MAX), ("replication", COPIES_MAX)];
/// The boxes that have a section of the same name.
pub const COMPONENTS: [BoxKind; 9] = [
    BoxKind::Balancer,
    BoxKind::Coordinator,
    BoxKind::Cache,
    BoxKind::Metadata,
    BoxKind::Transactions,
    BoxKind::Stream,
    BoxKind::Index,
    BoxKind::Blobs,
    BoxKind::Migration,
];

/// Rejects a `[board]` from a newer release, which would be misread, and then overwritten by the next edit.
pub fn check_board_version(text: &str) -> Result<(), Problem> {
    let file: Table = toml::from_str(text).unwrap_or_default();
    match file
        .get("board")
        .and_then(|board| board.get("version")?.as_integer())
    {
        Some(version) if version > BOARD_VERSION => Err(Problem {
            line: find_setting_line_number(text, "board.version").unwrap_or(1),
            message: format!(
                "this design has version {version}, but this Kvorum supports versions up to {BOARD_VERSION}. Use the \
                 newer Kvorum that wrote it"
            ),
        }),
        _ => Ok(()),
    }
}

/// Returns the kind of box that shows a section or a setting of the load model.
pub fn owning_box_kind(name: &str) -> BoxKind {
    match name.split('.').next().unwrap_or_default() {
        "workload" | "client" | "load" => BoxKind::Client,
        "regions" => BoxKind::Region,
        "zones" => BoxKind::Zone,
        section => COMPONENTS
            .into_iter()
            .find(|kind| kind.id_and_title().0 == section)
            .unwrap_or(BoxKind::Partition),
    }
}

/// Replaces a file's `[board]` with the sections that it implies, and describes the free-form boxes on a request's path.
pub fn replace_drawing_with_sections(file: &mut Table) -> Vec<String> {
    let Some(section) = file.remove("board") else {
        return Vec::new();
    };
    let implies_sections = section.get("version").is_none();
    let Some(board) = section
        .try_into::<BoardGraph>()
        .ok()
        .filter(|it| it.validate().is_ok())
    else {
        return vec!["a drawing with errors".to_owned()];
    };
    if implies_sections {
        for kind in COMPONENTS.into_iter().filter(|kind| board.has_kind(*kind)) {
            file.entry(kind.id_and_title().0)
                .or_insert(Value::Table(Table::new()));
        }
        let regions = board.boxes_of_kind(BoxKind::Region).count() as i64 + 1;
        if regions > 1
            && let Value::Table(section) =
                file.entry("regions").or_insert(Value::Table(Table::new()))
        {
            section.entry("count").or_insert(Value::Integer(regions));
        }
    }
    let boxes = wiring::free_form_boxes_on_request_path(&board).into_iter();
    boxes
        .map(|each| format!("the box \"{}\"", each.name()))
        .collect()
}

/// Returns the drawing, changed to agree with the settings and sections. A file without one gets a generated one.
pub fn drawing_synced_to_settings(
    stored: Option<&BoardGraph>,
    file: &Table,
    is_sandbox: bool,
) -> BoardGraph {
    let mut board = stored
        .cloned()
        .unwrap_or_else(BoardGraph::with_default_request_path);
    let mut wanted = board.zone_and_replica_counts();
    for (count, (name, most)) in wanted.iter_mut().zip(DRAWN) {
        // If the stored drawing has no zones or no replicas yet, the file omits that setting. Don't apply its
        // default, which would add boxes.
        let has_default = *count > 0 || stored.is_none();
        let default = match file.contains_key("scenario") {
            true => setting::find(name).map(|it| it.usual.to_owned()),
            false => SystemDesign::default().get(name).map(str::to_owned),
        };
        let value = count_text(file.get(name), name).or(default.filter(|_| has_default));
        let value = value.and_then(|value| value.parse::<u32>().ok());
        // Ignore an invalid value here, because `Design::read` reports it.
        if let Some(value) = value.filter(|value| (1..=most).contains(value)) {
            *count = value as usize;
        }
    }
    board.set_zone_and_replica_counts(wanted);
    let has_version = file
        .get("board")
        .is_some_and(|it| it.get("version").is_some());
    sync_boxes_to_sections(
        file,
        &mut board,
        has_version || stored.is_none() && is_sandbox,
    );
    board
}

/// Adds a box for each section that lacks one, and removes the boxes whose sections are gone.
fn sync_boxes_to_sections(file: &Table, board: &mut BoardGraph, removes: bool) {
    let (before, mut is_changed) = (board.clone(), false);
    for kind in COMPONENTS {
        is_changed |= match (
            file.contains_key(kind.id_and_title().0),
            board.has_kind(kind),
        ) {
            (true, false) => board.set_box_count(kind, 1),
            (false, true) if removes => board.set_box_count(kind, 0),
            _ => false,
        };
    }
    let count = count_text(
        file.get("regions").and_then(|it| it.get("count")),
        "regions.count",
    )
    .or(removes.then(|| "1".to_owned()));
    let count = count.filter(|count| SystemDesign::default().set("regions.count", count).is_ok());
    if let Some(count) = count.and_then(|count| count.parse::<usize>().ok()) {
        is_changed |= board.set_box_count(BoxKind::Region, count - 1);
    }
    if is_changed {
        wiring::redraw_arrows(&before, board);
    }
}

/// Returns the value of a setting that counts something, as text.
fn count_text(value: Option<&Value>, name: &str) -> Option<String> {
    match value? {
        Value::String(text) => Some(setting::normalize_value(name, text)),
        Value::Float(number) => Some(number.to_string()),
        other => Some(other.to_string()),
    }
}
