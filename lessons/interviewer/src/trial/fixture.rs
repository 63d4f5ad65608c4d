//! The test fixture for a design: a simulated cluster, two clients, and the script of their actions.

use core::time::Duration;

use kvorum::NodeId;
use kvorum::blocking::Cluster;
use kvorum::script::ScriptError;
use kvorum::sim::trace::TraceKeep;

use super::injection::Injection;
use super::roles::NodeRoles;
use super::run_spec::RunSpec;
use super::setup::{RunNeeds, RunSetup};
use super::written_script::ScriptRecorder;
use crate::design::{Design, DesignArchitecture};
use crate::fault::{self, InterviewFault};
use crate::scenario::{OperationKind, Scenario};

/// One of the two simulated clients. The near one sends its request first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Client {
    Near,
    Far,
}

impl Client {
    pub(super) const BOTH: [Self; 2] = [Self::Near, Self::Far];
}

/// The conflict resolution policies, grouped by how clients have to write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MergeStyle {
    /// A put replaces the versions that its context covers, and concurrent versions become siblings.
    Versions,
    /// The put with the latest timestamp wins, regardless of its context.
    Latest,
    /// An observed-remove set CRDT, to which clients add items.
    Items,
    /// A map CRDT with one field for each item.
    Fields,
    /// A counter CRDT.
    Counter,
    /// A register that holds one value and is written without a context.
    Register,
    /// Writes are applied one at a time, in an order that consensus or a leader decides.
    Agreed,
}

/// A design's simulated cluster, its two clients, and the script of their actions.
#[derive(Debug)]
pub(crate) struct DesignFixture<'a> {
    pub(super) design: &'a Design,
    pub(super) fault: &'a InterviewFault,
    pub(super) run_spec: RunSpec,
    pub(super) setup: RunSetup,
    pub(super) roles: NodeRoles,
    pub(super) injection: Injection,
    /// The node that each client contacts now.
    pub(super) contacts: [NodeId; 2],
    pub(super) play: ScriptRecorder,
    /// The idempotency key to attach to subsequent writes, if any.
    pub(super) token: Option<u32>,
    /// Whether requests leave the choice of their node to the router.
    pub(super) is_routed: bool,
}

impl<'a> DesignFixture<'a> {
    /// An upper bound on the time that a read takes, including its timeout, unless the design has a retry policy.
    const READ_TIME_MAX: Duration = Duration::from_secs(1);

    /// Creates the design's simulated cluster without a fault, and starts a script with `heading` as a comment.
    /// `settings` are added to the script's `cluster` line.
    pub(crate) fn without_fault(
        design: &'a Design,
        settings: &str,
        heading: &str,
        keep: TraceKeep,
    ) -> Result<Self, ScriptError> {
        let (fault, needs) = (fault::built_in_fault("quiet"), RunNeeds::default());
        let mut setup = RunSetup::for_run(design, fault, &RunSpec::PLAIN, needs);
        setup.line = format!("{} {settings}", setup.line).trim_end().to_owned();
        Self::from_setup(design, fault, RunSpec::PLAIN, setup, false, heading, keep)
    }

    /// Creates the cluster for one run of a counterexample search.
    pub(super) fn for_run(
        design: &'a Design,
        fault: &'a InterviewFault,
        run_spec: RunSpec,
        needs: RunNeeds,
        heading: &str,
    ) -> Result<Self, ScriptError> {
        let setup = RunSetup::for_run(design, fault, &run_spec, needs);
        let mut fixture = Self::from_setup(
            design,
            fault,
            run_spec,
            setup,
            needs.deletes,
            heading,
            TraceKeep::Nothing,
        )?;
        if needs.spans_regions && design.architecture() != DesignArchitecture::Raft {
            fixture
                .play
                .add_comment("Each node stands for the whole cluster of one region.");
        }
        if let Some(policy) = design.client_policy() {
            fixture.play.run_action(&policy.script_line())?;
        }
        Ok(fixture)
    }

    fn from_setup(
        design: &'a Design,
        fault: &'a InterviewFault,
        run_spec: RunSpec,
        setup: RunSetup,
        deletes: bool,
        heading: &str,
        keep: TraceKeep,
    ) -> Result<Self, ScriptError> {
        let mut play = ScriptRecorder::new(keep);
        play.add_comment(heading);
        play.run_action(&setup.line)?;
        let cluster = play
            .cluster()
            .expect("the setup line must have created a cluster");
        let data = &design.scenario.data;
        let key = key_for_value(design, if deletes { &data.first } else { &data.words[0] });

        let roles = NodeRoles::for_run(cluster, &key, design, fault, &run_spec);
        let mut fixture = Self {
            design,
            fault,
            run_spec,
            setup,
            contacts: roles.contacts,
            roles,
            injection: Injection::default(),
            play,
            token: None,
            is_routed: false,
        };
        if design.setting("durability") == "memory" {
            fixture.play.add_comment(
                "durability = \"memory\": these disks skip fsync, as if data were in RAM.",
            );
            let nodes = match fixture.is_item_split_across_keys() {
                true => fixture.cluster().nodes(),
                false => fixture.roles.owners.clone(),
            };
            for node in nodes {
                fixture.play.run_action(&format!("disk {node} lie"))?;
            }
        }
        Ok(fixture)
    }

    /// Returns the simulated cluster in its current state.
    pub(crate) fn cluster(&self) -> &Cluster {
        self.play
            .cluster()
            .expect("the setup line must have created a cluster")
    }

    /// Returns the replicas of the scenario's key.
    pub(crate) fn key_replicas(&self) -> &[NodeId] {
        &self.roles.owners
    }

    /// Advances simulated time by one second, so that in-flight messages arrive.
    pub(crate) fn wait_for_delivery(&mut self) -> Result<(), ScriptError> {
        self.play.run_action("run 1s")
    }

    pub(super) fn scenario(&self) -> &'static Scenario {
        self.design.scenario
    }

    pub(super) fn client_name(&self, side: Client) -> &'static str {
        &self.scenario().data.clients[side as usize]
    }

    pub(super) fn client_value(&self, side: Client) -> &'static str {
        &self.scenario().data.words[side as usize]
    }

    pub(super) fn contact_node(&self, side: Client) -> NodeId {
        self.contacts[side as usize]
    }

    /// Returns the words that send a client's request to its node, with a leading space.
    pub(super) fn via_clause(&self, side: Client) -> String {
        match self.is_routed {
            true => String::new(),
            false => format!(" via {}", self.contact_node(side)),
        }
    }

    /// Returns the option that exempts one of the check's own requests from a short timeout in the design.
    pub(super) fn timeout_override_option(&self) -> &'static str {
        self.design.client_policy().map_or("", |_| " timeout=1s")
    }

    /// Returns an upper bound on the time that a read takes.
    pub(super) fn read_time_max(&self) -> Duration {
        let policy = self.design.client_policy();
        Self::READ_TIME_MAX + policy.map_or(Duration::ZERO, |it| it.request_time_max())
    }

    pub(super) fn merge_policy(&self) -> MergeStyle {
        match self.design.setting("conflict") {
            _ if self.design.architecture().has_leaders() => MergeStyle::Agreed,
            "lww" | "lww-wall" => MergeStyle::Latest,
            "orset" => MergeStyle::Items,
            "map" => MergeStyle::Fields,
            "counter" | "gcounter" => MergeStyle::Counter,
            "register" => MergeStyle::Register,
            "cas" => MergeStyle::Agreed,
            _ => MergeStyle::Versions,
        }
    }

    pub(super) fn is_item_split_across_keys(&self) -> bool {
        self.design.splits_item_across_keys()
    }

    /// Returns whether a lock is acquired with the `lease` command, which needs conditional writes.
    pub(super) fn uses_leases(&self) -> bool {
        self.merge_policy() == MergeStyle::Agreed && self.scenario().data.lease.is_some()
    }

    /// Writes the scenario's initial value to every replica.
    pub(crate) fn write_initial_value(&mut self) -> Result<(), ScriptError> {
        let first = self.scenario().data.first.clone();
        let key = key_for_value(self.design, &first);
        let via = self.contact_node(Client::Near);
        let request = match self.merge_policy() {
            MergeStyle::Items => format!("add {key} {first} write=all"),
            MergeStyle::Fields => format!("set {key} {first}:1 write=all"),
            MergeStyle::Counter => format!("incr {key} write=all"),
            MergeStyle::Register => format!("set {key} {first} write=all"),
            MergeStyle::Agreed if self.design.uses_leaderless_consensus() => {
                format!("put {key} {first} if=any")
            }
            MergeStyle::Agreed => format!("put {key} {first}"),
            MergeStyle::Versions | MergeStyle::Latest => format!("put {key} {first} write=all"),
        };
        self.play.run_request(&format!(
            "{request} via {via}{}",
            self.timeout_override_option()
        ))?;
        match self.merge_policy() {
            // The write may not wait for every replica, so give the other replicas time to catch up.
            MergeStyle::Agreed => self.wait_for_delivery(),
            _ => Ok(()),
        }
    }
}

/// Returns the prefix of the keys over which a design spreads a hot item.
pub(super) fn key_prefix(design: &Design) -> String {
    let key = &design.scenario.data.key;
    let is_spread = design.number("split") > 1;
    match is_spread && design.is_ranged() && !design.architecture().has_leaders() {
        // The hash tag keeps the keys on the same replicas, as a range would.
        true => format!("{{{key}}}:"),
        false => format!("{key}:"),
    }
}

/// Returns the key that stores `word`. A split collection has one key per element. For a split counter, both clients
/// use the same shard, as many clients would in practice.
pub(super) fn key_for_value(design: &Design, word: &str) -> String {
    match (
        design.splits_item_across_keys(),
        design.scenario.operation_of_kind(OperationKind::Add),
    ) {
        (true, Some(_)) => format!("{}{word}", key_prefix(design)),
        (true, None) => format!("{}1", key_prefix(design)),
        (false, _) => design.scenario.data.key.clone(),
    }
}
