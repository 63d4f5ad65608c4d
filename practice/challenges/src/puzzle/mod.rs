//! The "Show me" puzzles, in which the learner breaks a fixed store by hand, or points to the nodes at which it would
//! break. They are data, and only the engine's runs judge them.

mod game;
mod goal;
mod view;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum_design_check::SceneLens;
use serde::Deserialize;

use self::game::{Game, NODE_NAMES};
use self::goal::{Judgment, PuzzleGoal};
pub use self::view::{PuzzleRequest, PuzzleStatus, PuzzleView};

/// The most moves in one attempt. A lower limit would reject textbook answers.
const MOVES_MAX: usize = 8;
/// Each way to rename the three zones, because a solution works on any of them unless it needs the leader.
const ZONE_ORDERS: [[usize; 3]; 6] = [
    [0, 1, 2],
    [0, 2, 1],
    [1, 0, 2],
    [1, 2, 0],
    [2, 0, 1],
    [2, 1, 0],
];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PuzzleFile {
    cluster: String,
    leaderless: String,
    with_leaders: String,
    seed: u64,
    values: Vec<String>,
    moves: BTreeMap<String, MoveWords>,
    stores: BTreeMap<String, PuzzleStore>,
    puzzles: Vec<Puzzle>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct MoveWords {
    label: String,
    about: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PuzzleStore {
    about: String,
    lens: SceneLens,
    cluster: String,
}

/// One puzzle or pointing question. `README.md` explains its entries.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Puzzle {
    pub id: String,
    pub title: String,
    pub ask: String,
    store: String,
    #[serde(default)]
    moves: String,
    goal: PuzzleGoal,
    solution: String,
    #[serde(default)]
    shown: usize,
    fix: Option<StoreFix>,
    pub say: String,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoreFix {
    store: String,
    name: String,
    #[serde(default)]
    is_secret: bool,
}

static FILE: LazyLock<PuzzleFile> = LazyLock::new(|| {
    let text = kvorum_data_files::text("lessons/challenges/puzzles.toml");
    toml::from_str(text).expect("puzzles.toml must be valid")
});

/// Returns all puzzles, in the order of the path.
#[must_use]
pub fn puzzles() -> &'static [Puzzle] {
    &FILE.puzzles
}

impl Puzzle {
    /// # Errors
    /// Returns a message with the IDs if no puzzle has this one.
    pub fn find(id: &str) -> Result<&'static Self, String> {
        puzzles().iter().find(|it| it.id == id).ok_or_else(|| {
            let ids = Vec::from_iter(puzzles().iter().map(|it| it.id.as_str()));
            format!(
                "there is no puzzle '{id:.60}'; choose one of {}",
                ids.join(", ")
            )
        })
    }

    #[must_use]
    pub fn is_pointing(&self) -> bool {
        self.moves.is_empty()
    }

    /// Says how the puzzle's store is configured.
    #[must_use]
    pub fn setup(&self) -> &'static str {
        &FILE.stores[&self.store].about
    }

    pub fn solution_moves(&self) -> impl Iterator<Item = &str> {
        self.solution.split(", ")
    }

    /// Plays a pointing question with one node in the place of its `?`.
    fn try_node(&'static self, name: &str, seed: u64) -> Result<Game, String> {
        let mut game = Game::start(self, &self.store, seed)?;
        game.play_all(self.solution.replace('?', name).split(", "))?;
        let judgment = self.goal.judge(&game.experiment, game.node(name));
        game.is_won = matches!(judgment, Judgment::Reached(_));
        Ok(game)
    }

    /// Returns as many of the learner's moves as can still lead to a win, and the next move toward it.
    fn hint(&'static self, moves: &[String], seed: u64) -> Vec<String> {
        let mut routes = Vec::new();
        for order in ZONE_ORDERS {
            let rename = |word| match NODE_NAMES.iter().position(|it| *it == word) {
                Some(at) => NODE_NAMES[at / 3 * 3 + order[at % 3]],
                None => word,
            };
            let renamed = self
                .solution_moves()
                .map(|it| Vec::from_iter(it.split(' ').map(rename)).join(" "));
            let solution = Vec::from_iter(renamed);
            // The learner may have played the start of the solution exactly, or with other moves in between.
            let exact = moves
                .iter()
                .zip(&solution)
                .take_while(|(own, next)| own == next)
                .count();
            let scattered = moves.iter().fold(0, |done, own| {
                done + usize::from(solution.get(done) == Some(own))
            });
            for (kept, done) in [(moves.len(), scattered), (exact, exact)] {
                let done = done.min(solution.len() - 1);
                routes.push((kept, [&moves[..kept], &solution[done..]].concat()));
            }
        }
        routes.sort_by_key(|(kept, route)| (usize::MAX - kept, route.len()));
        routes.dedup();
        let wins = |route: &[String]| {
            let game = Game::start(self, &self.store, seed);
            game.is_ok_and(|mut it| {
                it.play_all(route.iter().map(String::as_str)).is_ok() && it.is_won
            })
        };
        match routes
            .iter()
            .find(|(_, route)| route.len() <= MOVES_MAX && wins(route))
        {
            Some((kept, route)) => route[..=*kept].to_vec(),
            None => self.solution_moves().take(1).map(str::to_owned).collect(),
        }
    }
}
