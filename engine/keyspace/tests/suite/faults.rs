//! Random clients under random faults. `SEED=` replays one run, and `FULL=1` tries many more.
//!
//! Every write appends a unique token to two strings in one transaction or script. The final strings give the order of all
//! writes, so strict serializability can be checked directly, without a search.

use std::collections::BTreeMap;

use kvorum::storage::Options;
use kvorum_keyspace::limits::CLOCK_OFFSET_MS_MAX;
use kvorum_keyspace::resp::Resp;

use crate::cluster::{Connection, START_WALL_MS, Sim, shown};

const TOKEN_BYTES: usize = 8;
const GROUPS: u64 = 3;
const CLIENTS: usize = 8;
const LEASE_MS: [u64; 3] = [300, 4000, 3_600_000];
/// A script that appends to two strings atomically.
const APPEND_SCRIPT: &str =
    "redis.call('APPEND', KEYS[1], ARGV[1]) return redis.call('APPEND', KEYS[2], ARGV[1])";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Action {
    Read,
    Append,
    /// An append that succeeds only if the string still has the length that the client has read.
    AppendAfter(usize),
    /// The `WATCH` and the read that precede an `AppendAfter`.
    Watch,
    Push,
    Pop,
    /// Sets a key with a TTL from `LEASE_MS` and a unique name.
    Lease,
    /// Reads the key of the operation with this number.
    CheckLease(usize),
}

#[derive(Debug)]
struct Call {
    action: Action,
    group: u64,
    called_ms: u64,
    ended_ms: u64,
    /// The last reply, or `None` if the connection was lost.
    reply: Option<Resp>,
}

impl Call {
    fn is_unknown(&self) -> bool {
        self.reply
            .as_ref()
            .is_none_or(|reply| shown(reply) == "-AMBIGUOUS")
    }

    fn result(&self) -> Option<&Resp> {
        self.reply
            .as_ref()
            .filter(|reply| !matches!(reply, Resp::Error(_) | Resp::NilArray))
    }
}

struct Client {
    connection: Connection,
    /// The operation in progress, and the number of replies that it still expects.
    pending: Option<(usize, usize)>,
}

fn token(number: usize) -> String {
    format!("{number:0TOKEN_BYTES$}")
}

struct Run {
    sim: Sim,
    clients: Vec<Client>,
    calls: Vec<Call>,
    /// The only node whose clock is ever wrong.
    wrong_clock: u32,
    /// Whether a node has had to guess the time after a clock was set back, which may shorten any TTL.
    is_time_unreliable: bool,
}

impl Run {
    fn begin(&mut self, client: usize, action: Action, group: u64) {
        let (number, token) = (self.calls.len(), token(self.calls.len()));
        let (a, b) = (format!("{{{group}}}a"), format!("{{{group}}}b"));
        let commands = match action {
            Action::Read => format!("MGET {a} {b}"),
            Action::Append if number % 2 == 0 => {
                format!("EVAL \"{APPEND_SCRIPT}\" 2 {a} {b} {token}")
            }
            Action::Append | Action::AppendAfter(_) => {
                format!("MULTI;APPEND {a} {token};APPEND {b} {token};EXEC")
            }
            Action::Watch => format!("UNWATCH;WATCH {a};MGET {a} {b}"),
            Action::Push => format!("RPUSH {{{group}}}jobs {token}"),
            Action::Pop => format!("BLPOP {{{group}}}jobs 0.2"),
            Action::Lease => format!("SET lease{number} 1 PX {}", LEASE_MS[number % 3]),
            Action::CheckLease(lease) => format!("EXISTS lease{lease}"),
        };
        self.sim.send(self.clients[client].connection, &commands);
        self.clients[client].pending = Some((number, commands.split(';').count()));
        self.calls.push(Call {
            action,
            group,
            called_ms: self.sim.now_ms,
            ended_ms: u64::MAX,
            reply: None,
        });
    }

    fn reconnect(&mut self, client: usize, node: u32) {
        self.sim.disconnect(self.clients[client].connection);
        self.clients[client] = Client {
            connection: self.sim.connect(node),
            pending: None,
        };
    }

    fn random_member(&mut self) -> u32 {
        let place = self.sim.rng.index(self.sim.members.len());
        *self.sim.members.iter().nth(place).unwrap()
    }

    fn run_client(&mut self, client: usize, starts_more: bool) {
        let connection = self.clients[client].connection;
        if !self.sim.is_open(connection) {
            let node = self.random_member();
            return self.reconnect(client, node);
        }
        if self.sim.machine(connection.node).is_paused {
            return;
        }
        while let Some((number, left)) = self.clients[client].pending {
            let Some(reply) = self.sim.reply(connection) else {
                return;
            };
            self.clients[client].pending = Some((number, left - 1)).filter(|_| left > 1);
            if left > 1 {
                continue;
            }
            let call = &mut self.calls[number];
            (call.ended_ms, call.reply) = (self.sim.now_ms, Some(reply.clone()));
            match (call.action, call.group, reply) {
                (Action::Watch, group, Resp::Array(values)) => {
                    let length = shown(&values[0]).len() / TOKEN_BYTES;
                    return self.begin(client, Action::AppendAfter(length), group);
                }
                (.., Resp::Error(error)) => {
                    let code = error.split(' ').next().unwrap();
                    assert!(
                        ["MOVED", "CLUSTERDOWN", "AMBIGUOUS"].contains(&code),
                        "{error}"
                    );
                    let moved_to = error.rsplit(':').next().and_then(|port| port.parse().ok());
                    let node = moved_to.unwrap_or_else(|| self.random_member());
                    return self.reconnect(client, node);
                }
                _ => {}
            }
        }
        if starts_more && self.sim.rng.chance(0.05) {
            // Half of the checks are for older leases.
            let known = self
                .calls
                .len()
                .min(self.sim.rng.index(2 * self.calls.len() + 1));
            let lease = self.calls[..known]
                .iter()
                .rposition(|call| call.action == Action::Lease && call.result().is_some());
            let (watch, check) = (
                Action::Watch,
                lease.map_or(Action::Lease, Action::CheckLease),
            );
            let actions = [
                Action::Read,
                Action::Read,
                Action::Append,
                Action::Append,
                watch,
                Action::Push,
                Action::Pop,
                check,
            ];
            let action = actions.get(self.sim.rng.index(actions.len() + 1)).copied();
            let action = action
                .or(self.sim.rng.chance(0.1).then_some(Action::Lease))
                .unwrap_or(check);
            let group = self.sim.rng.below(GROUPS);
            self.begin(client, action, group);
        }
    }

    fn heal(&mut self) {
        let sim = &mut self.sim;
        (sim.loss, sim.delay_ms) = (0.0, 1);
        sim.cut.clear();
        for node in sim.members.clone() {
            let machine = sim.machine(node);
            (machine.is_paused, machine.sync_ms) = (false, 3);
            if machine.process.is_none() {
                sim.start(node);
            }
        }
        // A removed node that is still a voter can be needed for a majority, so it keeps running.
        for node in sim.machines.keys().copied().collect::<Vec<_>>() {
            sim.machine(node).is_paused = false;
            if sim.machine(node).process.is_none() {
                sim.start(node);
            }
            if sim.machine(node).has_flipped_bit {
                sim.scrub(node);
            }
        }
    }

    fn inject_fault(&mut self) {
        let (any, other) = (self.random_member(), self.random_member());
        let sim = &mut self.sim;
        let node = sim.leader(0).filter(|_| sim.rng.chance(0.6)).unwrap_or(any);
        let is_healthy = sim.is_settled()
            && sim
                .machines
                .values()
                .all(|it| it.process.is_some() && !it.is_paused)
            && sim
                .members
                .iter()
                .all(|node| !sim.machines[node].has_flipped_bit);
        match sim.rng.below(22) {
            0 => sim.crash(node),
            1 => sim.kill(node),
            11 => {
                sim.kill(node);
                sim.start(node);
            }
            12 => sim.break_connection(node, other),
            2 => sim
                .machines
                .keys()
                .copied()
                .collect::<Vec<_>>()
                .into_iter()
                .for_each(|node| sim.crash(node)),
            3 => sim.isolate(node),
            4 => sim.cut.extend([(node, other)]),
            5 => sim.machine(node).is_paused = true,
            6 | 13 => {
                let range_ms = [2000, 60_000, 36_000_000][sim.rng.index(3)];
                sim.machine(self.wrong_clock).skew_ms =
                    sim.rng.below(2 * range_ms) as i64 - range_ms as i64;
            }
            14 | 15 if is_healthy && sim.members.contains(&node) => {
                let place = sim.rng.index(1 << 30);
                sim.flip_bit(node, |bytes| place % bytes.len());
            }
            7 => sim.machine(node).sync_ms = 400,
            8 => (sim.loss, sim.delay_ms) = (0.1, 30),
            9 if is_healthy && sim.members.len() >= 3 => sim.lose_disk(node),
            10 if is_healthy => {
                let new = sim.machines.len() as u32 + 1;
                if sim.members.len() > 3 || sim.rng.chance(0.5) {
                    sim.members.remove(&node);
                }
                if sim.members.len() < 3 || sim.rng.chance(0.5) {
                    sim.members.insert(new);
                    sim.start(new);
                }
            }
            _ => self.heal(),
        }
    }

    fn read_final(&mut self, command: &str) -> Resp {
        let mut node = *self.sim.members.first().unwrap();
        for _ in 0..20 {
            let connection = self.sim.connect(node);
            self.sim.send(connection, command);
            match self.sim.wait(connection) {
                Resp::Error(error) => {
                    node = error.rsplit(':').next().unwrap().parse().unwrap_or(node)
                }
                reply => return reply,
            }
            self.sim.run_ms(200);
        }
        panic!("the healed cluster doesn't answer {command}")
    }

    fn check_appends(&mut self, group: u64) {
        let Resp::Array(values) = self.read_final(&format!("MGET {{{group}}}a {{{group}}}b"))
        else {
            panic!()
        };
        assert_eq!(values[0], values[1], "a transaction was applied in part");
        let all = shown(&values[0]).replace("nil", "");
        let order: Vec<usize> = (0..all.len())
            .step_by(TOKEN_BYTES)
            .map(|at| all[at..at + TOKEN_BYTES].parse().unwrap())
            .collect();
        let positions: BTreeMap<usize, usize> = order.iter().copied().zip(1..).collect();
        assert_eq!(positions.len(), order.len(), "a write was applied twice");
        // Rank the operations in serial order. Write number `n` has rank `2n`, and a read that saw exactly the first
        // `n` writes has rank `2n + 1`.
        let mut ranked = Vec::new();
        for (number, call) in self
            .calls
            .iter()
            .enumerate()
            .filter(|(_, call)| call.group == group)
        {
            let position = positions.get(&number).copied();
            match (call.action, call.result()) {
                (Action::Read | Action::Watch, Some(Resp::Array(values))) => {
                    let seen = shown(&values[0]).replace("nil", "");
                    assert!(
                        values[0] == values[1] && all.starts_with(&seen),
                        "read uncommitted data: {call:?}"
                    );
                    ranked.push((
                        2 * seen.len() / TOKEN_BYTES + 1,
                        call.called_ms,
                        call.ended_ms,
                    ));
                }
                (Action::Append | Action::AppendAfter(_), result) => {
                    if let Some(result) = result {
                        let length = shown(result)
                            .trim_matches(['[', ']'])
                            .split(' ')
                            .next()
                            .unwrap()
                            .parse()
                            .ok();
                        assert_eq!(
                            position.map(|at| at * TOKEN_BYTES),
                            length,
                            "lost or moved: {call:?}"
                        );
                    } else {
                        assert!(
                            call.is_unknown() || position.is_none(),
                            "a rejected write took effect: {call:?}"
                        );
                    }
                    if let (Action::AppendAfter(read), Some(position)) = (call.action, position) {
                        assert_eq!(position, read + 1, "WATCH missed a change: {call:?}");
                    }
                    let ended_ms = if call.is_unknown() {
                        u64::MAX
                    } else {
                        call.ended_ms
                    };
                    ranked
                        .extend(position.map(|position| (2 * position, call.called_ms, ended_ms)));
                }
                _ => {}
            }
        }
        ranked.sort_unstable();
        let mut latest_call_ms = 0;
        for same_rank in ranked.chunk_by(|a, b| a.0 == b.0) {
            for (rank, _, ended_ms) in same_rank {
                assert!(
                    *ended_ms >= latest_call_ms,
                    "rank {rank} ended before an earlier operation was called"
                );
            }
            latest_call_ms = same_rank
                .iter()
                .map(|(_, called_ms, _)| *called_ms)
                .fold(latest_call_ms, u64::max);
        }
    }

    fn check_jobs(&mut self, group: u64) {
        let Resp::Array(mut jobs) = self.read_final(&format!("LRANGE {{{group}}}jobs 0 -1")) else {
            panic!()
        };
        let calls = self
            .calls
            .iter()
            .enumerate()
            .filter(|(_, call)| call.group == group);
        let pops = calls
            .clone()
            .map(|(_, call)| call)
            .filter(|call| call.action == Action::Pop);
        for pop in pops.clone() {
            if let Some(Resp::Array(popped)) = pop.result() {
                jobs.push(popped[1].clone());
            }
        }
        let (mut missing, mut found) = (0, 0);
        for (number, push) in calls.filter(|(_, call)| call.action == Action::Push) {
            let copies = jobs
                .iter()
                .filter(|job| shown(job) == token(number))
                .count();
            assert!(
                copies <= usize::from(push.result().is_some() || push.is_unknown()),
                "{copies} copies of {push:?}"
            );
            missing += usize::from(copies == 0 && push.result().is_some());
            found += copies;
        }
        assert_eq!(found, jobs.len());
        assert!(
            missing <= pops.filter(|pop| pop.is_unknown()).count(),
            "{missing} jobs are lost"
        );
    }

    fn check_leases(&self) {
        let mut gone_since_ms = BTreeMap::new();
        for call in &self.calls {
            if let (Action::CheckLease(lease), Some(exists), false) =
                (call.action, call.result(), self.is_time_unreliable)
            {
                // Both the leader that set the deadline and the one that checked it may be off.
                let (set, ttl_ms, slack_ms) = (
                    &self.calls[lease],
                    LEASE_MS[lease % 3],
                    2 * CLOCK_OFFSET_MS_MAX,
                );
                let is_on_time = match exists {
                    Resp::Integer(0) => call.ended_ms + slack_ms >= set.called_ms + ttl_ms,
                    _ => call.called_ms <= set.ended_ms + ttl_ms + slack_ms,
                };
                assert!(
                    is_on_time,
                    "a TTL of {ttl_ms} ms wasn't kept: {set:?}, {call:?}"
                );
            }
            match (call.action, call.result()) {
                (Action::CheckLease(lease), Some(Resp::Integer(0))) => {
                    let since = gone_since_ms.entry(lease).or_insert(u64::MAX);
                    *since = call.ended_ms.min(*since);
                }
                (Action::CheckLease(lease), Some(_)) => {
                    assert!(
                        gone_since_ms
                            .get(&lease)
                            .is_none_or(|since| *since >= call.called_ms),
                        "came back: {call:?}"
                    );
                }
                _ => {}
            }
        }
    }
}

/// Runs one seed, and returns the number of operations that succeeded.
fn run(seed: u64, faults: u64) -> usize {
    let mut sim = Sim::new(3, [1, 1, 2][seed as usize % 3], seed);
    let clients = (0..CLIENTS).map(|client| Client {
        connection: sim.connect(client as u32 % 3 + 1),
        pending: None,
    });
    let mut run = Run {
        clients: clients.collect(),
        sim,
        calls: Vec::new(),
        wrong_clock: 1 + (seed / 3 % 3) as u32,
        is_time_unreliable: false,
    };
    for round in 0..=faults {
        for _ in 0..run.sim.rng.between(100, 1500) {
            (0..CLIENTS).for_each(|client| run.run_client(client, true));
            run.sim.step();
            let mut processes = run
                .sim
                .machines
                .values()
                .filter_map(|it| it.process.as_ref());
            run.is_time_unreliable |= run.sim.machines[&run.wrong_clock].skew_ms < 0
                && processes.any(|it| it.host.is_time_guessed());
        }
        if round < faults {
            run.inject_fault();
        }
    }
    run.heal();
    for _ in 0..4000 {
        (0..CLIENTS).for_each(|client| run.run_client(client, false));
        run.sim.step();
    }
    assert!(
        run.clients.iter().all(|client| client.pending.is_none()),
        "a request never ended"
    );
    run.sim.run_until(|sim| {
        sim.is_settled()
            && sim
                .members
                .iter()
                .all(|node| sim.host(*node).damage().is_none())
    });
    for group in 0..GROUPS {
        run.check_appends(group);
        run.check_jobs(group);
    }
    run.check_leases();
    run.calls
        .iter()
        .filter(|call| call.result().is_some())
        .count()
}

#[test]
fn transactions_scripts_queues_and_expiry_stay_correct_under_faults() {
    const FAULTS: u64 = 25;
    let seeds = match std::env::var("SEED") {
        Ok(seed) => seed.parse().map(|seed| seed..seed + 1).unwrap(),
        Err(_) if std::env::var("FULL").is_ok() => 0..500,
        Err(_) => 0..9,
    };
    let (count, mut succeeded) = (seeds.clone().count(), 0);
    for seed in seeds {
        let fails = |faults| std::panic::catch_unwind(|| run(seed, faults)).is_err();
        succeeded += std::panic::catch_unwind(|| run(seed, FAULTS)).unwrap_or_else(|_| {
            let fewest = (0..FAULTS).find(|faults| fails(*faults)).unwrap_or(FAULTS);
            panic!("SEED={seed} fails, and its first {fewest} faults are enough")
        });
    }
    assert!(
        succeeded >= 200 * count,
        "only {succeeded} operations succeeded"
    );
}

#[test]
fn a_follower_that_missed_the_compacted_log_gets_a_snapshot() {
    let mut sim = Sim::new(3, 1, 1);
    sim.run_until(Sim::is_settled);
    let client = sim.connect(1);
    assert_eq!(sim.say(client, "SET deleted 1"), "OK");
    sim.run_ms(200);
    sim.crash(3);
    assert_eq!(sim.say(client, "DEL deleted"), "1");
    for key in 0..30 {
        assert_eq!(
            sim.ask(&["SET", &format!("key{key}"), &"x".repeat(100_000)]),
            Resp::OK
        );
    }
    sim.start(3);
    sim.run_until(|sim| sim.host(3).replicas()[0].applied() == sim.host(1).replicas()[0].applied());
    sim.members = [3].into();
    sim.run_until(Sim::is_settled);
    sim.crash(3);
    sim.start(3);
    let client = sim.connect(3);
    assert_eq!(
        sim.say(client, "DBSIZE;EXISTS deleted;STRLEN key29"),
        "30; 0; 100000"
    );
}

#[test]
fn a_shard_that_was_too_large_to_copy_is_copied_after_keys_are_deleted() {
    // This test needs a gigabyte of data.
    if std::env::var("FULL").is_err() {
        return;
    }
    let mut sim = Sim::single();
    for key in 0..68 {
        sim.ask(&["SETRANGE", &key.to_string(), "16000000", "x"]);
    }
    sim.members = [1, 2].into();
    sim.start(2);
    sim.run_until(|sim| sim.host(1).replicas()[0].problem().is_some());
    assert_eq!(sim.ask(&["FLUSHALL"]), Resp::OK);
    sim.run_until(Sim::is_settled);
    assert!(sim.host(1).replicas()[0].problem().is_none());
}

#[test]
fn a_slow_disk_causes_no_election_and_delays_no_unrelated_read() {
    let mut sim = Sim::new(3, 1, 2);
    sim.run_until(Sim::is_settled);
    let (writer, reader) = (sim.connect(1), sim.connect(1));
    assert_eq!(sim.say(writer, "SET old 1"), "OK");
    let term = sim.host(1).replicas()[0].status().hard.term;
    (1..=3).for_each(|node| sim.machine(node).sync_ms = 1400);
    for count in 1..=20 {
        sim.send(writer, "INCR count");
        let asked_ms = sim.now_ms;
        assert_eq!(sim.say(reader, "GET old"), "1");
        assert!(sim.now_ms - asked_ms < 10);
        assert_eq!(sim.wait(writer), Resp::Integer(count));
    }
    assert_eq!(sim.host(1).replicas()[0].status().hard.term, term);
}

#[test]
fn a_full_memtable_on_a_slow_disk_stops_neither_heartbeats_nor_reads() {
    let mut sim = Sim::new(3, 1, 2);
    sim.run_until(Sim::is_settled);
    let (writer, reader) = (sim.connect(1), sim.connect(1));
    assert_eq!(sim.say(writer, "SET old 1"), "OK");
    let term = sim.host(1).replicas()[0].status().hard.term;
    (1..=3).for_each(|node| sim.machine(node).sync_ms = 500);
    let (mut full_ms, mut longest_ms) = (0, 0);
    for count in 1..=30 {
        sim.send(writer, &format!("SET large{count} {}", "x".repeat(20_000)));
        let reply = loop {
            let asked_ms = sim.now_ms;
            assert_eq!(sim.say(reader, "GET old"), "1");
            assert!(sim.now_ms - asked_ms < 10);
            sim.run_ms(10);
            let store = &sim.machines[&1].process.as_ref().unwrap().store;
            full_ms = if store.needs_room() {
                full_ms + sim.now_ms - asked_ms
            } else {
                0
            };
            longest_ms = longest_ms.max(full_ms);
            if let Some(reply) = sim.reply(writer) {
                break reply;
            }
        };
        assert_eq!(reply, Resp::OK);
    }
    // The leader waited longer than an election timeout for its driver to make room in the store, and kept its term.
    assert!(longest_ms > 750, "{longest_ms}");
    assert_eq!(sim.host(1).replicas()[0].status().hard.term, term);
    assert_eq!(sim.say(reader, "DBSIZE"), "31");
}

#[test]
fn replacing_the_leader_fails_no_write() {
    let mut sim = Sim::new(3, 1, 3);
    sim.run_until(Sim::is_settled);
    let client = sim.connect(2);
    sim.members = [2, 3, 4].into();
    sim.start(4);
    let mut count = 0;
    while !sim.is_settled() {
        count += 1;
        assert_eq!(sim.say(client, "INCR count"), count.to_string());
        assert!(sim.now_ms < 20_000);
    }
    assert_ne!(sim.leader(0), Some(1));
}

#[test]
fn a_full_disk_is_named_and_writes_resume_when_there_is_room() {
    let mut sim = Sim::new(1, 1, 4);
    assert_eq!(sim.ask(&["SET", "kept", "1"]), Resp::OK);
    let disk = sim.machine(1).disk.clone();
    disk.set_capacity_bytes(disk.bytes() + 20_000);
    let value = "x".repeat(10_000);
    let error = (0..1000)
        .map(|key| sim.ask(&["SET", &key.to_string(), &value]))
        .find(|reply| *reply != Resp::OK);
    assert!(
        matches!(&error, Some(Resp::Error(why)) if why.contains("disk full")),
        "{error:?}"
    );
    disk.set_capacity_bytes(u64::MAX);
    sim.run_ms(2000);
    assert_eq!(sim.ask(&["INCR", "kept"]), Resp::Integer(2));
}

#[test]
fn a_transaction_that_finds_more_expired_data_than_fits_in_a_log_entry_leaves_the_leader_working() {
    let mut sim = Sim::single();
    let fill = "for i = 1, 128 do redis.call('hset', KEYS[1], ('f'):rep(64) .. i, 1) end
        redis.call('expire', KEYS[1], 100)";
    let keys: Vec<_> = (0..1500).map(|key| format!("key{key}")).collect();
    for key in &keys {
        assert_eq!(sim.ask(&["EVAL", fill, "1", key]), Resp::Nil);
    }
    sim.ask(&["MULTI"]);
    keys.iter().for_each(|key| drop(sim.ask(&["EXISTS", key])));
    sim.machine(1).skew_ms = 200_000;
    sim.step();
    assert_eq!(
        sim.ask(&["EXEC"]),
        Resp::array(keys.iter().map(|_| Resp::Integer(0)))
    );
    sim.run_ms(100);
    assert_eq!(sim.ask(&["SET", "later", "1"]), Resp::OK);
    assert_eq!(sim.ask(&["DBSIZE"]), Resp::Integer(1));
}

#[test]
fn expired_keys_are_deleted_without_being_read() {
    let mut sim = Sim::single();
    let client = sim.connect(1);
    let sets: Vec<_> = (0..5000)
        .map(|key| format!("SET key{key} 1 PX {}", 500 + key % 7))
        .collect();
    sim.say(client, &sets.join(";"));
    assert_eq!(sim.say(client, "SET kept 1 EX 100;DBSIZE"), "OK; 5001");
    sim.run_ms(700);
    assert_eq!(sim.say(client, "DBSIZE"), "1");
}

#[test]
fn keys_with_the_same_deadline_expire_as_cheaply_as_others() {
    let blocks_read = |deadlines: &str| {
        let mut sim = Sim::with_store(1, 1, 0, || Options {
            memtable_bytes: 512 << 10,
            ..Options::default()
        });
        let fill =
            "for i = 1, 10000 do redis.call('set', ARGV[1] .. i, 1, 'px', 1000 + i % ARGV[2]) end";
        for prefix in ["a", "b", "c", "d"] {
            assert_eq!(sim.ask(&["EVAL", fill, "0", prefix, deadlines]), Resp::Nil);
        }
        sim.machine(1).skew_ms = 60_000;
        sim.run_until(|sim| sim.host(1).replicas()[0].counts().unwrap()[0].keys == 0);
        let cache = sim.machine(1).process.as_ref().unwrap().store.stats().cache;
        cache.hits + cache.misses
    };
    let (same, spread) = (blocks_read("1"), blocks_read("10000"));
    assert!(20 * same < 21 * spread, "{same} and {spread} blocks");
}

#[test]
fn a_key_that_is_set_after_the_clock_went_back_is_still_deleted() {
    let mut sim = Sim::single();
    let client = sim.connect(1);
    let set = |key| format!("SET key{key} 1 PXAT {}", START_WALL_MS + 1000);
    let keys = |sim: &Sim| sim.host(1).replicas()[0].counts().unwrap()[0].keys;
    sim.say(client, &(1..=5000).map(set).collect::<Vec<_>>().join(";"));
    // The sweep is partway through the keys of one deadline when a new key is placed before them.
    sim.has_slow_turns = true;
    sim.run_ms(100);
    sim.machine(1).skew_ms = 2000;
    sim.run_until(|sim| keys(sim) < 5000);
    sim.machine(1).skew_ms = 0;
    sim.step();
    assert_eq!(sim.say(client, &set(0)), "OK");
    assert!(keys(&sim) > 1);
    sim.run_ms(2000);
    assert_eq!(keys(&sim), 0);
}
