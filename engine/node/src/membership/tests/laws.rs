//! Tests for member state merging, the logarithm functions and random peer selection.

use proptest::prelude::*;

use crate::NodeId;
use crate::base::rng::Rng;
use crate::membership::logarithm::{ceil_log2, ln};
use crate::membership::roster::Roster;
use crate::membership::*;

fn states() -> impl Strategy<Value = MemberState> {
    let number = || prop_oneof![4 => 0..4_u32, 1 => u32::MAX - 1..=u32::MAX];
    let liveness = prop_oneof![
        Just(Liveness::Alive),
        Just(Liveness::Suspect),
        Just(Liveness::Dead)
    ];
    (number(), number(), liveness).prop_map(|(generation, refuted, liveness)| MemberState {
        incarnation: Incarnation {
            life: generation,
            refuted,
        },
        liveness,
    })
}

proptest! {
    #![proptest_config(crate::seeded::cases(2_000))]

    #[test]
    fn a_merge_is_commutative_associative_and_idempotent(a in states(), b in states(), c in states()) {
        prop_assert_eq!(merge_member(a, b), merge_member(b, a));
        prop_assert_eq!(merge_member(merge_member(a, b), c), merge_member(a, merge_member(b, c)));
        prop_assert_eq!(merge_member(a, a), a);
    }

    #[test]
    fn a_merge_prefers_the_higher_incarnation_then_the_more_severe_state(a in states(), b in states()) {
        let merged = merge_member(a, b);
        prop_assert!(merged == a || merged == b);
        prop_assert_eq!(merged.incarnation, a.incarnation.max(b.incarnation));
        if a.incarnation == b.incarnation {
            prop_assert_eq!(merged.liveness, a.liveness.max(b.liveness));
        }
    }

    #[test]
    fn alive_at_a_higher_incarnation_overrides_a_rumor(rumour in states()) {
        prop_assume!(rumour.incarnation != Incarnation::LAST);
        let refuted = MemberState::alive(rumour.incarnation.successor());
        prop_assert_eq!(merge_member(rumour, refuted), refuted);
    }

    #[test]
    fn a_restart_overrides_every_rumor_about_an_earlier_generation(rumour in states(), generation in 1..u32::MAX) {
        prop_assume!(rumour.incarnation.life < generation);
        let restarted = MemberState::alive(Incarnation::starting(generation));
        prop_assert_eq!(merge_member(rumour, restarted), restarted);
    }
}

#[test]
fn liveness_is_ordered_alive_then_suspect_then_dead() {
    assert!(Liveness::Alive < Liveness::Suspect && Liveness::Suspect < Liveness::Dead);
    let names = [Liveness::Alive, Liveness::Suspect, Liveness::Dead].map(Liveness::name);
    assert_eq!(names, ["alive", "suspect", "dead"]);
}

#[test]
fn logarithm_helpers_match_reference_values() {
    let mut worst = 0.0_f64;
    for number in 1..=100_000_u32 {
        let right = f64::from(number).ln();
        worst = worst.max((ln(number) - right).abs() / right.max(1.0));
    }
    assert!(worst <= 4e-15, "{worst}");
    assert_eq!([1, 2, 3, 4, 5, 129].map(ceil_log2), [0, 1, 2, 2, 3, 8]);
}

#[test]
fn sampling_picks_eligible_peers_uniformly_without_replacement() {
    let members: Vec<NodeId> = (1..=11).map(NodeId).collect();
    let mut roster = Roster::new(NodeId(6), &members);
    let mut rng = Rng::from_seed(1);
    let mut times = [0_u32; 11];
    let mut drawn = Vec::new();
    for _ in 0..9_000 {
        roster.sample_peers(&mut rng, 3, |place| place != 0, &mut drawn);
        assert_eq!(drawn.len(), 3);
        for place in &drawn {
            times[*place] += 1;
        }
    }
    assert_eq!((times[0], times[5]), (0, 0), "one does not fit, one is me");
    let others = times.iter().filter(|count| **count > 0);
    assert!(
        others.clone().count() == 9 && others.clone().all(|count| (2_800..3_200).contains(count)),
        "{times:?}"
    );
    roster.sample_peers(&mut rng, 3, |place| place == 2, &mut drawn);
    assert_eq!(drawn, [2], "no more than there are");
    assert_eq!(
        roster.random_peer_where(&mut rng, |place| place == 7),
        Some(7)
    );
    assert_eq!(roster.random_peer_where(&mut rng, |_| false), None);
}
