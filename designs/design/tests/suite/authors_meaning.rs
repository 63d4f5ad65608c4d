//! An import finds the diagram and the settings that its author meant.

use kvorum_design::{
    DesignGraph, ImportedDesign, import_diagram, import_drawing, unreadable_format,
};

use crate::{arrows, assert_valid, boxes};

fn import(body: &str) -> ImportedDesign {
    let design = import_drawing(&format!("flowchart LR\nu[Users] --> api[API]\n{body}")).unwrap();
    assert_valid(&design);
    design
}

fn graph(body: &str) -> DesignGraph {
    import(body).document.drawing.read().expect(body)
}

fn with_notes(notes: &str) -> ImportedDesign {
    import_drawing(&format!(
        "{notes}\n```mermaid\ngraph LR\nusers --> api\n```"
    ))
    .unwrap()
}

#[test]
fn the_architecture_is_suggested_and_any_flowchart_can_be_chosen() {
    let page = "# Write path\n```mermaid\ngraph LR\nclient --> WAL --> Memtable\n```\n\
                # Architecture\n::: mermaid\ngraph LR\nclient --> api --> db\n:::\nThe end.";
    let design = import_drawing(page).unwrap();
    let titles = Vec::from_iter(design.diagrams.iter().map(|it| it.title.as_str()));
    assert_eq!(
        (titles, design.diagram),
        (vec!["Write path", "Architecture"], 1)
    );
    assert_eq!(arrows(&design), ["client -> api", "api -> db"]);
    assert_eq!(
        arrows(&import_diagram(page, Some(0)).unwrap())[0],
        "client -> WAL"
    );
    assert!(
        import_diagram(page, Some(2))
            .unwrap_err()
            .message
            .contains("from 1 to 2")
    );
}

#[test]
fn requests_go_where_the_labels_say() {
    for (body, reads, writes) in [
        (
            "api -->|save the order| a[(MySQL)]\napi -->|fetch orders| b[(Cassandra)]",
            "b",
            "a",
        ),
        ("api --> a[Redis Cluster] & b[Redis Cluster]", "a", "a"),
        ("api -->|POST /orders| db", "db", "db"),
        ("api --> db & s3[S3 archive] & Prometheus", "db", "db"),
        ("api --> db & ids[Redis ID counter]", "db", "db ids"),
        ("api --> db\napi -.->|heartbeat| Redis", "db", "db"),
        ("api --> db\napi -->|retry| api", "db", "db"),
        ("c[API] --> api --> b[API] --> c --> db", "b c db", "b c db"),
    ] {
        let graph = graph(body);
        let reached = [0, 1].map(|operation| {
            let behind = graph
                .reached_boxes(operation)
                .into_iter()
                .filter(|it| *it > 1);
            let mut ids = Vec::from_iter(behind.map(|it| graph.boxes[it].id.as_str()));
            ids.sort_unstable();
            ids.join(" ")
        });
        assert_eq!(reached, [reads, writes], "{body}");
    }
}

#[test]
fn labels_state_settings() {
    for (body, name, value) in [
        (
            "x[(In-Memory Key Value Store)]",
            "durability",
            Some("memory"),
        ),
        ("x[(In-Memory Key Value Store)]", "nodes", Some("1")),
        ("x[(Distributed in-memory store)]", "nodes", None),
        ("x[(In-memory store)] --> WAL", "durability", None),
        ("x[Cassandra (12 nodes)]", "nodes", Some("12")),
        ("x[Redis ID counter] & db", "keys", Some("2")),
        ("x[🔧 40 Worker Nodes<br>5 jobs each]", "nodes", Some("40")),
        ("x[Cassandra<br>6 nodes<br>two racks]", "nodes", Some("6")),
        ("x[Tier 2 web servers]", "nodes", None),
        ("x[Cassandra (256 virtual nodes)]", "nodes", None),
        (
            "x[MySQL Primary<br>All orders<br>Nightly dump]",
            "label",
            Some("MySQL Primary (All orders, Nightly dump)"),
        ),
        (
            "x[Rate Limiter<br>Service]",
            "label",
            Some("Rate Limiter Service"),
        ),
        ("x[Cache<br>Node 1]", "label", Some("Cache Node 1")),
        (
            "x[Queue for<br>new orders]",
            "label",
            Some("Queue for new orders"),
        ),
        ("x[EC2 instances]", "nodes", None),
        ("x[Redis] -.->|write-behind| db", "policy", Some("behind")),
        ("x[MySQL] -->|synchronous| Replica", "write", Some("2")),
        ("x[MySQL] -->|async| Replica", "write", Some("1")),
        ("x[MySQL] --> Replica", "write", None),
    ] {
        let design = import(&format!("api --> {body}"));
        assert_eq!(design.problem, None, "{body}");
        assert_eq!(
            design.document.drawing.boxes[2]
                .settings
                .get(name)
                .map(String::as_str),
            value,
            "{body}"
        );
    }
}

#[test]
fn surroundings_decide_a_kind() {
    assert_eq!(
        boxes(&import("x[Customers & apps] --> api"))[2],
        "x: client"
    );
    assert_eq!(
        boxes(&import("x[User submitting a job] --> api"))[2],
        "x: client"
    );
    for (body, kind) in [
        ("x[Gateway +<br>Rate limiter]", "limiter"),
        ("x[Cache DB]", "cache"),
        ("x[Users & Billing API]", "service"),
        ("x[Followers]", "store"),
        ("x[chat servcie]", "service"),
        ("x[URL cache service] --> Redis", "service"),
        ("x[Node 1 (leader)]", "leader"),
    ] {
        assert_eq!(
            boxes(&import(&format!("api --> {body}")))[2],
            format!("x: {kind}")
        );
    }
}

#[test]
fn a_replica_without_an_arrow_joins_the_database() {
    for other in ["S3", "Cassandra"] {
        assert_eq!(
            graph(&format!("api --> Postgres & {other} & r[Read replicas]")).boxes[2].parts,
            ["r"]
        );
    }
}

#[test]
fn each_group_that_shows_a_node_is_one_node() {
    let node = |it| {
        format!(
            "subgraph n{it}[Node {it}]\nh{it}[HTTP server] --> s{it}[(Store)]\nend\napi --> h{it}\n"
        )
    };
    let design = import(&String::from_iter((1..=3).map(node)));
    assert_eq!(boxes(&design)[2..], ["n1: node", "n2: node", "n3: node"]);
}

#[test]
fn a_worker_behind_a_queue_does_not_also_poll() {
    let graph =
        graph("api --> db\nw[Workers] --> db & Stripe\ns[Scheduler] --> db & SQS\nSQS --> w");
    let pulls = Vec::from_iter(graph.notes.iter().filter(|it| it.contains("pull")));
    assert_eq!(pulls, ["The arrow Scheduler -> db is a pull."]);
}

#[test]
fn an_unread_format_is_named() {
    for (bytes, name) in [
        (&b"\x89PNG\r\n\x1a\n"[..], "PNG"),
        (b"\xff\xd8\xff\xe0\0\x10JFIF\0", "JPEG"),
        (b"<mxfile host=\"x\"><diagram/></mxfile>", "draw.io"),
        (b"%3CmxGraphModel%3E", "draw.io"),
        (b"## Drawing\n```compressed-json\nN4KA\n```", "Decompress"),
        (b"@startuml\na --> b\n@enduml", "PlantUML"),
        (b"# Design\n![](design.png)", "pictures"),
    ] {
        let error = unreadable_format(bytes).expect(name);
        assert!(error.message.contains(name), "{error}");
        assert_eq!(import_drawing(&String::from_utf8_lossy(bytes)), Err(error));
    }
    for text in ["title = '<svg>'", "graph LR\na[<img src=x>] --> b", "hello"] {
        assert_eq!(unreadable_format(text.as_bytes()), None, "{text}");
    }
}

#[test]
fn the_inside_of_a_store_is_one_store() {
    for (body, architecture) in [
        (
            "api --> Ring --> a[Replica A] & b[Replica B]\na --> i[Key index] --> w[WAL]\nb --> j[Key index] --> v[WAL]",
            "leaderless",
        ),
        (
            "api --> a[Node 1] & b[Node 2]\na --> w[WAL] --> i[(Store 1)]\nb --> v[WAL] --> j[(Store 2)]",
            "leaderless",
        ),
        (
            "api --> n[Node] --> Replica & Fallback & Snapshots & DATAWAL\nReadRepair --> n",
            "leaderless",
        ),
        (
            "api --> Leader --> Follower & RaftLog --> Majority --> StateMachine",
            "raft",
        ),
        ("api --> Leader -->|AppendEntries| P1 & P2", "raft"),
        (
            "api --> a[Raft node 1] --> b[Raft node 2] & c[Raft node 3]",
            "raft",
        ),
        (
            "api --> Shard1 & Shard2\nShard1 --> Primary1 --> Replica1\nShard2 --> Primary2 --> Replica2",
            "primary",
        ),
    ] {
        let graph = graph(body);
        assert_eq!(graph.boxes.len(), 3, "{body}");
        assert_eq!(
            graph.boxes[2].as_store().unwrap().architecture.word(),
            architecture,
            "{body}"
        );
    }
    assert_eq!(
        import("api --> x[Hash ring]").guesses[2].shown_kind(),
        "store-part"
    );
    let shared = import("api --> Node1 & Node2 --> x[Product index]");
    assert_eq!(boxes(&shared)[4], "x: search");
    let ring = import_drawing("graph LR\nNode1 --> Node2 --> Node3 --> Node1").unwrap();
    assert_eq!(ring.problem, None);
}

#[test]
fn a_follower_answers_only_what_it_does_not_forward() {
    for (label, answers_reads) in [("forward", false), ("forward writes", true)] {
        let graph = graph(&format!(
            "api --> P1 -->|{label}| Leader -->|replicate| P1 & P2"
        ));
        assert!(
            [0, 1]
                .iter()
                .all(|&it| graph.reached_boxes(it).contains(&2)),
            "{label}"
        );
        assert_eq!(
            graph.arrows[1].options.read_level == "replica",
            answers_reads,
            "{label}"
        );
    }
}

#[test]
fn a_limiter_does_not_count_in_its_rules() {
    let graph = graph(
        "api --> l[Rate limiter] --> rules[Policy cache] & counts[Redis] & Backend\nBackend --> db",
    );
    let is_reached = |id| {
        graph
            .reached_boxes(0)
            .contains(&graph.find_box(id).unwrap())
    };
    assert_eq!(["rules", "counts"].map(is_reached), [false, true]);
}

#[test]
fn only_flowcharts_with_arrows_are_offered() {
    let design =
        with_notes("```mermaid\nsequenceDiagram\n```\n```mermaid\ngraph LR\nRedis\nKafka\n```");
    assert_eq!((design.diagrams.len(), design.diagram), (1, 0));
    assert!(
        design.remarks[0].contains("has 3 diagrams") && design.remarks[0].contains("leaves out 2"),
        "{:?}",
        design.remarks
    );
}

#[test]
fn arrows_tell_clients_from_services() {
    let design = import("X --> lb[Load balancer] --> api --> c[Users] --> db\napi --> r[Users]");
    for wanted in ["X: client", "c: service", "r: client"] {
        assert!(boxes(&design).iter().any(|it| it == wanted), "{wanted}");
    }
}
