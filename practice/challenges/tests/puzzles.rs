//! Plays the "Show me" puzzles.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

#[path = "../../../tests/runner/sample.rs"]
mod sample;

use kvorum::base::rng::Rng;
use kvorum_allocator as _;
use kvorum_challenges::{Puzzle, PuzzleRequest, PuzzleStatus, PuzzleView, puzzles};
use kvorum_quiz::path::{
    PathProgress, UnitStatus, find_puzzle, find_question, mark_unit_read, units,
};
use kvorum_quiz::{Attempt, AttemptKind, Bank, MemoryStudyStore, StudyStore as _};

use crate::sample::OneIn as _;

const DAY_MS: i64 = 86_400_000;
const NOW_MS: i64 = 20_000 * DAY_MS + DAY_MS / 2;

/// Returns ten seeds with `EXHAUSTIVE=1`, and otherwise a sample of them.
fn seeds() -> impl Iterator<Item = u64> {
    (1..=10).one_in(std::env::var_os("EXHAUSTIVE").map_or(5, |_| 1))
}

fn request(id: &str, moves: &str) -> PuzzleRequest {
    let moves = moves.split(", ").filter(|it| !it.is_empty());
    PuzzleRequest {
        id: id.to_owned(),
        moves: moves.map(str::to_owned).collect(),
        ..PuzzleRequest::default()
    }
}

fn play(id: &str, moves: &str) -> PuzzleView {
    request(id, moves).play().unwrap()
}

fn point(id: &str, nodes: &str) -> PuzzleRequest {
    PuzzleRequest {
        picked: Some(nodes.split_whitespace().map(str::to_owned).collect()),
        ..request(id, "")
    }
}

#[test]
fn a_hint_outlasts_the_window_and_the_puzzle_says_so() {
    let view = play("hint-lost", "crash A, put B, day, restart A, day");
    assert_eq!(view.status, PuzzleStatus::Open);
    assert!(view.setup.contains("counts from the start of an outage"));
}

fn with_moves() -> impl Iterator<Item = &'static Puzzle> {
    puzzles().iter().filter(|it| !it.is_pointing())
}

fn solution(puzzle: &Puzzle) -> String {
    Vec::from_iter(puzzle.solution_moves()).join(", ")
}

fn captions(view: &PuzzleView) -> String {
    let moves = view.played.run.moves.iter();
    Vec::from_iter(moves.map(|it| it.caption.as_str())).join(" ")
}

#[test]
fn the_units_have_every_puzzle_once_and_in_order() {
    let placed = units().iter().flat_map(|it| &it.puzzles);
    let listed = puzzles().iter().map(|it| &it.id);
    assert_eq!(
        Vec::from_iter(placed.map(|it| &it.id)),
        Vec::from_iter(listed)
    );
}

#[test]
fn each_solution_wins_on_ten_seeds_and_loses_with_its_fix() {
    for puzzle in with_moves() {
        for seed in seeds() {
            let wanted = request(&puzzle.id, &solution(puzzle));
            let view = wanted.play_with_seed(seed).unwrap();
            let story = format!("{}, seed {seed}: {}", puzzle.id, captions(&view));
            assert_eq!(
                (view.status, view.moves),
                (PuzzleStatus::Won, wanted.moves),
                "{story}"
            );
            // A timeout is always ambiguous, so nothing fixes two of these. The third comes before replication.
            assert_eq!(
                view.fix.is_none(),
                ["failed-write", "raft-timeout", "only-disk"].contains(&view.id)
            );
            assert!(
                view.fix
                    .is_none_or(|it| it.stops_the_moves && it.changed.is_some()),
                "{story}"
            );
        }
    }
}

#[test]
fn a_single_node_keeps_the_cart_through_a_crash_and_offers_no_other_node() {
    let view = play("only-disk", "crash A, restart A, get A");
    assert_eq!(view.status, PuzzleStatus::Open);
    assert!(captions(&view).ends_with("The read returns milk. The cart is still there."));
    assert_eq!(
        (&view.played.node_names[..], &view.zones[..]),
        (&["A".to_owned()][..], &["A has milk".to_owned()][..])
    );
    assert_eq!(
        play("only-disk", "wipe B").message,
        "Name the node, as in “wipe A”."
    );
    assert!(
        play("only-disk", "crash A, get A")
            .message
            .ends_with("Restart it first.")
    );
}

#[test]
fn a_pointing_question_has_one_answer_on_ten_seeds_and_plays_a_wrong_choice() {
    let keys = [
        ("next-crash", "A C"),
        ("only-copy", "C"),
        ("who-is-stale", "C Z"),
        ("who-writes", "B C Y Z"),
        ("who-keeps-the-hint", "B"),
        ("who-writes-sloppy", "A B C X Y Z"),
    ];
    assert_eq!(keys.len(), puzzles().len() - with_moves().count());
    for (id, key) in keys {
        for seed in seeds() {
            let view = point(id, key).play_with_seed(seed).unwrap();
            assert_eq!(
                view.status,
                PuzzleStatus::Won,
                "{id}, seed {seed}: {}",
                view.message
            );
        }
    }
    for (nodes, named, reply) in [
        ("B C Y", "You left out Z.", "ok"),
        ("B C X Y Z", "It doesn't include X.", "error"),
    ] {
        let view = point("who-writes", nodes).play().unwrap();
        assert!(
            view.status == PuzzleStatus::Missed && view.message.ends_with(named),
            "{}",
            view.message
        );
        assert_eq!(
            view.played.run.moves[2]
                .reply
                .as_deref()
                .map(|it| it == "ok"),
            Some(reply == "ok")
        );
    }
    for nodes in ["", "B", "A Q"] {
        let view = point("next-crash", nodes).play().unwrap();
        assert!(
            view.status == PuzzleStatus::Open
                && view.message.starts_with("Choose one or more of A, C, X")
        );
    }
}

/// `EXHAUSTIVE=1` plays 200 sequences for each puzzle, and `--nocapture` prints the rates. `SEED` replays a run.
#[test]
fn random_moves_rarely_win_a_puzzle_that_counts() {
    let seed = std::env::var("SEED").map_or(1, |it| it.parse().unwrap());
    let tries = std::env::var_os("EXHAUSTIVE").map_or(12, |_| 200);
    let (mut rng, mut wins, mut games) = (Rng::from_seed(seed), Vec::new(), 0);
    for puzzle in with_moves().filter(|it| !find_puzzle(&it.id).unwrap().1.is_warm_up) {
        let before = wins.len();
        for _ in 0..tries {
            let mut view = play(&puzzle.id, "");
            while view.status == PuzzleStatus::Open && view.moves.len() < view.moves_max {
                let kinds = Vec::from_iter(view.offers.iter().filter(|it| !it.possible.is_empty()));
                let possible = &kinds[rng.below(kinds.len() as u64) as usize].possible;
                view.moves
                    .push(possible[rng.below(possible.len() as u64) as usize].clone());
                view = play(&puzzle.id, &view.moves.join(", "));
            }
            wins.extend(
                (view.status == PuzzleStatus::Won).then(|| (view.id, view.moves.join(", "))),
            );
            games += 1;
        }
        println!("{}: {} of {tries}", puzzle.id, wins.len() - before);
    }
    assert!(20 * wins.len() < games, "SEED={seed}: {wins:#?}");
}

#[test]
fn an_impossible_move_gets_a_reason_and_changes_nothing() {
    for (id, moves, impossible, reason) in [
        ("stale", "", "heal", "No link is cut"),
        ("stale", "cut A", "cut a", "already cut"),
        (
            "stale",
            "",
            "crash A",
            "The moves of this puzzle are put, get, cut, heal and wait.",
        ),
        ("stale", "", "<b>", "The moves of this puzzle"),
        ("stale", "", "put", "as in “put A”"),
        ("stale", "", "put n1", "as in “put A”"),
        ("stale", "", "wait A", "takes no node"),
        ("stale", &["wait"; 8].join(", "), "get A", "allows 8 moves"),
        ("raft-timeout", "crash B", "put B", "B is down"),
        ("raft-timeout", "", "restart B", "B is running"),
        ("one-copy", "wipe X", "wipe A", "one “wipe”"),
    ] {
        let (before, after) = (play(id, moves), play(id, &format!("{moves}, {impossible}")));
        assert!(
            after.message.contains(reason),
            "{impossible}: {}",
            after.message
        );
        assert_eq!(
            (after.moves, after.played.run.script),
            (before.moves, before.played.run.script)
        );
    }
}

#[test]
fn a_reasonable_attempt_that_fails_says_why() {
    for (id, moves, cause) in [
        ("stale", "put A, get B", "One reply meets R = 1: B had eggs"),
        (
            "stale",
            "cut X, put X, get A",
            "X gets no answer from any replica",
        ),
        (
            "raft-timeout",
            "crash B, crash C, put A, restart B, wait",
            "A and B apply the leader's log, and now have eggs",
        ),
        (
            "backwards",
            "cut A, put B, heal, get A",
            "and any 2 include one of them",
        ),
        (
            "failed-write",
            "cut A, put A, heal, cut A, get B",
            "Only A has the unacknowledged write of eggs",
        ),
        (
            "hint-lost",
            "crash C, put A, day, restart C, day",
            "Hinted handoff delivers eggs from A to C",
        ),
        (
            "semi-sync",
            "cut B, put A, crash A, heal, wait, get B",
            "It comes from the primary, C",
        ),
        ("one-copy", "put A, wipe A", "because B and C have eggs"),
        (
            "clock",
            "put A, skew B, put B, get A",
            "B gives it a timestamp that is 30 seconds ahead",
        ),
        (
            "siblings",
            "edit A, edit B, get A",
            "read the earlier one first",
        ),
        (
            "siblings",
            "cut A, edit A, edit B, heal, get B",
            "A has another edit",
        ),
        (
            "sloppy",
            "cut A, wait, put A",
            "Only A confirmed it, and W is 2",
        ),
        (
            "hint-lost",
            "crash C, put A, restart C, day",
            "Hinted handoff delivers eggs from A to C",
        ),
        ("zombie", "crash C, delete A, restart C, get C", "tombstone"),
        (
            "zombie",
            "crash C, delete A, day, restart C, get A",
            "The read didn't use C",
        ),
        (
            "raft-timeout",
            "crash B, crash C, put A, restart B, get A",
            "committed just after that read",
        ),
        ("async", "put A, cut A, wait, get B", "B and C have it too"),
        (
            "raft-timeout",
            "crash B, crash C, wait, put A",
            "No replica has eggs",
        ),
        (
            "empty-primary",
            "crash A, wait, restart A, get B",
            "is now the primary",
        ),
    ] {
        let view = play(id, moves);
        let told = captions(&view);
        assert!(
            view.status == PuzzleStatus::Open && told.contains(cause),
            "{id}, {moves}: {told}"
        );
    }
}

#[test]
fn hints_alone_win_and_a_hint_keeps_the_moves_that_can_still_win() {
    let hint = |id: &str, moves: &str, hints| {
        let wanted = PuzzleRequest {
            wants_hint: true,
            hints,
            ..request(id, moves)
        };
        wanted.play().unwrap()
    };
    for puzzle in with_moves() {
        let mut view = play(&puzzle.id, "");
        for count in 1..=puzzle.solution_moves().count() {
            view = hint(&puzzle.id, &view.moves.join(", "), view.hints);
            assert_eq!((view.moves.len(), view.hints as usize), (count, count));
        }
        assert_eq!(view.status, PuzzleStatus::Won);
    }
    assert_eq!(
        hint("one-copy", "get X, cut C", 0).moves,
        ["get X", "cut C", "put C"]
    );
    let view = hint("async", &["put A"; 6].join(", "), 0);
    assert!(view.moves == ["cut A"] && view.message.contains("took back 6 moves"));
}

#[test]
fn a_win_without_hints_counts_like_a_question_unless_it_is_a_warm_up() {
    let bank = Bank::embedded().unwrap();
    for (id, hints, status) in [
        ("async", 0, UnitStatus::Ready),
        ("async", 1, UnitStatus::New),
        ("stale", 0, UnitStatus::New),
    ] {
        let (store, unit) = (MemoryStudyStore::default(), find_puzzle(id).unwrap().0);
        let won = PuzzleRequest {
            hints,
            ..request(id, &solution(Puzzle::find(id).unwrap()))
        };
        won.play().unwrap().record(&store, NOW_MS).unwrap();
        // The learner has now seen the solution, so another win today shows nothing.
        PuzzleRequest { hints: 0, ..won }
            .play()
            .unwrap()
            .record(&store, NOW_MS + 1)
            .unwrap();
        let question = find_question(&bank, &unit.follow_up)
            .unwrap()
            .id
            .to_string();
        let answer = Attempt::new(AttemptKind::Quiz, question, unit.lesson, NOW_MS + 2);
        store
            .append(&Attempt {
                right: true,
                ..answer
            })
            .unwrap();
        let progress = PathProgress::load(&store, &bank, NOW_MS + 3).unwrap();
        assert_eq!(
            (progress.status(unit), progress.has_solved(id)),
            (status, hints == 0)
        );
    }
}

#[test]
fn review_offers_the_unsolved_puzzles_of_earlier_days() {
    let (bank, store) = (Bank::embedded().unwrap(), MemoryStudyStore::default());
    let due = |day: i64| {
        PathProgress::load(&store, &bank, NOW_MS + day * DAY_MS)
            .unwrap()
            .due_puzzle()
    };
    mark_unit_read(&store, find_puzzle("async").unwrap().0, NOW_MS).unwrap();
    assert_eq!(due(0), None);
    let mut offered = [due(1), due(2)];
    offered.sort_unstable();
    assert_eq!(offered, [Some("async"), Some("next-crash")]);
    play("async", "cut A, put A, wait, get B")
        .record(&store, NOW_MS + DAY_MS)
        .unwrap();
    point("next-crash", "A")
        .play()
        .unwrap()
        .record(&store, NOW_MS + DAY_MS)
        .unwrap();
    assert_eq!(
        [due(1), due(2), due(3)],
        [None, Some("next-crash"), Some("next-crash")]
    );
}
