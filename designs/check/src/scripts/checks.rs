//! Splits a claim into checks of single operations, and carries out one run of such a check.

use core::time::Duration;

use kvorum::base::limits::RUN_SECONDS_MAX;
use kvorum::script::ScriptError;
use kvorum::sim::trace::TraceKeep;
use kvorum_design::SystemGuarantee::*;
use kvorum_design::{AvailableTo, GraphOperation, OperationEffect, SystemClaim, SystemGuarantee};

use super::fault::InterviewFault;
use super::fixture::DesignFixture;
use super::retention;
use super::run_spec::{FaultTiming, RunSpec};
use super::setup::RunNeeds;
use super::store::ScriptedStore;
use crate::finding::ExampleRun;

/// The shortest TTL with which a value certainly outlives a run that looks for a lost write.
const LOSS_TTL_MIN: Duration = Duration::from_secs(600);
/// The number of seeds to try for a claim about heavy load, whose runs are expensive.
const LOAD_SEEDS: u64 = 4;
/// The most partitions to simulate when measuring how evenly load is spread.
const LOAD_PARTITIONS_MAX: u32 = 24;

/// What the clients observed in a run. The script's assertions decide whether that contradicts the claim.
#[derive(Debug)]
pub enum RunOutput {
    /// The run tested the claim.
    Tested(String),
    /// The run tested the claim, and a request was rejected or retried in a way that the claim allows.
    Degraded(String),
    /// The run says nothing about the claim, for this reason.
    Nothing(String),
}

/// The outcome of one run.
#[derive(Debug)]
pub enum RunResult {
    Passed {
        run: ExampleRun,
        degraded: bool,
    },
    Failed(ExampleRun),
    /// The run says nothing about the claim, for this reason.
    Inconclusive(String),
    /// The generated script was invalid. This is a bug in Kvorum and says nothing about the design.
    Broken(ScriptError),
}

impl RunResult {
    #[must_use]
    pub fn into_error(self) -> Option<ScriptError> {
        if let Self::Broken(error) = self {
            Some(error)
        } else {
            None
        }
    }
}

/// A guarantee for one operation, and for the read that has to see it.
#[derive(Clone, Copy, Debug)]
pub struct ScriptCheck {
    pub guarantee: SystemGuarantee,
    pub operation: usize,
    pub read: Option<usize>,
}

impl ScriptCheck {
    /// Returns the checks that a claim implies. There are none for some claims, which only the search judges.
    pub(super) fn for_claim(store: &ScriptedStore<'_>, claim: &SystemClaim) -> Vec<Self> {
        use OperationEffect::{Count, Delete, Read, Take};
        let named =
            || (0..store.operations.len()).filter(|&it| claim.is_about(&store.operations, it));
        let effect = |it: usize| store.operations[it].effect;
        let data = |it: usize| &store.operations[it].pattern.data;
        let mut checks = Vec::new();
        for operation in named() {
            let first_write = named()
                .find(|&it| store.operations[it].stores_data() && data(it) == data(operation));
            let mut add = |guarantee, read| {
                checks.push(Self {
                    guarantee,
                    operation,
                    read,
                })
            };
            match (claim.guarantee, effect(operation)) {
                // The search accepts longer times than a script does.
                (Fresh(time) | Expires(time), _) if time > RUN_SECONDS_MAX as f64 => {}
                (FewVersions(_), _)
                    if store
                        .first_write_operation()
                        .is_none_or(|it| it.clients.is_empty()) => {}
                (it @ (Available(_) | Latency(_)), _)
                | (it @ FewVersions(_), Read)
                | (it @ OneWinner, Take)
                | (it @ StaysDeleted, Delete) => add(it, None),
                (_, Read) => {}
                (it @ (Durable | MinorityRejects), _) => add(it, None),
                (it @ (Fresh(_) | Linearizable), _) => {
                    let guarantee = if it == Linearizable { Fresh(0.0) } else { it };
                    named()
                        .filter(|&it| effect(it) == Read)
                        .for_each(|read| add(guarantee, Some(read)));
                }
                _ if Some(operation) != first_write => {}
                (StaysDeleted, _) if store.operation_of_kind(Delete).is_none() => {
                    add(StaysDeleted, None)
                }
                (it @ Limited(_), Count) if store.data.limit.is_some() => add(it, None),
                (it @ Expires(_), _) if store.operation_of_kind(Read).is_some() => add(it, None),
                (it @ (Retained(_) | EvenLoad(_)), _) => add(it, None),
                _ => {}
            }
        }
        checks
    }

    pub(super) fn operations(self) -> Vec<usize> {
        self.read.into_iter().chain([self.operation]).collect()
    }

    pub(super) fn covers(self, store: &ScriptedStore<'_>, fault: &InterviewFault) -> bool {
        match self.guarantee {
            // A store that acknowledges from memory doesn't wait for its disk.
            _ if fault.script_contains(" slow=") && store.options.is_in_memory => false,
            MinorityRejects => fault.partitions_network(),
            Retained(_) | EvenLoad(_) | FewVersions(_) => fault.is_fault_free(),
            // A long fault is simulated with slow heartbeats, which would make followers look staler than they are.
            Fresh(_) => !(store.has_leaders() && fault.is_long_running()),
            _ => true,
        }
    }

    pub(super) fn plan_runs(
        self,
        store: &ScriptedStore<'_>,
        fault: &InterviewFault,
    ) -> Vec<RunSpec> {
        use FaultTiming::{AtOnce, Midway, Settled};
        let plan = |timings| RunSpec::plan_runs(store, fault, timings);
        match self.guarantee {
            Retained(_) => vec![RunSpec::PLAIN],
            EvenLoad(_) | FewVersions(_) => RunSpec::with_distinct_seeds(LOAD_SEEDS),
            // A p99 describes the steady state, at the network delay that the scenario states.
            Latency(_) => Vec::from_iter(plan(&[Settled]).into_iter().map(|it| RunSpec {
                jitter: false,
                ..it
            })),
            Available(_) | Expires(_) => plan(&[Settled, AtOnce]),
            MinorityRejects => plan(&[Settled, AtOnce, Midway]),
            _ => plan(FaultTiming::ALL),
        }
    }

    /// Makes one run. The script's heading names the `claim`.
    #[must_use]
    pub fn run(
        self,
        store: &ScriptedStore<'_>,
        fault: &InterviewFault,
        run_spec: RunSpec,
        claim: &str,
    ) -> RunResult {
        let mut needs = RunNeeds {
            deletes: self.guarantee == StaysDeleted
                || matches!(self.guarantee, Durable | Fresh(_))
                    && store.operations[self.operation].effect == OperationEffect::Delete,
            is_brief: matches!(self.guarantee, Available(_) | Latency(_)),
            ..RunNeeds::default()
        };
        let mut plain = None;
        match self.guarantee {
            Expires(within) | Fresh(within) => needs.wait = Duration::from_secs_f64(within),
            Retained(time) => needs.wait = retention::time_to_wait(store, time),
            // The placement of keys doesn't depend on the data type.
            EvenLoad(_) => {
                (needs.partitions, plain) =
                    (Some(LOAD_PARTITIONS_MAX), Some(store.with_plain_values()))
            }
            _ => {}
        }
        let heading = format!("Claim: {claim}. {}", fault.title);
        run_check(
            plain.as_ref().unwrap_or(store),
            fault,
            run_spec,
            needs,
            &heading,
            &|it| it.test_claim(self, needs.wait),
        )
    }
}

/// Builds the cluster for one run and calls `check` on it.
pub fn run_check(
    design: &ScriptedStore<'_>,
    fault: &InterviewFault,
    run_spec: RunSpec,
    needs: RunNeeds,
    heading: &str,
    check: &dyn Fn(&mut DesignFixture<'_>) -> Result<RunOutput, ScriptError>,
) -> RunResult {
    let attempt = || {
        let mut fixture =
            DesignFixture::for_run(design, fault, run_spec, needs, heading, TraceKeep::Nothing)?;
        if !fixture.can_inject_fault() {
            let why = "The cluster has too few nodes for the failures that this claim covers.";
            return Ok(RunResult::Inconclusive(why.to_owned()));
        }
        let (why, degraded) = match check(&mut fixture)? {
            RunOutput::Nothing(why) if fixture.play.fell.is_none() => {
                return Ok(RunResult::Inconclusive(why));
            }
            RunOutput::Tested(why) | RunOutput::Nothing(why) => (why, false),
            RunOutput::Degraded(why) => (why, true),
        };
        let run = ExampleRun {
            fault: fault.id.clone(),
            title: fault.title.clone(),
            why,
            script: fixture.play.script(),
            step: fixture.play.fell,
            hit: fixture.fault_footprint(),
        };
        Ok(match run.step {
            Some(_) => RunResult::Failed(run),
            None => RunResult::Passed { run, degraded },
        })
    };
    attempt().unwrap_or_else(RunResult::Broken)
}

impl DesignFixture<'_> {
    fn test_claim(&mut self, check: ScriptCheck, wait: Duration) -> Result<RunOutput, ScriptError> {
        use OperationEffect::{Add, Count, Delete, Put};
        let operations = &self.design.operations;
        let (operation, has_skew) = (
            &operations[check.operation],
            !self.fault.total_clock_skew().is_zero(),
        );
        // A write that is lost for good never shows, and the usual check of reads would miss two ways to lose one. Its
        // clients don't write concurrently, and they read first, which tells them the other's timestamp.
        let tests_loss = (self.run_spec.seed % 4 == 2
            || has_skew && self.fault.partitions_network())
            && self.design.options.ttl >= LOSS_TTL_MIN.as_secs_f64();
        match (check.guarantee, operation.effect) {
            (StaysDeleted, _) | (Durable, Delete) => self.check_stays_deleted(&GraphOperation {
                effect: Delete,
                ..operation.clone()
            }),
            (Durable, _) if self.has_single_writer() => self.check_write_survives(operation),
            (Durable, Put) => self.check_last_write_survives(operation),
            (Durable, _) => self.check_all_writes_survive(operation),
            (Fresh(_), Put) if tests_loss && has_skew => self.check_last_write_survives(operation),
            (Fresh(_), Delete) if tests_loss && has_skew => {
                self.check_delete_with_clock_skew(operation)
            }
            (Fresh(_), Add | Count) if tests_loss && self.fault.is_fault_free() => {
                self.check_all_writes_survive(operation)
            }
            (Fresh(_), _) => self.check_read_sees_write(
                &operations[check.read.unwrap_or_default()],
                operation,
                wait,
            ),
            (Available(served), _) => self.check_availability(operation, &|fixture, client| {
                served == AvailableTo::BothSides
                    || fixture
                        .compare_reachable_to_half(client)
                        .is_none_or(|side| side.is_gt())
            }),
            (MinorityRejects, _) => self.check_minority_rejects(operation),
            (OneWinner, _) => self.check_mutual_exclusion(operation),
            (Latency(limit), _) => self.check_latency(operation, Duration::from_secs_f64(limit)),
            (Expires(_), _) => self.check_expiry(wait),
            (Retained(_), _) => retention::write_then_read_after_wait(self, operation, wait),
            (EvenLoad(times), _) => self.check_even_load(times),
            (Limited(times), _) => self.check_rate_limit(times),
            (FewVersions(most), _) => self.check_sibling_count(operation, most),
            _ => Ok(RunOutput::Nothing("No script tests this claim.".to_owned())),
        }
    }

    /// Returns how long a client waits before it retries a rejected request.
    pub(super) fn retry_delay(&self) -> Duration {
        let has_settled = self.run_spec.timing == FaultTiming::Settled;
        match has_settled && self.fault.between.is_empty() {
            true => Duration::from_secs(1),
            false => self.setup.failover,
        }
    }
}
