//! Checks for claims about hot items: load balance, rate limits, and sibling growth under concurrent writes.

use core::time::Duration;

use kvorum::script::{ScriptError, StepResult};
use kvorum_design::{GraphOperation, OperationEffect};

use super::answer::{counter_total, is_success, sibling_count};
use super::checks::RunOutput;
use super::client::WantedAnswer;
use super::fixture::{Client, DesignFixture, key_for_value, key_prefix};
use super::writes::MergeStyle;

/// The number of writes that bots send in one trial.
const BOT_WRITES: u32 = 60;
/// The bots' write rate, in writes per second.
const BOT_RATE: u32 = 500;

/// The number of requests sent to a hot item to measure load balance.
const HOT_REQUESTS: u32 = 400;
/// The number of servers that update one rate limit at the same moment.
const SERVERS: u64 = 3;
/// The time between two bursts of requests to a rate limiter, which is enough for replication on a healthy network.
const BURST_GAP: Duration = Duration::from_millis(250);

impl DesignFixture<'_> {
    pub(super) fn check_even_load(&mut self, times: f64) -> Result<RunOutput, ScriptError> {
        let prefix = key_prefix(self.design);
        let split = self.design.options.split.max(self.design.options.hot_split);
        let nodes = self.cluster().nodes().len() as f64;
        let most = times / nodes * 100.0;
        let busiest = |told: &StepResult| match told {
            StepResult::Load(report) if report.ok > 0 => told.figure().map(|(percent, _)| percent),
            _ => None,
        };
        let line = format!("load {HOT_REQUESTS} keys={split} prefix={prefix} mix=0%");
        let right = format!("the busiest at most {most:.1}%");
        let told = self.play.assert_response(&line, &right, |told| {
            busiest(told).is_none_or(|it| it <= most)
        })?;
        let Some(percent) = busiest(&told) else {
            return Ok(RunOutput::Nothing(
                "The store rejected every request.".to_owned(),
            ));
        };
        Ok(RunOutput::Tested(format!(
            "The busiest of {nodes} simulated nodes handles {:.1} times the average load.",
            percent / 100.0 * nodes
        )))
    }

    /// Checks a rate limit claim. Three bursts arrive at different nodes, and each is as large as the limit. In some
    /// runs without a fault, there are two bursts at the same moment instead.
    pub(super) fn check_rate_limit(&mut self, times: f64) -> Result<RunOutput, ScriptError> {
        let limit = self
            .design
            .data
            .limit
            .expect("a scenario with a limit claim must define a limit");
        let most = (times * limit as f64) as u64;
        let mut through = 0;
        self.inject_fault()?;
        let overwrites = matches!(
            self.design.merge_style(),
            MergeStyle::Latest | MergeStyle::Register
        );
        if self.fault.is_fault_free() && overwrites && self.run_spec.seed.is_multiple_of(4) {
            through = self.admit_with_racing_servers(limit, most)?;
        } else if self.fault.is_fault_free() && self.run_spec.seed.is_multiple_of(2) {
            let has_room = [
                self.is_rate_limit_unused(Client::Near)?,
                self.is_rate_limit_unused(Client::Far)?,
            ];
            for side in Client::BOTH
                .into_iter()
                .filter(|side| has_room[*side as usize])
            {
                through += self.admit_burst(side, limit, through + limit <= most)?;
            }
        } else {
            for (burst, side) in [Client::Near, Client::Far, Client::Near]
                .into_iter()
                .enumerate()
            {
                if burst == 1 {
                    self.inject_between_requests()?;
                    self.wait(self.retry_delay())?;
                } else if burst == 2 {
                    self.wait(BURST_GAP)?;
                    let is_new =
                        |node: &_| !self.contacts.contains(node) && self.cluster().is_up(*node);
                    let third = self.roles.all.iter().copied().find(is_new);
                    self.contacts[0] = third.unwrap_or(self.contacts[0]);
                }
                if self.is_rate_limit_unused(side)? {
                    through += self.admit_burst(side, limit, through + limit <= most)?;
                }
            }
        }
        Ok(match through {
            0 => RunOutput::Nothing("The store rejected every request.".to_owned()),
            _ => RunOutput::Tested(format!(
                "The limit is {limit} requests, and {through} got through."
            )),
        })
    }

    /// Has several servers read the count together, and then each write it back with its own requests added. Returns how
    /// many requests got through. A counter would be full after one round, but here the writes replace each other.
    fn admit_with_racing_servers(&mut self, limit: u64, most: u64) -> Result<u64, ScriptError> {
        let (design, via) = (self.design, self.via_clause(Client::Near));
        let key = key_for_value(design, "");
        let (share, mut through) = (limit * 2 / 5, 0);
        for _ in 0..limit / share {
            let count = counter_total(&self.play.run_request(&format!("get {key}{via}"))?);
            for _ in 0..SERVERS * u64::from(count + share <= limit) {
                through += share;
                let line = design.put_request(&key, &(count + share).to_string(), None) + &via;
                self.play
                    .assert_response(&line, "error conflict", |_| through <= most)?;
                if through > most {
                    return Ok(through);
                }
            }
        }
        Ok(through)
    }

    /// Returns whether a client sees the rate limit as unused. It skips the read if increments return the total,
    /// because `admit_burst` checks that total. A client whose read fails admits no requests.
    fn is_rate_limit_unused(&mut self, side: Client) -> Result<bool, ScriptError> {
        if self.design.merge_style() == MergeStyle::Agreed {
            return Ok(true);
        }
        let key = key_for_value(self.design, "");
        let (via, name) = (self.via_clause(side), self.client_name(side));
        let seen = self
            .play
            .run_request(&format!("get {key}{via} as ${name}"))?;
        Ok(is_success(&seen) && seen.values().is_empty())
    }

    /// Counts a burst of `limit` requests, and returns how many the client then lets through.
    fn admit_burst(
        &mut self,
        side: Client,
        limit: u64,
        is_allowed: bool,
    ) -> Result<u64, ScriptError> {
        let key = key_for_value(self.design, "");
        let (via, name) = (self.via_clause(side), self.client_name(side));
        let line = match self.design.merge_style() {
            MergeStyle::Counter | MergeStyle::Agreed => format!("incr {key} {limit}{via}"),
            _ => {
                self.design
                    .put_request(&key, &limit.to_string(), Some(name))
                    + &via
            }
        };
        // If the increment returns a total above the limit, the client knows to reject the requests.
        let lets = |told: &StepResult| {
            *told == StepResult::Done || told.number().is_some_and(|sum| sum <= limit.into())
        };
        let told = self.send_request("first", &line, |fixture, line| {
            fixture
                .play
                .assert_response(line, "error conflict", |told| is_allowed || !lets(told))
        })?;
        Ok(if lets(&told) { limit } else { 0 })
    }

    /// Checks the number of siblings after bots write the item. The writes are concurrent, unless the design sends them
    /// all through one coordinator.
    pub(super) fn check_sibling_count(
        &mut self,
        read: &GraphOperation,
        most: f64,
    ) -> Result<RunOutput, ScriptError> {
        let key = &self.design.data.key;
        if matches!(
            self.design.merge_style(),
            MergeStyle::Versions | MergeStyle::Latest
        ) {
            // `load` appends a number from 0 to its prefix. With `keys=1`, stripping the key's final 0 makes it write
            // exactly this key.
            let (prefix, keys) = match self.design.splits_item_across_keys() {
                true => (key_prefix(self.design), self.design.options.split),
                false => (key.strip_suffix('0').unwrap_or(key).to_owned(), 1),
            };
            let rate = match self.design.options.has_one_writer {
                true => String::new(),
                false => format!(" rate={BOT_RATE}"),
            };
            let load = format!("load {BOT_WRITES} keys={keys} size=1 prefix={prefix}{rate} mix=0%");
            self.play.run_action(&load)?;
        } else {
            let known = self.design;
            let mut writes = known
                .operations
                .iter()
                .filter(|known| known.effect != OperationEffect::Read);
            if let Some(write) = writes.next() {
                self.run_concurrently(write, WantedAnswer::Any)?;
            }
        }
        let is_one = self.design.merge_style() != MergeStyle::Versions;
        let versions = |seen: &StepResult| match is_one {
            true => sibling_count(seen).min(1),
            false => sibling_count(seen),
        };
        let right = format!("at most {most} versions");
        let seen = self.read_and_assert(read, Client::Near, &right, |seen| {
            versions(seen) as f64 <= most
        })?;
        Ok(RunOutput::Tested(match versions(&seen) {
            0 => return Ok(RunOutput::Nothing("The read returned no value.".to_owned())),
            1 => "A read returns one version.".to_owned(),
            versions => format!("A read returns {versions} versions."),
        }))
    }
}
