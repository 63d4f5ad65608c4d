//! Every cluster setting and replaceable part takes effect or is rejected, in every mode.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use kvorum::blocking::{ClusterConfig, SETTING_SPECS};
use kvorum::node::ReplicationMode;
use kvorum::parts::{ObjectParts, PARTS, PartObject, PartValue, Raised};
use kvorum::script::{RunOptions, Session, set_cluster};

/// A run with conflicts, deletes, flushes and failures, which gives every mechanism some work.
const WORKLOAD: &str = "put k 1; put k 2; get k; put j 1; delete j; load 100 keys=40 size=2000; a: owner k; isolate a; \
    put k 3 via a; run 300ms; put k 4 via a; run 2s; load 100 keys=40 size=2000 rate=500; put k 5 via other(a); heal; get k via a; run 3s; \
    kill n2; load 60 rate=500; kill n3; load 10; restart n2 n3; run 3s; get k";

/// A run on two nodes that repairs more data than the rate limit's initial burst.
const REFILL: &str = "load 20 mix=0 size=512KiB; wipe n2; restart n2; run 5s";

/// Returns the other settings that the workload needs to show a setting's effect, and a value if the example's is too
/// mild.
fn conditions(name: &str) -> (&'static str, Option<&'static str>) {
    match name {
        "evenzones" => ("nodes=9 zones=2 replication=4", None),
        "sloppyreads" => ("sloppy=on", None),
        "hintfrom" => ("hintwindow=100ms", None),
        "failfast" => ("gossip=20ms", None),
        "ttl" | "hintwindow" => ("", Some("100ms")),
        "hintrate" | "backlog" | "splitrate" => ("", Some("2")),
        "repairrate" => ("nodes=2 hints=off", Some("2")),
        "purge" => ("grace=1s purgeevery=1s", None),
        "purgeevery" => ("grace=1s", Some("1s")),
        "grace" => ("purgeevery=1s", Some("1s")),
        "memtable" | "splitsize" => ("", Some("4KiB")),
        "rate" => ("burst=1", Some("1")),
        "burst" => ("rate=1", Some("1")),
        "regiondelay" => ("regions=2", None),
        "failover" => ("nodes=3 regions=3", Some("1ms")),
        "minreplicas" => ("", Some("2")),
        _ => ("", None),
    }
}

fn trace_hash(cluster: &str) -> String {
    let mut session = Session::new(&RunOptions::default());
    let workload = match cluster.contains("nodes=2") {
        true => REFILL,
        false => WORKLOAD,
    };
    for line in [cluster].into_iter().chain(workload.split("; ")) {
        session.execute("", 1, line).unwrap();
    }
    session.cluster().unwrap().trace_hash()
}

#[test]
fn every_setting_changes_the_run_or_is_rejected() {
    let mut ignored = Vec::new();
    for &(_, mode) in ReplicationMode::NAMED {
        let cluster = format!("cluster mode={mode}");
        let default = trace_hash(&cluster);
        for spec in SETTING_SPECS
            .iter()
            .filter(|spec| !["mode", "like"].contains(&spec.setting.name))
        {
            let name = spec.setting.name;
            let (others, value) = conditions(name);
            let value = value.unwrap_or(spec.example);
            let mut config = ClusterConfig::default();
            config.leaders.mode = mode;
            set_cluster(&mut config, name, value).unwrap();
            if let Err(error) = config.check() {
                assert!(
                    error
                        .to_string()
                        .contains(&format!("{name}= applies only to")),
                    "{error}"
                );
                continue;
            }
            let without = match others {
                "" => default.clone(),
                _ => trace_hash(&format!("{cluster} {others}")),
            };
            if trace_hash(&format!("{cluster} {others} {name}={value}")) == without {
                ignored.push(format!("{mode}: {name}={value}"));
            }
        }
    }
    assert!(ignored.is_empty(), "{ignored:#?}");
}

/// A part that records whether the cluster has called one of its methods.
#[derive(Clone, Debug, Default)]
struct Spy(Arc<AtomicBool>);

impl PartObject for Spy {
    fn has(&self, _: &str) -> bool {
        true
    }

    fn call(&self, _: &'static str, _: &[PartValue]) -> Result<PartValue, Raised> {
        self.0.store(true, Ordering::Relaxed);
        Ok(PartValue::List(Vec::new()))
    }

    fn make(&self, _: &[PartValue]) -> Result<Arc<dyn PartObject>, Raised> {
        Ok(Arc::new(self.clone()))
    }
}

/// Runs a script with `spy` as each of the named parts, and yields each line's error message.
fn messages(spy: &Spy, names: &[&str], script: &str) -> impl Iterator<Item = String> {
    let mut options = RunOptions::default();
    let mut parts = ObjectParts::new(options.stop.clone());
    for name in names {
        parts = parts.with(name, Arc::new(spy.clone())).unwrap();
    }
    options.parts = Some(Arc::new(parts));
    let mut session = Session::new(&options);
    script.split("; ").map(move |line| {
        let step = session.execute("", 1, line).unwrap().unwrap();
        step.detail.unwrap_or_default()
    })
}

#[test]
fn every_part_is_called_or_rejected() {
    for &(_, mode) in ReplicationMode::NAMED {
        for part in PARTS {
            let (spy, names) = (Spy::default(), [part.name]);
            let script = format!(
                "cluster mode={mode} memtable=16KiB; {WORKLOAD}; wipe n1; restart n1; run 5s"
            );
            let is_rejected = |message: &str| message.contains("applies only to mode=leaderless");
            let is_handled = messages(&spy, &names, &script)
                .any(|message| is_rejected(&message) || spy.0.load(Ordering::Relaxed));
            assert!(is_handled, "{mode} ignores {}", part.name);
        }
    }
}

#[test]
fn a_part_rejects_what_it_would_override() {
    for (names, script, expected) in [
        (
            &["node"][..],
            "cluster write=all",
            "write=all doesn't apply",
        ),
        (
            &["node"],
            "cluster repair=off; put k v ttl=1s",
            "ttl= doesn't apply",
        ),
        (
            &["node"],
            "cluster nodes=1; get k read=all",
            "read= doesn't apply",
        ),
        (&["node", "resolver"], "cluster", "resolver doesn't apply"),
        (
            &["conflict"],
            "cluster conflict=lww",
            "needs conflict=merge",
        ),
    ] {
        let message = messages(&Spy::default(), names, script).find(|it| !it.is_empty());
        assert!(message.unwrap().contains(expected), "{script}");
    }
}
