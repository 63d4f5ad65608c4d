//! Runs clients against real processes under crashes, pauses, partitions, clock skew and lost stores. The history must
//! be linearizable, and no acknowledged write may be lost or duplicated.
//!
//! `SEED` repeats a round's faults, but not their timing. `MINUTES` keeps starting new rounds for that long, each with a
//! new cluster. `KVORUM` is the absolute path of another executable to test.
#![cfg(target_os = "linux")]
#![expect(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "a test of real processes"
)]

#[expect(dead_code, reason = "this test uses only a few of the helpers")]
#[path = "../suite/command/mod.rs"]
mod command;
mod stores;
mod workloads;

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader};
use std::net::{Ipv4Addr, SocketAddr};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard};
use std::thread::{scope, sleep};
use std::time::{Duration, Instant};

use command::{Place, Ran};
use kvorum::base::rng::Rng;
use kvorum::base::time::{Mono, nanos};
use kvorum::check::{Asked, History, Operation, Outcome, Promise, linearizable};
use kvorum::node::{Answer, Level, full_key};
use kvorum::{Error, NodeId};
use kvorum_server::cluster::ClusterFolder;
use kvorum_server::resp::{Resp, RespClient};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use stores::{StoreLoss, copy_folder};
use workloads::{REQUIRED_COUNTS, WORKLOADS, WriteJournal, effect_of};

const CLIENTS: u32 = 6;
/// A round has this many other faults after each kind of store loss, and before the first one.
const FAULTS_PER_LOSS: usize = 4;
const FIRST_PORT: u16 = 7500;
/// Clients go on to a new key after so many requests, which keeps the checker's search short.
const REQUESTS_PER_KEY: usize = 60;
const TIMEOUT: Duration = Duration::from_secs(60);

struct TortureRun {
    place: Place,
    supervisor: Child,
    host: Ipv4Addr,
    nodes: u64,
    began: Instant,
    history: Mutex<History>,
    journal: Mutex<WriteJournal>,
    was_clock_skewed: AtomicBool,
    /// How often each kind of check or fault has happened.
    counts: Mutex<BTreeMap<String, usize>>,
    /// The examples of each kind of violation.
    violations: Mutex<BTreeMap<String, Vec<String>>>,
}

fn kvorum_command(place: &Place, args: &[&str]) -> Command {
    let Some(other) = std::env::var_os("KVORUM") else {
        return place.command(args);
    };
    let mut command = Command::new(other);
    command
        .args(args)
        .current_dir(place.folder())
        .stdout(Stdio::piped());
    command
}

#[track_caller]
fn wait_until(what: &str, mut holds: impl FnMut() -> bool) {
    let until = Instant::now() + TIMEOUT;
    while !holds() {
        assert!(Instant::now() < until, "timed out waiting until {what}");
        sleep(Duration::from_millis(20));
    }
}

impl TortureRun {
    fn begin(test: u8, nodes: u64, options: &str) -> Self {
        let [low, high, ..] = std::process::id().to_le_bytes();
        let (place, host) = (Place::new(), Ipv4Addr::new(127, high | 128, low, test));
        let line = format!(
            "serve --faults --bind {host} --port {FIRST_PORT} --nodes {nodes} --restart-after 200ms {options}"
        );
        let mut supervisor = kvorum_command(&place, &line.split(' ').collect::<Vec<_>>())
            .spawn()
            .unwrap();
        let mut said = BufReader::new(supervisor.stdout.take().unwrap()).lines();
        assert!(said.any(|line| line.unwrap().starts_with("Ready")));
        let (history, journal, was_clock_skewed, counts, violations) = Default::default();
        Self {
            place,
            supervisor,
            host,
            nodes,
            began: Instant::now(),
            history,
            journal,
            was_clock_skewed,
            counts,
            violations,
        }
    }

    fn journal(&self) -> MutexGuard<'_, WriteJournal> {
        self.journal.lock().unwrap()
    }

    fn count(&self, event: &str) {
        *self
            .counts
            .lock()
            .unwrap()
            .entry(event.to_owned())
            .or_default() += 1;
    }

    /// Records a violation. The round continues, so that its report shows every kind that occurred.
    fn violated(&self, kind: &str, example: String) {
        let mut violations = self.violations.lock().unwrap();
        let examples = violations.entry(kind.to_owned()).or_default();
        if examples.is_empty() {
            eprintln!("{:.1?} VIOLATION: {kind}: {example}", self.began.elapsed());
        }
        examples.push(example);
    }

    fn info(&self, node: NodeId) -> Option<BTreeMap<String, String>> {
        self.connect(node)?.info().ok()
    }

    #[track_caller]
    fn kvorum(&self, args: &[&str]) -> Ran {
        Ran::of(kvorum_command(&self.place, args).output().unwrap()).ends_with(0)
    }

    fn connect(&self, node: NodeId) -> Option<RespClient> {
        RespClient::connect(
            SocketAddr::from((self.host, FIRST_PORT - 1 + node.0 as u16)),
            TIMEOUT,
        )
        .ok()
    }

    fn folder(&self) -> ClusterFolder {
        ClusterFolder(self.place.path("kvorum-data"))
    }

    fn fault(&self, words: &str) {
        eprintln!("{:.1?} {words}", self.began.elapsed());
        self.kvorum(&["fault", words]);
    }

    fn signal(&self, node: NodeId, signal: Signal) {
        if let Some(pid) = self.folder().pid(node) {
            eprintln!("{:.1?} {signal} {node}", self.began.elapsed());
            // It may be dead already.
            let _ = kill(Pid::from_raw(pid as i32), signal);
        }
    }

    fn strike(&self, rng: &mut Rng) {
        let first = rng.below(self.nodes);
        let [one, other] = [first, first + 1].map(|place| NodeId((place % self.nodes) as u32 + 1));
        match rng.below(10) {
            0 | 1 => self.signal(one, Signal::SIGKILL),
            2 => {
                (1..=self.nodes).for_each(|node| self.signal(NodeId(node as u32), Signal::SIGKILL))
            }
            3 => self.signal(one, Signal::SIGSTOP),
            4 => self.fault(&format!("isolate {one}")),
            5 => self.fault(&format!("oneway {one} {other}")),
            6 => self.fault(&format!("slow {one} 20ms")),
            7 => {
                self.was_clock_skewed.store(true, Ordering::SeqCst);
                self.fault(&format!(
                    "clock {one} {}",
                    ["+30s", "-30s", "+1h"][rng.index(3)]
                ));
            }
            _ => self.fault("heal"),
        }
        sleep(Duration::from_millis(rng.between(100, 700)));
        self.signal(one, Signal::SIGCONT);
    }

    /// Injects every kind of store loss once, in random order, with other faults in between.
    fn inject_faults(&self, mut rng: Rng) {
        let mut losses = StoreLoss::ALL.to_vec();
        loop {
            (0..FAULTS_PER_LOSS).for_each(|_| self.strike(&mut rng));
            if losses.is_empty() {
                return;
            }
            self.lose_store(losses.swap_remove(rng.index(losses.len())), &mut rng);
        }
    }

    /// Sends a `GET` or a `SET` and returns whether it succeeded. The history records it without a version, because
    /// Redis clients never see versions.
    fn recorded(
        &self,
        client: u32,
        via: NodeId,
        connection: &mut RespClient,
        words: &[&str],
    ) -> bool {
        let now = || Mono(nanos(self.began.elapsed()));
        let put = |value: &&str| Asked::Put {
            value: value.to_string().into(),
            context: Default::default(),
        };
        let place = self.history.lock().unwrap().open(Operation {
            client,
            session: None,
            via,
            key: full_key(0, words[1].as_bytes()),
            asked: words.get(2).map_or(Asked::Get, put),
            token: None,
            level: Level::Quorum,
            quorum: 2,
            expires: false,
            promise: Promise::Strict,
            called: now(),
            ended: None,
            outcome: Outcome::Open,
        });
        let result = outcome(connection.call(words));
        self.history
            .lock()
            .unwrap()
            .close(place.unwrap(), now(), &result);
        result.is_ok()
    }

    fn last_key(&self) -> usize {
        self.history.lock().unwrap().operations().len() / REQUESTS_PER_KEY
    }

    fn be_client(&self, client: u32, mut rng: Rng, is_over: impl Fn() -> bool) {
        let mut connected = None;
        for number in (0..).take_while(|_| !is_over()) {
            sleep(Duration::from_millis(rng.below(8)));
            let any = NodeId(rng.between(1, self.nodes) as u32);
            let Some((via, mut connection)) =
                connected.take().or_else(|| Some((any, self.connect(any)?)))
            else {
                continue;
            };
            let key = self.last_key().saturating_sub(rng.index(3)).to_string();
            let value = format!("{client}.{number},");
            let has_succeeded = match rng.below(5) {
                0 | 1 => self.recorded(client, via, &mut connection, &["get", &key]),
                2 => self.recorded(client, via, &mut connection, &["set", &key, &value]),
                // This TTL is longer than any clock skew, so the key must behave like one without a TTL.
                3 => self.recorded(
                    client,
                    via,
                    &mut connection,
                    &["set", &key, &value, "ex", "86400"],
                ),
                _ => {
                    let effect =
                        effect_of(&reply(connection.call(&["append", "log", &value])), |_| {
                            true
                        });
                    self.journal().appended.push((value, effect));
                    effect == Some(true)
                }
            };
            connected = (has_succeeded && rng.chance(0.95)).then_some((via, connection));
        }
    }

    fn insist<T>(&self, ask: impl Fn(&mut RespClient) -> Option<T>) -> T {
        let until = Instant::now() + TIMEOUT;
        loop {
            if let Some(told) = self.connect(NodeId(1)).as_mut().and_then(&ask) {
                return told;
            }
            assert!(Instant::now() < until, "the healed cluster does not answer");
            sleep(Duration::from_millis(20));
        }
    }

    /// Reads every key once more, so that a lost write shows, and returns how many requests were acknowledged.
    fn judge(&self) -> usize {
        for key in 0..=self.last_key() {
            self.insist(|node| {
                self.recorded(0, NodeId(1), node, &["get", &key.to_string()])
                    .then_some(())
            });
        }
        let history = self.history.lock().unwrap();
        if let Err(why) = linearizable(&history) {
            self.violated("the history is not linearizable", format!("{why:?}"));
        }
        self.check_conservation();
        let acknowledged = history
            .operations()
            .iter()
            .filter_map(Operation::answer)
            .count()
            + self
                .journal()
                .appended
                .iter()
                .filter(|(_, effect)| *effect == Some(true))
                .count();
        for node in 1..=self.nodes {
            let log = self.place.read(&format!("kvorum-data/n{node}.log"));
            assert!(
                !log.contains("panicked") && !log.contains("corruption"),
                "{log}"
            );
        }
        let violations = self.violations.lock().unwrap();
        let kinds: BTreeMap<_, _> = violations
            .iter()
            .map(|(kind, examples)| (kind, examples.len()))
            .collect();
        assert!(kinds.is_empty(), "violations: {kinds:#?}");
        acknowledged
    }
}

impl Drop for TortureRun {
    fn drop(&mut self) {
        kill(Pid::from_raw(self.supervisor.id() as i32), Signal::SIGTERM).unwrap();
        self.supervisor.wait().unwrap();
        if std::thread::panicking() {
            let name = format!("live-torture-{}", self.host);
            let kept = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
            if copy_folder(&self.folder().0, &kept) {
                eprintln!("the cluster's stores and logs are in {}", kept.display());
            }
        }
    }
}

/// Sorts failures by whether the command may have taken effect. Any other error reply fails the test.
fn reply(received: std::io::Result<Resp>) -> kvorum::Result<Resp> {
    match received {
        Err(why) => Err(Error::Ambiguous {
            detail: why.to_string(),
        }),
        Ok(Resp::Error(detail)) => match detail.split(' ').next() {
            Some("CLUSTERDOWN" | "TRYAGAIN") => Err(Error::Unavailable { detail }),
            Some("AMBIGUOUS") => Err(Error::Ambiguous { detail }),
            _ => panic!("{detail}"),
        },
        Ok(other) => Ok(other),
    }
}

fn outcome(received: std::io::Result<Resp>) -> kvorum::Result<Answer> {
    match reply(received)? {
        Resp::Bulk(value) => Ok(Answer {
            values: vec![value],
            ..Answer::default()
        }),
        _ => Ok(Answer::default()),
    }
}

#[test]
fn registers_are_linearizable_and_nothing_acknowledged_is_lost() {
    let number = |name| std::env::var(name).ok().map(|text| text.parse().unwrap());
    let until = Instant::now() + Duration::from_mins(number("MINUTES").unwrap_or(0));
    let (mut acknowledged, mut rounds) = (0, 0);
    let losses = StoreLoss::ALL.map(|loss| format!("stores {loss:?}"));
    let required = REQUIRED_COUNTS.map(str::to_owned).into_iter().chain(losses);
    let mut counts: BTreeMap<String, usize> = required.map(|event| (event, 0)).collect();
    let mut is_covered = false;
    while !is_covered || Instant::now() < until {
        let seed = number("SEED").unwrap_or(1) + rounds;
        eprintln!("replay with SEED={seed}");
        let (mut rng, nodes) = (Rng::from_seed(seed), [5, 3][seed as usize % 2]);
        // Short intervals make the nodes purge deleted and expired keys during the faults.
        let torture = &TortureRun::begin(
            1,
            nodes,
            "--table cas timeout=300ms grace=1s purgeevery=500ms",
        );
        scope(|threads| {
            let own = rng.fork();
            let faults = &threads.spawn(move || torture.inject_faults(own));
            scope(|clients| {
                for client in 0..CLIENTS {
                    let own = rng.fork();
                    clients.spawn(move || torture.be_client(client, own, || faults.is_finished()));
                }
                for (client, steps) in (CLIENTS..).zip(WORKLOADS.repeat(2)) {
                    let own = rng.fork();
                    clients.spawn(move || {
                        torture.run_workload(client, steps, own, || faults.is_finished())
                    });
                }
            });
        });
        torture.wait_for_refill();
        (acknowledged, rounds) = (acknowledged + torture.judge(), rounds + 1);
        for (event, count) in &*torture.counts.lock().unwrap() {
            *counts.entry(event.clone()).or_default() += count;
        }
        is_covered = acknowledged >= 1000 && counts.values().all(|count| *count > 0);
        assert!(
            rounds < 10 || is_covered,
            "too few requests succeed: {acknowledged}, {counts:#?}"
        );
    }
    println!(
        "{rounds} clusters, {acknowledged} acknowledged reads, writes and appends, {counts:#?}"
    );
}

#[test]
fn the_linearizability_check_catches_a_stale_read_from_a_single_replica() {
    let torture = TortureRun::begin(2, 3, "--table lww read=1 write=1 timeout=30s");
    torture.fault("isolate n3");
    for (node, words) in [
        (NodeId(1), &["set", "0", "milk"][..]),
        (NodeId(3), &["get", "0"]),
    ] {
        assert!(torture.recorded(0, node, &mut torture.connect(node).unwrap(), words));
    }
    assert!(linearizable(&torture.history.lock().unwrap()).is_err());
}
