//! Checks for the configuration exercise. Fixed rules detect contradictory requirements and oversized configurations.
//! Simulated clusters detect configurations that are too weak.

use std::time::Duration;

use kvorum::base::rng::Rng;
use kvorum::blocking::{Cluster, ClusterConfig, Conflict, GetOptions, PutOptions};
use kvorum::node::{Condition, Edit, Level, Quorum, ReadRepair};
use kvorum::{Error, NodeId, Result};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, properties, record};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "The configuration costs no more than the requirements need": 80 of generate_requirements => check_no_excess_replicas;
        engine "A cluster with these settings meets every requirement": 40 of generate_requirements => check_on_cluster;
    },
    adapters: None,
};

const FAILURES_MAX: usize = 2;
/// The cluster size, which is enough for all replicas and the same number of fallback nodes.
const NODES: u32 = 10;
const RIVALS: [(&str, &str); 3] = [("both", "siblings"), ("latest", "lww"), ("first", "cas")];
const ITEM: &[u8] = b"cart";

struct Requirements<'a> {
    failures: usize,
    fresh: bool,
    always_writable: bool,
    rivals: &'a str,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Config {
    copies: usize,
    read: usize,
    write: usize,
    sloppy: bool,
    conflict: &'static str,
}

impl Requirements<'_> {
    fn to_step(&self) -> Step {
        let needs = record!(
            "Requirements",
            self.failures,
            self.fresh,
            self.always_writable,
            self.rivals
        );
        call!("choose_config", needs)
    }

    fn from_step(step: &Step) -> Option<Requirements<'_>> {
        let [
            Value::Int(failures),
            Value::Bool(fresh),
            Value::Bool(always_writable),
            rivals,
        ] = step.with.first()?.items()?
        else {
            return None;
        };
        Some(Requirements {
            failures: usize::try_from(*failures).ok()?,
            fresh: *fresh,
            always_writable: *always_writable,
            rivals: rivals.text()?,
        })
    }

    /// Returns the cheapest configuration that meets the requirements, or `None` if they contradict each other.
    fn cheapest_config(&self) -> Option<Config> {
        let conflict = RIVALS.iter().find(|(rivals, _)| *rivals == self.rivals)?.1;
        if self.always_writable && (self.fresh || conflict == "cas") {
            return None;
        }
        let majority = self.failures + 1;
        Some(Config {
            copies: 2 * self.failures + 1,
            read: if self.fresh { majority } else { 1 },
            write: majority,
            sloppy: self.always_writable,
            conflict,
        })
    }
}

impl From<Config> for Value {
    fn from(config: Config) -> Self {
        let Config {
            copies,
            read,
            write,
            sloppy,
            conflict,
        } = config;
        record!("Config", copies, read, write, sloppy, conflict)
    }
}

fn examples() -> Vec<Example> {
    let needs = |fresh, always_writable, rivals| Requirements {
        failures: 1,
        fresh,
        always_writable,
        rivals,
    };
    [
        (
            "A shopping cart never rejects or drops a write",
            needs(false, true, "both"),
        ),
        (
            "A price uses the latest write, and every read sees it",
            needs(true, false, "latest"),
        ),
        (
            "No store is both always writable and always fresh",
            needs(true, true, "both"),
        ),
    ]
    .map(|(name, needs)| Example {
        name,
        steps: vec![needs.to_step()],
        expected: needs.cheapest_config().into(),
    })
    .into()
}

fn is_valid_case(steps: &[Step]) -> bool {
    steps.iter().all(|step| {
        Requirements::from_step(step).is_some_and(|needs| {
            needs.failures <= FAILURES_MAX
                && RIVALS.iter().any(|(rivals, _)| *rivals == needs.rivals)
        })
    })
}

fn generate_requirements(rng: &mut Rng) -> Vec<Step> {
    let needs = Requirements {
        failures: rng.index(FAILURES_MAX + 1),
        fresh: rng.chance(0.5),
        always_writable: rng.chance(0.3),
        rivals: RIVALS[rng.index(RIVALS.len())].0,
    };
    vec![needs.to_step()]
}

// Property checks, which validate the results of the learner's code.

/// Returns the requirements and the learner's configuration, or `None` if the learner correctly reported that no
/// configuration exists.
fn parse_last_call(
    done: &[Done],
) -> std::result::Result<Option<(Requirements<'_>, Config)>, Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(None);
    };
    let Some(needs) = Requirements::from_step(step) else {
        return Ok(None);
    };
    match (needs.cheapest_config(), answer) {
        (None, Value::Nothing) => return Ok(None),
        (None, _) => {
            let other = match needs.fresh {
                true => "a read on another node cannot see it",
                false => "the replicas cannot agree on which write came first",
            };
            let why = format!(
                "These requirements contradict each other. If a write is accepted while no replica is reachable, \
                 {other}."
            );
            return Err(Wrong::answer(Value::Nothing, why));
        }
        (Some(_), Value::Nothing) => {
            return Err(Wrong::rule(
                "These requirements do not contradict each other, so you must return a `Config`.",
            ));
        }
        _ => {}
    }
    let config = parse_config(answer).ok_or_else(|| {
        Wrong::rule(
            "In a `Config`, `copies` must be from 1 to 5, and `read` and `write` must be from 1 to `copies`. \
             `sloppy` must be a boolean, and `conflict` must be \"siblings\", \"lww\" or \"cas\".",
        )
    })?;
    Ok(Some((needs, config)))
}

fn parse_config(answer: &Value) -> Option<Config> {
    let [copies, read, write, Value::Bool(sloppy), conflict] = answer.items()? else {
        return None;
    };
    let number = |value: &Value| usize::try_from(value.int()?).ok();
    let mut named = RIVALS.iter().map(|(_, conflict)| *conflict);
    let config = Config {
        copies: number(copies)?,
        read: number(read)?,
        write: number(write)?,
        sloppy: *sloppy,
        conflict: named.find(|name| Some(*name) == conflict.text())?,
    };
    let among = |number: usize, most: usize| (1..=most).contains(&number);
    let is_whole = among(config.copies, 2 * FAILURES_MAX + 1)
        && among(config.read, config.copies)
        && among(config.write, config.copies);
    is_whole.then_some(config)
}

fn check_no_excess_replicas(done: &[Done]) -> std::result::Result<(), Wrong> {
    let Some((needs, config)) = parse_last_call(done)? else {
        return Ok(());
    };
    let Some(least) = needs.cheapest_config() else {
        return Ok(());
    };
    let sizes = [
        ("copies", config.copies, least.copies),
        ("write", config.write, least.write),
        ("read", config.read, least.read),
    ];
    // Ignore values that are too small, because the simulated clusters catch those.
    let differs = sizes.into_iter().find(|(_, chosen, least)| chosen != least);
    let why = match differs {
        Some((name, chosen, least)) if chosen > least => {
            format!("`{name}` is {chosen}, but {least} is enough.")
        }
        None if config.sloppy && !least.sloppy => {
            "A sloppy quorum is not required, and it lets reads miss writes.".to_owned()
        }
        _ => return Ok(()),
    };
    Err(Wrong::rule(why))
}

fn check_on_cluster(done: &[Done]) -> std::result::Result<(), Wrong> {
    let Some((needs, config)) = parse_last_call(done)? else {
        return Ok(());
    };
    let trials = [
        find_durability_violation(&needs, config),
        find_availability_violation(&needs, config),
        find_stale_read(&needs, config),
        find_refused_write(&needs, config),
        find_conflict_violation(&needs, config),
    ];
    for trial in trials {
        let broken =
            trial.unwrap_or_else(|error| Some(format!("The cluster returned an error: {error}.")));
        if let Some(broken) = broken {
            return Err(Wrong::rule(format!(
                "Your configuration failed in a simulated cluster. {broken}"
            )));
        }
    }
    Ok(())
}

// Fault tests on simulated clusters. Each test returns a description of the violated requirement, if any.

fn start_cluster(config: Config) -> Result<Cluster> {
    let mut named = Conflict::NAMED.iter();
    let conflict = named.find(|(name, _)| *name == config.conflict);
    let quorum = match config.sloppy {
        true => Quorum::Sloppy,
        false => Quorum::Strict,
    };
    Cluster::simulated(ClusterConfig {
        nodes: NODES,
        replication: config.copies,
        read: Level::Count(config.read),
        write: Level::Count(config.write),
        conflict: conflict.map(|(_, conflict)| *conflict).unwrap_or_default(),
        quorum,
        readrepair: ReadRepair::Off,
        repair: Duration::ZERO,
        seed: 10,
        ..ClusterConfig::default()
    })
}

/// Creates a cluster with a strict quorum and unconditional puts, and returns it with the item's replicas.
fn start_strict_quorum_cluster(config: Config) -> Result<(Cluster, Vec<NodeId>)> {
    let cluster = start_cluster(Config {
        sloppy: false,
        conflict: "siblings",
        ..config
    })?;
    let owners = cluster.owners(ITEM);
    Ok((cluster, owners))
}

fn put_options_via(node: NodeId) -> PutOptions {
    PutOptions {
        via: Some(node),
        ..PutOptions::default()
    }
}

/// Writes the item to exactly W replicas.
fn put_to_write_quorum(cluster: &mut Cluster, owners: &[NodeId], config: Config) -> Result<()> {
    let to = owners[..config.write].to_vec();
    let options = PutOptions {
        to,
        ..put_options_via(owners[0])
    };
    cluster.put(ITEM, b"eggs", &options).map(|_| ())
}

fn find_durability_violation(needs: &Requirements<'_>, config: Config) -> Result<Option<String>> {
    let (mut cluster, owners) = start_strict_quorum_cluster(config)?;
    put_to_write_quorum(&mut cluster, &owners, config)?;
    let dead = needs.failures.min(config.write);
    let mut left = owners[dead..].iter();
    let lives = left.any(|node| {
        cluster
            .peek(*node, ITEM)
            .is_ok_and(|values| !values.is_empty())
    });
    Ok((!lives).then(|| {
        format!(
            "A write was acknowledged by {} of {} replicas. Then {dead} of them failed, and the write was lost.",
            config.write, config.copies
        )
    }))
}

fn find_availability_violation(needs: &Requirements<'_>, config: Config) -> Result<Option<String>> {
    let (mut cluster, owners) = start_strict_quorum_cluster(config)?;
    let (dead, left) = owners.split_at(needs.failures.min(config.copies));
    let describe_error = |what: &str, error: &str| {
        format!(
            "The item had {} replicas, and {} of them failed. The next {what} returned an error: {error}.",
            config.copies,
            dead.len()
        )
    };
    let Some(first) = left.first() else {
        return Ok(Some(describe_error("put", "no replicas are left")));
    };
    for node in dead {
        cluster.kill(*node)?;
    }
    if let Err(error) = cluster.put(ITEM, b"eggs", &put_options_via(*first)) {
        return Ok(Some(describe_error("put", error.code().name())));
    }
    let asked = GetOptions {
        via: Some(*first),
        ..GetOptions::default()
    };
    let got = cluster.get(ITEM, &asked);
    Ok(got
        .err()
        .map(|error| describe_error("get", error.code().name())))
}

fn find_stale_read(needs: &Requirements<'_>, config: Config) -> Result<Option<String>> {
    if !needs.fresh {
        return Ok(None);
    }
    let (mut cluster, owners) = start_strict_quorum_cluster(config)?;
    put_to_write_quorum(&mut cluster, &owners, config)?;
    let to = owners[config.copies - config.read..].to_vec();
    let asked = GetOptions {
        via: to.first().copied(),
        to,
        ..GetOptions::default()
    };
    let missed = cluster.get(ITEM, &asked)?.values.is_empty();
    Ok(missed.then(|| {
        format!(
            "A write was acknowledged by {} of {} replicas. A read contacted {} of the other replicas and missed \
             the write.",
            config.write, config.copies, config.read
        )
    }))
}

fn find_refused_write(needs: &Requirements<'_>, config: Config) -> Result<Option<String>> {
    if !needs.always_writable {
        return Ok(None);
    }
    let mut cluster = start_cluster(config)?;
    let owners = cluster.owners(ITEM);
    for node in &owners {
        cluster.kill(*node)?;
    }
    let refused = cluster.put(ITEM, b"eggs", &PutOptions::default()).err();
    Ok(refused.map(|error| {
        format!(
            "While no replica was reachable, a write returned an error: {}.",
            error.code().name()
        )
    }))
}

/// Checks the outcome when two independent clients write the item concurrently.
fn find_conflict_violation(needs: &Requirements<'_>, config: Config) -> Result<Option<String>> {
    let mut cluster = start_cluster(config)?;
    let owners = cluster.owners(ITEM);
    let mut asked = Vec::new();
    for (name, node) in [("anna", owners.first()), ("bert", owners.last())] {
        let options = node.map_or_else(PutOptions::default, |node| put_options_via(*node));
        asked.push(match config.conflict {
            "cas" => {
                let edit = Edit::Put(name.into());
                cluster.start_cas(ITEM, &[Condition::Absent], edit, &options)?
            }
            _ => cluster.start_put(ITEM, name.as_bytes(), &options)?,
        });
    }
    let mut taken = 0;
    for ticket in asked {
        match cluster.wait(ticket) {
            Ok(_) => taken += 1,
            Err(Error::Conflict { .. }) => {}
            Err(error) => return Err(error),
        }
    }
    cluster.settle()?;
    let all = GetOptions {
        read: Some(Level::All),
        ..GetOptions::default()
    };
    let kept = match config.conflict {
        "cas" => 1,
        _ => cluster.get(ITEM, &all)?.values.len(),
    };
    let broken = match needs.rivals {
        "first" if taken != 1 => "both writes were accepted",
        "both" | "latest" if taken != 2 => "one of the writes was rejected",
        "both" if kept != 2 => "one of the writes was lost",
        "latest" if kept != 1 => "a read returned both values",
        _ => return Ok(None),
    };
    Ok(Some(format!(
        "Two clients wrote concurrently, and {broken}."
    )))
}
