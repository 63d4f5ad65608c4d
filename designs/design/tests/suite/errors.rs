//! A drawing without a sensible reading gets an error that names the box and says what to do.

use kvorum_design::{BOXES_MAX, DEPTH_MAX, DesignDrawing};

use crate::read;

#[test]
fn each_mistake_names_its_box_and_its_fix() {
    for (arrows, entry, id, advice) in [
        ("a -> b -> c -> a", "c = 'api'", "c", "closes a loop"),
        ("a -> a", "", "a", "closes a loop"),
        (
            "a -> db -> queue -> b -> a",
            "db = {}\nqueue = {}",
            "b",
            "closes a loop",
        ),
        ("a -> cahce", "cache = {}", "a", "did you mean 'cache'?"),
        ("a -> c", "c = 'kafak'", "c", "did you mean 'kafka'?"),
        ("a -> c", "c = 'teleporter'", "c", "set kind to client"),
        (
            "a -> cache",
            "cache.tll = '5s'",
            "cache",
            "did you mean 'ttl'?",
        ),
        (
            "a -> raft",
            "raft.sloppy = true",
            "raft",
            "needs architecture",
        ),
        (
            "a -> db",
            "db = { nodes = 2, replication = 3 }",
            "db",
            "add nodes",
        ),
        ("a -> db", "db.write = 4", "db", "from 1 to 3"),
        (
            "a -> dynamodb",
            "dynamodb.nodes = 50",
            "dynamodb",
            "isn't managed",
        ),
        (
            "a -> c",
            "c = { kind = 'api', operations = 'raeds' }",
            "c",
            "did you mean 'reads'?",
        ),
    ] {
        let error = read(&format!(
            "arrows = ['users -> {arrows}']\n[boxes]\nusers = {{}}\na = 'api'\nb = 'api'\n{entry}"
        ))
        .unwrap_err();
        assert!(
            error.box_id.as_deref() == Some(id) && error.message.contains(advice),
            "{arrows}: {error}"
        );
    }
}

#[test]
fn arrows_below_a_section_are_pointed_out() {
    let error = read("[boxes]\nusers = {}\narrows = ['users -> db']").unwrap_err();
    assert!(
        error.message.contains("move it above the first section"),
        "{error}"
    );
}

#[test]
fn a_graph_past_a_limit_is_rejected() {
    for (layers, width, advice) in [
        (BOXES_MAX, 1, "can have 256 boxes"),
        (DEPTH_MAX + 1, 1, "arrows in a row"),
        (20, 3, "ways to continue"),
    ] {
        let (mut drawing, mut callers) = (DesignDrawing::default(), vec!["users".to_owned()]);
        drawing.add_box("users", "client", &[]);
        for layer in 0..layers {
            let ids: Vec<String> = (0..width).map(|it| format!("s{layer}-{it}")).collect();
            for id in &ids {
                drawing.add_box(id, "service", &[]);
                callers.iter().for_each(|it| drawing.add_arrow(it, id, &[]));
            }
            callers = ids;
        }
        let error = drawing.read().unwrap_err();
        assert!(
            error.box_id.is_some() && error.message.contains(advice),
            "{error}"
        );
    }
}
