//! Runs a scenario's lines, heals the cluster, and reads its final state for the checkers.

use std::collections::BTreeSet;

use kvorum::base::time::Mono;
use kvorum::check::{Verdict, Violation};
use kvorum::script::torture::{Failure, Outcomes};
use kvorum::sim::FaultCounts;
use kvorum_keyspace::resp::Resp;

use crate::TableReport;
use crate::check::{self, RunPromises, fail_with_evidence};
use crate::clients::{
    ClientKind, ClientSpec, NEVER, TableCall, TableClient, TableOp, format_seconds,
};
use crate::cluster::Sim;
use crate::faults::{FaultInjector, FaultTarget, NodeFault};
use crate::panics::catch_panic;
use crate::scenario::{TableScenario, TableStep};

/// How long a line waits for its condition before the scenario continues, in milliseconds.
const LINE_WAIT_MS_MAX: u64 = 3000;
/// How long a healed cluster can take for each stage of its recovery, in milliseconds.
const RECOVERY_MS_MAX: u64 = 60_000;
/// How long the nodes run together before a failover, so that no request has to outlast two elections.
const FAILOVER_GAP_MS: u64 = 300;
const RETRY_AFTER_MS: u64 = 20;
const CALLS_MAX: usize = 200_000;
const LIVENESS: &str = "liveness";

struct ScenarioRun<'a> {
    scenario: &'a TableScenario,
    sim: Sim,
    injector: FaultInjector,
    /// The first client sends the requests of `fill` and `start-bulk`, and the final reads.
    clients: Vec<TableClient>,
    is_load_running: bool,
    calls: Vec<TableCall>,
    promises: RunPromises,
    /// When each line started, and what it affected.
    comments: Vec<String>,
}

pub(crate) fn run_scenario(scenario: &TableScenario) -> TableReport {
    let own_client = ClientSpec {
        kind: ClientKind::Read,
        home: 1,
        group: 0,
        every_ms: 0,
    };
    let mut run = ScenarioRun {
        scenario,
        sim: Sim::new(scenario.nodes, scenario.shards, scenario.seed),
        injector: FaultInjector::new(scenario.shards),
        clients: vec![TableClient::new(0, own_client, scenario.seed)],
        is_load_running: true,
        calls: Vec::new(),
        promises: RunPromises {
            available_until_ms: NEVER,
            are_ttls_accurate: true,
        },
        comments: Vec::new(),
    };
    let verdict = catch_panic(|| run.run_and_check());
    run.into_report(verdict.err())
}

impl ScenarioRun<'_> {
    fn run_and_check(&mut self) -> Verdict {
        // Restart the nodes before their first turn, so that they get the injected bug.
        (self.sim.mutant, self.sim.sleeps_when_idle) = (self.scenario.mutant, true);
        (1..=self.scenario.nodes).for_each(|node| self.sim.crash(node));
        self.injector.heal(&mut self.sim);
        for (_, step) in &self.scenario.lines {
            let comment = self.execute_step(*step);
            self.comments.push(comment);
        }
        if self.calls.len() >= CALLS_MAX {
            return Err(Violation::new(
                "not decided",
                format!("a run can have {CALLS_MAX} requests; shorten the scenario"),
            ));
        }
        self.heal_and_drain_requests()?;
        self.read_final_state()?;
        check::check_history(&self.calls, self.promises)?;
        for shard in 0..self.scenario.shards {
            self.await_recovery("the replicas haven't applied the same entries", |run| {
                check::replicas::have_caught_up(&run.sim, shard)
            })?;
            check::replicas::check_identical(&self.sim, shard)?;
        }
        Ok(())
    }

    /// Runs one line, and returns its comment.
    fn execute_step(&mut self, step: TableStep) -> String {
        let started = format_seconds(self.sim.now_ms);
        match step {
            TableStep::Client(spec) => self.clients.push(TableClient::new(
                self.clients.len(),
                spec,
                self.scenario.seed,
            )),
            TableStep::Run { ms } => self.run_ms(ms),
            TableStep::Fill { values } => {
                let written = (0..values).take_while(|key| {
                    self.retry_until_success(0, TableOp::Fill { key: *key }, LINE_WAIT_MS_MAX)
                });
                return format!("{started}: {} written", written.count());
            }
            TableStep::AwaitSnapshot { pieces } => {
                let before = self.sim.snapshot_pieces;
                self.run_until(LINE_WAIT_MS_MAX, |run| {
                    run.sim.snapshot_pieces >= before + pieces
                });
                return format!("{started}: {} received", self.sim.snapshot_pieces - before);
            }
            TableStep::Failover { down_ms } => return self.force_leader_failover(down_ms),
            TableStep::Fault(fault) => {
                self.promises.available_until_ms =
                    self.promises.available_until_ms.min(self.sim.now_ms);
                return format!("{started}: {}", self.injector.inject(&mut self.sim, fault));
            }
            TableStep::StartBulk => {
                // The read finds the leader.
                self.retry_until_success(0, TableOp::Read, LINE_WAIT_MS_MAX);
                self.clients[0].try_send_request(&mut self.sim, &mut self.calls, TableOp::Bulk);
                return format_seconds(self.sim.now_ms);
            }
            TableStep::Heal => {
                self.injector.heal(&mut self.sim);
                return started;
            }
        }
        String::new()
    }

    fn force_leader_failover(&mut self, down_ms: u64) -> String {
        self.run_until(LINE_WAIT_MS_MAX, |run| run.sim.has_membership_converged());
        self.run_ms(FAILOVER_GAP_MS);
        let [leader] = self.injector.select_nodes(&self.sim, FaultTarget::Leader)[..] else {
            return "skipped".to_owned();
        };
        // The hardest moment for a failover is when the leader has entries that it hasn't answered yet.
        self.run_until(FAILOVER_GAP_MS, |run| {
            run.sim
                .host(leader)
                .replicas()
                .iter()
                .any(|replica| replica.applied() < replica.last_index())
        });
        self.run_ms(down_ms % 3);
        let comment = format!("{}: n{leader}", format_seconds(self.sim.now_ms));
        self.sim.kill(leader);
        *self.injector.counts.entry("failover").or_default() += 1;
        self.run_ms(down_ms);
        self.injector
            .try_inject_node_fault(&mut self.sim, NodeFault::Restart, leader);
        comment
    }

    fn advance_one_ms(&mut self) {
        if self.is_load_running && self.calls.len() < CALLS_MAX {
            for client in &mut self.clients[1..] {
                client.send_next_if_due(&mut self.sim, &mut self.calls);
            }
        }
        self.sim.advance_one_ms();
        for client in &mut self.clients {
            client.receive_replies(&mut self.sim, &mut self.calls);
        }
        let machines = || self.sim.machines.values();
        if machines().any(|machine| machine.skew_ms < 0)
            && machines()
                .filter_map(|it| it.process.as_ref())
                .any(|it| it.host.is_time_guessed())
        {
            self.promises.are_ttls_accurate = false;
        }
    }

    fn run_ms(&mut self, ms: u64) {
        (0..ms).for_each(|_| self.advance_one_ms());
    }

    /// Returns whether the condition came true in time.
    fn run_until(&mut self, timeout_ms: u64, holds: impl Fn(&Self) -> bool) -> bool {
        let deadline_ms = self.sim.now_ms + timeout_ms;
        while !holds(self) {
            if self.sim.now_ms >= deadline_ms {
                return false;
            }
            self.advance_one_ms();
        }
        true
    }

    /// Repeats a request until it succeeds, and returns whether it did in time.
    fn retry_until_success(&mut self, group: u64, op: TableOp, timeout_ms: u64) -> bool {
        let deadline_ms = self.sim.now_ms + timeout_ms;
        while self.sim.now_ms < deadline_ms {
            let client = &mut self.clients[0];
            client.spec.group = group;
            client.spec.home = self.sim.leader(0).unwrap_or(1);
            if let Some(number) = client.try_send_request(&mut self.sim, &mut self.calls, op) {
                self.run_until(timeout_ms, |run| {
                    run.clients[0].pending_call_index().is_none()
                });
                if self.calls[number].successful_reply().is_some() {
                    return true;
                }
            }
            self.run_ms(RETRY_AFTER_MS);
        }
        false
    }

    fn pending_calls(&self) -> impl Iterator<Item = &TableCall> {
        self.clients
            .iter()
            .filter_map(|client| Some(&self.calls[client.pending_call_index()?]))
    }

    fn await_recovery(&mut self, problem: &str, holds: impl Fn(&Self) -> bool) -> Verdict {
        if self.run_until(RECOVERY_MS_MAX, holds) {
            return Ok(());
        }
        let words = format!(
            "{problem} {} seconds after the last fault{}",
            RECOVERY_MS_MAX / 1000,
            check::replicas::describe_replicas(&self.sim)
        );
        fail_with_evidence(LIVENESS, words, self.pending_calls())
    }

    fn require_reply(&mut self, group: u64, op: TableOp) -> Verdict {
        match self.retry_until_success(group, op, RECOVERY_MS_MAX) {
            true => Ok(()),
            false => fail_with_evidence(
                LIVENESS,
                "the healed cluster keeps failing a request",
                self.calls.last(),
            ),
        }
    }

    /// Ends the faults and the load, and waits until every request has ended.
    fn heal_and_drain_requests(&mut self) -> Verdict {
        self.is_load_running = false;
        self.injector.heal(&mut self.sim);
        self.await_recovery(
            "a shard still lacks a leader or a healthy replica",
            |Self { sim, .. }| {
                sim.has_membership_converged()
                    && sim.members.iter().all(|node| !sim.has_known_damage(*node))
            },
        )?;
        let pops = self
            .pending_calls()
            .filter(|call| matches!(call.op, TableOp::Pop { .. }));
        for group in Vec::from_iter(pops.map(|pop| pop.group)) {
            self.require_reply(group, TableOp::Push)?;
        }
        self.await_recovery("a request is still waiting", |run| {
            run.pending_calls().next().is_none()
        })
    }

    fn read_final_state(&mut self) -> Verdict {
        for group in BTreeSet::from_iter(self.calls.iter().map(|call| call.group)) {
            // The write shows that the shard has recovered.
            for op in [
                TableOp::Append,
                TableOp::Get,
                TableOp::ReadCounter,
                TableOp::Read,
                TableOp::ReadQueue,
            ] {
                self.require_reply(group, op)?;
            }
        }
        Ok(())
    }

    fn commented_script(&self) -> String {
        let mut script = self.scenario.header_line() + "\n";
        for (index, (text, _)) in self.scenario.lines.iter().enumerate() {
            script += &match self
                .comments
                .get(index)
                .filter(|comment| !comment.is_empty())
            {
                Some(comment) => format!("{text:30} # {comment}\n"),
                None => format!("{text}\n"),
            };
        }
        script
    }

    fn into_report(self, violation: Option<Violation>) -> TableReport {
        let count = |matches: &dyn Fn(&TableCall) -> bool| {
            self.calls.iter().filter(|call| matches(call)).count() as u64
        };
        let is_cas = |call: &TableCall| matches!(call.op, TableOp::AppendAfter { .. });
        let mut faults = self.injector.counts.clone();
        faults.insert("loss", self.sim.links.lost);
        TableReport {
            violated_rule: violation.as_ref().map(|violation| violation.rule),
            outcomes: Outcomes {
                operations: self.calls.len() as u64,
                acknowledged: count(&|call| call.successful_reply().is_some()),
                cas: count(&is_cas),
                contended: count(&|call| {
                    is_cas(call) && call.successful_reply() == Some(&Resp::NilArray)
                }),
                moves: ["add", "remove"]
                    .iter()
                    .filter_map(|name| faults.remove(name))
                    .sum(),
                faults: FaultCounts::default(),
                messages: self.sim.links.sent,
                virtual_time: Mono(self.sim.now_ms * 1_000_000),
                trace_hash: format!("{:016x}", self.sim.links.trace_hash),
                failure: violation.map(|violation| Failure {
                    seed: self.scenario.seed,
                    message: format!("{}: {violation}", violation.rule),
                    script: self.commented_script(),
                }),
            },
            faults,
            snapshot_pieces: self.sim.snapshot_pieces,
            skipped_ttl_check: !self.promises.are_ttls_accurate,
            registers: check::registers::build_register_history(&self.calls),
        }
    }
}
