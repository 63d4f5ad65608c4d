//! The test fixture for a design: a simulated cluster, two clients, and the script of their actions.

use kvorum::NodeId;
use kvorum::blocking::Cluster;
use kvorum::script::ScriptError;
use kvorum::sim::trace::TraceKeep;
use kvorum_design::{GraphOperation, OperationEffect};

use super::fault::{InterviewFault, built_in_fault};
use super::injection::Injection;
use super::roles::NodeRoles;
use super::run_spec::RunSpec;
use super::setup::{RunNeeds, SmallCluster};
use super::store::{Data, ScriptedStore};
use super::writes::MergeStyle;
use super::written_script::ScriptRecorder;

/// One of the two simulated clients. The near one sends its request first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Client {
    Near,
    Far,
}

impl Client {
    pub(super) const BOTH: [Self; 2] = [Self::Near, Self::Far];
}

/// A design's simulated cluster, its two clients, and the script of their actions.
#[derive(Debug)]
pub struct DesignFixture<'a> {
    pub(super) design: &'a ScriptedStore<'a>,
    pub(super) fault: &'a InterviewFault,
    pub(super) run_spec: RunSpec,
    pub(super) setup: SmallCluster,
    pub(super) roles: NodeRoles,
    pub(super) injection: Injection,
    /// The node that each client contacts now.
    pub(super) contacts: [NodeId; 2],
    pub(super) play: ScriptRecorder,
}

impl<'a> DesignFixture<'a> {
    /// Creates the design's simulated cluster without a fault, and starts a script with `heading` as a comment.
    pub fn without_fault(
        design: &'a ScriptedStore<'a>,
        heading: &str,
        keep: TraceKeep,
    ) -> Result<Self, ScriptError> {
        let (fault, needs) = (built_in_fault("quiet"), RunNeeds::default());
        Self::for_run(design, fault, RunSpec::PLAIN, needs, heading, keep)
    }

    /// Creates the cluster for one run of a counterexample search.
    pub(super) fn for_run(
        design: &'a ScriptedStore<'a>,
        fault: &'a InterviewFault,
        run_spec: RunSpec,
        needs: RunNeeds,
        heading: &str,
        keep: TraceKeep,
    ) -> Result<Self, ScriptError> {
        let setup = SmallCluster::for_fault(design, fault, &run_spec, needs);
        let mut play = ScriptRecorder::new(keep);
        play.add_comment(heading);
        setup.start(&mut play)?;
        let Data { first, words, .. } = design.data;
        let key = key_for_value(design, if needs.deletes { first } else { &words[0] });
        let roles = NodeRoles::for_run(play.cluster(), &key, design, fault, &run_spec, &setup);
        if design.options.is_in_memory {
            play.add_comment(
                "durability = \"memory\": these disks skip fsync, as if data were in RAM.",
            );
            let nodes = match design.splits_item_across_keys() {
                true => play.cluster().nodes(),
                false => roles.owners.clone(),
            };
            for node in nodes {
                play.run_action(&format!("disk {node} lie"))?;
            }
        }
        Ok(Self {
            design,
            fault,
            run_spec,
            setup,
            contacts: roles.contacts,
            roles,
            injection: Injection::default(),
            play,
        })
    }

    /// Returns the simulated cluster in its current state.
    pub fn cluster(&self) -> &Cluster {
        self.play.cluster()
    }

    pub fn operation(&self, name: &str) -> &'a GraphOperation {
        self.design.operation(name)
    }

    /// Returns the replicas of the scenario's key.
    pub fn key_replicas(&self) -> &[NodeId] {
        &self.roles.owners
    }

    /// Advances simulated time by one second, so that in-flight messages arrive.
    pub fn wait_for_delivery(&mut self) -> Result<(), ScriptError> {
        self.play.run_action("run 1s")
    }

    pub(super) fn client_name(&self, side: Client) -> &'a str {
        &self.design.data.clients[side as usize]
    }

    pub(super) fn client_value(&self, side: Client) -> &'a str {
        &self.design.data.words[side as usize]
    }

    pub(super) fn contact_node(&self, side: Client) -> NodeId {
        self.contacts[side as usize]
    }

    /// Returns the words that send a client's request to its node, with a leading space.
    pub(super) fn via_clause(&self, side: Client) -> String {
        format!(" via {}", self.contact_node(side))
    }

    /// Writes the scenario's initial value to every replica.
    pub fn write_initial_value(&mut self) -> Result<(), ScriptError> {
        let (design, via) = (self.design, self.via_clause(Client::Near));
        let first = &design.data.first;
        let request = design.add_request(&key_for_value(design, first), first);
        if design.merge_style() != MergeStyle::Agreed {
            self.play
                .run_request(&format!("{request} write=all{via}"))?;
        } else {
            self.play.run_request(&format!("{request}{via}"))?;
            // The write may not wait for every replica, so give the other replicas time to catch up.
            self.wait_for_delivery()?;
        }
        // The value stands for old data, which a crash can't take before a periodic fsync.
        let interval = design.options.fsync_interval;
        if interval > 0.0 {
            let wait = super::format_seconds(interval.ceil() + 1.0);
            self.play.run_action(&format!("run {wait}"))?;
        }
        Ok(())
    }
}

/// Returns the prefix of the keys over which a design spreads a hot item.
pub(super) fn key_prefix(design: &ScriptedStore<'_>) -> String {
    let key = &design.data.key;
    let is_spread = design.options.split > 1;
    match is_spread && design.options.is_ranged && !design.has_leaders() {
        // The hash tag keeps the keys on the same replicas, as a range would.
        true => format!("{{{key}}}:"),
        false => format!("{key}:"),
    }
}

/// Returns the key that stores `word`. A split collection has one key per element. For a split counter, both clients
/// use the same shard, as many clients would in practice.
pub(super) fn key_for_value(design: &ScriptedStore<'_>, word: &str) -> String {
    match (
        design.splits_item_across_keys(),
        design.operation_of_kind(OperationEffect::Add),
    ) {
        (true, Some(_)) => format!("{}{word}", key_prefix(design)),
        (true, None) => format!("{}1", key_prefix(design)),
        (false, _) => design.data.key.clone(),
    }
}
