//! A list of parts converts to a store's settings and back, and edits keep the two consistent.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

mod meant_store;
mod published_answers;
#[path = "../../../../engine/tests/suite/seeded/mod.rs"]
mod seeded;

use std::path::Path;

use kvorum_design::{
    BehaviorKind, DesignDocument, DesignDrawing, ManagedStore, PartLookup, import_drawing,
    look_up_part, part_table, presets,
};
use proptest::collection::vec;
use proptest::prelude::*;

const LSM: &str = "write-ahead log, sstables, compaction, bloom filters";

/// Returns a client and the store `db`, which has these settings.
fn drawing(store: &str) -> DesignDrawing {
    DesignDrawing::parse(&format!(
        "arrows = ['users -> db']\n[boxes]\nusers = {{}}\ndb = {{ {store} }}"
    ))
    .unwrap()
}

fn names(design: &DesignDrawing) -> String {
    Vec::from_iter(
        design
            .list_parts("db")
            .unwrap()
            .iter()
            .map(|it| it.part.name.as_str()),
    )
    .join(", ")
}

fn notes(design: &DesignDrawing) -> String {
    design.read().unwrap().notes.join(" ")
}

/// Returns all that a run sees of the store.
fn behavior(design: &DesignDrawing) -> String {
    let store = &design.read().unwrap().boxes[1];
    format!("{:?}", (&store.behavior, &store.machines, &store.common))
}

#[track_caller]
fn assert_says(text: &str, expected: &str) {
    assert!(text.contains(expected), "{text}");
}

#[test]
fn each_part_has_its_texts_settings_and_links() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let specs = BehaviorKind::Store.tables().concat();
    for part in &part_table().parts {
        let name = &part.name;
        assert!(
            part.purpose.ends_with('.') && part.price.ends_with('.') && !part.group.is_empty(),
            "{name}"
        );
        assert!(part.settings.len() <= 3, "{name}");
        let all = &part_table().parts;
        assert!(
            all.iter().all(|it| it == part || it.order != part.order),
            "{name} needs its own order"
        );
        assert_eq!(
            part.failure.is_none(),
            part.is_built_in,
            "the failure of {name}"
        );
        for other in part.overlaps.iter().chain(part.brings.keys()) {
            assert!(
                all.iter().any(|it| it.name == *other),
                "{name} names {other}"
            );
        }
        for setting in part.sets.keys() {
            assert!(
                part_table().bare.contains_key(setting),
                "{name} needs a bare value of {setting}"
            );
        }
        assert!(
            part.settings
                .iter()
                .all(|own| specs.iter().any(|it| it.name == own)),
            "{name}"
        );
        for wording in part.names.iter().chain([name, &part.title]) {
            assert_eq!(
                look_up_part(wording),
                PartLookup::Parts(vec![part]),
                "{wording}"
            );
        }
        let (page, anchor) = part.lesson.split_once(".html#").unwrap();
        let lesson =
            std::fs::read_to_string(root.join(format!("lessons/{page}/lesson.md"))).unwrap();
        let mut headings = lesson.lines().filter_map(|it| it.strip_prefix("### "));
        assert!(
            headings.any(|it| it.to_lowercase().replace(' ', "-") == anchor),
            "{name}"
        );
        let mut lessons = std::fs::read_dir(root.join("lessons")).unwrap();
        let task = format!("exercises/{}/task.md", part.exercise);
        assert!(
            part.exercise.is_empty() || lessons.any(|it| it.unwrap().path().join(&task).is_file()),
            "{name}"
        );
        assert!(root.join(&part.source).is_file(), "{name}");
    }
}

#[test]
fn no_parts_is_a_hash_map_on_one_machine() {
    let design = drawing("parts = [], nodes = 57");
    let each = &design.read().unwrap().boxes[1];
    let store = each.as_store().unwrap();
    assert_eq!((each.machines.nodes, store.replication), (1, 1));
    assert!(store.is_in_memory && !store.has_tombstones && !store.has_gossip);
    assert_says(&notes(&design), "only 1 of its 57 nodes");
}

#[test]
fn the_textbook_parts_are_the_default_store() {
    let parts = "'LSM tree', 'consistent hashing with vnodes', 'sharding', 'replicas', 'multi-AZ', 'R + W > N', 'phi accrual detector', \
        'vector clocks', 'hints', 'read-repair', 'anti-entropy'";
    let design = drawing(&format!("parts = [{parts}]"));
    assert_eq!(
        behavior(&design),
        behavior(&drawing("conflict = 'siblings'"))
    );
    assert_eq!(
        (names(&design), notes(&design)),
        (names(&drawing("")), String::new())
    );
}

#[test]
fn a_number_in_a_wording_is_a_setting() {
    let written =
        drawing("parts = ['replication', 'quorums'], replication = 5, read = 2, write = 4");
    assert_eq!(
        behavior(&drawing("parts = ['N=5 W=4 R=2']")),
        behavior(&written)
    );
    assert_says(
        &notes(&drawing("parts = ['5 replicas'], replication = 2")),
        "stands for replication = 5, but",
    );
}

#[test]
fn everyday_words_name_parts() {
    for (wording, store) in [
        ("hand over missed writes", "parts = ['hinted handoff']"),
        ("keep 3 copies", "parts = ['replication']"),
        (
            "make five copies of every key",
            "parts = ['replication'], replication = 5",
        ),
        (
            "save writes to a log on disk",
            "parts = ['write-ahead log']",
        ),
        (
            "split the data across several machines",
            "parts = ['fixed partitions']",
        ),
    ] {
        let mut design = drawing("parts = []");
        design.add_part("db", wording).unwrap();
        assert_eq!(design, drawing(store), "{wording}");
    }
}

#[test]
fn known_stores_open_into_their_parts() {
    let ring = format!("{LSM}, tombstones, hash ring, virtual nodes, replication, zones, quorums");
    let repair = "gossip, hinted handoff, read repair";
    for (kind, parts) in [
        ("cassandra", format!("{ring}, {repair}")),
        (
            "dynamo",
            format!("{ring}, sloppy quorums, version vectors, {repair}, merkle trees"),
        ),
        (
            "raft",
            format!("{LSM}, fixed partitions, splitting, replication, zones, raft"),
        ),
        (
            "redis-cluster",
            "fixed partitions, replication, zones, primary".to_owned(),
        ),
        (
            "mongodb",
            format!("{LSM}, replication, zones, primary, quorums"),
        ),
    ] {
        let mut design = drawing(&format!("kind = '{kind}'"));
        design.open_store("db").unwrap();
        assert_eq!(
            design.boxes[1].settings,
            [("parts".to_owned(), parts)].into()
        );
    }
    for bundle in &part_table().bundles {
        let design = drawing(&format!("parts = ['{}']", bundle.title));
        assert_eq!(
            (names(&design), notes(&design)),
            (bundle.parts.join(", "), String::new())
        );
    }
}

#[test]
fn opening_a_store_keeps_its_sizes_levels_and_policies() {
    let stores = presets()
        .iter()
        .filter(|it| it.behavior == BehaviorKind::Store && it.part.is_none());
    let tunings = [
        "nodes = 3",
        "replication = 1",
        "zones = 1",
        "read = 1",
        "read = 1, write = 1",
        "write = 'all'",
        "levels.put = 'all'",
        "levels.get = 'lease'",
        "conflict = 'cas'",
        "conflict = 'map'",
        "sloppy = true",
        "vnodes = 8",
        "placement = 'jump'",
        "placement = 'modulo'",
        "ttl = '1h'",
        "durability = 'memory'",
        "durability = 'synced'",
        "transactions = true",
        "idempotent = true",
        "compaction = 'tiered'",
    ];
    let essentials = |design: &DesignDrawing| {
        let graph = design.read().unwrap();
        let (each, it) = (&graph.boxes[1], graph.boxes[1].as_store().unwrap());
        // A single partition uses only the nodes of its replicas.
        let nodes = if it.partitions == 1 {
            it.replication
        } else {
            each.machines.nodes
        };
        let sizes = (
            nodes,
            it.replication,
            it.partitions,
            it.virtual_nodes,
            it.ttl,
        );
        let policies = (
            it.architecture,
            it.conflict.as_deref().unwrap_or("siblings"),
            &it.placement,
            it.sloppy,
        );
        let storage = (
            it.has_wal,
            it.has_sstables.then_some(it.compaction),
            each.common.idempotent,
            it.services(),
        );
        format!(
            "{:?}",
            (
                sizes,
                policies,
                storage,
                graph.level(0, 0),
                graph.level(0, 1)
            )
        )
    };
    for (preset, tuning) in stores.flat_map(|it| tunings.map(|tuning| (it, tuning))) {
        let closed = drawing(&format!("kind = '{}', {tuning}", preset.name));
        let (Ok(graph), mut open) = (closed.read(), closed.clone()) else {
            continue;
        };
        let is_own = graph.boxes[1].as_store().unwrap().managed == ManagedStore::None;
        assert_eq!(
            open.open_store("db").is_ok(),
            is_own,
            "{}",
            closed.to_toml()
        );
        assert_eq!(essentials(&open), essentials(&closed), "{}", open.to_toml());
    }
}

#[test]
fn a_list_that_cannot_run_is_explained() {
    for (store, expected) in [
        (
            "parts = ['wal'], wal = false",
            "wal = \"off\" contradicts the part 'write-ahead log'",
        ),
        (
            "parts = ['wal'], durability = 'memory'",
            "durability = \"memory\" contradicts the part 'write-ahead log'",
        ),
        (
            "parts = [], replication = 3",
            "replication = 3 needs the part 'replication'",
        ),
        (
            "parts = ['replicas'], nodes = 1",
            "nodes = 1 contradicts the part 'replication'",
        ),
        (
            "parts = ['replicas'], levels.get = 2",
            "= 2 needs the part 'quorums'",
        ),
        (
            "parts = ['dynamo', 'vector clocks'], conflict = 'lww'",
            "contradicts the part 'version vectors'",
        ),
        (
            "parts = ['dynamo'], partitions = 64",
            "partitions = 64 needs the part 'fixed partitions'",
        ),
        (
            "parts = ['raft'], architecture = 'primary'",
            "contradicts the part 'raft'",
        ),
        (
            "parts = [], election = '1s'",
            "election = \"1s\" needs the part 'raft' or 'primary'",
        ),
        ("parts = ['ring', 'mod N']", "one rule for placing keys"),
        (
            &format!("parts = [{}]", "'xyzzy',".repeat(33)),
            "32 entries that aren't known",
        ),
        (
            "parts = ['5 replicas'], nodes = 3",
            "each replica needs its own node",
        ),
        ("part = ['wal']", "did you mean 'parts'?"),
        ("parts = [], kind = 'cache'", "only a store has parts"),
        (
            "parts = [], kind = 'dynamodb'",
            "a managed store has no parts",
        ),
    ] {
        assert_says(&drawing(store).read().expect_err(store).message, expected);
    }
    let mut design = drawing("parts = ['replicas']");
    design.arrows[0]
        .settings
        .insert("read".to_owned(), "2".to_owned());
    assert_says(
        &design.read().unwrap_err().message,
        "read = 2 on the arrow from users needs the part 'quorums'",
    );
}

#[test]
fn an_entry_without_an_effect_stays_and_says_why() {
    let mut design = drawing("parts = ['backups', 'read repair']");
    assert_eq!(behavior(&design), behavior(&drawing("parts = []")));
    design.add_part("db", "append to a file first").unwrap();
    assert_says(
        &notes(&design),
        "There is only one copy, so there is nothing to repair.",
    );
    assert_says(
        &notes(&design),
        "leave out 'backups'. Snapshots are a sound way",
    );
}

#[test]
fn an_edit_removes_what_no_longer_applies_and_says_so() {
    let mut design = drawing("parts = ['cassandra', 'tiered compaction'], read = 2, vnodes = 8");
    let said = design.add_part("db", "consensus").unwrap().notes.join(" ");
    assert_says(&said, "The part 'hinted handoff' was removed. A follower");
    assert_says(&said, "read = 2 no longer applies");
    assert_eq!(design.boxes[1].settings["compaction"], "tiered");
    let before = design.clone();
    assert_says(
        &design.add_part("db", "hints").unwrap_err().message,
        "needs no hints",
    );
    assert_says(
        &design.remove_part("db", "memtable").unwrap_err().message,
        "built in",
    );
    assert_says(
        &design.remove_part("db", "TTL").unwrap_err().message,
        "no part 'TTL' to remove",
    );
    assert_eq!(design, before);
}

#[test]
fn a_setting_brings_its_part() {
    for (parts, setting, expected) in [
        (
            "'replicas'",
            ("antientropy", "on"),
            Some("add the part Merkle trees"),
        ),
        (
            "",
            ("write", "quorum"),
            Some("add the parts Replication and Quorums"),
        ),
        (
            "",
            ("durability", "synced"),
            Some("add the part Write-ahead log"),
        ),
        (
            "'redis cluster'",
            ("architecture", "raft"),
            Some("add the part Raft and remove the part Primary"),
        ),
        (
            "'dynamo'",
            ("sloppy", "off"),
            Some("remove the part Sloppy quorums"),
        ),
        ("'dynamo'", ("replication", "5"), None),
    ] {
        let mut design = drawing(&format!("parts = [{parts}]"));
        let before = behavior(&design);
        assert_eq!(
            design
                .set_store_settings("db", &[setting])
                .unwrap()
                .describe()
                .as_deref(),
            expected
        );
        assert_ne!(behavior(&design), before);
    }
}

#[test]
fn drawn_parts_run_in_an_open_store() {
    let text = "arrows = ['users -> db -> log -> merkle-tree', 'db ~> b: gossip']\n[boxes]\nusers = {}\ndb = { kind = 'node', parts = ['replicas'] }\n\
        b = 'node'\nlog = { kind = 'store-part', label = 'Commit log' }\nmerkle-tree = {}";
    let mut design = DesignDrawing::parse(text).unwrap();
    assert_eq!(
        names(&design),
        "write-ahead log, replication, gossip, merkle trees"
    );
    assert_says(
        &design.remove_part("db", "wal").unwrap_err().message,
        "the box 'log'",
    );
    design.add_part("b", "hints").unwrap();
    design.boxes.pop();
    design.arrows.remove(2);
    let graph = design.read().unwrap();
    let store = graph.boxes[1].as_store().unwrap();
    assert!(store.has_wal && store.has_gossip && store.has_hints && !store.has_anti_entropy);
}

#[test]
fn a_drawn_part_does_not_change_a_store_without_a_list() {
    let mut design = drawing("kind = 'raft'");
    let before = behavior(&design);
    design.add_box("tree", "merkle-tree", &[]);
    assert_eq!(behavior(&design), before);
    assert_says(
        &notes(&design),
        "The box 'tree' has no effect. A follower's position",
    );
}

#[test]
fn parts_survive_saving_in_a_file_that_states_version_2() {
    for list in ["[]", "[\"Commit log\", \"B-tree\"]"] {
        let document = DesignDocument {
            drawing: drawing(&format!("parts = {list}")),
            ..DesignDocument::default()
        };
        let text = document.to_toml();
        assert!(
            text.starts_with("version = 2\n") && text.contains(list),
            "{text}"
        );
        assert_eq!(DesignDocument::parse(&text).unwrap(), document);
        assert_eq!(
            import_drawing(&document.to_mermaid()).unwrap().document,
            document
        );
    }
}

#[test]
#[allow(clippy::disallowed_methods, reason = "BLESS=1 rewrites the manual")]
fn the_manual_lists_the_parts() {
    const HEADER: &str = "| Part | What it does | Settings |\n|---|---|---|\n";
    let path = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../book/text/store-parts.md"
    );
    let page = std::fs::read_to_string(path).unwrap();
    let (before, rest) = page.split_once(HEADER).unwrap();
    let rows = part_table().parts.iter().map(|it| {
        let settings = Vec::from_iter(it.settings.iter().map(|it| format!("`{it}`"))).join(", ");
        let link = it.lesson.replace(".html", ".md");
        format!("| [{}]({link}) | {} | {settings} |\n", it.title, it.purpose)
    });
    let current = format!(
        "{before}{HEADER}{}\n{}",
        String::from_iter(rows),
        rest.split_once("\n\n").unwrap().1
    );
    match std::env::var_os("BLESS") {
        Some(_) => std::fs::write(path, current).unwrap(),
        None => assert!(page == current, "run: tests/regenerate parts"),
    }
}

proptest! {
    #![proptest_config(crate::seeded::cases(48))]

    #[test]
    fn after_any_edits_each_part_changes_the_store_or_has_a_note(
        start in prop::sample::select(vec!["parts = []", "kind = 'cassandra', read = 2", "kind = 'etcd'", "kind = 'search'", "kind = 'redis-cluster'"]),
        toggled in vec(0..part_table().parts.len(), 1..20),
    ) {
        let mut design = drawing(start);
        design.open_store("db").unwrap();
        for part in toggled.into_iter().map(|it| &part_table().parts[it]) {
            if design.list_parts("db").unwrap().iter().any(|it| it.part == part) {
                design.remove_part("db", &part.name).unwrap();
            } else if let Err(error) = design.add_part("db", &part.name) {
                prop_assert!(error.message.contains("can't have both"), "{error}");
            }
        }
        let (full, said) = (behavior(&design), notes(&design));
        for listed in design.list_parts("db").unwrap().iter().filter(|it| !it.part.is_built_in) {
            let (name, mut without) = (&listed.part.name, design.clone());
            without.remove_part("db", name).unwrap();
            // A partition map brings partitions of its own if the list has none.
            let has_substitute = matches!(name.as_str(), "hash ring" | "fixed partitions") && names(&design).contains("partition map");
            prop_assert!(behavior(&without) != full || has_substitute || said.contains(&format!("'{name}'")), "{name} in {}", design.to_toml());
        }
    }
}

#[test]
fn a_list_can_set_both_w_and_r_to_one() {
    let design = drawing("parts = ['replication', 'W=1', 'R=1']");
    assert_eq!(
        behavior(&design),
        behavior(&drawing("parts = ['replication']"))
    );
    assert!(!notes(&design).contains("overrule"));
}

#[test]
fn quorums_of_one_replica_are_kept_as_they_are_typed() {
    let expected = behavior(&drawing("parts = ['wal', 'replication']"));
    for wordings in [&["quorums W=1 R=1"][..], &["quorums", "W=1", "R=1"]] {
        let mut design = drawing("parts = ['wal', 'replication']");
        let changes = Vec::from_iter(wordings.iter().map(|it| design.add_part("db", it).unwrap()));
        let said = changes.last().unwrap().notes.join(" ");
        assert_says(&said, "doesn't need the part 'quorums'");
        assert_eq!(behavior(&design), expected, "{wordings:?}");
    }
}
