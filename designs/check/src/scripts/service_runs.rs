//! One run of each data service. It writes an old value, writes a new one during the faults, and checks the outcome.

use core::time::Duration;

use kvorum::Code;
use kvorum::check::CheckVerdict;
use kvorum::script::{ScriptError, StepResult};
use kvorum_design::{ServiceClaim, StoreOptions};

use super::answer::is_success;
use super::checks::{RunOutput, RunResult, run_check};
use super::fault::{InterviewFault, built_in_fault, format_duration, format_seconds};
use super::fixture::{Client, DesignFixture};
use super::run_spec::{FaultTiming, RunSpec};
use super::setup::RunNeeds;
use super::store::ScriptedStore;

const STORE_FAULTS: [&str; 5] = ["quiet", "leader-crash", "cut", "zone-destroyed", "power"];
/// The most partitions to simulate.
const PARTITIONS_MAX: u32 = 3;
/// The time that a service gets to start, or to catch up after the faults.
const SETTLE_TIME: Duration = Duration::from_secs(5);
/// Divides the time allowed for a failover into waits of two heartbeats, which are slow in a long run.
const EXPIRY_WAITS_PER_FAILOVER: u32 = 20;
/// The number of keys to try when looking for one in another partition.
const KEY_CANDIDATES_MAX: u32 = 16;

/// What goes wrong in a service, besides any fault of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ServiceFault {
    None,
    /// The design lacks the service, so the application does the job with plain writes.
    Missing,
    /// The coordinator crashes after this step.
    CoordinatorCrash(&'static str),
    ConsumerOutage(Duration),
    WorkerCrash,
    UploaderCrash,
    TargetOutage,
}

impl ServiceFault {
    /// Returns the faults to combine with each fault of the store, with the most instructive first.
    pub(super) fn for_claim(design: &ScriptedStore<'_>, claim: ServiceClaim) -> &'static [Self] {
        match claim {
            ServiceClaim::Atomic => &[
                Self::CoordinatorCrash("first-commit"),
                Self::CoordinatorCrash("decision"),
                Self::CoordinatorCrash("prepare"),
                Self::None,
            ],
            ServiceClaim::Delivered(_) => &[Self::WorkerCrash],
            ServiceClaim::IndexConverges | ServiceClaim::IndexIsFresh
                if design.options.local_index =>
            {
                &[Self::None]
            }
            ServiceClaim::IndexConverges | ServiceClaim::IndexIsFresh => {
                &[Self::None, Self::WorkerCrash]
            }
            ServiceClaim::NeverTorn => &[Self::UploaderCrash, Self::None],
            ServiceClaim::Migrated => &[Self::TargetOutage, Self::WorkerCrash, Self::None],
        }
    }

    pub(super) fn title(self, claim: ServiceClaim) -> Option<String> {
        Some(match self {
            Self::None => return None,
            Self::Missing => format!(
                "The design has no {}.",
                service_name_and_workaround(claim)[0]
            ),
            Self::CoordinatorCrash(step) => format!(
                "The transaction coordinator crashes after the {}.",
                step.replace('-', " ")
            ),
            Self::ConsumerOutage(time) => {
                format!("The consumer is down for {}.", format_duration(time))
            }
            Self::WorkerCrash => "The service's worker crashes and restarts.".to_owned(),
            Self::UploaderCrash => "An uploader crashes after two of three chunks.".to_owned(),
            Self::TargetOutage => "The new cluster is down during a write.".to_owned(),
        })
    }
}

/// Returns the name of a claim's service, and the key that an application would write in its place, with its meaning.
fn service_name_and_workaround(claim: ServiceClaim) -> [&'static str; 3] {
    match claim {
        ServiceClaim::Atomic => ["transaction coordinator", "other", "the second key"],
        ServiceClaim::Delivered(_) => ["change stream", "downstream", "the downstream system"],
        ServiceClaim::IndexConverges | ServiceClaim::IndexIsFresh => {
            ["secondary index", "lookup", "its own lookup table"]
        }
        ServiceClaim::NeverTorn => [
            "service for large values",
            "part2",
            "the value's second half",
        ],
        ServiceClaim::Migrated => ["migration", "copy", "the new cluster"],
    }
}

/// Why a run ends early.
enum EarlyEnd {
    Refuted(String),
    /// This request failed while no fault was active, or this check reached no verdict, so the run can't judge the claim.
    Unavailable(String),
    Broken(ScriptError),
}

impl From<ScriptError> for EarlyEnd {
    fn from(error: ScriptError) -> Self {
        Self::Broken(error)
    }
}

type RunStep<T = ()> = Result<T, EarlyEnd>;

struct ServiceRun<'r, 'a> {
    fixture: &'r mut DesignFixture<'a>,
    options: &'a StoreOptions,
    fault: ServiceFault,
    /// The key whose replicas the store's fault hits.
    key: &'a str,
}

/// The faults of one run.
pub(super) struct ServicePlan {
    pub(super) store_fault: &'static InterviewFault,
    fault: ServiceFault,
    timing: FaultTiming,
}

pub(super) fn plan_runs(store: &ScriptedStore<'_>, claim: ServiceClaim) -> Vec<ServicePlan> {
    let plan = |id, fault, timing| ServicePlan {
        store_fault: built_in_fault(id),
        fault,
        timing,
    };
    let (mut runs, alone) = (Vec::new(), |fault| {
        plan("quiet", fault, FaultTiming::Settled)
    });
    if !store.options.services().contains(&claim.service_section()) {
        return vec![alone(ServiceFault::Missing)];
    }
    if let ServiceClaim::Delivered(outage) = claim {
        runs.push(alone(ServiceFault::ConsumerOutage(
            Duration::from_secs_f64(outage),
        )));
    }
    for id in STORE_FAULTS {
        for &fault in ServiceFault::for_claim(store, claim) {
            runs.push(plan(id, fault, FaultTiming::Settled));
            runs.extend(
                (!built_in_fault(id).strikes.is_empty())
                    .then(|| plan(id, fault, FaultTiming::InFlight)),
            );
        }
    }
    runs
}

impl ServicePlan {
    pub(super) fn is_fault_free(&self) -> bool {
        matches!(
            self.fault,
            ServiceFault::None | ServiceFault::Missing | ServiceFault::ConsumerOutage(_)
        )
    }

    pub(super) fn run(
        &self,
        store: &ScriptedStore<'_>,
        claim: ServiceClaim,
        seed: u64,
        name: &str,
    ) -> RunResult {
        let Self {
            store_fault,
            fault,
            timing,
        } = *self;
        let wait = if let ServiceFault::ConsumerOutage(time) = fault {
            time
        } else {
            Duration::ZERO
        };
        let needs = RunNeeds {
            partitions: Some(PARTITIONS_MAX),
            wait,
            ..RunNeeds::default()
        };
        // The runs write plain values to unrelated keys, and an expired value would look like a lost one.
        let mut store = store.with_plain_values();
        (
            store.options.ttl,
            store.options.split,
            store.options.is_ranged,
        ) = (f64::INFINITY, 1, false);
        let title = match (fault.title(claim), store_fault.is_fault_free()) {
            (None, _) => store_fault.title.clone(),
            (Some(title), true) => title,
            (Some(title), false) => format!("{} {title}", store_fault.title),
        };
        let (spec, heading) = (
            RunSpec {
                seed,
                timing,
                ..RunSpec::PLAIN
            },
            format!("Claim: {name}. {title}"),
        );
        let mut result = run_check(&store, store_fault, spec, needs, &heading, &|it| {
            run_service_test(it, claim, fault)
        });
        if let RunResult::Failed(run) | RunResult::Passed { run, .. } = &mut result {
            run.title = title;
        }
        result
    }
}

fn run_service_test(
    fixture: &mut DesignFixture<'_>,
    claim: ServiceClaim,
    fault: ServiceFault,
) -> Result<RunOutput, ScriptError> {
    let (key, options) = (&fixture.design.data.key, &fixture.design.options);
    let mut run = ServiceRun {
        fixture,
        options,
        fault,
        key,
    };
    match run.test_claim(claim) {
        Ok(why) => Ok(RunOutput::Tested(why.to_owned())),
        Err(EarlyEnd::Refuted(why)) => Ok(RunOutput::Tested(why)),
        Err(EarlyEnd::Unavailable(line)) => Ok(RunOutput::Nothing(format!(
            "'{line}' failed, so that run didn't test the claim."
        ))),
        Err(EarlyEnd::Broken(error)) => Err(error),
    }
}

impl ServiceRun<'_, '_> {
    fn test_claim(&mut self, claim: ServiceClaim) -> RunStep<&'static str> {
        if self.fixture.design.options.is_in_memory {
            // A service also stores data outside the key's partition.
            for node in self.fixture.cluster().nodes() {
                if !self.fixture.key_replicas().contains(&node) {
                    self.run_line(&format!("disk {node} lie"))?;
                }
            }
        }
        if self.options.has_stream {
            self.run_line(&format!(
                "stream retention={}",
                format_seconds(self.options.retention)
            ))?;
        }
        let (why, check) = match claim {
            _ if self.fault == ServiceFault::Missing => return self.test_workaround(claim),
            ServiceClaim::Atomic => return self.test_transaction(),
            ServiceClaim::Migrated => return self.test_migration(),
            ServiceClaim::Delivered(_) => (self.test_stream()?, "stream"),
            ServiceClaim::IndexConverges | ServiceClaim::IndexIsFresh => (
                self.test_index(claim == ServiceClaim::IndexIsFresh)?,
                "indexes",
            ),
            ServiceClaim::NeverTorn => (self.test_blob()?, "blobs"),
        };
        // A long outage slows the cluster's timers so much that no cutover would finish in time.
        if self.options.has_migration && !matches!(self.fault, ServiceFault::ConsumerOutage(_)) {
            self.start_migration()?;
            self.run_required_request(&format!("put {} moving", self.key))?;
            self.run_required_request("migration cutover")?;
            self.run_required_request(&format!("put {} moved", self.key))?;
            self.fixture.wait(SETTLE_TIME)?;
            self.run_expectation(check, "The service doesn't survive the migration.")?;
        }
        Ok(why)
    }

    fn start_migration(&mut self) -> RunStep {
        let choice = ["stream", "dual-writes"][usize::from(self.options.dual_writes)];
        self.run_line(&format!("migration start partitions=1 method={choice}"))?;
        Ok(self.fixture.wait(SETTLE_TIME)?)
    }

    fn test_workaround(&mut self, claim: ServiceClaim) -> RunStep<&'static str> {
        let (key, [_, second, meaning]) = (self.key, service_name_and_workaround(claim));
        self.fixture.play.add_comment(&format!(
            "The application writes twice. The key '{second}' stands for {meaning}."
        ));
        for line in [
            format!("put {key} old"),
            format!("put {second} old"),
            format!("put {key} new"),
        ] {
            self.run_required_request(&line)?;
        }
        self.fixture
            .play
            .add_comment("The application crashes before its second write.");
        self.fixture.wait(SETTLE_TIME)?;
        let why = format!(
            "The application writes {key}, and crashes before it updates {meaning}. Nothing finishes the job."
        );
        self.assert_read(&format!("get {second}"), &[read_of("new")], &why)?;
        Ok("Both writes arrived.")
    }

    fn test_transaction(&mut self) -> RunStep<&'static str> {
        let key = self.key;
        let mut others = (1..=KEY_CANDIDATES_MAX).map(|number| format!("other:{number}"));
        let other = others
            .find(|it| self.fixture.cluster().owners(it.as_bytes()) != self.fixture.key_replicas());
        let other = other.as_deref().unwrap_or("other");
        let choice = ["off", "on"][usize::from(self.options.recovery)];
        self.run_line(&format!("coordinator recovery={choice}"))?;
        self.run_required_request(&format!("put {key} old"))?;
        self.run_required_request(&format!("put {other} old"))?;
        self.fixture.inject_fault()?;
        if let ServiceFault::CoordinatorCrash(step) = self.fault {
            self.run_line(&format!("coordinator kill after={step}"))?;
        }
        let is_acknowledged =
            self.try_write(&format!("transact put {key} new, put {other} new"))?;
        self.end_fault_and_wait()?;
        let pairs = ["new", "old"].map(|it| StepResult::Many(vec![read_of(it); 2]));
        let allowed = allowed_values(&pairs, is_acknowledged);
        self.assert_read(
            &format!("mget {key} {other}"),
            allowed,
            "The keys are left without a whole transaction's values.",
        )?;
        self.run_expectation(
            "unlocked",
            "The transaction still holds its locks, so nobody can write its keys.",
        )?;
        self.run_expectation(
            "serializable",
            "No serial order explains what the clients saw.",
        )?;
        Ok("Both keys ended up with the same transaction's values, and no lock remained.")
    }

    fn test_stream(&mut self) -> RunStep<&'static str> {
        self.run_required_request("consumer create downstream")?;
        self.run_required_request(&format!("put {} old", self.key))?;
        self.fixture.inject_fault()?;
        self.run_line("consumer kill downstream")?;
        let is_acknowledged = self.put_new_value()?;
        if let ServiceFault::ConsumerOutage(time) = self.fault {
            self.fixture.wait(time)?;
            if self.options.retention <= time.as_secs_f64() {
                self.fixture.play.add_comment("The retention is over. Leaders delete expired records on their next heartbeats.");
                self.fixture
                    .wait(self.fixture.setup.failover / EXPIRY_WAITS_PER_FAILOVER)?;
            }
        }
        self.run_line("consumer restart downstream")?;
        self.end_fault_and_wait()?;
        self.assert_value_survived(is_acknowledged)?;
        self.run_expectation(
            "stream",
            "The consumer never gets some changes, because the stream no longer has them.",
        )?;
        Ok("The consumer resumed from its checkpoint, and got every change in order.")
    }

    fn test_index(&mut self, must_be_fresh: bool) -> RunStep<&'static str> {
        self.run_required_request(&format!("put {} old", self.key))?;
        let choice = ["global", "local"][usize::from(self.options.local_index)];
        self.run_line(&format!("index create byvalue scope={choice}"))?;
        self.fixture.wait(SETTLE_TIME)?;
        self.fixture.inject_fault()?;
        self.run_line_if_fault(ServiceFault::WorkerCrash, "index kill byvalue")?;
        let is_acknowledged = self.put_new_value()?;
        if must_be_fresh && is_acknowledged {
            match self.assert_read(
                "query byvalue new",
                &[StepResult::Keys(vec![self.key.to_owned().into()])],
                "The write was acknowledged, but the index lags behind it.",
            ) {
                // The claim allows a query to fail during a fault.
                Err(EarlyEnd::Unavailable(_)) if !self.fixture.fault.is_fault_free() => {}
                result => result?,
            }
        }
        self.fixture.end_fault()?;
        self.run_line_if_fault(ServiceFault::WorkerCrash, "index restart byvalue")?;
        self.end_fault_and_wait()?;
        self.assert_value_survived(is_acknowledged)?;
        self.run_expectation(
            "indexes",
            "The index still differs from the table after the failure.",
        )?;
        Ok("The index listed the key under its latest value only.")
    }

    fn test_blob(&mut self) -> RunStep<&'static str> {
        let (key, values @ [new, old]) = (self.key, ["new1new2new3", "old1old2old3"]);
        let choice = ["last", "first"][usize::from(self.options.manifest_first)];
        self.run_line(&format!("blobs chunk=4B grace=1s manifest={choice}"))?;
        self.run_required_request(&format!("blob put {key} {old}"))?;
        self.fixture.inject_fault()?;
        let crash = if self.fault == ServiceFault::UploaderCrash {
            " crash=2"
        } else {
            ""
        };
        let is_acknowledged = self.try_write(&format!("blob put {key} {new}{crash}"))?;
        self.end_fault_and_wait()?;
        self.run_required_request("blob collect")?;
        let why = "A reader doesn't get the last complete upload.";
        self.assert_read(
            &format!("blob get {key}"),
            allowed_values(
                &values.map(|it| StepResult::Blob(Some(it.into()))),
                is_acknowledged,
            ),
            why,
        )?;
        self.run_expectation("blobs", why)?;
        Ok("The reader got one whole upload, after the orphaned chunks were collected.")
    }

    fn test_migration(&mut self) -> RunStep<&'static str> {
        self.run_required_request(&format!("put {} old", self.key))?;
        self.start_migration()?;
        let has_blobs = self.options.has_blobs;
        if has_blobs {
            self.run_required_request("blob put large value")?;
        }
        self.fixture.inject_fault()?;
        self.run_line_if_fault(ServiceFault::TargetOutage, "target kill n1 n2 n3")?;
        self.run_line_if_fault(ServiceFault::WorkerCrash, "migration kill")?;
        let is_acknowledged = self.put_new_value()?;
        self.end_fault_and_wait()?;
        self.run_line_if_fault(ServiceFault::TargetOutage, "target restart n1 n2 n3")?;
        self.run_line_if_fault(ServiceFault::WorkerCrash, "migration restart")?;
        self.fixture.wait(SETTLE_TIME)?;
        self.assert_read(
            "migration verify",
            &[StepResult::Keys(Vec::new())],
            "The clusters have diverged, and the copying doesn't repair the difference.",
        )?;
        self.run_required_request("migration cutover")?;
        self.assert_value_survived(is_acknowledged)?;
        self.run_required_request(&format!("put {} newer", self.key))?;
        if has_blobs {
            self.run_expectation("blobs", "The new cluster lacks a large value.")?;
        }
        Ok("The new cluster caught up, and served reads and writes after the cutover.")
    }

    fn run_line(&mut self, line: &str) -> RunStep {
        Ok(self.fixture.play.run_action(line)?)
    }

    fn run_line_if_fault(&mut self, fault: ServiceFault, line: &str) -> RunStep {
        if self.fault == fault {
            self.run_line(line)
        } else {
            Ok(())
        }
    }

    /// Sends a request without which the run can't go on.
    fn run_required_request(&mut self, line: &str) -> RunStep {
        match is_success(&self.fixture.play.run_request(line)?) {
            true => Ok(()),
            false => Err(EarlyEnd::Unavailable(line.to_owned())),
        }
    }

    /// Sends the write that the faults interfere with, and returns whether it was acknowledged.
    fn try_write(&mut self, line: &str) -> RunStep<bool> {
        let send = |it: &mut DesignFixture<'_>, line: &str| it.play.run_request(line);
        Ok(is_success(
            &self.fixture.send_request("change", line, send)?,
        ))
    }

    fn put_new_value(&mut self) -> RunStep<bool> {
        self.try_write(&format!(
            "put {} new{}",
            self.key,
            self.fixture.via_clause(Client::Far)
        ))
    }

    fn end_fault_and_wait(&mut self) -> RunStep {
        self.fixture.end_fault()?;
        Ok(self.fixture.wait(SETTLE_TIME)?)
    }

    fn assert_read(&mut self, line: &str, allowed: &[StepResult], why: &str) -> RunStep {
        let is_unavailable = |seen: &StepResult| {
            seen.error_code()
                .is_some_and(|code| code != Code::Corruption)
        };
        // After a commit, only the new values are right. Otherwise, a write that failed should leave the old ones.
        let has_committed = self.fault == ServiceFault::CoordinatorCrash("first-commit");
        let expected = allowed[if has_committed { 0 } else { allowed.len() - 1 }].to_string();
        let seen = self.fixture.play.assert_response(line, &expected, |seen| {
            allowed.contains(seen) || is_unavailable(seen)
        })?;
        match allowed.contains(&seen) {
            true => Ok(()),
            false if is_unavailable(&seen) => Err(EarlyEnd::Unavailable(line.to_owned())),
            false => Err(EarlyEnd::Refuted(format!(
                "{why} '{line}' returns '{seen}'."
            ))),
        }
    }

    fn assert_value_survived(&mut self, is_acknowledged: bool) -> RunStep {
        let values = ["new", "old"].map(read_of);
        let allowed = allowed_values(&values, is_acknowledged);
        self.assert_read(
            &format!("get {}", self.key),
            allowed,
            "The store has lost an acknowledged write.",
        )
    }

    fn run_expectation(&mut self, check: &str, why: &str) -> RunStep {
        let line = format!("expect {check}");
        let result = self.fixture.play.run_expectation(&line)?;
        match result.verdict() {
            Some(CheckVerdict::Holds) => Ok(()),
            Some(CheckVerdict::Fails) => Err(EarlyEnd::Refuted(why.to_owned())),
            // A fault can keep a request from reaching the service. The run's reads have shown that it changed nothing.
            _ if result.has_nothing_to_check() && !self.fixture.fault.is_fault_free() => Ok(()),
            _ => Err(EarlyEnd::Unavailable(line)),
        }
    }
}

/// Returns the result of a read that finds this value.
fn read_of(value: &'static str) -> StepResult {
    StepResult::Values(vec![value.into()])
}

/// Returns which of a new and an old value a read may find. A write that wasn't acknowledged may or may not have happened.
fn allowed_values(new_and_old: &[StepResult; 2], is_acknowledged: bool) -> &[StepResult] {
    &new_and_old[..if is_acknowledged { 1 } else { 2 }]
}
