//! Checks for claims about hot items: load balance, rate limits, and sibling growth under concurrent writes.

use kvorum::script::ScriptError;

use super::answer::is_success;
use super::client::WantedAnswer;
use super::rehearsal::{Client, Joining, Rehearsal};
use crate::fault::InterviewFault;
use crate::scenario::{ClientOperation, OperationKind};

/// The number of writes that bots send in one trial.
const BOT_WRITES: u32 = 60;
/// The bots' write rate, in writes per second.
const BOT_RATE: u32 = 500;

/// The number of requests sent to a hot item to measure load balance.
const HOT_REQUESTS: u32 = 400;

impl Rehearsal<'_> {
    pub(super) fn even_load(&mut self, times: f64) -> Result<String, ScriptError> {
        let key = &self.scenario().data.key;
        let split = self.design.number("split").max(1);
        let nodes = self.cluster().nodes().len() as f64;
        let most = times / nodes * 100.0;
        let busiest = |told: &str| -> f64 {
            let (_, busiest) = told.split_once("busiest ").unwrap_or_default();
            let share = busiest.split([' ', '%']).nth(1).unwrap_or_default();
            share.parse().unwrap_or(100.0)
        };
        let line = format!("load {HOT_REQUESTS} keys={split} prefix={key}: mix=0%");
        let right = format!("the busiest at most {most:.1}%");
        let told = self
            .play
            .claim(&line, &right, |told| busiest(told) <= most)?;
        Ok(format!(
            "The busiest node handles {:.1} times the average load.",
            busiest(&told) / 100.0 * nodes
        ))
    }

    /// Checks a rate limit claim. Each client reads the counter and, if it is unused, tries to admit a full limit's
    /// worth of requests.
    pub(super) fn limit_holds(
        &mut self,
        times: f64,
        fault: &InterviewFault,
    ) -> Result<String, ScriptError> {
        let data = &self.scenario().data;
        let limit = data.limit.expect("a claim about a limit has one");
        let most = (times * limit as f64) as u64;
        self.strike(fault)?;
        let sides = [Client::Near, Client::Far];
        let mut has_room = [true, true];
        if self.store() != Joining::Agreed {
            for side in sides {
                let line = format!(
                    "get {} via {} as ${}",
                    data.key,
                    self.via(side),
                    self.name(side)
                );
                // A client whose read fails admits no requests.
                has_room[side as usize] = self.play.ask(&line)? == "(nothing)";
            }
        }
        let mut through = 0;
        for side in sides.into_iter().filter(|side| has_room[*side as usize]) {
            let (key, via, name) = (&data.key, self.via(side), self.name(side));
            let line = match self.store() {
                Joining::Counter | Joining::Agreed => format!("incr {key} {limit} via {via}"),
                Joining::Register => format!("set {key} {limit} via {via}"),
                _ => format!("put {key} {limit} context=${name} via {via}"),
            };
            // If the increment returns a total above the limit, the client knows to reject the requests.
            let lets = |told: &str| {
                is_success(told) && told.parse::<u64>().is_ok_and(|sum| sum <= limit)
                    || told == "ok"
            };
            let told = self.play.claim(&line, "error conflict", |told| {
                !lets(told) || through + limit <= most
            })?;
            if lets(&told) {
                through += limit;
            }
        }
        self.end(fault)?;
        Ok(format!(
            "The limit is {limit} requests, and {through} got through."
        ))
    }

    /// Checks the number of siblings after bots write the item. The writes are concurrent, unless the design sends them
    /// all through one coordinator.
    pub(super) fn few_versions(
        &mut self,
        read: &ClientOperation,
        most: f64,
    ) -> Result<String, ScriptError> {
        let key = &self.scenario().data.key;
        if matches!(self.store(), Joining::Versions | Joining::Latest) {
            // `load` appends a number from 0 to its prefix. With `keys=1`, stripping the key's final 0 makes it write
            // exactly this key.
            let (prefix, keys) = match self.is_split() {
                true => (format!("{key}:"), self.design.setting("split")),
                false => (key.strip_suffix('0').unwrap_or(key).to_owned(), "1"),
            };
            let rate = match self.design.setting("writers") {
                "one" => String::new(),
                _ => format!(" rate={BOT_RATE}"),
            };
            let load = format!("load {BOT_WRITES} keys={keys} size=1 prefix={prefix}{rate} mix=0%");
            self.play.act(&load)?;
        } else {
            let known = self.scenario();
            let mut writes = known
                .operations
                .iter()
                .filter(|known| known.kind != OperationKind::Read);
            if let Some(write) = writes.next() {
                self.race(write, WantedAnswer::Any)?;
            }
        }
        let is_one = self.store() != Joining::Versions;
        let is_split = self.is_split();
        let versions = |told: &str| match (is_one, is_split) {
            (true, _) => 1,
            // A scan prints `key=value|value, ...`, so count the siblings of each key separately.
            (_, true) => {
                let keys = told.split(", ").map(|key| key.split('|').count());
                keys.max().unwrap_or(1)
            }
            _ => told.split(", ").count(),
        };
        let right = format!("at most {most} versions");
        let seen = self.read(read, Client::Near, &right, |seen| {
            versions(&seen.0) as f64 <= most
        })?;
        Ok(match versions(&seen.0) {
            1 => "A read returns one version.".to_owned(),
            versions => format!("A read returns {versions} versions."),
        })
    }
}
