//! Tests with repair messages that no correct peer would send. The node must reject or answer them without panicking or
//! looping forever.

use bytes::Bytes;
use proptest::prelude::*;

use super::TestCluster;
use crate::NodeId;
use crate::base::limits::REPAIR_KEYS_MAX;
use crate::messages::{Exchange, Message, RepairMessage, StreamNext};
use crate::node::Input;
use crate::protocols::leaderless::repair::stream::page_checksum;
use crate::replica::tests::fixture::{cell, key, keyspace, write};
use crate::replica::{FANOUT, KeyDigest, LeafSet, Leaves, OwnerGroup, Page, StreamWhy};
use crate::seeded::cases;
use crate::vfs::MemoryDisk;

fn group() -> impl Strategy<Value = OwnerGroup> {
    let node = (1_u32..7).prop_map(NodeId);
    prop::collection::vec(node, 0..4).prop_map(OwnerGroup::new)
}

fn some_key() -> impl Strategy<Value = Bytes> {
    prop_oneof![
        (0_u64..50).prop_map(key),
        prop::collection::vec(any::<u8>(), 0..4).prop_map(Bytes::from),
    ]
}

fn leaves() -> impl Strategy<Value = Leaves> {
    let set = prop::collection::vec(any::<u16>(), 0..6).prop_map(|leaves| {
        let mut set = LeafSet::default();
        leaves.into_iter().for_each(|leaf| set.insert(leaf));
        set
    });
    prop::collection::vec((group(), set), 0..4).prop_map(Leaves::from)
}

fn message() -> impl Strategy<Value = RepairMessage> {
    let exchange = || prop_oneof![Just(Exchange(1 << 32)), any::<u64>().prop_map(Exchange)];
    let digests = prop::collection::vec((some_key(), any::<u64>(), any::<usize>()), 0..5).prop_map(
        |mut keys| {
            keys.sort();
            let each = keys.into_iter();
            each.map(|(key, digest, bytes)| KeyDigest { key, digest, bytes })
                .collect()
        },
    );
    let maybe_key = || prop::option::of(some_key());
    let maybe_group = || prop::option::of(group());
    let life = || prop_oneof![3 => 1_u32..3, 1 => any::<u32>()];
    prop_oneof![
        (
            exchange(),
            maybe_group(),
            maybe_group(),
            prop::collection::vec((group(), any::<u64>()), 0..5)
        )
            .prop_map(|(exchange, after, upto, roots)| RepairMessage::Roots {
                exchange,
                after,
                upto,
                roots
            }),
        (exchange(), maybe_group())
            .prop_map(|(exchange, upto)| RepairMessage::Agreed { exchange, upto }),
        (
            exchange(),
            maybe_group(),
            prop::collection::vec(group(), 0..5)
        )
            .prop_map(|(exchange, upto, groups)| {
                let branches = groups
                    .into_iter()
                    .map(|group| (group, [9; FANOUT]))
                    .collect();
                RepairMessage::Branches {
                    exchange,
                    upto,
                    branches,
                }
            }),
        (
            exchange(),
            maybe_key(),
            prop::collection::vec((group(), any::<u8>()), 0..5)
        )
            .prop_map(|(exchange, after, rows)| {
                let leaves = rows
                    .into_iter()
                    .map(|(group, branch)| (group, branch, [9; FANOUT]))
                    .collect();
                RepairMessage::Leaves {
                    exchange,
                    after,
                    leaves,
                }
            }),
        (exchange(), leaves(), maybe_key(), maybe_key(), digests).prop_map(
            |(exchange, leaves, after, upto, keys)| RepairMessage::Keys {
                exchange,
                leaves,
                after,
                upto,
                keys
            }
        ),
        (exchange(), leaves(), some_key()).prop_map(|(exchange, leaves, after)| {
            RepairMessage::More {
                exchange,
                leaves,
                after,
            }
        }),
        prop::collection::vec(some_key(), 0..5).prop_map(RepairMessage::Want),
        prop::collection::vec(some_key(), 0..5).prop_map(|keys| {
            RepairMessage::Cells(
                keys.into_iter()
                    .map(|key| (key, cell(6, Some(b"forged"))))
                    .collect(),
            )
        }),
        (life(), maybe_key(), any::<usize>()).prop_map(|(life, after, bytes_max)| {
            RepairMessage::StreamAsk {
                life,
                why: StreamWhy::Lost,
                after,
                bytes_max,
            }
        }),
        (life(), maybe_key(), some_key(), maybe_key(), any::<bool>()).prop_map(
            |(life, after, key, next, settled)| {
                let page = Page {
                    cells: vec![(key, cell(6, Some(b"forged")))],
                    registers: Vec::new(),
                    floor: crate::node::paxos::LowWaterMark::default(),
                };
                RepairMessage::StreamPage {
                    life,
                    after,
                    sum: page_checksum(&page),
                    page,
                    next: next.map_or(StreamNext::End, |key| StreamNext::Behind(Some(key))),
                    settled,
                }
            }
        ),
    ]
}

fn epoch() -> impl Strategy<Value = u64> {
    prop_oneof![3 => Just(0_u64), 1 => 0_u64..1_000, 1 => any::<u64>()]
}

proptest! {
    #![proptest_config(cases(200))]

    #[test]
    fn forged_messages_cannot_write_keys_that_the_node_does_not_replicate(
        messages in prop::collection::vec((message(), epoch(), 1_u32..7), 1..40),
        life in 1_u32..3,
    ) {
        let mut cluster = TestCluster::new(1, 5, 0);
        // A blank disk in the second incarnation means that the node lost its disk and is rebuilding.
        cluster.boot(1, MemoryDisk::new(), life);
        prop_assert_eq!(cluster.side(1).node.is_rebuilding(), life > 1);
        for number in 0..50 {
            write(&mut cluster.side(1).replica, &key(number), 1, Some(b"milk"));
        }
        for (message, epoch, from) in messages {
            cluster.repair(1, |repair, cx| repair.start_with_peer(cx, NodeId(from)));
            cluster.settle();
            let input = Input::Peer(NodeId(from), 1, Message::Repair(epoch, message));
            cluster.with(NodeId(1), |node, now, out| node.handle(now, input, out));
            cluster.settle();
        }
        let keys = keyspace(5);
        for (stored, cell) in cluster.side(1).replica.cells().unwrap() {
            let owned = keys.owners(&stored).contains(&NodeId(1));
            let ours = (0..50).any(|number| key(number) == stored);
            prop_assert!(owned || ours, "{stored:?} belongs elsewhere");
            prop_assert!(owned || cell.values_ignoring_expiry() == ["milk"], "{stored:?} was forged");
        }
    }
}

#[test]
fn a_message_with_too_many_keys_or_the_wrong_replica_group_is_rejected() {
    let mut cluster = TestCluster::new(1, 3, 0);
    let keys = (0..=REPAIR_KEYS_MAX as u64).map(key).collect();
    let want = Input::Peer(NodeId(2), 1, Message::Repair(0, RepairMessage::Want(keys)));
    cluster.with(NodeId(1), |node, now, out| node.handle(now, want, out));
    cluster.settle();
    assert_eq!(
        cluster.side(1).events,
        ["rejected a 'want' message from n2"]
    );
    let outsider = RepairMessage::Roots {
        exchange: Exchange(0),
        after: None,
        upto: None,
        roots: vec![(OwnerGroup::new(vec![NodeId(1), NodeId(3)]), 1)],
    };
    let outsider = Input::Peer(NodeId(2), 1, Message::Repair(0, outsider));
    cluster.with(NodeId(1), |node, now, out| node.handle(now, outsider, out));
    cluster.settle();
    assert_eq!(cluster.side(1).events.len(), 2);
    assert!(cluster.sent.is_empty());
}
