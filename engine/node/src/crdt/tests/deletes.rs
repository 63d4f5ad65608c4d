//! Tests that a CRDT delete removes the writes it has observed and keeps concurrent ones.

use super::*;
use crate::causal::Context;
use crate::seeded::cases;

fn context(state: &State, dots: &[(u32, u64)]) -> Context {
    let mut context = Context {
        counted: state.encode().into(),
        ..Context::default()
    };
    for &(node, upto) in dots {
        for counter in 1..=upto {
            let actor = actor(node);
            context.seen.see(Dot { actor, counter });
        }
    }
    context
}

proptest! {
    #![proptest_config(cases(500))]

    #[test]
    fn a_delete_removes_observed_updates_from_every_merged_state(
        (kind, steps) in history(), at in 0..REPLICAS
    ) {
        let world = World::play(kind, &steps, |_| {});
        let replica = &world.replicas[at];
        let mut deleted = replica.state.clone();
        deleted.clear();
        prop_assert!(deleted.is_clear());
        let tokens: BTreeSet<_> = replica.heard.iter().filter_map(|number| world.done[*number].origin.token).collect();
        for (state, heard) in &world.states {
            let met = merged(&deleted, state);
            prop_assert_eq!(&State::decode(kind, &met.encode())?, &met);
            prop_assert_eq!(&merged(state, &deleted), &met);
            let unseen = |number: &&usize| !replica.heard.contains(number);
            let mut left: BTreeSet<usize> = heard.iter().filter(unseen).copied().collect();
            if left.is_empty() {
                prop_assert!(met.is_clear());
            }
            if kind.is_counter() {
                // A retry of a deleted increment counts as deleted too.
                left.retain(|number| world.done[*number].origin.token.is_none_or(|token| !tokens.contains(&token)));
            }
            if kind.is_counter() || kind == Kind::OrSet {
                prop_assert_eq!(met.values(), world.model(&left));
            }
        }
    }
}

#[test]
fn merging_a_counter_that_missed_a_delete_keeps_only_unobserved_increments() {
    let add = |state: &mut State, by, origin| state.apply(&Change::Add(by), &origin).unwrap();
    let mut counter = State::empty(Kind::PnCounter);
    add(&mut counter, 5, origin(1, 1, 1));
    add(&mut counter, 2, origin(2, 1, 1));
    let mut missed = counter.clone();
    add(&mut missed, 1, origin(2, 2, 2));
    let mut again = counter.clone();
    counter.clear();
    again.clear();
    assert!(counter.is_clear() && merged(&counter, &again).is_clear());
    add(&mut counter, 10, origin(1, 2, 2));
    assert_eq!(merged(&counter, &missed).values(), ["11"]);
    add(&mut missed, 3, origin(2, 3, 3));
    assert_eq!(merged(&counter, &missed).values(), ["14"]);
    assert_eq!(merged(&merged(&counter, &missed), &again).values(), ["14"]);
}

#[test]
fn a_delete_with_a_context_removes_observed_updates_and_keeps_later_ones() {
    for (kind, first, later, left) in [
        (Kind::PnCounter, Change::Add(5), Change::Add(1), "1"),
        (Kind::OrSet, insert("x"), insert("y"), "y"),
        (Kind::Map, set("f", "v"), set("g", "w"), "g=w"),
        (
            Kind::Register,
            Change::Assign(text("v")),
            Change::Assign(text("w")),
            "w",
        ),
    ] {
        let mut state = State::empty(kind);
        state.apply(&first, &origin(1, 1, 1)).unwrap();
        let context = context(&state, &[(1, 1)]);
        state.apply(&later, &origin(1, 2, 2)).unwrap();
        state.clear_seen(&context).unwrap();
        assert_eq!(state.values(), [left]);
        // If the delete arrives before the first write, that write must still be removed when it arrives.
        let mut behind = State::empty(kind);
        behind.clear_seen(&context).unwrap();
        let mut first_alone = State::empty(kind);
        first_alone.apply(&first, &origin(1, 1, 1)).unwrap();
        assert!(merged(&behind, &first_alone).is_clear(), "{kind}");
        assert_eq!(merged(&behind, &state).values(), [left]);
    }
}

#[test]
fn a_remove_can_cover_an_insert_that_has_not_arrived_yet() {
    let mut state = State::empty(Kind::OrSet);
    state.apply(&insert("x"), &origin(1, 1, 1)).unwrap();
    state.apply(&insert("y"), &origin(1, 2, 1)).unwrap();
    let seen = context(&state, &[(1, 2)]);
    let mut behind = State::empty(Kind::OrSet);
    behind.apply(&insert("x"), &origin(2, 1, 1)).unwrap();
    behind
        .remove_seen(&remove("x"), &seen, &origin(2, 2, 2))
        .unwrap();
    assert_eq!(behind.values(), ["x"], "its own is another insert");
    assert_eq!(
        State::decode(Kind::OrSet, &behind.encode()).as_ref(),
        Ok(&behind)
    );
    let met = merged(&behind, &state);
    assert_eq!(
        (merged(&state, &behind), met.values()),
        (met.clone(), vec![text("x"), text("y")])
    );
    behind.apply(&remove("x"), &origin(2, 3, 3)).unwrap();
    let met = merged(&behind, &state);
    assert_eq!(met.values(), ["y"]);
    assert_eq!(met.encode().len(), merged(&met, &state).encode().len());
}
