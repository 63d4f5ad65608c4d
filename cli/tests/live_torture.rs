//! Real processes under kill -9, SIGSTOP, cut links and wrong clocks, judged by the simulator's checker.
//!
//! `SEED=` gives the same faults, though not the same timing. `MINUTES=60` goes on for so long, a new cluster each round.
#![cfg(target_os = "linux")]
#![expect(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "a test of real processes"
)]

mod command;

use std::collections::BTreeSet;
use std::io::{BufRead as _, BufReader};
use std::net::{Ipv4Addr, SocketAddr};
use std::process::Child;
use std::sync::Mutex;
use std::thread::{scope, sleep};
use std::time::{Duration, Instant};

use command::Place;
use kvorum::base::rng::Rng;
use kvorum::base::time::{Mono, nanos};
use kvorum::check::{Asked, History, Operation, Outcome, Promise, linearizable};
use kvorum::node::{Answer, Level, full_key};
use kvorum::{Error, NodeId};
use kvorum_server::cluster::ClusterFolder;
use kvorum_server::resp::{Resp, RespClient};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

const CLIENTS: u32 = 6;
const FAULTS: usize = 16;
/// Clients go on to a new key after so many requests, which keeps the checker's search short.
const REQUESTS_PER_KEY: usize = 60;
const PATIENCE: Duration = Duration::from_secs(60);

struct Ordeal {
    place: Place,
    supervisor: Child,
    host: Ipv4Addr,
    nodes: u64,
    began: Instant,
    history: Mutex<History>,
    /// What `APPEND` was given, and whether that took effect, where its reply tells.
    appended: Mutex<Vec<(String, Option<bool>)>>,
}

impl Ordeal {
    fn begin(test: u8, nodes: u64, options: &str) -> Self {
        let [low, high, ..] = std::process::id().to_le_bytes();
        let (place, host) = (Place::new(), Ipv4Addr::new(127, high | 128, low, test));
        let line =
            format!("serve --faults --bind {host} --nodes {nodes} --restart-after 200ms {options}");
        let mut supervisor = place
            .command(&line.split(' ').collect::<Vec<_>>())
            .spawn()
            .unwrap();
        let mut said = BufReader::new(supervisor.stdout.take().unwrap()).lines();
        assert!(said.any(|line| line.unwrap().starts_with("Ready")));
        let (history, appended) = Default::default();
        Self {
            place,
            supervisor,
            host,
            nodes,
            began: Instant::now(),
            history,
            appended,
        }
    }

    fn connect(&self, node: NodeId) -> Option<RespClient> {
        RespClient::connect(
            SocketAddr::from((self.host, 7378 + node.0 as u16)),
            PATIENCE,
        )
        .ok()
    }

    fn folder(&self) -> ClusterFolder {
        ClusterFolder(self.place.path("kvorum-data"))
    }

    fn fault(&self, words: &str) {
        self.place.run(&["fault", words]).ends_with(0);
    }

    fn signal(&self, node: NodeId, signal: Signal) {
        if let Some(pid) = self.folder().pid(node) {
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
            7 => self.fault(&format!(
                "clock {one} {}",
                ["+30s", "-30s", "+1h"][rng.index(3)]
            )),
            _ => self.fault("heal"),
        }
        sleep(Duration::from_millis(rng.between(100, 700)));
        self.signal(one, Signal::SIGCONT);
    }

    /// A `GET` or a `SET`, written down as one of a plain register: clients are told no versions. True where it succeeds.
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
                2 | 3 => self.recorded(client, via, &mut connection, &["set", &key, &value]),
                _ => {
                    let effect = match outcome(connection.call(&["append", "log", &value])) {
                        Err(Error::Ambiguous { .. }) => None,
                        told => Some(told.is_ok()),
                    };
                    self.appended.lock().unwrap().push((value, effect));
                    effect == Some(true)
                }
            };
            connected = (has_succeeded && rng.chance(0.95)).then_some((via, connection));
        }
    }

    fn insist<T>(&self, ask: impl Fn(&mut RespClient) -> Option<T>) -> T {
        let until = Instant::now() + PATIENCE;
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
        linearizable(&history).unwrap();
        let log = self
            .insist(|node| outcome(node.call(&["get", "log"])).ok())
            .values
            .concat();
        let mut found = BTreeSet::new();
        for value in str::from_utf8(&log).unwrap().split_inclusive(',') {
            assert!(found.insert(value), "{value} was appended twice");
        }
        let mut acknowledged = history
            .operations()
            .iter()
            .filter_map(Operation::answer)
            .count();
        for (value, effect) in self.appended.lock().unwrap().iter() {
            assert_ne!(*effect, Some(!found.contains(&**value)), "{value}");
            acknowledged += usize::from(*effect == Some(true));
        }
        for node in 1..=self.nodes {
            let log = self.place.read(&format!("kvorum-data/n{node}.log"));
            assert!(
                !log.contains("panicked") && !log.contains("corruption"),
                "{log}"
            );
        }
        acknowledged
    }
}

impl Drop for Ordeal {
    fn drop(&mut self) {
        kill(Pid::from_raw(self.supervisor.id() as i32), Signal::SIGTERM).unwrap();
        self.supervisor.wait().unwrap();
    }
}

fn outcome(reply: std::io::Result<Resp>) -> kvorum::Result<Answer> {
    match reply {
        Err(why) => Err(Error::Ambiguous {
            detail: why.to_string(),
        }),
        Ok(Resp::Error(detail)) => match detail.split(' ').next() {
            Some("CLUSTERDOWN" | "TRYAGAIN") => Err(Error::Unavailable { detail }),
            Some("AMBIGUOUS") => Err(Error::Ambiguous { detail }),
            _ => panic!("{detail}"),
        },
        Ok(Resp::Bulk(value)) => Ok(Answer {
            values: vec![value],
            ..Answer::default()
        }),
        Ok(_) => Ok(Answer::default()),
    }
}

#[test]
fn registers_are_linearizable_and_nothing_acknowledged_is_lost() {
    let number = |name| std::env::var(name).ok().map(|text| text.parse().unwrap());
    let until = Instant::now() + Duration::from_mins(number("MINUTES").unwrap_or(0));
    let (mut acknowledged, mut rounds) = (0, 0);
    while acknowledged < 1000 || Instant::now() < until {
        let seed = number("SEED").unwrap_or(1) + rounds;
        eprintln!("replay with SEED={seed}");
        let (mut rng, nodes) = (Rng::from_seed(seed), [5, 3][seed as usize % 2]);
        let ordeal = &Ordeal::begin(1, nodes, "timeout=300ms");
        scope(|threads| {
            let mut own = rng.fork();
            let faults = &threads.spawn(move || (0..FAULTS).for_each(|_| ordeal.strike(&mut own)));
            scope(|clients| {
                for client in 0..CLIENTS {
                    let own = rng.fork();
                    clients.spawn(move || ordeal.be_client(client, own, || faults.is_finished()));
                }
            });
        });
        ordeal.fault("heal");
        (acknowledged, rounds) = (acknowledged + ordeal.judge(), rounds + 1);
        assert!(
            rounds < 10 || acknowledged >= 1000,
            "hardly anything succeeds"
        );
    }
    println!(
        "{rounds} clusters, {FAULTS} faults and heals each, {acknowledged} acknowledged requests"
    );
}

#[test]
fn the_same_record_convicts_a_cluster_that_reads_one_copy() {
    let ordeal = Ordeal::begin(2, 3, "--table lww read=1 write=1 timeout=30s");
    ordeal.fault("isolate n3");
    for (node, words) in [
        (NodeId(1), &["set", "0", "milk"][..]),
        (NodeId(3), &["get", "0"]),
    ] {
        assert!(ordeal.recorded(0, node, &mut ordeal.connect(node).unwrap(), words));
    }
    assert!(linearizable(&ordeal.history.lock().unwrap()).is_err());
}
