//! Removes each part of three well-known stores in turn, and generates the book's tables of why each part exists.
//!
//! `FULL=1` gives every verdict the full search and every figure 20 seeds, and compares whole tables, which `BLESS=1` then
//! rewrites. Otherwise, the stories have to agree with the book's verdicts, and the full search decides where they don't.
#![expect(
    clippy::disallowed_methods,
    reason = "the page is a file in the repository"
)]

use std::collections::BTreeMap;
use std::sync::Mutex;

use kvorum_design::{DesignGraph, PartSpec, StoreArchitecture};
use kvorum_design_check::{
    CheckEffort, ClaimVerdict, RANDOM_RUNS, StoreFigure, StoreRequirement, check_requirement,
    store_figures_with_seed, store_requirements,
};

use crate::requirements::store;

const PAGE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../book/text/parts.md");
const SEEDS: u64 = 20;
/// A figure counts as worse if its mean is this many times as high, and it is higher on nine of ten seeds.
const WORSE_RATIO_MIN: f64 = 1.2;
const FULL_EFFORT: CheckEffort = CheckEffort::Full {
    runs: RANDOM_RUNS,
    seed: 0,
};

/// The figures that many parts move as a side effect, each with the parts whose own mechanism moves it. The page shows
/// such a figure only in their rows.
#[rustfmt::skip]
const FIGURE_OWNERS: [(&str, &[&str]); 13] = [
    ("Bytes written to disks per byte stored", &["Write-ahead log", "SSTables", "Compaction", "Replication", "Raft"]),
    ("Fullest node, compared with the average", &["Virtual nodes"]),
    ("Hashes sent per node to compare replicas", &["Merkle trees"]),
    ("Hints stored per write during an outage", &["Hinted handoff"]),
    ("Key ranges to keep track of", &["Virtual nodes", "Fixed partitions", "Partition map", "Splitting"]),
    ("Largest partition after growth", &["Fixed partitions", "Partition map", "Splitting"]),
    ("Median read latency", &["Quorums", "Partition map", "Leases"]),
    ("Median write latency", &["Quorums", "Partition map", "Raft"]),
    ("Memory for Bloom filters per node", &["Bloom filters"]),
    ("Messages per second from an idle node", &["Gossip", "Primary", "Raft"]),
    ("Popular keys still stale after an outage", &["Read repair"]),
    ("SSTables searched for a missing key", &["SSTables", "Bloom filters"]),
    ("p99 read latency with a node down", &["Gossip"]),
];

static PAGE_LOCK: Mutex<()> = Mutex::new(());

fn without(graph: &DesignGraph, parts: &[&PartSpec]) -> DesignGraph {
    let mut drawing = graph.drawing.clone();
    for part in parts {
        drawing
            .remove_part("db", &part.name)
            .expect("a listed part can be removed");
    }
    drawing.read().expect("a subset of the parts is valid")
}

/// Returns the parts that stop running when one is removed.
fn dependents(whole: &DesignGraph, part: &PartSpec) -> Vec<&'static PartSpec> {
    let rest = without(whole, &[part]);
    let idle = rest
        .store_parts(0)
        .into_iter()
        .filter(|it| it.idle.is_some());
    // Raft without replicas has nothing to do, but it still runs.
    let is_stopped =
        |it: &&PartSpec| without(&rest, &[it]).boxes[0].behavior == rest.boxes[0].behavior;
    idle.map(|it| it.part).filter(is_stopped).collect()
}

fn architecture(graph: &DesignGraph) -> Option<StoreArchitecture> {
    Some(graph.boxes[0].as_store()?.architecture)
}

fn quoted(requirement: &StoreRequirement) -> String {
    format!("\"{}\"", requirement.title)
}

/// Judges and measures stores, each only once.
struct Bench {
    is_full: bool,
    seeds: Vec<u64>,
    verdicts: BTreeMap<String, bool>,
    figures: BTreeMap<String, Vec<Vec<StoreFigure>>>,
}

impl Bench {
    fn holds(
        &mut self,
        graph: &DesignGraph,
        requirement: &'static StoreRequirement,
        effort: &CheckEffort,
    ) -> bool {
        let key = format!(
            "{:?} {} {effort:?}",
            graph.drawing.boxes[0].settings, requirement.id
        );
        *self.verdicts.entry(key).or_insert_with_key(|key| {
            let result = check_requirement(graph, 0, requirement, effort);
            assert_ne!(
                result.status,
                ClaimVerdict::Unknown,
                "{key}: {}",
                result.summary()
            );
            result.status == ClaimVerdict::Holds
        })
    }

    /// Returns whether a requirement fails for one store, although it holds for the `better` one if there is any.
    fn fails(
        &mut self,
        requirement: &'static StoreRequirement,
        worse: &DesignGraph,
        better: Option<&DesignGraph>,
        is_written: bool,
    ) -> bool {
        let is_full = self.is_full;
        let mut judge = |effort| {
            !self.holds(worse, requirement, effort)
                && better.is_none_or(|it| self.holds(it, requirement, effort))
        };
        match !is_full && judge(&CheckEffort::WithoutRandomRuns) == is_written {
            true => is_written,
            false => judge(&FULL_EFFORT),
        }
    }

    /// Lists the figures that a part improves, and those that it worsens.
    fn compare_figures(&mut self, without: &DesignGraph, with: &DesignGraph) -> [Vec<String>; 2] {
        let [old, new] = [without, with].map(|graph| {
            let measure = || {
                Vec::from_iter(
                    self.seeds
                        .iter()
                        .map(|&it| store_figures_with_seed(graph, 0, it)),
                )
            };
            let key = format!("{:?}", graph.drawing.boxes[0].settings);
            self.figures.entry(key).or_insert_with(measure).clone()
        });
        let mut lists = [Vec::new(), Vec::new()];
        for (index, figure) in new[0].iter().enumerate() {
            let runs = old.iter().zip(&new);
            let pairs = Vec::from_iter(
                runs.filter_map(|(old, new)| Some([old[index].value?, new[index].value?])),
            );
            let means = [0, 1]
                .map(|side| pairs.iter().map(|it| it[side]).sum::<f64>() / pairs.len() as f64);
            let texts = means.map(|it| figure.format(it));
            for (worse, list) in lists.iter_mut().enumerate() {
                let count = pairs.iter().filter(|it| it[worse] > it[1 - worse]).count();
                if count * 10 >= self.seeds.len() * 9
                    && means[worse] > means[1 - worse] * WORSE_RATIO_MIN
                    && texts[0] != texts[1]
                {
                    list.push(format!(
                        "{}: {} instead of {}",
                        figure.title,
                        texts[worse],
                        texts[1 - worse]
                    ));
                }
            }
        }
        lists
    }

    /// A story that depends on its seed would give a learner a provisional result by luck.
    fn assert_stories_ignore_the_seed(&self, graph: &DesignGraph) {
        for requirement in store_requirements() {
            let mut runs = self
                .seeds
                .iter()
                .map(|&it| (it, requirement.run_with_seed(graph, 0, it)));
            let first = runs.next().map(|it| it.1.status);
            let other = runs.find(|it| Some(it.1.status) != first);
            assert!(
                other.is_none(),
                "{:?} {}: {other:?}",
                graph.drawing.boxes[0].settings,
                requirement.id
            );
        }
    }
}

/// The comparison of a store with and without one part. Both lack its dependents, so it gets no credit or blame for them.
struct Removal {
    part: &'static PartSpec,
    dependents: Vec<&'static PartSpec>,
    with: DesignGraph,
    without: DesignGraph,
    /// The book's cells for what fails without the part, and for its price.
    written: [String; 2],
    breaks: Vec<&'static StoreRequirement>,
}

impl Removal {
    fn new(bench: &mut Bench, whole: &DesignGraph, part: &'static PartSpec, table: &str) -> Self {
        let dependents = dependents(whole, part);
        let with = without(whole, &dependents);
        let without = without(&with, &[part]);
        let row = table
            .lines()
            .find(|it| it.starts_with(&format!("| **{}.**", part.title)));
        let written = [1, 2].map(|at| {
            row.and_then(|it| it.split(" | ").nth(at))
                .unwrap_or_default()
                .to_owned()
        });
        // A leader needs replicas but runs without them, so it stays. What only it breaks is still not the part's price.
        let idle = without
            .store_parts(0)
            .into_iter()
            .filter(|it| it.idle.is_some());
        let leaders = Vec::from_iter(idle.map(|it| it.part));
        let alone = [&with, &without].map(|it| self::without(it, &leaders));
        let mut breaks = Vec::from_iter(store_requirements());
        breaks.retain(|it| {
            let is_written = written[1].contains(&quoted(it));
            bench.fails(it, &with, Some(&without), is_written)
                && bench.fails(it, &alone[0], Some(&alone[1]), is_written)
        });
        Self {
            part,
            dependents,
            with,
            without,
            written,
            breaks,
        }
    }

    /// Returns the requirements that fail without the part, including those that one of `all` has broken anyway.
    fn needs(&self, bench: &mut Bench, all: &[Self]) -> Vec<String> {
        let mut needs = Vec::new();
        for requirement in store_requirements() {
            let mut text = format!("{} fails.", quoted(requirement));
            let mut hiding = all.iter().filter(|other| {
                other.part != self.part
                    && other.dependents.is_empty()
                    && architecture(&other.without) == architecture(&other.with)
                    && !self.dependents.contains(&other.part)
            });
            let hiding = hiding.find(|other| other.breaks.iter().any(|it| it.id == requirement.id));
            let [with, worse] = [&self.with, &self.without]
                .map(|it| without(it, hiding.map(|it| it.part).as_slice()));
            if let Some(other) = hiding {
                text = format!(
                    "{} fails, even without {}.",
                    quoted(requirement),
                    other.part.name
                );
            }
            let is_written = self.written[0].contains(&text);
            needs.extend(
                bench
                    .fails(requirement, &worse, Some(&with), is_written)
                    .then_some(text),
            );
        }
        needs
    }

    /// Returns the part's row without its figures, and with them.
    fn to_rows(&self, bench: &mut Bench, all: &[Self]) -> [String; 2] {
        let PartSpec {
            title,
            purpose,
            price,
            ..
        } = self.part;
        let needs = self.needs(bench, all);
        let [gains, costs] = bench.compare_figures(&self.without, &self.with);
        assert!(
            !(needs.is_empty() && gains.is_empty()),
            "the store is no worse without {title}"
        );
        let [gains, costs] = [gains, costs].map(|mut figures| {
            figures.retain(|figure| !is_side_effect(figure, title));
            figures
        });
        let mut about = format!("**{title}.** {purpose}");
        if !self.dependents.is_empty() {
            let titles = Vec::from_iter(self.dependents.iter().map(|it| it.title.as_str()));
            about += &format!("<br>Needed by: {}.", titles.join(", "));
        }
        let mut prices = vec![price.clone()];
        prices.extend(
            self.breaks
                .iter()
                .map(|it| format!("{} fails.", quoted(it))),
        );
        [[&[][..], &[][..]], [&gains[..], &costs[..]]].map(|[gains, costs]| {
            let cells =
                [[&needs[..], gains], [&prices[..], costs]].map(|it| it.concat().join("<br>"));
            format!("| {about} | {} | {} |", cells[0], cells[1])
        })
    }
}

fn is_side_effect(figure: &str, part: &str) -> bool {
    let mut owned = FIGURE_OWNERS.iter();
    owned.any(|(title, owners)| figure.starts_with(title) && !owners.contains(&part))
}

/// Returns a row of the book without its figures.
fn strip_figures(row: &str) -> String {
    let cells = row
        .trim_end_matches(" |")
        .split(" | ")
        .map(|cell| Vec::from_iter(cell.split("<br>").filter(|it| it.ends_with('.'))).join("<br>"));
    Vec::from_iter(cells).join(" | ") + " |"
}

/// Returns the text before a store's table, the table, and the text after it.
fn split_page(name: &str) -> [String; 3] {
    let (page, marker) = (
        std::fs::read_to_string(PAGE).expect(PAGE),
        format!("<!-- BEGIN GENERATED: {name} -->\n\n"),
    );
    let (before, rest) = page.split_once(&marker).expect(&marker);
    let (table, after) = rest.split_at(rest.find("\n<!-- END GENERATED").expect(&marker));
    [
        format!("{before}{marker}"),
        table.to_owned(),
        after.to_owned(),
    ]
}

fn remove_each_part(name: &str) {
    let is_full = std::env::var_os("FULL").is_some();
    let seed = std::env::var("SEED").map_or(1, |it| it.parse().expect("SEED must be a number"));
    let mut bench = Bench {
        is_full,
        seeds: Vec::from_iter(if is_full { 1..=SEEDS } else { seed..=seed }),
        verdicts: BTreeMap::new(),
        figures: BTreeMap::new(),
    };
    // With two replicas and no partitions, a store could never fail over, so partitions would get the blame for failovers.
    let whole = store(&format!("nodes = 57, replication = 3, parts = ['{name}']"));
    let [_, written, _] = {
        let _lock = PAGE_LOCK.lock();
        split_page(name)
    };
    let first_line = written.lines().next().unwrap_or_default();
    let mut unmet = Vec::from_iter(store_requirements());
    unmet.retain(|it| bench.fails(it, &whole, None, first_line.contains(&quoted(it))));
    let heading = format!(
        "With all of its parts, it meets every requirement except these: {}.\n\n| Part and purpose | Without it | Price |\n|---|---|---|\n",
        Vec::from_iter(unmet.into_iter().map(quoted)).join(", ")
    );
    let parts = whole.store_parts(0).into_iter();
    let removals =
        Vec::from_iter(parts.map(|it| Removal::new(&mut bench, &whole, it.part, &written)));
    let (mut verdicts, mut table) = (Vec::new(), heading.clone());
    for removal in &removals {
        let [short, long] = removal.to_rows(&mut bench, &removals);
        verdicts.push(short);
        table += &format!("{long}\n");
    }
    if is_full && std::env::var_os("BLESS").is_some() {
        let _lock = PAGE_LOCK.lock();
        let [before, _, after] = split_page(name);
        std::fs::write(PAGE, [before, table, after].concat()).expect(PAGE);
    } else {
        let rows = written.strip_prefix(&heading).unwrap_or_default().lines();
        assert!(
            if is_full {
                written == table
            } else {
                Vec::from_iter(rows.map(strip_figures)) == verdicts
            },
            "{table}\nrun: FULL=1 BLESS=1 cargo test --release -p kvorum-design-check part_removals"
        );
    }
    if is_full {
        bench.assert_stories_ignore_the_seed(&whole);
        for removal in &removals {
            bench.assert_stories_ignore_the_seed(&without(&whole, &[removal.part]));
        }
    }
}

#[test]
fn dynamo_is_worse_without_any_one_part() {
    remove_each_part("dynamo");
}

#[test]
fn raft_per_partition_is_worse_without_any_one_part() {
    remove_each_part("raft per partition");
}

#[test]
fn redis_cluster_is_worse_without_any_one_part() {
    remove_each_part("redis cluster");
}

#[test]
fn every_row_of_the_page_has_a_benefit_and_no_side_effect() {
    let _lock = PAGE_LOCK.lock();
    let page = std::fs::read_to_string(PAGE).expect(PAGE);
    for row in page.lines().filter_map(|it| it.strip_prefix("| **")) {
        let (part, _) = row.split_once(".**").expect(row);
        assert_ne!(row.split(" | ").nth(1), Some(""), "{part}");
        let mut lines = row.split(" | ").flat_map(|cell| cell.split("<br>"));
        assert!(!lines.any(|it| is_side_effect(it, part)), "{row}");
    }
}

#[test]
fn the_page_gives_a_trade_off_only_to_the_part_that_makes_it() {
    let _lock = PAGE_LOCK.lock();
    let [_, dynamo, _] = split_page("dynamo");
    let blamed = dynamo.lines().filter(|row| {
        row.split(" | ")
            .nth(2)
            .is_some_and(|it| it.contains("\"A read follows a write\""))
    });
    let titles = Vec::from_iter(blamed.filter_map(|it| it.split("**").nth(1)));
    // Replicas without quorums can disagree, so that is replication's own price.
    assert_eq!(titles, ["Replication.", "Sloppy quorums."]);
    assert!(dynamo.contains("\"A read follows a write\" fails, even without sloppy quorums."));
    let [_, redis, _] = split_page("redis cluster");
    assert!(
        redis
            .lines()
            .next()
            .is_some_and(|it| it.contains("Two devices edit one cart"))
    );
}
