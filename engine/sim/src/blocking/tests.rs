//! Tests of cluster behavior that the scenario language can't express: limits, the data on each node and trace
//! contents. The scenario tests are in `tests/promises`.

mod deadlines;
mod levels;
mod limits;
mod ranges;
mod registers;
mod topology;

use core::time::Duration;

use bytes::Bytes;

use super::*;
use crate::node::{Hints, Level, ReadRepair};
use crate::sim::DetectorKind;
use crate::trace::EventKind;
use crate::{Code, Error, NodeId};

fn cluster(change: impl FnOnce(&mut ClusterConfig)) -> Cluster {
    let mut config = ClusterConfig {
        seed: 7,
        ..ClusterConfig::default()
    };
    change(&mut config);
    Cluster::simulated(config).unwrap()
}

fn via(node: NodeId) -> PutOptions {
    PutOptions {
        via: Some(node),
        ..PutOptions::default()
    }
}

fn read_via(node: NodeId) -> GetOptions {
    via(node).to_read_options()
}

fn in_table(name: &str) -> PutOptions {
    PutOptions {
        table: Some(name.to_owned()),
        ..PutOptions::default()
    }
}

fn knowing(context: Context) -> PutOptions {
    PutOptions {
        context: Some(context),
        ..PutOptions::default()
    }
}

/// Returns the options for a read at consistency level ALL.
fn all() -> GetOptions {
    GetOptions {
        read: Some(Level::All),
        ..GetOptions::default()
    }
}

fn values(values: &[&str]) -> Vec<Bytes> {
    let values = values.iter();
    values
        .map(|value| Bytes::from((*value).to_owned()))
        .collect()
}

fn read(cluster: &mut Cluster, key: &[u8], options: &GetOptions) -> Vec<Bytes> {
    cluster.get(key, options).unwrap().values
}

/// Asserts that `result` is an error with this code and a message that contains `said`.
fn refuses<T: core::fmt::Debug>(result: Result<T, Error>, code: Code, said: &str) {
    let error = result.unwrap_err();
    assert_eq!(error.code(), code, "{error}");
    assert!(error.to_string().contains(said), "{error}");
}

#[test]
fn waiting_twice_for_a_request_is_an_error() {
    let (mut cluster, usual) = (cluster(|_| {}), PutOptions::default());
    let ticket = cluster.start_put(b"cart", b"milk", &usual).unwrap();
    cluster.settle().unwrap();
    assert!(cluster.wait(ticket).is_ok());
    refuses(cluster.wait(ticket), Code::InvalidArgument, "already");
}

#[test]
fn a_write_is_acknowledged_only_after_w_replicas_have_stored_it() {
    for write in 1..=3 {
        let mut cluster = cluster(|config| config.write = Level::Count(write));
        for number in 0..20 {
            let key = format!("k{number}");
            let put = PutOptions::default();
            cluster.put(key.as_bytes(), b"v", &put).unwrap();
        }
        let mut stored = 0;
        for event in cluster.trace().events() {
            match &event.what {
                EventKind::Call { .. } => stored = 0,
                EventKind::Stored { text, .. } if text == "write" || text == "copy" => stored += 1,
                EventKind::Answer { .. } => {
                    assert!(stored >= write, "{stored} copies at W={write}")
                }
                _ => {}
            }
        }
    }
}
