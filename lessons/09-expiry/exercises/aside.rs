//! Runs the learner's cache in front of a simulated cluster, using the cache-aside pattern. The engine's eviction
//! policy gets the same requests, for comparison.
//!
//! ```text
//!   get k7 --> cache --hit---> return the cached value
//!                '----miss---> cluster --> fill the cache
//!   put k7 --> cluster --acknowledged--> invalidate the cached value
//! ```
//!
//! The learner's cache must get about as many hits as the engine's, and must never return a stale value.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::Result;
use kvorum::base::rng::Rng;
use kvorum::base::stop::Stop;
use kvorum::base::time::Mono;
use kvorum::blocking::Cluster;
use kvorum::expiry::policy::EvictionPolicy;
use kvorum::expiry::trace::Replay;
use kvorum::script::torture::Ran;
use kvorum::script::{RunOptions, Session};

use crate::Stage;

/// The capacity of the cache, in keys.
pub(super) const CAPACITY: u32 = 12;
/// The number of hot keys. They get the fraction `HOT_SHARE` of requests, and the other keys up to `KEYS` get the rest.
const HOT: u64 = 8;
const HOT_SHARE: f64 = 0.8;
const KEYS: u64 = 79;
/// The keys that a scan reads, once each.
const SCANNED: core::ops::RangeInclusive<u64> = 80..=99;
/// The number of requests between two scans.
const REQUESTS: usize = 200;
/// How far the learner's hit rate may fall below the engine's, in percentage points. Random variation accounts for two
/// or three.
const FEWER_MAX: usize = 6;
/// The minimum number of reads for a meaningful comparison of hit rates.
const READS_MIN: usize = 100;

/// The operations that a cache-aside client performs on the learner's cache.
pub(super) trait Cache {
    /// Returns the cached value, or `None` on a miss.
    fn get(&mut self, key: u64) -> Option<String>;

    /// Stores a value that was read from the cluster after a miss.
    fn fill(&mut self, key: u64, value: &str);

    /// Invalidates the cached value after a write to the cluster.
    fn invalidate(&mut self, key: u64);
}

/// Generates script lines that alternate between a scan of cold keys and traffic on a few hot keys. Nodes are killed
/// and restarted along the way.
pub(super) fn generate_requests(rng: &mut Rng) -> Vec<String> {
    let (mut lines, mut down) = (Vec::new(), None);
    for _ in 0..2 {
        lines.extend(SCANNED.map(|key| format!("get k{key}")));
        for number in 0..REQUESTS {
            let key = match rng.chance(HOT_SHARE) {
                true => rng.between(1, HOT),
                false => rng.between(HOT + 1, KEYS),
            };
            lines.push(match rng.below(50) {
                0 => match down.take() {
                    Some(node) => format!("restart n{node}"),
                    None => format!("kill n{}", down.insert(rng.between(1, 5))),
                },
                1..=3 => format!("put k{key} v{number}"),
                _ => format!("get k{key}"),
            });
        }
    }
    lines
}

/// Runs the requests through the learner's cache, and through a cache of the same size that uses the engine's `policy`.
pub(super) fn run_cache_aside(
    lines: &[String],
    stage: &Stage,
    stop: Stop,
    (cache, policy): (&mut dyn Cache, Box<dyn EvictionPolicy>),
) -> Result<Ran> {
    let mut session = Session::new(&RunOptions {
        stop: stop.clone(),
        ..RunOptions::default()
    });
    let mut engine = Engine {
        name: policy.name(),
        replay: Replay::new(CAPACITY, policy),
        invalid: BTreeSet::new(),
    };
    let mut run = Run::default();
    for (now_ms, line) in (0..).zip(lines) {
        if stop.is_stopped() || run.broken.is_some() {
            break;
        }
        let mut ask = |line: &str| {
            let step = session.execute("aside.kv", 1, line).ok().flatten()?;
            step.ok.then_some(step.printed)
        };
        let words: Vec<&str> = line.split(' ').collect();
        let key = words
            .get(1)
            .and_then(|key| key.strip_prefix('k')?.parse().ok());
        match (words.as_slice(), key) {
            (["get", _], Some(key)) => {
                let answer = cache.get(key);
                run.record_read(key, answer.as_deref(), engine.get(key, now_ms));
                if answer.is_none()
                    && let Some(value) = ask(line)
                {
                    cache.fill(key, &value);
                    run.newest.insert(key, Some(value));
                }
            }
            (["put", _, value], Some(key)) => {
                // A failed write may or may not have been applied, so the key's value becomes unknown.
                let taken = ask(line).map(|_| (*value).to_owned());
                run.newest.insert(key, taken);
                engine.put(key);
                cache.invalidate(key);
                run.append_script_line(Some(line));
            }
            _ if ask(line).is_some() => run.append_script_line(Some(line)),
            _ => {}
        }
        run.acted_until = session.cluster().map_or(run.acted_until, Cluster::now);
    }
    run.append_script_line(None);
    if run.broken.is_none() && !stop.is_stopped() {
        run.compare_hit_rates(engine.name, stage);
    }
    Ok(Ran {
        broken: run.broken,
        script: run.script,
        acted_until: run.acted_until,
        cluster: session.into_cluster()?,
    })
}

/// The reference cache, which uses the engine's eviction policy.
struct Engine {
    name: &'static str,
    replay: Replay,
    /// Cached keys that were overwritten after they were last read.
    invalid: BTreeSet<u64>,
}

impl Engine {
    /// Simulates a read and returns whether it is a cache hit.
    fn get(&mut self, key: u64, now_ms: u64) -> bool {
        let there = self.replay.access(key, now_ms);
        !self.invalid.remove(&key) && there
    }

    fn put(&mut self, key: u64) {
        if self.replay.holds(key) {
            self.invalid.insert(key);
        }
    }
}

/// The results collected so far in one run.
#[derive(Default)]
struct Run {
    /// The latest value written to or read from the cluster for each key, or `None` if it is unknown.
    newest: BTreeMap<u64, Option<String>>,
    reads: usize,
    /// The number of hits in the learner's cache and in the engine's cache, in that order.
    answered: [usize; 2],
    script: Vec<String>,
    /// The keys that were read since the last line was added to `script`.
    read: Vec<u64>,
    acted_until: Mono,
    broken: Option<String>,
}

impl Run {
    fn record_read(&mut self, key: u64, answer: Option<&str>, engine_has: bool) {
        self.reads += 1;
        self.answered[0] += usize::from(answer.is_some());
        self.answered[1] += usize::from(engine_has);
        self.read.push(key);
        if let Some((old, Some(Some(new)))) = answer.map(|old| (old, self.newest.get(&key)))
            && old != new
        {
            self.broken = Some(format!(
                "get k{key}: the cache returned {old}, but the cluster has {new}"
            ));
        }
    }

    /// Appends the pending reads and then `line` to the script. A long run of reads is shortened to its first and last.
    fn append_script_line(&mut self, line: Option<&String>) {
        let read = core::mem::take(&mut self.read);
        let get = |key: &u64| format!("get k{key}");
        match read.as_slice() {
            [first, between @ .., last] if between.len() > 1 => self.script.extend([
                get(first),
                format!("# {} more reads", between.len()),
                get(last),
            ]),
            few => self.script.extend(few.iter().map(get)),
        }
        self.script.extend(line.cloned());
    }

    fn compare_hit_rates(&mut self, engine: &str, stage: &Stage) {
        let [learner, own] = self.answered;
        let fewer = self.reads * FEWER_MAX / 100;
        if self.reads < READS_MIN || learner + fewer >= own {
            return;
        }
        self.broken = Some(format!(
            "In {} reads, your cache had {learner} hits, but Kvorum's {engine} cache of the same size had {own}",
            self.reads
        ));
        stage.record_diagnostic(|| {
            format!(
                "Most reads are for k1 to k{HOT}, and a scan reads k{} to k{} once each. To allow for randomness, \
                 your cache may have up to {fewer} fewer hits.",
                SCANNED.start(),
                SCANNED.end()
            )
        });
    }
}
