//! Tests of tables: how they are read, and what the review says about their keys.

use kvorum_design::{AccessKind, DesignDocument, DesignDrawing, DesignGraph, import_drawing};
use kvorum_estimator::Catalog;
use kvorum_load_model::TableProblemKind::{self, Filter, Hot, Large, Scan};
use kvorum_load_model::{TableReview, review_tables, run_graph};
use serde::Deserialize;

const PARTITION: &str = "partition = [\"chat\"]";
const SORT: &str = "sort = [\"sent\"]";
const BY_COUNTRY: (&str, &str) = (PARTITION, "partition = ['country']");
const CASSANDRA: (&str, &str) = ("dynamodb", "cassandra");

/// Returns the manual's example, with some text replaced.
fn chat(changes: &[(&str, &str)]) -> String {
    let page = include_str!("../../../../book/text/tables.md");
    let file = page
        .split("```")
        .nth(1)
        .expect("the page has an example")
        .trim_start_matches("toml");
    changes.iter().fold(file.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "{old}");
        text.replacen(old, new, 1)
    })
}

fn read(text: &str) -> DesignGraph {
    DesignDrawing::parse(text)
        .and_then(|it| it.read())
        .expect(text)
}

fn review(changes: &[(&str, &str)]) -> TableReview {
    review_tables(&read(&chat(changes)), Catalog::built_in()).remove(0)
}

fn problems(changes: &[(&str, &str)]) -> Vec<TableProblemKind> {
    review(changes).problems.iter().map(|it| it.kind).collect()
}

#[test]
fn the_review_and_the_run_agree_about_the_manuals_example() {
    let run = |changes| {
        run_graph(&read(&chat(changes)), Catalog::built_in())
            .unwrap()
            .overall
    };
    assert_eq!(problems(&[]), []);
    assert_eq!(run(&[]).error_ratio, 0.0);
    assert_eq!(problems(&[BY_COUNTRY]), [Hot, Scan]);
    // Each of 20 partitions gets 2,000 writes per second, and takes 1,000.
    let cells = review(&[BY_COUNTRY]).heat.remove(0).cells;
    assert_eq!(cells.len(), 20);
    assert!(cells.iter().all(|it| (it - 2.0).abs() < 1e-6));
    let bad = run(&[BY_COUNTRY]);
    assert!(
        bad.write_error_ratio > 0.45 && bad.read_error_ratio > 0.99,
        "{bad:?}"
    );
}

#[test]
fn each_fix_has_its_price() {
    let history = |change| read(&chat(&[change])).operations[1].accesses[0].clone();
    let sharded = (SORT, "sort = ['sent']\nshards = 4");
    assert_eq!(problems(&[BY_COUNTRY, sharded]), [Scan]);
    let access = history(sharded);
    assert_eq!(
        (access.kind, access.partitions, access.items),
        (AccessKind::Scatter, 4.0, 200.0)
    );

    let daily = (SORT, "sort = ['sent']\nbucket = '1d'");
    assert_eq!(problems(&[CASSANDRA]), [Large]);
    assert_eq!(problems(&[CASSANDRA, daily]), []);
    assert_eq!(problems(&[("\"dynamodb\"", "'cassandra', ttl = '1d'")]), []);
    let days = 50.0 * 600e6 / 40e3 / 86_400.0;
    assert!((history(daily).partitions - (1.0 + days)).abs() < 0.01);

    let index = (
        "[boxes]",
        "[tables.index]\nholds = 'message'\nstore = 'db'\npartition = ['chat']\nsort = ['sent']\n[boxes]",
    );
    let graph = read(&chat(&[BY_COUNTRY, index]));
    let tables = |operation: usize| {
        Vec::from_iter(
            graph.operations[operation]
                .accesses
                .iter()
                .map(|it| it.table),
        )
    };
    assert_eq!([tables(0), tables(1)], [vec![0, 1], vec![1]]);
}

#[test]
fn a_sort_key_in_the_wrong_order_reads_the_whole_partition() {
    assert_eq!(problems(&[(SORT, "sort = ['country', 'sent']")]), [Filter]);
    assert_eq!(problems(&[(SORT, "sort = ['sent', 'country']")]), []);
}

#[test]
fn a_timestamp_is_a_hot_key_only_under_range_partitioning() {
    let is_hot = |store| {
        problems(&[
            (PARTITION, "partition = ['sent']"),
            (SORT, ""),
            ("\"dynamodb\"", store),
        ])
        .contains(&Hot)
    };
    assert!(is_hot("'raft', partitioning = 'range'"));
    assert!(!is_hot("'raft', partitioning = 'hash'"));
}

#[test]
fn the_heat_of_a_skewed_key_matches_the_exact_distribution() {
    let cells = review(&[("\"600M\", skew = 0.5", "5000, skew = 1")])
        .heat
        .remove(0)
        .cells;
    let total: f64 = (1..=5000).map(|rank| 1.0 / f64::from(rank)).sum();
    for (rank, tolerance) in [(1, 0.01), (2, 0.01), (10, 0.2), (60, 0.2)] {
        let exact = 40.0 / total / rank as f64;
        assert!((cells[rank - 1] / exact - 1.0).abs() < tolerance, "{rank}");
    }
}

#[test]
fn each_setting_changes_the_load_run() {
    let run = |change| {
        let text = chat(&[(SORT, "sort = ['sent']\nbucket = '10d'"), change]);
        run_graph(
            &read(&(text + "[workload]\nduration = '5s'")),
            Catalog::built_in(),
        )
        .unwrap()
    };
    let usual = run(("", ""));
    for change in [
        ("600M", "600"),
        ("skew = 0.5", "skew = 1"),
        ("skew = 0.5", "skew = 0.5, hotkey = '5%'"),
        ("by = [\"chat\"]", "by = ['country']"),
        ("order = \"sent\"", "order = 'country'"),
        ("items = 50", "items = 500"),
        ("items = 50", "items = 50, span = '90d'"),
        ("40k", "30k"),
        ("300B", "3KB"),
        ("'10d'", "'1d'"),
        ("'10d'", "'10d'\nshards = 2"),
    ] {
        assert!(run(change) != usual, "{change:?}");
    }
}

#[test]
fn a_mistake_is_named() {
    for (old, new, message) in [
        (
            PARTITION,
            "partition = ['caht']",
            "table 'messages': there is no attribute 'caht'",
        ),
        (
            "order = \"sent\"",
            "order = 'time'",
            "history: there is no attribute 'time'",
        ),
        (
            "reads = \"message\"",
            "reads = 'photo'",
            "no table holds 'photo'",
        ),
        (
            "holds = \"message\"",
            "holds = 'mesage'",
            "did you mean 'message'?",
        ),
        ("store = \"db\"", "store = 'api'", "there is no store 'api'"),
        (PARTITION, "", "it needs a partition key"),
        (SORT, "", "overwrite each other; add 'sent'"),
        (SORT, "sort = ['chat']", "'chat' is in both"),
        (SORT, "bucket = '1d'", "needs an attribute that grows"),
        (SORT, "shards = 0", "from 1 to 1,000"),
        (", rate = \"10k\"", "", "history: give it a rate too"),
        (
            "grows = true",
            "grows = true, values = 3",
            "attribute 'sent'",
        ),
        ("[tables.messages]", "[tables]", "[tables.messages]"),
    ] {
        let error = DesignDrawing::parse(&chat(&[(old, new)]))
            .and_then(|it| it.read())
            .err();
        let error = error.expect(message).message;
        assert!(error.contains(message), "{error}");
    }
}

#[test]
fn tables_survive_saving_and_exporting() {
    let document = DesignDocument::parse(&chat(&[])).unwrap();
    assert!(document.to_toml().starts_with("version = 2\n"));
    assert_eq!(
        DesignDocument::parse(&document.to_toml()).unwrap(),
        document
    );
    assert_eq!(
        import_drawing(&document.to_mermaid())
            .unwrap()
            .document
            .drawing,
        document.drawing
    );
}

#[derive(Deserialize)]
struct PublishedSource {
    url: String,
    store: String,
    data: String,
    examples: Vec<PublishedKey>,
}

#[derive(Deserialize)]
struct PublishedKey {
    tables: Vec<String>,
    problems: Vec<String>,
    #[serde(default)]
    reads: Vec<String>,
}

#[test]
fn published_keys_get_their_authors_conclusions() {
    let file: toml::Table = include_str!("published_keys.toml").parse().unwrap();
    let sources: Vec<PublishedSource> = file["sources"].clone().try_into().unwrap();
    let mut differences = Vec::new();
    for PublishedSource {
        url,
        store,
        data,
        examples,
    } in sources
    {
        for example in examples {
            let mut text = format!(
                "arrows = ['users -> db']\nboxes = {{ users = 'client', db = '{store}' }}\n{data}"
            );
            for (index, keys) in example.tables.iter().enumerate() {
                text += &format!("tables.t{index} = {{ holds = 'item', store = 'db', {keys} }}\n");
            }
            let graph = read(&text);
            let found = review_tables(&graph, Catalog::built_in())
                .into_iter()
                .flat_map(|it| it.problems);
            let found = Vec::from_iter(found.map(|it| format!("{:?}", it.kind)));
            let reads = Vec::from_iter(
                graph
                    .reads()
                    .map(|it| graph.operations[it].accesses[0].kind.word()),
            );
            if found != example.problems || reads != example.reads {
                differences.push(format!("{url} {:?}: {found:?}, {reads:?}", example.tables));
            }
        }
    }
    assert!(differences.is_empty(), "{differences:#?}");
}
