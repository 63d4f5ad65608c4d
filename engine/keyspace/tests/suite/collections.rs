//! Hashes, lists, sets, sorted sets and streams: their layouts against simple models, their costs, and their limits.
//! `tests/live` compares their replies with those of Redis.

use core::ops::Bound;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use kvorum::base::rng::Rng;
use kvorum::storage::Store;
use kvorum_keyspace::limits::{DRAWS_MAX, REPLY_BYTES_MAX};
use kvorum_keyspace::resp::Resp;

use crate::cluster::{Sim, format_reply};

fn is_full() -> bool {
    std::env::var("FULL").is_ok_and(|full| full == "1")
}

fn seeded() -> Rng {
    let seed = std::env::var("SEED").map_or(1, |seed| seed.parse().unwrap());
    println!("SEED={seed}");
    Rng::from_seed(seed)
}

fn ask(sim: &mut Sim, line: &str) -> Resp {
    sim.run_command(&line.split(' ').collect::<Vec<_>>())
}

fn say(sim: &mut Sim, line: &str) -> String {
    format_reply(&ask(sim, line))
}

fn items(reply: Resp) -> Vec<String> {
    match reply {
        Resp::Array(items) => items.iter().map(format_reply).collect(),
        other => panic!("expected an array, got {other:?}"),
    }
}

/// Sends a command once for every 1,000 arguments, and returns the sum of the replies.
fn in_batches(sim: &mut Sim, command: &str, arguments: impl IntoIterator<Item = String>) -> i64 {
    let arguments: Vec<_> = arguments.into_iter().collect();
    let send = |batch: &[String]| {
        say(sim, &format!("{command} {}", batch.join(" ")))
            .parse::<i64>()
            .unwrap()
    };
    arguments.chunks(1000).map(send).sum()
}

fn store(sim: &mut Sim) -> Arc<Store> {
    sim.machine_mut(1).process.as_ref().unwrap().store.clone()
}

/// Counts the stored elements of all collections in database 0 by their tags.
fn stored_elements(sim: &mut Sim) -> BTreeMap<char, usize> {
    let mut all = store(sim)
        .range(Bound::Unbounded, Bound::Unbounded)
        .unwrap();
    let mut counts = BTreeMap::new();
    while let Some((key, _)) = all.next().unwrap() {
        if let [_, _, b'd', 0, b'e', rest @ ..] = key {
            let id_bytes = rest.iter().position(|byte| *byte < 0x80).unwrap() + 1;
            *counts.entry(char::from(rest[id_bytes])).or_default() += 1;
        }
    }
    counts
}

/// Returns a name. Many names are too long for their keys, and differ only after the part that the keys contain.
fn name(number: u64) -> String {
    match number % 8 {
        0 => format!("{}{number}", "j".repeat(100)),
        1 => format!("{}{number}", "j".repeat(60)),
        _ => format!("m{number}"),
    }
}

#[derive(Default)]
struct SortedModel(BTreeMap<String, i64>);

impl SortedModel {
    fn ranked(&self) -> Vec<(i64, String)> {
        let mut ranked: Vec<_> = self
            .0
            .iter()
            .map(|(member, score)| (*score, member.clone()))
            .collect();
        ranked.sort();
        ranked
    }

    fn add(&mut self, sim: &mut Sim, members: Vec<(i64, String)>) {
        let before = self.0.len();
        let added = in_batches(
            sim,
            "zadd z",
            members
                .iter()
                .map(|(score, member)| format!("{score} {member}")),
        );
        self.0
            .extend(members.into_iter().map(|(score, member)| (member, score)));
        assert_eq!(added as usize, self.0.len() - before);
    }

    fn remove_some(&mut self, sim: &mut Sim, rng: &mut Rng) {
        let ranked = self.ranked();
        let count = 1 + rng.index(ranked.len() / 3 + 1).min(ranked.len() - 2);
        let start = rng.index(ranked.len() - count + 1);
        let removed = match rng.below(4) {
            0 => {
                assert_eq!(
                    say(
                        sim,
                        &format!("zremrangebyrank z {start} {}", start + count - 1)
                    ),
                    count.to_string()
                );
                ranked[start..start + count].to_vec()
            }
            1 => {
                assert!(items(ask(sim, &format!("zpopmin z {count}"))) == flat(&ranked[..count]));
                ranked[..count].to_vec()
            }
            2 => {
                let highest: Vec<_> = ranked.into_iter().rev().take(count).collect();
                assert!(items(ask(sim, &format!("zpopmax z {count}"))) == flat(&highest));
                highest
            }
            _ => {
                let some: BTreeSet<_> = (0..count)
                    .map(|_| ranked[rng.index(ranked.len())].clone())
                    .collect();
                assert_eq!(
                    in_batches(sim, "zrem z", some.iter().map(|(_, member)| member.clone()))
                        as usize,
                    some.len()
                );
                some.into_iter().collect()
            }
        };
        removed
            .iter()
            .for_each(|(_, member)| _ = self.0.remove(member));
    }

    fn check(&self, sim: &mut Sim, rng: &mut Rng) {
        let ranked = self.ranked();
        assert!(
            items(ask(sim, "zrange z 0 -1 withscores")) == flat(&ranked),
            "the members differ"
        );
        for _ in 0..20 {
            let rank = rng.index(ranked.len());
            let (score, member) = &ranked[rank];
            assert_eq!(say(sim, &format!("zrank z {member}")), rank.to_string());
            let below = ranked.partition_point(|(other, _)| other < score);
            assert_eq!(
                say(sim, &format!("zcount z -inf ({score}")),
                below.to_string()
            );
            let page = items(ask(
                sim,
                &format!(
                    "zrangebyscore z {score} +inf withscores limit {} 5",
                    rank - below
                ),
            ));
            assert_eq!(page, flat(&ranked[rank..ranked.len().min(rank + 5)]));
        }
    }
}

fn flat(members: &[(i64, String)]) -> Vec<String> {
    members
        .iter()
        .flat_map(|(score, member)| [member.clone(), score.to_string()])
        .collect()
}

#[test]
fn a_sorted_set_matches_its_model_while_its_index_grows_to_four_levels_and_shrinks_to_one() {
    let (mut sim, mut rng, mut model) = (Sim::single_node(), seeded(), SortedModel::default());
    let size = if is_full() { 400_000 } else { 80_000 };
    let random = |rng: &mut Rng| (rng.below(200) as i64 - 100, name(rng.below(size)));
    for round in 0..4 {
        let ascending = (round * size / 4..(round + 1) * size / 4)
            .map(|number| (number as i64 / 400, name(number)));
        model.add(&mut sim, ascending.collect());
        model.add(&mut sim, (0..size / 20).map(|_| random(&mut rng)).collect());
        model.check(&mut sim, &mut rng);
    }
    let grown = stored_elements(&mut sim);
    // Three levels have at most 65 inner nodes.
    assert!(grown[&'c'] > 65 && grown[&'u'] > 0, "{grown:?}");
    while model.0.len() > 1 {
        model.remove_some(&mut sim, &mut rng);
        let added = (0..model.0.len() / 50).map(|_| random(&mut rng)).collect();
        model.add(&mut sim, added);
        if model.0.len() < 5000 || rng.chance(0.2) {
            model.check(&mut sim, &mut rng);
        }
    }
    let mut left = stored_elements(&mut sim);
    let has_long_member = model.0.keys().any(|member| member.len() > 64);
    assert_eq!(left.remove(&'t'), has_long_member.then_some(1));
    assert_eq!(left, [('i', 1), ('m', 1)].into());
    ask(&mut sim, "zpopmin z");
    assert_eq!(stored_elements(&mut sim), BTreeMap::new());
}

#[test]
fn a_hash_matches_its_model_and_leaves_no_element_behind() {
    let (mut sim, mut rng, mut model) = (Sim::single_node(), seeded(), BTreeMap::new());
    for step in 0..if is_full() { 100_000 } else { 4000 } {
        let field = name(rng.below(300));
        if rng.chance(0.6) {
            let value = step.to_string().repeat([1, 1, 2000][rng.index(3)]);
            assert_eq!(
                ask(&mut sim, &format!("hset h {field} {value}")),
                model.insert(field, value).is_none().into()
            );
        } else {
            assert_eq!(
                ask(&mut sim, &format!("hdel h {field}")),
                model.remove(&field).is_some().into()
            );
        }
    }
    let all = items(ask(&mut sim, "hgetall h"));
    assert_eq!(all.len(), 2 * model.len());
    assert!(
        all.chunks(2)
            .map(|pair| (pair[0].clone(), pair[1].clone()))
            .collect::<BTreeMap<_, _>>()
            == model
    );
    let long = model.keys().filter(|field| field.len() > 64).count();
    let large = model.values().filter(|value| value.len() > 1024).count();
    assert_eq!(
        stored_elements(&mut sim),
        [
            ('n', model.len()),
            ('s', model.len()),
            ('t', long),
            ('v', large)
        ]
        .into()
    );
}

#[test]
fn a_list_matches_its_model_and_drops_its_index_when_the_queue_has_moved_on() {
    let mut rng = seeded();
    for size in [3, 40, 3000] {
        let mut sim = Sim::single_node();
        let mut model: Vec<_> = (0..size).map(|number| format!("old{number}")).collect();
        in_batches(&mut sim, "rpush l", model.clone());
        for step in 0..if is_full() { 20_000 } else { 600 } {
            let (at, new) = (rng.index(model.len()), format!("new{step}"));
            let (old, mut expected) = (model[at].clone(), None);
            let command = match (rng.index(2 * size) + 1 >= model.len(), rng.below(4)) {
                (true, 0) => {
                    model.insert(0, new.clone());
                    format!("lpush l {new}")
                }
                (true, 1) => {
                    model.push(new.clone());
                    format!("rpush l {new}")
                }
                (true, kind) => {
                    let side = kind as usize - 2;
                    model.insert(at + side, new.clone());
                    format!("linsert l {} {old} {new}", ["before", "after"][side])
                }
                (false, 0) => {
                    expected = Some(model.remove(0));
                    "lpop l".to_owned()
                }
                (false, 1) => {
                    expected = model.pop();
                    "rpop l".to_owned()
                }
                (false, kind) => {
                    model.remove(at);
                    expected = Some("1".to_owned());
                    format!("lrem l {} {old}", [1, -1][kind as usize - 2])
                }
            };
            let expected = expected.unwrap_or_else(|| model.len().to_string());
            assert_eq!(say(&mut sim, &command), expected, "{command}");
            let first = rng.index(model.len());
            let page = items(ask(&mut sim, &format!("lrange l {first} {}", first + 49)));
            assert_eq!(page, model[first..model.len().min(first + 50)]);
        }
        ask(&mut sim, "lpush l last");
        model.reverse();
        assert!(items(ask(&mut sim, &format!("rpop l {}", model.len()))) == model);
        assert_eq!(stored_elements(&mut sim), [('p', 1)].into());
    }
}

#[test]
fn a_change_in_the_middle_of_a_list_moves_no_element() {
    let mut sim = Sim::single_node();
    let job = |number: u64| format!("{number:0200}");
    in_batches(&mut sim, "rpush l", (0..10_000).map(job));
    for (command, reply, bytes_max) in [
        (format!("lrem l 1 {}", job(4000)), "1", 1000),
        // The index grows by the 2,000 positions in between.
        (format!("lrem l 1 {}", job(6000)), "1", 50_000),
        (format!("linsert l after {} new", job(5000)), "9999", 2000),
        ("lpush l new".to_owned(), "10000", 500),
    ] {
        let before = store(&mut sim).stats().user_bytes;
        assert_eq!(say(&mut sim, &command), reply);
        let written = store(&mut sim).stats().user_bytes - before;
        assert!(written < bytes_max, "{command} wrote {written} bytes");
    }
}

#[test]
fn a_sorted_set_that_was_built_in_bulk_matches_its_model() {
    let (mut sim, mut rng, mut model) = (Sim::single_node(), seeded(), SortedModel::default());
    let size = if is_full() { 1_000_000 } else { 5000 };
    model.add(
        &mut sim,
        (0..size)
            .map(|number| (rng.below(9) as i64, name(number)))
            .collect(),
    );
    for command in [
        "zunionstore z 2 z z weights 3 -2",
        "zinterstore z 2 z z aggregate max",
        "zdiffstore z 2 z nothing",
        "zrangestore z z 0 -1",
    ] {
        assert_eq!(ask(&mut sim, command), model.0.len().into(), "{command}");
        if is_full() {
            // The whole set doesn't fit in a reply.
            let (_, member) = &model.ranked()[654_321];
            assert_eq!(say(&mut sim, &format!("zrank z {member}")), "654321");
            continue;
        }
        model.check(&mut sim, &mut rng);
        model.remove_some(&mut sim, &mut rng);
        model.add(
            &mut sim,
            (0..500).map(|_| (4, name(rng.below(size)))).collect(),
        );
        model.check(&mut sim, &mut rng);
    }
}

/// Adds entries with the IDs 1 to `count` to the stream `x`, and delivers them to one consumer of the group `g`.
fn fill_pending(sim: &mut Sim, count: u64) {
    let script = "for n = 1, ARGV[1] do redis.call('xadd', 'x', n, 'f', n) end";
    assert_eq!(
        sim.run_command(&["eval", script, "0", &count.to_string()]),
        Resp::Nil
    );
    ask(sim, "xgroup create x g 0");
    ask(sim, &format!("xreadgroup group g {} streams x >", name(0)));
}

#[test]
fn a_stream_keeps_its_groups_when_it_is_trimmed_and_leaves_no_element_behind() {
    let mut sim = Sim::single_node();
    fill_pending(&mut sim, 3000);
    let multiples = |of: u64| (1..=3000 / of).map(move |n| (n * of).to_string());
    assert_eq!(in_batches(&mut sim, "xdel x", multiples(3)), 1000);
    assert_eq!(in_batches(&mut sim, "xack x g", multiples(2)), 1500);
    assert_eq!(
        say(&mut sim, "xautoclaim x g bob 0 2000 count 3 justid"),
        "[2007-0 [2003-0 2005-0] [2001-0]]"
    );
    assert_eq!(say(&mut sim, "xtrim x maxlen 1"), "1999");
    assert_eq!(
        say(&mut sim, "xpending x g"),
        format!("[1499 1-0 2999-0 [[bob 2] [{} 1497]]]", name(0))
    );
    assert_eq!(say(&mut sim, "copy x copy"), "1");
    let before = store(&mut sim).stats().user_bytes;
    ask(&mut sim, "del copy");
    assert!(store(&mut sim).stats().user_bytes - before < 1000);
    assert_eq!(say(&mut sim, "xgroup destroy x g"), "1");
    assert_eq!(stored_elements(&mut sim), [('p', 1)].into());
}

#[test]
fn a_consumer_group_does_not_read_the_tombstones_of_acknowledged_entries() {
    let [fresh, used] = [2, 5000].map(|count| {
        let mut sim = Sim::single_node();
        fill_pending(&mut sim, count);
        // The snapshot keeps compactions from dropping what is deleted.
        let _snapshot = store(&mut sim).snapshot().unwrap();
        in_batches(&mut sim, "xack x g", (2..count).map(|id| id.to_string()));
        cost(&mut sim, &mut seeded(), "xpending x g - + 10", 1)[0]
    });
    assert!(used <= 2 * fresh, "{fresh} operations grew to {used}");
}

#[test]
fn memory_usage_is_close_to_the_size_of_the_data() {
    let mut sim = Sim::single_node();
    for add in [
        "append k",
        "rpush k",
        "hset k #",
        "xadd k * f",
        "sadd k",
        "zadd k 1",
    ] {
        assert_eq!(ask(&mut sim, "memory usage k"), Resp::Nil);
        for number in 0..100 {
            let add = add.replace('#', &number.to_string());
            ask(&mut sim, &format!("{add} {number:01000}"));
        }
        let bytes: u64 = say(&mut sim, "memory usage k").parse().unwrap();
        assert!((100_000..140_000).contains(&bytes), "{add}: {bytes}");
        ask(&mut sim, "del k");
    }
    ask(&mut sim, &format!("rpush k a {}", "b".repeat(5000)));
    let [first, all] = [1, 0].map(|samples| {
        let bytes = say(&mut sim, &format!("memory usage k samples {samples}"));
        bytes.parse::<u64>().unwrap()
    });
    assert_eq!(all - first, 4999);
}

#[test]
fn a_scan_returns_every_member_that_stays_while_others_come_and_go() {
    let mut rng = seeded();
    for (add, remove, scan) in [
        ("sadd k", "srem k", "sscan k"),
        ("zadd k 1", "zrem k", "zscan k"),
    ] {
        let mut sim = Sim::single_node();
        let mut staying: BTreeSet<_> = (0..1000).map(name).collect();
        staying
            .iter()
            .for_each(|member| _ = ask(&mut sim, &format!("{add} {member}")));
        let (mut cursor, mut pages) = ("0".to_owned(), 0);
        while pages == 0 || cursor != "0" {
            let Resp::Array(mut page) = ask(&mut sim, &format!("{scan} {cursor} count 7")) else {
                panic!()
            };
            items(page.remove(1))
                .iter()
                .for_each(|member| _ = staying.remove(member));
            (cursor, pages) = (format_reply(&page[0]), pages + 1);
            for _ in 0..4 {
                let leaving = name(rng.below(1500));
                ask(&mut sim, &format!("{remove} {leaving}"));
                staying.remove(&leaving);
            }
            ask(&mut sim, &format!("{add} {}", name(1000 + rng.below(500))));
        }
        assert!(
            staying.is_empty() && pages > 50,
            "{scan} missed {staying:?} in {pages} pages"
        );
    }
}

/// Returns the store operations (blocks and rows read, keys written) and the bytes written for some commands, on average. `#`
/// stands for a random number below `size`, and `@` for a number that never repeats, so that every add adds something. The
/// store is flushed before each command, because it doesn't count reads from its memtable.
fn cost(sim: &mut Sim, rng: &mut Rng, commands: &str, size: u64) -> [u64; 2] {
    const ROUNDS: u64 = 40;
    let store = store(sim);
    let figures = |sim: &Sim| {
        let stats = store.stats();
        [
            stats.cache.hits
                + stats.cache.misses
                + stats.writes
                + sim.host(1).replicas()[0].row_cache_hits(),
            stats.user_bytes,
        ]
    };
    let mut total = [0; 2];
    for command in (0..ROUNDS).flat_map(|_| commands.split(';')) {
        store.flush().unwrap();
        // Finish compaction first. Otherwise the command would do some of that work, and be charged for it.
        store.settle().unwrap();
        let before = figures(sim);
        let number = rng.below(size);
        let reply = ask(
            sim,
            &command
                .replace("#+9", &(number + 9).to_string())
                .replace('#', &number.to_string())
                .replace('@', &store.stats().writes.to_string()),
        );
        assert!(
            !command.contains('@') || reply != Resp::Integer(0),
            "{command} added nothing"
        );
        assert!(
            !matches!(reply, Resp::Error(_) | Resp::Nil),
            "{command}: {reply:?}"
        );
        let after = figures(sim);
        total = [0, 1].map(|at| total[at] + after[at] - before[at]);
    }
    assert!(total[0] > 0, "the operations of {commands} weren't counted");
    total.map(|figure| figure / ROUNDS)
}

#[test]
fn the_work_for_an_add_a_rank_and_a_page_hardly_grows_with_the_size() {
    let commands = [
        ("zrank z player:#", 3),
        ("zcount z (# +inf", 3),
        ("zrange z # #+9 withscores", 3),
        ("zrevrangebyscore z +inf -inf limit # 10", 3),
        ("zadd z #.5 new:@", 2),
        ("hset h new:@ 1", 2),
        ("sadd s new:@", 2),
        ("lpush l new:@", 2),
    ];
    let costs = |size: u64| {
        let (mut sim, mut rng) = (Sim::single_node(), seeded());
        in_batches(
            &mut sim,
            "zadd z",
            (0..size).map(|number| format!("{number} player:{number}")),
        );
        in_batches(
            &mut sim,
            "hset h",
            (0..size).map(|number| format!("player:{number} 1")),
        );
        in_batches(
            &mut sim,
            "sadd s",
            (0..size).map(|number| format!("player:{number}")),
        );
        in_batches(
            &mut sim,
            "rpush l",
            (0..size).map(|number| format!("player:{number}")),
        );
        commands.map(|(command, _)| cost(&mut sim, &mut rng, command, size))
    };
    // Both large sizes give the index four levels.
    let (small, large) = (
        costs(100),
        costs(if is_full() { 1_000_000 } else { 70_000 }),
    );
    for (((command, factor), small), large) in commands.into_iter().zip(small).zip(large) {
        println!("{command}: operations and bytes written grow from {small:?} to {large:?}");
        assert!(
            large[0] <= factor * small[0] && large[1] <= 2 * small[1] && large[1] < 2500,
            "{command}"
        );
    }
}

#[test]
fn queues_do_not_read_the_tombstones_that_they_leave() {
    let queues = [
        ("lpush q", "job:#", "rpop q 1000", "lpush q new;rpop q"),
        ("sadd q", "job:#", "spop q 1000", "sadd q new:#;spop q"),
        (
            "zadd q",
            "# job:#",
            "zpopmin q 1000",
            "zadd q inf new:#;zpopmin q",
        ),
        (
            "zadd q",
            "# job:#",
            "zremrangebyrank q 0 999",
            "zadd q -1 new:#;zremrangebyscore q -inf -1",
        ),
    ];
    for (add, job, take, one_of_each) in queues {
        let (mut sim, mut rng) = (Sim::single_node(), seeded());
        let jobs = |numbers: core::ops::Range<u64>| {
            numbers.map(|number| job.replace('#', &number.to_string()))
        };
        in_batches(&mut sim, add, jobs(0..100));
        let [fresh, _] = cost(&mut sim, &mut rng, one_of_each, 1 << 40);
        // The snapshot keeps compactions from dropping what the queue deletes.
        let mut snapshots = Vec::new();
        for round in 0..20 {
            in_batches(&mut sim, add, jobs(100 + 1000 * round..1100 + 1000 * round));
            snapshots.push(store(&mut sim).snapshot().unwrap());
            ask(&mut sim, take);
        }
        let [used, _] = cost(&mut sim, &mut rng, one_of_each, 1 << 40);
        assert!(
            used <= 2 * fresh,
            "{one_of_each} took {fresh} operations at first and {used} later"
        );
    }
}

#[test]
fn trimming_most_of_a_collection_writes_only_what_remains_and_keeps_the_ttl() {
    let mut sim = Sim::single_node();
    in_batches(
        &mut sim,
        "rpush l",
        (0..20_000).map(|number| number.to_string()),
    );
    in_batches(
        &mut sim,
        "zadd z",
        (0..20_000).map(|number| format!("{number} {number}")),
    );
    let client = sim.connect(1);
    sim.run_pipeline(client, "expire l 100;expire z 100");
    let before = store(&mut sim).stats().user_bytes;
    assert_eq!(
        sim.run_pipeline(client, "ltrim l 7 8;zremrangebyrank z 1 -2"),
        "OK; 19998"
    );
    assert!(store(&mut sim).stats().user_bytes - before < 2000);
    assert_eq!(
        sim.run_pipeline(client, "lrange l 0 -1;zrange z 0 -1;ttl l;ttl z"),
        "[7 8]; [0 19999]; 100; 100"
    );
    assert_eq!(
        stored_elements(&mut sim),
        [('i', 1), ('m', 2), ('p', 2)].into()
    );
}

#[test]
fn random_picks_are_uniform_and_distinct_unless_the_count_is_negative() {
    let mut sim = Sim::single_node();
    in_batches(&mut sim, "sadd s", (0..50).map(name));
    in_batches(
        &mut sim,
        "hset h",
        (0..50).map(|number| format!("{} 1", name(number))),
    );
    in_batches(
        &mut sim,
        "zadd z",
        (0..50).map(|number| format!("1 {}", name(number))),
    );
    for command in [
        "srandmember s 10",
        "hrandfield h 10",
        "zrandmember z 10",
        "srandmember s -10",
    ] {
        let (mut picked, mut repeats) = (BTreeMap::<_, u32>::new(), 0);
        for _ in 0..1000 {
            let names = items(ask(&mut sim, command));
            repeats += 10 - names.iter().collect::<BTreeSet<_>>().len();
            names
                .into_iter()
                .for_each(|name| *picked.entry(name).or_default() += 1);
        }
        assert_eq!(repeats > 0, command.contains('-'));
        assert!(
            picked
                .keys()
                .cloned()
                .eq((0..50).map(name).collect::<BTreeSet<_>>())
        );
        assert!(
            picked.values().all(|times| (130..270).contains(times)),
            "{command}: {picked:?}"
        );
    }
    assert_eq!(
        say(&mut sim, &format!("srandmember s -{}", DRAWS_MAX + 1)),
        "-ERR"
    );
}

#[test]
fn a_reply_that_is_too_large_is_an_error_and_pops_nothing() {
    let (mut sim, large) = (Sim::single_node(), "x".repeat(REPLY_BYTES_MAX / 8));
    for number in 0..9 {
        ask(&mut sim, &format!("rpush l {number}{large}"));
    }
    ask(&mut sim, &format!("hset h f {large}"));
    for command in [
        "lrange l 0 -1",
        "lpop l 9",
        "hrandfield h -60000 withvalues",
        &format!("hmget h{}", " f".repeat(60_000)),
    ] {
        assert!(ask(&mut sim, command) == Resp::too_long());
    }
    assert_eq!(say(&mut sim, "llen l"), "9");
}

#[test]
fn blocked_commands_are_served_in_order_or_time_out() {
    let mut sim = Sim::single_node();
    let waits = [
        "blmove a b left right 0",
        "brpop x b 0",
        "blmpop 0 1 a left count 5",
        "bzpopmax z 0",
        "bzmpop 0 2 y z min",
    ];
    let clients = waits.map(|command| {
        let client = sim.connect(1);
        sim.send_commands(client, command);
        sim.run_ms(2000);
        assert_eq!(sim.poll_reply(client), None);
        client
    });
    ask(&mut sim, "rpush a 1 2 3");
    ask(&mut sim, "zadd z 1 low 2 high");
    assert_eq!(
        clients.map(|client| format_reply(&sim.wait_for_reply(client))),
        ["1", "[b 1]", "[a [2 3]]", "[z high 2]", "[z [[low 1]]]"]
    );
    assert_eq!(say(&mut sim, "dbsize"), "0");
    for command in ["blpop a 0.0001", "brpoplpush a b 0.2", "bzpopmin z 1"] {
        assert_eq!(ask(&mut sim, command), Resp::NilArray);
    }
}
