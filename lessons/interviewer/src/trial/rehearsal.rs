//! The test fixture for a design: a simulated cluster, two clients, and the script of their actions.

use kvorum::NodeId;
use kvorum::blocking::Cluster;
use kvorum::script::ScriptError;
use kvorum::sim::trace::TraceKeep;

use super::cast::Cast;
use super::written_script::WrittenScript;
use crate::design::Design;
use crate::fault::InterviewFault;
use crate::scenario::{OperationKind, Scenario};

/// The simulation seed that every trial uses.
const SEED: u32 = 10;

/// One of the two simulated clients, which are on opposite sides of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Client {
    Near,
    Far,
}

/// The conflict resolution policies, grouped by how clients have to write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Joining {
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
    /// Every write goes through consensus among the replicas.
    Agreed,
}

/// A design's simulated cluster, its two clients, and the script of their actions.
#[derive(Debug)]
pub(crate) struct Rehearsal<'a> {
    pub(super) design: &'a Design,
    pub(super) cast: Cast,
    pub(super) play: WrittenScript,
    /// The idempotency key to attach to subsequent writes, if any.
    pub(super) token: Option<u32>,
}

impl<'a> Rehearsal<'a> {
    /// Creates the design's simulated cluster and starts a script with `heading` as a comment.
    pub(crate) fn open(
        design: &'a Design,
        settings: &str,
        heading: &str,
        keep: TraceKeep,
    ) -> Result<Self, ScriptError> {
        let mut play = WrittenScript::new(keep);
        play.say(heading);
        play.act(&cluster_line(design, settings))?;
        let cluster = play.cluster().expect("a cluster line has made one");
        let cast = Cast::of(cluster, &design.scenario.data);
        let mut scene = Self {
            design,
            cast,
            play,
            token: None,
        };
        if design.setting("durability") == "memory" {
            // Model acknowledging before fsync with disks that falsely report a successful fsync.
            let nodes = match scene.is_split() {
                true => scene.cluster().nodes(),
                false => scene.cast.owners.clone(),
            };
            for node in nodes {
                scene.play.act(&format!("disk {node} lie"))?;
            }
        }
        Ok(scene)
    }

    /// Returns the simulated cluster in its current state.
    pub(crate) fn cluster(&self) -> &Cluster {
        self.play.cluster().expect("a scene opens with a cluster")
    }

    /// Returns the replicas of the scenario's key.
    pub(crate) fn owners(&self) -> &[NodeId] {
        &self.cast.owners
    }

    /// Advances simulated time by one second, so that in-flight messages arrive.
    pub(crate) fn rest(&mut self) -> Result<(), ScriptError> {
        self.play.act("run 1s")
    }

    pub(super) fn scenario(&self) -> &'static Scenario {
        self.design.scenario
    }

    pub(super) fn strike(&mut self, fault: &InterviewFault) -> Result<(), ScriptError> {
        self.all(&fault.strikes)
    }

    /// Runs the fault's script lines that come between the two clients' requests.
    pub(super) fn go_between(&mut self, fault: &InterviewFault) -> Result<(), ScriptError> {
        self.all(&fault.between)
    }

    pub(super) fn end(&mut self, fault: &InterviewFault) -> Result<(), ScriptError> {
        self.all(&fault.ends)
    }

    fn all(&mut self, lines: &[String]) -> Result<(), ScriptError> {
        for line in lines {
            if let Some(line) = self.cast.fill(line) {
                self.play.act(&line)?;
            }
        }
        Ok(())
    }

    pub(super) fn name(&self, side: Client) -> &'static str {
        &self.scenario().data.clients[side as usize]
    }

    pub(super) fn word(&self, side: Client) -> &'static str {
        &self.scenario().data.words[side as usize]
    }

    pub(super) fn via(&self, side: Client) -> NodeId {
        match side {
            Client::Near => self.cast.near,
            Client::Far => self.cast.far,
        }
    }

    pub(super) fn store(&self) -> Joining {
        match self.design.setting("conflict") {
            "lww" | "lww-wall" => Joining::Latest,
            "orset" => Joining::Items,
            "map" => Joining::Fields,
            "counter" | "gcounter" => Joining::Counter,
            "register" => Joining::Register,
            "cas" => Joining::Agreed,
            _ => Joining::Versions,
        }
    }

    pub(super) fn is_split(&self) -> bool {
        self.design.number("split") > 1
    }

    /// Writes the scenario's initial value to every replica.
    pub(crate) fn prepare(&mut self) -> Result<(), ScriptError> {
        let first = self.scenario().data.first.clone();
        let key = self.key(OperationKind::Add, &first);
        let via = self.cast.near;
        let request = match self.store() {
            Joining::Items => format!("add {key} {first} write=all"),
            Joining::Fields => format!("set {key} {first}:1 write=all"),
            Joining::Counter => format!("incr {key} write=all"),
            Joining::Register => format!("set {key} {first} write=all"),
            Joining::Agreed => format!("put {key} {first} if=any"),
            Joining::Versions | Joining::Latest => format!("put {key} {first} write=all"),
        };
        self.play.ask(&format!("{request} via {via}"))?;
        match self.store() {
            // Consensus waits only for a majority, so give the other replicas time to catch up.
            Joining::Agreed => self.rest(),
            _ => Ok(()),
        }
    }
}

/// Returns the cluster's default consistency level for reads or writes, which is the level of the first operation of
/// that kind.
pub(super) fn usual_level(design: &Design, reads: bool) -> &str {
    let mut operations = design.scenario.operations.iter();
    let first = operations.find(|operation| (operation.kind == OperationKind::Read) == reads);
    first.map_or("quorum", |operation| design.level(&operation.name))
}

/// Builds the script's `cluster` line for a design, scaled down to the number of nodes that a trial needs.
fn cluster_line(design: &Design, settings: &str) -> String {
    let data = &design.scenario.data;
    let (zones, copies) = (design.number("zones"), design.number("replication"));
    let enough = (zones * data.nodes_a_zone).max(copies);
    let mut line = format!("cluster nodes={}", design.number("nodes").min(enough));
    let names = [
        "zones",
        "replication",
        "placement",
        "tokens",
        "conflict",
        "sloppy",
        "ttl",
        "purge",
        "grace",
    ];
    for name in names {
        let value = design.setting(name);
        if design.says_other(name) {
            line.push_str(&format!(" {name}={value}"));
        }
    }
    if !design.is_agreed() {
        for (name, reads) in [("read", true), ("write", false)] {
            let level = usual_level(design, reads);
            let is_two = level == "2" || level == "quorum" && (2..=3).contains(&copies);
            if !is_two {
                line.push_str(&format!(" {name}={level}"));
            }
        }
    }
    let settings = match settings.is_empty() {
        true => String::new(),
        false => format!(" {settings}"),
    };
    format!("{line} delay={}{settings} seed={SEED}", data.delay)
}
