//! Tests the diagram that an interview draws of a design's store.

use kvorum_course::interview::design::Design;
use kvorum_course::interview::drawing;
use kvorum_course::interview::scenario;

#[test]
fn the_diagram_describes_the_parts_that_the_store_has() {
    let draw = |parts: &str, settings: &str| {
        let text = format!(
            "scenario = 'kv'\narrows = ['app -> data']\n[boxes]\napp = {{ kind = 'client' }}\n\
             data = {{ kind = 'store', parts = [{parts}]{settings} }}"
        );
        let design = Design::read(&text).unwrap();
        (drawing::text(&design), drawing::svg(&design))
    };
    let ring = "'hash ring', 'replication', 'quorums'";
    for (parts, wanted, unwanted) in [
        (
            "'write-ahead log'",
            "before each acknowledgment",
            "memtable is flushed",
        ),
        (
            "'sstables'",
            "only when the memtable is flushed",
            "before each",
        ),
        ("'memtable'", "only in memory", "before each"),
        ("'memtable'", "stays stale", "hinted handoff"),
        (
            "'gossip', 'hinted handoff'",
            "through hinted handoff\n",
            "read repair",
        ),
        ("'read repair'", "through read repair\n", "Merkle"),
        (
            "'read repair', 'merkle trees'",
            "read repair and anti-entropy",
            "hinted",
        ),
        ("'zones'", "spread across 3 zones", "share a zone"),
        ("'memtable'", "may share a zone", "spread across"),
    ] {
        let (text, svg) = draw(&format!("{ring}, {parts}"), ", nodes = 6");
        assert!(
            text.contains(wanted) && !text.contains(unwanted),
            "{parts}: {text}"
        );
        assert!(text.lines().all(|it| it.chars().count() <= 80), "{text}");
        assert!(svg.contains("Preference list"), "{parts}");
    }
    let (text, svg) = draw("'replication', 'quorums'", "");
    assert!(text.contains("every node stores all of them"), "{text}");
    assert!(!svg.contains("Preference list"));
    let [logged, unlogged] =
        ["write-ahead log", "sstables"].map(|it| draw(&format!("{ring}, '{it}'"), "").1);
    assert_ne!(
        logged, unlogged,
        "only a store with a log waits for its disk"
    );
}

#[test]
fn the_diagram_reads_back_its_write_and_says_how_many_nodes_it_shows() {
    let cart = scenario::find("cart").unwrap();
    for (settings, wanted, unwanted) in [
        (
            "conflict = \"lww\"",
            "whichever node the client contacts",
            "leader",
        ),
        ("partitioning = \"range\"", "range", "ring"),
        (
            "architecture = \"raft\"",
            "a majority of the 3 replicas",
            "siblings",
        ),
        (
            "architecture = \"primary\"",
            "a failover can lose",
            "siblings",
        ),
    ] {
        let text = format!(
            "scenario = \"cart\"\nclaims = [\"no add is refused\"]\narrows = ['users -> db']\n\
             [boxes]\nusers = 'client'\n[boxes.db]\nnodes = 9\nzones = 3\n{settings}"
        );
        let design = Design::read(&text).unwrap();
        let (text, svg) = (drawing::text(&design), drawing::svg(&design));
        let (_, read) = text.split_once("\npage: ").unwrap();
        assert!(
            read.contains(&cart.data.words[0]) && !read.contains(&cart.data.first),
            "{text}"
        );
        assert!(
            text.contains(wanted) && !text.contains(&format!(" {unwanted}")),
            "{text}"
        );
        assert!(
            text.lines().all(|line| line.chars().count() <= 80),
            "{text}"
        );
        for picture in [&text, &svg] {
            assert!(picture.contains("6 of your 9 nodes"), "{picture}");
        }
        let has_ring = svg.contains("Preference list");
        assert_eq!(has_ring, settings.starts_with("conflict"), "{settings}");
        // The ring's legend has room for about 45 characters.
        let mut notes = svg
            .split(['<', '>'])
            .filter(|part| part.contains("passed over"));
        assert!(notes.all(|note| note.len() <= 45), "{svg}");
    }
}
