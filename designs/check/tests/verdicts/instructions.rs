//! Someone who edits their file exactly as a fix says gets the store that was verified.

use kvorum_design::{DesignDrawing, SettingsByName, part_table};
use kvorum_design_check::{DrawingEdits, EditedPlace};

use crate::sample::OneIn as _;

/// Lists whose entries stand for settings.
const LISTS: [&str; 7] = [
    "write-ahead log, 3 replicas",
    "sharding, LRU, 2 replicas",
    "hash ring, 5 replicas, W = 3, R = 3",
    "hash ring, N=2, R=1, W=1",
    "LSM tree, N=4, W=2, R=1, zones",
    "Raft per partition, 5 replicas",
    "Cassandra",
];
const SETTINGS: [(&str, &str); 7] = [
    ("zones", "3"),
    ("replication", "3"),
    ("replication", "5"),
    ("read", "quorum"),
    ("write", "quorum"),
    ("sloppy", "on"),
    ("architecture", "raft"),
];

fn listed(text: &str) -> impl Iterator<Item = &str> {
    text.split(" and ").flat_map(|it| it.split(", "))
}

/// Follows the advice for the box `db`, with nothing but its words.
fn follow(advice: &str, drawing: &DesignDrawing) -> DesignDrawing {
    let mut edited = drawing.clone();
    let (mut added, mut removed, mut set) = (Vec::new(), Vec::new(), Vec::new());
    for phrase in advice.split(", and ").filter(|it| !it.is_empty()) {
        let settings = &mut edited.boxes[0].settings;
        if let Some(parts) = phrase.strip_suffix(" in db") {
            let (new, old) = parts.split_once("remove the part").unwrap_or((parts, ""));
            for (all, text) in [(&mut added, new), (&mut removed, old)] {
                let titles = part_table().parts.iter().map(|it| it.title.as_str());
                all.extend(titles.filter(|it| text.contains(&format!(" {it}"))));
            }
        } else if let Some(entries) = phrase.strip_suffix(" from the parts of db") {
            let kept = settings.text("parts").split(", ");
            let kept = Vec::from_iter(kept.filter(|it| !entries.contains(&format!("\"{it}\""))));
            settings.set("parts", kept.join(", "));
        } else if let Some(names) = phrase.strip_suffix(" from db") {
            listed(&names["remove ".len()..]).for_each(|it| drop(settings.remove(it)));
        } else {
            let pairs = phrase
                .strip_prefix("set ")
                .and_then(|it| it.strip_suffix(" on db"));
            set.extend(listed(pairs.expect(advice)).map(|it| it.split_once(" = ").expect(advice)));
        }
    }
    if drawing.boxes[0].settings.text("parts") == "Cassandra" && !removed.is_empty() {
        for title in added.drain(..) {
            edited.add_part("db", title).expect(advice);
        }
    }
    for title in removed {
        edited.remove_part("db", title).ok();
    }
    let settings = &mut edited.boxes[0].settings;
    let list = [&[settings.text("parts")], &added[..]].concat().join(", ");
    settings.set("parts", list);
    for (name, value) in set {
        settings.set(name, value.trim_matches('"'));
    }
    edited
}

fn draw_store(list: &str) -> DesignDrawing {
    let mut written = DesignDrawing::default();
    written.add_box("db", "store", &[("parts", list), ("nodes", "9")]);
    written.add_box("users", "client", &[]);
    written.add_arrow("users", "db", &[]);
    written
}

/// Returns the advice if it replaces the author's list, or if following it gives another store than `fixed` has.
fn wrong_advice(written: &DesignDrawing, fixed: &DrawingEdits) -> Option<String> {
    let edits = fixed.in_authors_lists().unwrap_or(fixed.clone());
    let advice = edits.to_string();
    let behavior = |it: &DesignDrawing| {
        let store = it.read().ok()?.boxes.swap_remove(0);
        Some((store.behavior, store.common, store.machines))
    };
    let is_wrong = advice.contains("parts = ")
        || behavior(&follow(&advice, written)) != behavior(fixed.drawing())
        || behavior(edits.drawing()) != behavior(fixed.drawing());
    is_wrong.then_some(advice)
}

#[test]
fn the_advice_names_every_edit_and_keeps_the_authors_list() {
    let mut wrong = Vec::new();
    for list in LISTS {
        let written = draw_store(list);
        let mut starts = vec![DrawingEdits::new(&written)];
        for setting in SETTINGS {
            let mut edits = DrawingEdits::new(&written);
            if edits.set_store_settings("db", &[setting]).is_ok() {
                // A fix for several goals goes on from edits that are already worded.
                starts.extend(edits.in_authors_lists());
                starts.push(edits);
            }
        }
        let parts = || part_table().parts.iter();
        let pairs = starts
            .iter()
            .flat_map(|start| parts().map(move |part| (start, part)));
        for (start, part) in pairs.one_in(if std::env::var_os("EXHAUSTIVE").is_some() {
            1
        } else {
            5
        }) {
            let mut fixed = start.clone();
            if fixed.add_part("db", &part.name).is_ok() {
                wrong.extend(wrong_advice(&written, &fixed).map(|it| format!("{list}: {it}")));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn the_advice_keeps_a_part_that_a_later_edit_brings_back() {
    // Raft removes the quorums. With a primary in its place, "W = 3" names them again.
    let written = draw_store("hash ring, 5 replicas, W = 3, R = 3");
    let mut edits = DrawingEdits::new(&written);
    edits.add_part("db", "raft").unwrap();
    let mut edits = edits.in_authors_lists().unwrap();
    edits.add_part("db", "primary").unwrap();
    assert_eq!(wrong_advice(&written, &edits), None);
}

#[test]
fn the_advice_leaves_out_an_edit_that_a_later_one_takes_back() {
    let written = draw_store("hash ring, replication");
    let mut edits = DrawingEdits::new(&written);
    for nodes in ["12", "9"] {
        edits.set(EditedPlace::Box(0), "nodes", nodes);
    }
    for kind in ["service", "client"] {
        edits.set_kind(1, kind);
    }
    assert_eq!(edits.to_string(), "");
    // The second part replaces the first.
    for part in ["primary", "raft"] {
        edits.add_part("db", part).unwrap();
    }
    let advice = edits.in_authors_lists().unwrap().to_string();
    assert_eq!(advice, "add the part Raft in db");
}
