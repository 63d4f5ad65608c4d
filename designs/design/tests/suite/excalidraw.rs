//! An Excalidraw scene imports as a person would read the picture.

use kvorum_design::{ImportedDesign, import_diagram, import_drawing};
use proptest::collection::vec;
use proptest::prelude::*;
use serde_json::{Value, json};

use crate::{arrows, boxes, notes};

fn with(mut element: Value, fields: Value) -> Value {
    for (name, value) in fields.as_object().unwrap() {
        element[name] = value.clone();
    }
    element
}

fn shape(id: &str, [x, y, width, height]: [i32; 4]) -> Value {
    json!({ "id": id, "type": "rectangle", "x": x, "y": y, "width": width, "height": height })
}

fn text(text: &str, x: i32, y: i32) -> Value {
    with(
        shape(&format!("text {text}"), [x, y, 60, 20]),
        json!({ "type": "text", "text": text }),
    )
}

/// Returns a rectangle of 100 by 60 pixels with a bound label, which is also its ID.
fn labeled(label: &str, x: i32, y: i32) -> Vec<Value> {
    vec![
        shape(label, [x, y, 100, 60]),
        with(text(label, x + 20, y + 20), json!({ "containerId": label })),
    ]
}

fn arrow([x, y]: [i32; 2], to: [i32; 2], fields: Value) -> Value {
    let points = [[0, 0], [to[0] - x, to[1] - y]];
    with(
        json!({ "id": format!("arrow {x} {y}"), "type": "arrow", "x": x, "y": y, "points": points }),
        fields,
    )
}

fn scene(elements: &[Vec<Value>]) -> String {
    json!({ "type": "excalidraw/clipboard", "elements": elements.concat() }).to_string()
}

/// Imports a scene in which users are at the origin and an API is 400 pixels to their right.
fn import(elements: Vec<Value>) -> ImportedDesign {
    import_drawing(&scene(&[
        labeled("Users", 0, 0),
        labeled("API", 400, 0),
        elements,
    ]))
    .unwrap()
}

#[test]
fn heads_strokes_and_bindings_decide_the_arrow() {
    for (fields, expected) in [
        (json!({}), "users -> api"),
        (json!({ "strokeStyle": "dashed" }), "users ~> api"),
        (
            json!({ "startArrowhead": "triangle", "endArrowhead": null }),
            "api -> users",
        ),
        (
            json!({ "startArrowhead": "arrow", "endArrowhead": "arrow" }),
            "users -> api",
        ),
        (json!({ "type": "line" }), "users -> api"),
        (json!({ "x": "120", "y": "30.5" }), "users -> api"),
        (json!({ "angle": core::f64::consts::PI }), "api -> users"),
        (
            json!({ "startBinding": { "elementId": "API" }, "endBinding": { "elementId": "text Users" } }),
            "api -> users",
        ),
        (
            json!({ "endBinding": { "elementId": "gone" } }),
            "users -> api",
        ),
    ] {
        assert_eq!(
            arrows(&import(vec![arrow([120, 30], [380, 30], fields.clone())])),
            [expected],
            "{fields}"
        );
    }
}

#[test]
fn a_labeled_arrow_with_two_free_ends_is_reported_as_an_arrow() {
    let design = import(vec![
        arrow([0, 900], [300, 900], json!({})),
        with(
            text("retry", 100, 890),
            json!({ "containerId": "arrow 0 900" }),
        ),
    ]);
    let remarks = design.remarks.join(" ");
    assert!(remarks.contains("doesn't connect two boxes"), "{remarks}");
    assert!(!remarks.contains("no label"), "{remarks}");
}

#[test]
fn an_arrow_that_ends_far_from_any_box_is_reported() {
    let design = import(vec![
        arrow([110, 30], [250, 300], json!({})),
        shape("doodle", [0, 900, 50, 50]),
    ]);
    assert!(arrows(&design).is_empty());
    assert!(
        design.remarks[0].contains("from \"Users\" to empty space"),
        "{:?}",
        design.remarks
    );
    assert!(
        design.remarks[1].contains("(1 in all)"),
        "{:?}",
        design.remarks
    );
}

#[test]
fn an_element_without_a_position_is_reported() {
    let design = import(vec![with(text("Lost", 0, 500), json!({ "x": null }))]);
    assert!(
        design.remarks[0].contains("\"text Lost\" has no valid position"),
        "{:?}",
        design.remarks
    );
}

#[test]
fn free_text_is_a_label_a_box_or_a_note() {
    let design = import(vec![
        arrow([110, 30], [390, 30], json!({})),
        text("reads", 220, 0),
        shape("plain", [800, 0, 100, 60]),
        with(
            text("User\nD\nB", 820, 20),
            json!({ "originalText": "User DB" }),
        ),
        arrow([510, 30], [790, 30], json!({})),
        with(
            text("SQL", 620, 20),
            json!({ "containerId": "arrow 510 30" }),
        ),
        text("Kafka", 420, 300),
        arrow([450, 70], [450, 290], json!({})),
        text("100M users\n<b>a day</b>", 0, 600),
        with(text("deleted", 0, 700), json!({ "isDeleted": true })),
    ]);
    assert_eq!(
        boxes(&design),
        [
            "users: client",
            "api: service",
            "user-db: store",
            "kafka: queue"
        ]
    );
    assert_eq!(
        arrows(&design),
        ["users -> api: reads", "api -> user-db: SQL", "api -> kafka"]
    );
    assert_eq!(notes(&design), ["100M users\n<b>a day</b>"]);
    let at = |id: &str| design.document.layout[id];
    assert!(
        at("users")[0] + 160 < at("api")[0]
            && at("users")[1] == at("api")[1]
            && at("kafka")[0] == at("api")[0]
    );
    assert!(design.document.notes[0].at.unwrap()[1] > at("kafka")[1]);
}

#[test]
fn an_icon_with_a_caption_is_one_box() {
    for caption_groups in [json!([]), json!(["outer"])] {
        let part = |it| with(it, json!({ "groupIds": ["icon", "outer"] }));
        let design = import(vec![
            part(shape("lid", [800, 0, 80, 20])),
            part(arrow([800, 10], [800, 60], json!({ "type": "line" }))),
            part(shape("base", [800, 50, 80, 20])),
            with(
                text("Postgres", 810, 80),
                json!({ "groupIds": caption_groups }),
            ),
            arrow(
                [510, 30],
                [790, 30],
                json!({ "endBinding": { "elementId": "lid" } }),
            ),
        ]);
        assert_eq!(boxes(&design)[2..], ["postgres: sql"]);
        assert_eq!(arrows(&design), ["api -> postgres"]);
        assert!(design.remarks.is_empty(), "{:?}", design.remarks);
    }
}

#[test]
fn icons_with_captions_in_one_rectangle_stay_apart() {
    let design = import(vec![
        shape("tier", [800, -50, 400, 200]),
        shape("first", [850, 0, 60, 60]),
        text("Primary", 850, 65),
        shape("second", [1050, 0, 60, 60]),
        text("Replica", 1050, 65),
    ]);
    assert_eq!(boxes(&design)[2..], ["primary: sql", "replica: replica"]);
}

#[test]
fn separate_sketches_are_separate_diagrams() {
    let row = |labels: &[&str], y: i32| {
        let shapes = labels
            .iter()
            .zip(0..)
            .flat_map(|(it, at)| labeled(it, 400 * at, y));
        let links = (1..labels.len() as i32)
            .map(|at| arrow([400 * at - 290, y + 30], [400 * at - 10, y + 30], json!({})));
        Vec::from_iter(shapes.chain(links))
    };
    let lines = vec![text("10k QPS", 0, -200), text("at first", 0, -175)];
    let canvas = scene(&[
        row(&["Users", "API", "MySQL"], 0),
        row(&["Browser", "LB", "Web", "Cassandra"], 900),
        lines,
    ]);
    let design = import_drawing(&canvas).unwrap();
    assert_eq!(
        Vec::from_iter(design.diagrams.iter().map(|it| it.boxes.len())),
        [3, 4, 7]
    );
    assert_eq!(
        arrows(&design),
        ["browser -> lb", "lb -> web", "web -> cassandra"]
    );
    assert_eq!(
        notes(&import_diagram(&canvas, Some(0)).unwrap()),
        ["10k QPS\nat first"]
    );
}

#[test]
fn an_arrow_to_a_schema_reaches_the_box_beside_it() {
    let schema = vec![
        text("scores {\n id\n}", 920, 20),
        arrow(
            [510, 30],
            [950, 45],
            json!({ "endBinding": { "elementId": "text scores {\n id\n}" } }),
        ),
    ];
    assert_eq!(
        arrows(&import([labeled("Redis", 800, 0), schema].concat())),
        ["api -> redis"]
    );
}

#[test]
fn a_step_number_is_a_note() {
    assert_eq!(notes(&import(labeled("3", 0, 300))), ["3"]);
}

#[test]
fn a_stack_is_one_box_but_grouped_boxes_stay_apart() {
    let grouped = [labeled("Redis", 800, 0), labeled("MySQL", 800, 200)].concat();
    let mut elements = Vec::from_iter(
        grouped
            .into_iter()
            .map(|it| with(it, json!({ "groupIds": ["data"] }))),
    );
    elements.push(shape("behind", [410, 10, 100, 60]));
    elements.push(arrow(
        [520, 40],
        [790, 230],
        json!({ "startBinding": { "elementId": "behind" } }),
    ));
    let design = import(elements);
    assert_eq!(
        boxes(&design)[1..],
        ["api: service", "redis: cache", "mysql: sql"]
    );
    assert_eq!(arrows(&design), ["api -> mysql"]);
}

#[test]
fn an_arrow_to_a_frame_or_an_enclosure_reaches_the_boxes_inside() {
    let outline = shape("outline", [300, -80, 300, 400]);
    for around in [
        vec![outline.clone(), text("Backend", 310, -70)],
        vec![with(outline, json!({ "type": "frame", "name": "Backend" }))],
    ] {
        let design = import(
            [
                around,
                labeled("Web", 400, 200),
                vec![arrow([110, 30], [295, 130], json!({}))],
            ]
            .concat(),
        );
        assert_eq!(arrows(&design), ["users -> api", "users -> web"]);
        assert_eq!(notes(&design), ["Backend"]);
    }
}

#[test]
fn an_arrow_that_stops_at_an_enclosure_reaches_every_box_whatever_its_name() {
    let around = vec![
        shape("outline", [785, -20, 130, 300]),
        text("id, title", 790, 290),
        arrow([510, 30], [783, 30], json!({})),
    ];
    let design = import([around, labeled("Posts", 800, 0), labeled("Likes", 800, 200)].concat());
    assert_eq!(arrows(&design), ["api -> posts", "api -> likes"]);
    assert!(
        design.remarks[1].contains("to a shape without a label"),
        "{:?}",
        design.remarks
    );
}

#[test]
fn an_arrow_that_branches_off_another_has_the_same_source() {
    let branch = vec![
        arrow([110, 30], [390, 30], json!({})),
        arrow([250, 32], [390, 330], json!({})),
    ];
    assert_eq!(
        arrows(&import([labeled("Web", 400, 300), branch].concat())),
        ["users -> api", "users -> web"]
    );
}

#[test]
fn a_refusal_names_the_limit_or_the_cause() {
    let many = Vec::from_iter((0..300).map(|it| labeled(&format!("API {it}"), it * 200, 0)));
    for (text, part) in [
        (scene(&[vec![json!({}); 4001]]), "4000 elements"),
        (scene(&many), "256 boxes"),
        (scene(&[]), "no boxes"),
        (scene(&many)[..99].replace("clipboard", ""), "damaged"),
        (
            r#"{ "type": "excalidrawlib" }"#.to_owned(),
            "no list of elements",
        ),
    ] {
        let error = import_drawing(&text).unwrap_err();
        assert!(error.message.contains(part), "{error}");
    }
}

fn any_element() -> impl Strategy<Value = Value> {
    let number = || prop_oneof![20 => (-6..12).prop_map(|it| json!(it * 40)), 1 => Just(json!(1e308)), 1 => Just(json!("x"))];
    let kind = "rectangle|text|text|arrow|arrow|line|frame|image|freedraw|other";
    (kind, vec(number(), 6), vec("[a-h]", 4), vec("[gh]", 0..2), any::<bool>()).prop_map(|(kind, numbers, ids, groups, is_bound)| {
        let bound = |index: usize| Some(&ids[index]).filter(|_| is_bound);
        json!({
            "id": ids[0], "type": kind, "x": numbers[0], "y": numbers[1], "width": numbers[2], "height": numbers[3],
            "points": [[0, 0], [numbers[4], numbers[5]]], "groupIds": groups, "containerId": bound(1),
            "startBinding": { "elementId": bound(2) }, "endBinding": { "elementId": bound(3) },
        })
    })
}

proptest! {
    #![proptest_config(crate::seeded::cases(1000))]

    #[test]
    fn any_scene_gives_a_valid_file_with_all_of_its_text(mut elements in vec(any_element(), 0..14)) {
        let mut words = Vec::new();
        for (index, element) in elements.iter_mut().enumerate().filter(|it| it.1["type"] == "text") {
            words.push(format!("word{index}x"));
            element["text"] = json!(words.last());
        }
        let text = scene(&[elements]);
        // The last choice is the whole canvas.
        match import_drawing(&text).and_then(|it| import_diagram(&text, Some(it.diagrams.len() - 1))) {
            Ok(design) => {
                crate::assert_valid(&design);
                let all = design.document.to_toml() + &design.remarks.concat();
                prop_assert!(words.iter().all(|it| all.contains(it)), "{}", all);
            }
            Err(error) => prop_assert!(error.message.contains("no boxes"), "{}", error),
        }
    }
}

#[test]
fn a_box_with_a_detail_inside_and_a_stack_of_copies_are_one_box_each() {
    let elements = [
        vec![
            shape("outer", [700, -150, 160, 360]),
            text("Load balancer", 740, 20),
        ],
        labeled("Weights", 730, -130),
        labeled("Memcached", 400, 300),
        vec![
            shape("copy", [410, 310, 100, 60]),
            with(
                text("Memcached", 430, 330),
                json!({ "id": "copied text", "containerId": "copy" }),
            ),
            arrow([505, 30], [695, 30], json!({})),
            arrow([450, 65], [450, 295], json!({})),
        ],
    ];
    let design = import(elements.concat());
    assert_eq!(
        arrows(&design),
        ["api -> load-balancer", "api -> memcached"]
    );
    assert_eq!(boxes(&design).len(), 4);
    assert_eq!(notes(&design), ["Weights"]);
}
