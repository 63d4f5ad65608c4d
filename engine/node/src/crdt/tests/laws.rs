//! Property tests for the semilattice laws, and comparisons of CRDT states with the reference model.

use super::*;
use crate::base::rng::Rng;
use crate::seeded::cases;

proptest! {
    #![proptest_config(cases(1_500))]

    #[test]
    fn merge_is_commutative_associative_and_idempotent(
        (kind, steps) in history_with_deletes(), picks in prop::array::uniform3(any::<prop::sample::Index>())
    ) {
        let world = World::play(kind, &steps, |_| {});
        let [a, b, c] = picks.map(|pick| &world.states[pick.index(world.states.len())].0);
        prop_assert_eq!(&merged(a, b), &merged(b, a));
        prop_assert_eq!(merged(&merged(a, b), c), merged(a, &merged(b, c)));
        prop_assert_eq!(&merged(a, a), a);
        prop_assert_eq!(&merged(&merged(a, b), b), &merged(a, b));
        prop_assert_eq!(&merged(a, &State::empty(kind)), a);
    }

    #[test]
    fn states_converge_under_any_merge_order_and_grouping(
        (kind, steps) in history_with_deletes(), seed in any::<u64>()
    ) {
        let world = World::play(kind, &steps, |_| {});
        let bytes: Vec<Vec<u8>> = world.states.iter().map(|(state, _)| state.encode()).collect();
        let in_order = join(kind, bytes.iter()).unwrap();
        // Merge random pairs of states until only one state is left.
        let mut rng = Rng::from_seed(seed);
        let mut heap: Vec<State> = world.states.iter().map(|(state, _)| state.clone()).collect();
        while heap.len() > 1 {
            let a = heap.swap_remove(rng.index(heap.len()));
            let b = rng.index(heap.len());
            heap[b] = merged(&heap[b], &a);
        }
        prop_assert_eq!(heap[0].encode(), in_order.encode());
    }

    #[test]
    fn a_replica_reflects_exactly_the_updates_it_has_received((kind, steps) in history()) {
        let mut world = World::play(kind, &steps, |world| {
            for replica in &world.replicas {
                assert_eq!(replica.state.values(), world.model(&replica.heard));
            }
        });
        world.sync();
        for replica in &world.replicas {
            assert_eq!(replica.state, world.replicas[0].state);
            assert_eq!(replica.heard.len(), world.done.len());
            assert_eq!(replica.state.values(), world.model(&replica.heard));
        }
    }

    #[test]
    fn merging_an_earlier_state_into_a_later_one_changes_nothing((kind, steps) in history()) {
        // A new state supersedes the states it was derived from, so merging any of them into it must change nothing.
        let world = World::play(kind, &steps, |_| {});
        for replica in &world.replicas {
            for (state, heard) in &world.states {
                if heard.is_subset(&replica.heard) {
                    prop_assert_eq!(&merged(&replica.state, state), &replica.state);
                }
            }
        }
    }
}

#[test]
fn states_of_different_crdt_types_do_not_merge() {
    let mut counter = State::empty(Kind::PnCounter);
    let error = counter.merge(&State::empty(Kind::OrSet)).unwrap_err();
    assert_eq!(error.code(), crate::Code::Corruption);
    let set = State::empty(Kind::OrSet).encode();
    let error = join(Kind::PnCounter, [set].iter()).unwrap_err();
    assert_eq!(error.code(), crate::Code::Corruption);
}

#[test]
fn an_unsupported_operation_is_rejected_with_a_list_of_supported_ones() {
    let mut state = State::empty(Kind::OrSet);
    let error = state.apply(&Change::Add(1), &origin(1, 1, 1)).unwrap_err();
    assert_eq!(
        error.to_string(),
        "invalid argument: kind orset supports insert and remove, not add"
    );
    assert_eq!(state, State::empty(Kind::OrSet));
}

#[test]
fn a_crdt_type_parses_from_its_name() {
    for kind in Kind::ALL {
        assert_eq!(kind.name().parse(), Ok(kind));
    }
    let error = "set".parse::<Kind>().unwrap_err().to_string();
    assert!(error.contains("gcounter, counter, orset"), "{error}");
}
