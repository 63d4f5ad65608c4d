use super::*;
use crate::Zone;
use crate::ring::Ring;

fn member(node: u32) -> Member {
    Member {
        node: NodeId(node),
        zone: Zone(1),
        weight: 1,
    }
}

fn founding() -> Topology {
    let members: Vec<Member> = (1..=3).map(member).collect();
    Topology::founding(&members)
}

#[test]
fn a_topology_round_trips_and_truncation_is_detected() {
    let mut moving = founding()
        .with_change(&TopologyChange::Replace(NodeId(2), NodeId(7)), 3)
        .unwrap();
    moving = moving.rejoined(NodeId(1), 4);
    moving.copies.insert(3, 2);
    let bytes = moving.encode();
    assert_eq!(Topology::decode(&bytes).unwrap(), moving);
    for cut in 0..bytes.len() {
        assert!(Topology::decode(&bytes[..cut]).is_err(), "cut at {cut}");
    }
}

#[test]
fn only_one_topology_change_is_pending_until_it_is_committed_or_canceled() {
    let moving = founding()
        .with_change(&TopologyChange::Join(member(4)), 3)
        .unwrap();
    assert_eq!((moving.epoch, moving.members.len()), (2, 3));
    let second = moving
        .with_change(&TopologyChange::Leave(NodeId(1)), 3)
        .unwrap_err();
    assert!(second.to_string().contains("epoch 2"), "{second}");
    let ended = moving.committed(false).unwrap();
    assert_eq!(
        (ended.epoch, ended.members.len(), ended.coming.clone()),
        (3, 4, None)
    );
    let cancelled = moving.with_change(&TopologyChange::Cancel, 3).unwrap();
    assert_eq!(
        (
            cancelled.epoch,
            cancelled.members.len(),
            cancelled.coming.clone()
        ),
        (3, 3, None)
    );
    assert!(cancelled.with_change(&TopologyChange::Cancel, 3).is_err());
}

#[test]
fn invalid_topology_changes_are_rejected() {
    let refused = |change: &TopologyChange| founding().with_change(change, 3).unwrap_err().code();
    for change in [
        TopologyChange::Join(member(2)),
        TopologyChange::Leave(NodeId(9)),
        TopologyChange::Leave(NodeId(3)),
        TopologyChange::Replace(NodeId(1), NodeId(2)),
        TopologyChange::Change(member(1)),
        TopologyChange::Copies(0, 4),
        TopologyChange::Copies(0, 0),
    ] {
        assert_eq!(refused(&change), crate::Code::InvalidArgument, "{change:?}");
    }
}

#[test]
fn a_ring_updated_to_new_members_matches_one_built_from_scratch() {
    let members: Vec<Member> = (1..=5).map(member).collect();
    let ring = Ring::new(members.clone(), 8, 7).unwrap();
    let mut wanted = members;
    wanted.remove(1);
    wanted.push(member(9));
    wanted[0].weight = 3;
    let placed = derive_placement(&ring, &wanted).unwrap().unwrap();
    let made = Ring::new(wanted, 8, 7).unwrap();
    for key in 0..100_u32 {
        let key = key.to_le_bytes();
        assert_eq!(placed.owners(&key, 3), made.owners(&key, 3));
    }
}
