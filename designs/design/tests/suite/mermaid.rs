//! Mermaid flowcharts import as they are drawn, and an export imports back to the same design.

use kvorum_design::{
    DesignDocument, DrawingFormat, DrawnNote, IMPORT_BYTES_MAX, ImportedDesign, gallery,
    import_drawing, presets,
};
use proptest::collection::vec;
use proptest::prelude::*;

use crate::{arrows, boxes, notes};

fn import(body: &str) -> ImportedDesign {
    import_drawing(&format!("flowchart LR\n{body}")).unwrap()
}

#[test]
fn every_node_shape_gives_its_label() {
    let shapes = r#"[X y] (X y) ([X y]) [[X y]] [(X y)] ((X y)) (((X y))) >X y] {X y} {{X y}} [/X y/] [\X y\] [/X y\] [\X y/]"#;
    let more = [
        r#"["X y"]"#,
        r#"[ "X y" ]:::big"#,
        r#"@{ shape: rect, label: "X y" }"#,
        "[\"`**X**\ny`\"]",
    ];
    let marked = shapes.replace("X y", "X_y");
    for shape in marked
        .split(' ')
        .map(|it| it.replace('_', " "))
        .chain(more.map(str::to_owned))
    {
        let design = import(&format!("a{shape}-->b"));
        assert_eq!(
            design.document.drawing.boxes[0].settings["label"], "X y",
            "{shape}"
        );
        assert_eq!(arrows(&design), ["a -> b"], "{shape}");
    }
}

#[test]
fn every_link_style_gives_one_arrow() {
    let cases = [
        (
            "a -> b",
            "--> ; ---> ; ==> ; --- ; === ; --o ; --x ; <--> ; o--o ; x--x ; -> ; e1@-->",
        ),
        ("a ~> b", "-.-> ; -..-> ; -.- ; <-.->"),
        ("b -> a", "<--"),
        (
            "a -> b: no-op (1)",
            r#"-->|no-op (1)| ; --> |"no-op (1)"| ; -- no-op (1) --> ; --"no-op (1)"--> ; == no-op (1) ==> ; -- no-op (1) ---"#,
        ),
        ("a ~> b: v1.2", "-. v1.2 .-> ; -.->|v1.2|"),
    ];
    for (expected, links) in cases {
        for link in links.split(" ; ") {
            assert_eq!(
                arrows(&import(&format!("a {link} b"))),
                [expected],
                "{link}"
            );
        }
    }
    assert_eq!(
        arrows(&import("web-1-->db.main;x-.->o\no\n  --> y")),
        ["web-1 -> db.main", "x ~> o", "o -> y"]
    );
}

#[test]
fn chains_and_lists_expand_in_order() {
    let design = import("a & b --> c --> d & e");
    assert_eq!(arrows(&design), ["a -> c", "b -> c", "c -> d", "c -> e"]);
}

#[test]
fn markup_becomes_plain_text() {
    for (written, label) in [
        ("🚀 API<br/>v2<BR>x\\ny", "🚀 API v2 x y"),
        (
            "\"<b>A</b> #quot;B#quot; &amp; #9829; &lt;i&gt;\"",
            "A \"B\" & ♥ <i>",
        ),
        ("fa:fa-user Users", "Users"),
        (
            "\"List<User> <script>x</script>\"",
            "List<User> <script>x</script>",
        ),
        ("Cache (LRU) [hot]", "Cache (LRU) [hot]"),
        ("/api/users", "/api/users"),
        ("\"a; b --> c %% d\"", "a; b --> c %% d"),
        ("red#27;[31m", "red [31m"),
    ] {
        let quoted = if written.contains("#27") {
            format!("\"{written}\"")
        } else {
            written.to_owned()
        };
        assert_eq!(
            import(&format!("a[{quoted}]")).document.drawing.boxes[0].settings["label"],
            label
        );
    }
}

#[test]
fn a_page_of_notes_imports_and_says_what_it_left_out() {
    let page = "# Notes\r\n\r\n```mermaid\r\nsequenceDiagram\r\n```\r\n```mermaid\r\n---\r\ntitle: Shop\r\n---\r\n%%{init: {\r\n}}%%\r\ngraph TD;\r\n\
        %% the front\r\nu[Users]-->s[Shop API]; s-->o[(Orders)]\r\nclassDef big fill:#f9f;\r\nclass u big\r\nu ~~~ o\r\nthis is prose\r\n```\r\n";
    let design = import_drawing(page).unwrap();
    assert_eq!(design.document.title.as_deref(), Some("Shop"));
    assert_eq!(boxes(&design), ["u: client", "s: service", "o: store"]);
    assert_eq!(arrows(&design), ["u -> s", "s -> o"]);
    assert_eq!(notes(&design), ["this is prose"]);
    assert_eq!(design.problem, None);
    for part in [
        "Line 18 ",
        "styles, comments, invisible links",
        "2 diagrams",
    ] {
        assert!(
            design.remarks.iter().any(|it| it.contains(part)),
            "{part}: {:?}",
            design.remarks
        );
    }
}

#[test]
fn a_link_to_a_subgraph_reaches_the_boxes_at_its_edge() {
    let design = import(
        "users --> tier --> data\nsubgraph tier [Web servers]\ndirection TB\nsubgraph \"Zone A\"\none\nend\ntwo --> db\nend\nsubgraph data[Cache]\nend",
    );
    assert_eq!(
        boxes(&design),
        [
            "users: client",
            "data: cache",
            "one: box",
            "two: service",
            "db: store"
        ]
    );
    assert_eq!(
        arrows(&design),
        [
            "users -> one",
            "users -> two",
            "one -> data",
            "two -> data",
            "two -> db"
        ]
    );
    assert_eq!(notes(&design), ["Web servers: one, two, db", "Zone A: one"]);
}

#[test]
fn a_redis_cluster_beside_a_database_is_a_cache() {
    assert_eq!(boxes(&import("r[Redis Cluster]")), ["r: redis-cluster"]);
    assert_eq!(
        boxes(&import("r[Redis Cluster] & MySQL")),
        ["r: cache", "MySQL: sql"]
    );
}

#[test]
fn a_line_without_a_direction_points_away_from_the_client() {
    assert_eq!(
        arrows(&import("db --- api <--> users")),
        ["api -> db", "users -> api"]
    );
}

#[test]
fn a_loop_is_opened_and_any_other_problem_is_reported() {
    let design = import("users --> a[API] --> b[API] --> c[API] --> a");
    assert_eq!(arrows(&design).len(), 4);
    assert!(design.document.drawing.arrows[3].is_unused());
    assert!(design.remarks[0].contains("closes a loop"));
    assert_eq!(design.problem, None);
    assert!(
        import("db")
            .problem
            .unwrap()
            .message
            .contains("nothing sends requests")
    );
}

#[test]
fn a_design_file_is_never_taken_for_a_flowchart() {
    for text in [
        "",
        "graph = 1",
        "# a --> b",
        "arrows = ['a --> b']",
        "description = '''\n```mermaid\ngraph TD\n```\n'''",
    ] {
        assert_eq!(DrawingFormat::detect(text), None, "{text}");
    }
    assert_eq!(
        DrawingFormat::detect("a --> b"),
        Some(DrawingFormat::Mermaid)
    );
}

#[test]
fn a_refusal_names_the_limit_or_the_cause() {
    let list = |count: usize| Vec::from_iter((0..count).map(|it| format!("n{it}"))).join(" & ");
    for (text, part) in [
        (" ".repeat(IMPORT_BYTES_MAX + 1), "8 MiB"),
        (format!("graph\n{}", list(257)), "256 boxes"),
        (format!("graph\n{0} --> {0}", list(200)), "1024 arrows"),
        (format!("graph\n{}", "a[\"\n".repeat(9000)), "512 notes"),
        (format!("graph\n{}", "subgraph\n".repeat(99)), "32 nested"),
        (
            "sequenceDiagram\na->>b: hi".to_owned(),
            "this is a sequenceDiagram",
        ),
        ("graph TD".to_owned(), "no boxes"),
        ("hello".to_owned(), "neither"),
    ] {
        let error = import_drawing(&text).unwrap_err();
        assert!(error.message.contains(part), "{error}");
    }
}

#[test]
fn the_gallery_survives_an_export() {
    for design in gallery() {
        let document = DesignDocument::parse(design.text).unwrap();
        let back = import_drawing(&document.to_mermaid()).unwrap();
        assert_eq!(
            (back.document, back.guesses, back.remarks),
            (document, Vec::new(), Vec::new())
        );
    }
}

#[test]
fn no_break_spaces_from_a_web_page_change_nothing() {
    let export = DesignDocument::parse(gallery()[0].text)
        .unwrap()
        .to_mermaid();
    for text in [
        export.as_str(),
        "graph LR\nsubgraph g [A B]\na[My API] --> b\nend",
    ] {
        assert_eq!(
            import_drawing(&text.replace(' ', "\u{a0}")),
            import_drawing(text)
        );
    }
}

#[test]
fn edits_to_an_exported_picture_win_over_its_comments() {
    let text = "arrows = ['users ~> db', { from = 'users', to = 'old', retries = 2 }]\nboxes = { users = {}, db = { nodes = 5 }, old = 'cache' }";
    let export = DesignDocument::parse(text).unwrap().to_mermaid();
    let edited = export
        .replace("[(\"db\")]", "[Orders]")
        .replace("-.->", "-->")
        .replace("  old[(\"old\")]\n", "")
        .replace("--> old", "--> Kafka");
    let design = import_drawing(&edited).unwrap();
    assert_eq!(boxes(&design), ["users: users", "db: db", "Kafka: queue"]);
    assert_eq!(arrows(&design), ["users -> db", "users -> Kafka"]);
    assert_eq!(
        Vec::from_iter(design.document.drawing.boxes[1].settings.values()),
        ["Orders", "5"]
    );
    assert_eq!(design.remarks.len(), 2, "{:?}", design.remarks);
}

#[test]
fn an_export_draws_the_parts_of_a_store_and_an_import_reads_their_changes() {
    let text = "arrows = ['users -> db', 'users -> db_parts', 'users -> end']\n[boxes]\nusers = {}\n\
        db = { label = 'A; [b] %% c', parts = ['write-ahead log', 'hash ring', 'B-tree', 'sstables', 'gossip'] }\n\
        db_parts = { kind = 'store', parts = [] }\nend = { kind = 'store', parts = ['Dynamo'] }";
    let document = DesignDocument::parse(text).unwrap();
    let export = document.to_mermaid();
    let picture = export.split("%% kvorum:").next().unwrap();
    for label in [
        "Storage:<br>Write-ahead log<br>SSTables",
        "<br>B-tree",
        "<br>Dynamo",
    ] {
        assert!(picture.contains(label), "{export}");
    }
    let back = import_drawing(&export).unwrap();
    assert_eq!(back.document, document);
    assert!(back.remarks.iter().all(|it| !it.contains("left out")));

    let edited = export
        .replace("<br>SSTables", "<br>TTLs")
        .replace("<br>Gossip", "");
    let design = import_drawing(&edited).unwrap();
    assert_eq!(arrows(&design), arrows(&back));
    assert_eq!(
        design.document.drawing.boxes[1].settings["parts"],
        "write-ahead log, hash ring, B-tree, TTLs"
    );
    let linked = import_drawing(&format!("{export}users --> db_parts_1")).unwrap();
    assert_eq!(linked.document, document);
    assert!(linked.remarks.iter().any(|it| it.contains("only lists")));
}

const TOKENS: &str = "a b end subgraph graph style x o é 🚀 --> --- -- -. .-> == <--> ~~~ & | [ ] ( ) [( )] { } > \" ` @{ @ ::: note %% %%{ }%% ; \n \n \n \
    <br> #35; &#x; \\n --- ``` kvorum: %%kvorum label: shape: \r \u{1b}";

fn tricky_text() -> impl Strategy<Value = String> {
    let tokens = Vec::from_iter(TOKENS.split(' ').chain([" "; 12]));
    vec(prop::sample::select(tokens), 0..6).prop_map(|it| it.concat())
}

proptest! {
    #![proptest_config(crate::seeded::cases(1000))]

    #[test]
    fn any_text_gives_an_error_or_a_valid_file(lines in vec(tricky_text(), 0..12), separator in "\n| --> | ") {
        if let Ok(design) = import_drawing(&format!("graph\n{}", lines.join(&separator))) {
            crate::assert_valid(&design);
        }
    }

    #[test]
    fn any_design_survives_an_export(
        boxes in vec((tricky_text(), 0..presets().len(), prop::option::of(tricky_text())), 1..6),
        arrows in vec((0..6_usize, 0..6_usize, prop::option::of(tricky_text()), 0..5_usize), 0..8),
        texts in vec(tricky_text(), 0..3),
    ) {
        let mut document = DesignDocument { title: texts.first().cloned(), ..DesignDocument::default() };
        for (id, kind, label) in &boxes {
            if document.drawing.box_index(id).is_none() {
                let settings = Vec::from_iter(label.as_deref().map(|it| ("label", it)).into_iter().chain([("nodes", "4")]));
                document.drawing.add_box(id, &presets()[*kind].name, &settings);
                document.layout.insert(id.clone(), [*kind as i32, -3]);
            }
        }
        for (from, to, label, extra) in &arrows {
            let extra = [("async", "on"), ("async", "true"), ("retries", "2")].get(*extra).copied();
            let settings = Vec::from_iter(label.as_deref().map(|it| ("label", it)).into_iter().chain(extra));
            document.drawing.add_arrow(&boxes[from % boxes.len()].0, &boxes[to % boxes.len()].0, &settings);
        }
        document.drawing.claims.clone_from(&texts);
        document.notes = Vec::from_iter(texts.iter().map(|it| DrawnNote { text: format!("n{it}"), at: Some([1, 2]) }));
        let export = document.to_mermaid();
        prop_assert_eq!(import_drawing(&export).map(|it| it.document), Ok(document), "{}", export);
    }
}
