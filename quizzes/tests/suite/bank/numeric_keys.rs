//! Recomputes the answer key of each numeric question independently of the bank's formula, by counting or searching
//! where possible.

use kvorum_quiz::bank::Body;
use kvorum_quiz::{AnswerInput, DrawnQuestion};

#[test]
fn numeric_answer_keys_match_independent_calculations() {
    let bank = super::bank();
    let mut checked = 0;
    for question in bank.questions() {
        let Body::Numeric { .. } = question.body else {
            continue;
        };
        for seed in 0..question.combinations() as u64 {
            let asked = DrawnQuestion::new(question, seed);
            let stem = asked.stem();
            let id = question.id.to_string();
            let key = second_key(&id[..8], &numbers(&stem))
                .unwrap_or_else(|| panic!("no second computation of {id}: {stem}"));
            let verdict = asked.grade(&AnswerInput::Number(key)).unwrap();
            assert!(verdict.right, "{stem} {key}: {}", verdict.key);
        }
        checked += 1;
    }
    assert!(checked >= 20, "{checked}");
}

/// Returns the numbers in `text`, in order.
fn numbers(text: &str) -> Vec<f64> {
    let words = text.split(|c: char| !c.is_ascii_digit() && c != ',' && c != '.');
    words
        .map(|word| word.trim_matches([',', '.']).replace(',', ""))
        .filter_map(|word| word.parse().ok())
        .collect()
}

/// Computes the answer to the question whose id starts with `id`. `given` holds the numbers in the question's text.
fn second_key(id: &str, given: &[f64]) -> Option<f64> {
    of_one_machine(id, given)
        .or_else(|| of_copies(id, given))
        .or_else(|| of_the_cluster(id, given))
        .or_else(|| of_far_parts(id, given))
        .or_else(|| staff_chapter_key(id, given))
}

/// Computes the answers about the staff-level chapter.
fn staff_chapter_key(id: &str, given: &[f64]) -> Option<f64> {
    let least = |is_enough: &dyn Fn(f64) -> bool| (1..1000).map(f64::from).find(|n| is_enough(*n));
    Some(match id {
        "7aa0f933" => (0..given[1] as u64).map(|_| given[0] + given[0]).sum(),
        "cc17b6fe" => (0..given[1] as u64).map(|_| given[0]).sum(),
        "6f5d5d17" => least(&|shards| shards * given[2] >= given[0] + given[0])?,
        "f39e78a5" => least(&|hours| hours * 3600.0 * given[1] >= given[0] * 1e6)?,
        "2400525a" => given[2] * least(&|nodes| nodes * 4.0 >= given[0] && nodes >= given[1])?,
        _ => return None,
    })
}

/// Computes the answers about point reads, regions, partitions and distributed transactions.
fn of_far_parts(id: &str, given: &[f64]) -> Option<f64> {
    let whole = |at: usize| given[at] as u64;
    Some(match id {
        "613f6fff" => (0..whole(1)).fold(-given[0], |late, _| late + given[2]),
        "fbcef632" => given[0] * 1e12 / (given[1] * 1e9 / 8.0) / 60.0,
        "bf76a8c9" => {
            let slow = given[2] / 100.0;
            100.0 * (0..whole(0)).fold(0.0, |any, _| any + (1.0 - any) * slow)
        }
        // The election timeout takes ten round trips, and the vote takes one more.
        "e0dcd075" => [given[0]; 10 + 1].iter().sum(),
        "872f0bcb" => {
            let mut answers = [&[0.0], given].concat();
            answers.sort_by(f64::total_cmp);
            answers[5 / 2]
        }
        "7b32f235" => (0..=whole(0)).fold(100.0, |up, _| up * given[1] / 100.0),
        "286a1511" => (1..=1000).filter(|order| order * whole(0) <= 1000).count() as f64,
        // A saga needs compensation if a step other than the first fails, because the earlier steps have committed.
        "7bdf0f60" => {
            let fails = given[1] / 100.0;
            let later = 1..whole(0) as i32;
            later
                .map(|before| given[2] * (1.0 - fails).powi(before) * fails)
                .sum()
        }
        _ => return None,
    })
}

fn of_copies(id: &str, given: &[f64]) -> Option<f64> {
    let whole = |at: usize| given[at] as u64;
    Some(match id {
        // Count the writes between two fsyncs or, for the second question, the writes that aren't replicated yet.
        "2596b42b" => events(whole(0), whole(1)),
        "ea88b93c" => events(whole(3), whole(4)),
        // Count the cache misses that arrive while the first miss rebuilds the entry.
        "20b684c7" => events(whole(0), whole(1)),
        "9b396b85" => {
            let slow = given[0] / 100.0;
            100.0 * (0..whole(2)).fold(0.0, |any, _| any + (1.0 - any) * slow)
        }
        "27dbee8e" | "18fb1556" => moved(whole(0), whole(1)),
        "bfa68db5" => 100.0 / given[1],
        "656c01ec" => {
            let share = given[1] * 1e6 / (given[0] + 1.0);
            share / given[2] / 3600.0
        }
        // With random tokens, a node's fraction of the ring follows a beta distribution. Use 1,000 nodes to approximate
        // a large cluster.
        "e6a63554" => 100.0 * (999.0 / (1000.0 * given[0] + 1.0)).sqrt(),
        "02621ecb" => three_distinct(whole(0)),
        "d7ed9894" => {
            let misses = (0..whole(0)).filter(|replica| *replica >= whole(1)).count();
            100.0 * misses as f64 / given[0]
        }
        "62f40233" => {
            // In each of two rounds, the coordinator's local replica responds immediately, and the coordinator waits
            // for one more replica.
            let mut answers = [0.0, given[0], given[1]];
            answers.sort_by(f64::total_cmp);
            2.0 * answers[1]
        }
        "6945494d" => (0..whole(1)).map(|_| given[0] / 100.0 * given[2]).sum(),
        "e716afba" => {
            let deeper: f64 = (0..whole(1)).map(|_| given[2]).sum();
            given[3] / (1.0 + 2.0 + deeper)
        }
        "91b8df32" => {
            let pairs = (0..whole(0)).map(|from| (0..whole(0)).filter(|to| *to != from).count());
            pairs.sum::<usize>() as f64 / (2.0 * given[0])
        }
        "10538f9d" => {
            let phi = |silence: f64| -(-silence / given[1]).exp().log10();
            (0..100_000)
                .map(|tick| f64::from(tick) / 1000.0)
                .find(|at| phi(*at) >= given[2])?
        }
        "42a87f8e" => (1..=25).filter(|put| put * whole(1) < whole(0)).count() as f64,
        "36be10d3" => {
            let bits = given[0] * 60.0 * given[1] * 1e6;
            bits / (given[2] * 8.0 * 1024.0 * 1024.0) / 3600.0
        }
        "afeaccfc" => {
            // The SSTable that starts on day 0 is deleted after its time window, the TTL and the grace period have
            // passed.
            let dropped = given[2] + given[1] + given[3];
            (0..dropped as u64).map(|_| given[0]).sum()
        }
        "201b0b38" => (1..).map(f64::from).find(|nodes| {
            let holds = nodes * 600.0 >= given[0] * 3.0 * 1.2;
            holds && nodes * 200.0 * 1000.0 >= given[3] * 2.0 * 3.0 * 18.0
        })?,
        "c2d11d02" => {
            let [need, zones] = [whole(0), whole(1)];
            let each = (1..).find(|each| each * (zones - 1) >= need)?;
            (each * zones) as f64
        }
        _ => return None,
    })
}

/// Counts the events in `ms` milliseconds, at a rate of `a_second` events per second.
fn events(a_second: u64, ms: u64) -> f64 {
    (1..=a_second)
        .filter(|event| event * 1000 <= a_second * ms)
        .count() as f64
}

/// Returns the percentage of keys that `hash mod n` and `hash mod m` place on different nodes.
fn moved(n: u64, m: u64) -> f64 {
    let hashes = n * m * 50;
    let moved = (0..hashes).filter(|hash| hash % n != hash % m).count();
    100.0 * moved as f64 / hashes as f64
}

fn two_of_three(up: f64) -> f64 {
    let chance = |bits: u32| -> f64 {
        let each = (0..3).map(|i| if bits >> i & 1 == 1 { up } else { 1.0 - up });
        each.product()
    };
    let quorums = (0..8_u32).filter(|bits| bits.count_ones() >= 2);
    100.0 * quorums.map(chance).sum::<f64>()
}

fn three_distinct(m: u64) -> f64 {
    let all = (0..m * m * m).map(|code| [code % m, code / m % m, code / m / m]);
    let distinct = all.filter(|[a, b, c]| a != b && a != c && b != c).count();
    100.0 * distinct as f64 / (m * m * m) as f64
}

/// Computes the answers for lessons 1, 5 and 9, and for the estimates in lesson 10.
fn of_one_machine(id: &str, given: &[f64]) -> Option<f64> {
    let whole = |at: usize| given[at] as u64;
    let minutes = 30.0 * 24.0 * 60.0;
    Some(match id {
        // Count the orders whose number starts with the digit in the scan's start key.
        "4c0323d7" => {
            let digit = whole(4).to_string();
            let orders = (1..=whole(1)).map(|order| order.to_string());
            orders.filter(|order| order.starts_with(&digit)).count() as f64
        }
        "f52fcae7" => given[0] * (1000.0 / given[2]),
        // Compute the mean queue length from the probability of each length, and then apply Little's law.
        "017e82da" => {
            let busy = given[2] / 100.0;
            let chance = |length: i32| (1.0 - busy) * busy.powi(length);
            let waiting: f64 = (0..2000).map(|k| f64::from(k) * chance(k)).sum();
            waiting * given[0] / busy
        }
        "79475557" => {
            let all_up = (0..whole(0)).fold(1.0, |up, _| up * given[1] / 100.0);
            minutes * (1.0 - all_up)
        }
        "937d6d25" => (0..whole(0)).fold(1.0, |calls, _| calls * given[1]),
        "5a5edd0a" => ["cart", "articles", "stock"].map(|_| given[1]).iter().sum(),
        "022ab27a" => {
            let piles_up = given[0] * given[1] - given[2];
            let seconds =
                (1..).find(|second| f64::from(*second) * piles_up >= given[3] * 1000.0)?;
            f64::from(seconds) / 60.0
        }
        "509c9b59" => given[0] + given[2],
        "e858630a" => (1..=whole(0)).filter(|data| 2 * data <= whole(0)).count() as f64,
        "5191c27f" => given[1] * given[2] / 8.0,
        "78662c05" => given[0] * 1e9 / (given[1] * given[2] * 24.0 * 3600.0),
        "71d4c2ec" => given[0] / given[4] * given[2],
        "ffa03d21" => (100.0 - given[1]) / (100.0 - given[0]),
        "52d08eb0" => given[0] / ((1.1 - 0.9) * given[1] * 60.0),
        "e2fdadb6" => given[1] * 60.0 * (given[0] + given[2]) / 1000.0,
        "99a6efab" => given.iter().sum(),
        "bd07a3b8" => given[0] + given[0],
        "b29c2455" => {
            let writes = given[0] * 1e6 * given[1] / given[5] * given[2] / 100.0;
            [writes, writes, writes].iter().sum::<f64>() * 2.0 / given[4]
        }
        "61565b92" => {
            let links = given[2] * 1e6;
            let chance = (0..7).fold(1.0, |chance, _| chance / given[0]);
            links * (links - 1.0) / 2.0 * chance
        }
        // Advance in steps of 1/1000 of a month until the disks are full.
        "b47d1c6f" => {
            let grown = |months: f64| given[0] * (1.0 + given[1] / 100.0).powf(months);
            (0..)
                .map(|step| f64::from(step) / 1000.0)
                .find(|months| grown(*months) >= given[2])?
        }
        "507b4197" => {
            let (nodes, busy) = (whole(0), whole(1));
            let bears = |dead: &u64| (nodes - dead) * 100 >= nodes * busy;
            (1..nodes).filter(bears).count() as f64
        }
        _ => return None,
    })
}

/// Computes the answers for lessons 2 to 4 and 6 to 8, which cover nodes, replicas and the traffic between them.
fn of_the_cluster(id: &str, given: &[f64]) -> Option<f64> {
    let whole = |at: usize| given[at] as u64;
    Some(match id {
        "0cb80f93" => {
            let moved = given[0] * given[2] / 100.0;
            (0..whole(1)).map(|_| moved + moved).sum()
        }
        "ca6814de" => {
            let units = (1..).map(f64::from).find(|units| *units >= given[1])?;
            let holds = |partitions: &f64| partitions * given[3] >= given[0] * units;
            (1..).map(f64::from).find(holds)?
        }
        "5da4fc04" => 432.0 * (100.0 - two_of_three(given[0] / 100.0)),
        "9203df22" => {
            let members = whole(0);
            let decides = |dead: &u64| 2 * (members - dead) > members;
            (1..members).filter(decides).count() as f64
        }
        "9a5ec802" => given[1] / given[0] + given[1] / given[0],
        "f8567458" => given[0] / given[1] + given[0] / given[1],
        // Compute the percentage of three-node replica sets that contain both node 0 and node 1.
        "0c1ee0ad" => {
            let nodes = whole(0);
            let pairs = (0..nodes).flat_map(|a| (a + 1..nodes).map(move |b| (a, b)));
            let threes = pairs.flat_map(|(a, b)| (b + 1..nodes).map(move |_| (a, b)));
            share(threes, |owners| *owners == (0, 1))
        }
        "afc1f91d" => {
            let blocks = (1..).map(f64::from).find(|b| b * given[2] >= given[1])?;
            given[0] * blocks - given[0] * blocks * 0.5
        }
        "55901f28" => {
            let nodes = whole(0);
            let pairs = (0..nodes).flat_map(|a| (a + 1..nodes).map(move |b| (a, b)));
            share(pairs, |(a, b)| *a >= whole(1) && *b >= whole(1))
        }
        "df0e6020" => {
            let knows = |rounds: &i32| 2_f64.powi(*rounds) >= given[0];
            f64::from((0..).find(knows)?)
        }
        "1e97b3c5" => (0..whole(0)).map(|_| given[0] * given[1] / 1e6).sum(),
        "6a2f0d94" => (whole(0)..whole(1)).map(|_| 3600.0 * given[2] / 1e6).sum(),
        "7079f6aa" => {
            let missed = 1e6 * given[0] / 100.0;
            (0..whole(1)).fold(missed, |missed, _| missed * given[2] / 100.0)
        }
        "00ab9cc1" | "77d64f7e" => given.iter().sum(),
        "8587381e" => given[0].max(given[3]) + given[1].max(given[4]),
        "5b9f51c8" => given[0] + given[2],
        "56886f20" => {
            let fits = |levels: &i32| given[0] * 1e6 / 2_f64.powi(*levels) <= given[1];
            f64::from((0..).find(fits)?)
        }
        // Add the time to process the backlog, the time for the changes that arrive meanwhile, and so on.
        "a5843666" => (1..500).map(|k| given[0] / given[1].powi(k)).sum(),
        _ => return None,
    })
}

/// Returns the percentage of the items in `all` that satisfy `has`.
fn share<T>(all: impl Iterator<Item = T>, has: impl Fn(&T) -> bool) -> f64 {
    let has: Vec<bool> = all.map(|each| has(&each)).collect();
    100.0 * has.iter().filter(|has| **has).count() as f64 / has.len() as f64
}
