//! The one call that plays a puzzle. It keeps no state, so a request has all the moves so far.

use kvorum::node::ReplicationMode;
use kvorum_design_check::{ExperimentRun, MoveKind, SceneLens, join_with_and};
use kvorum_quiz::path::record_puzzle;
use kvorum_quiz::{RecordError, StudyStore};
use serde::{Deserialize, Serialize};

use super::game::{Game, NODE_NAMES, ZONES, allowed_kinds};
use super::{FILE, MOVES_MAX, Puzzle};

/// The state of one attempt at a puzzle.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct PuzzleRequest {
    pub id: String,
    /// The moves so far, such as "cut A".
    #[serde(default)]
    pub moves: Vec<String>,
    /// Whether to play one more move of a solution.
    #[serde(default)]
    pub wants_hint: bool,
    /// The number of earlier hints.
    #[serde(default)]
    pub hints: u32,
    /// The nodes that answer a pointing question.
    #[serde(default)]
    pub picked: Option<Vec<String>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum PuzzleStatus {
    Open,
    Won,
    /// The answer to a pointing question was wrong.
    Missed,
}

/// A kind of move that the puzzle allows.
#[derive(Clone, Debug, Serialize)]
pub struct MoveOffer {
    pub kind: MoveKind,
    pub label: &'static str,
    pub about: &'static str,
    pub has_node: bool,
    /// The moves of this kind that are possible now.
    pub possible: Vec<String>,
}

/// A run on a puzzle's store.
#[derive(Clone, Debug, Serialize)]
pub struct PuzzleRun {
    /// The names of the nodes, starting with n1.
    pub node_names: Vec<String>,
    /// There is none if it would give away a challenge's answer.
    pub lens: Option<SceneLens>,
    pub run: ExperimentRun,
}

/// The winning moves on a store that has the fix.
#[derive(Clone, Debug, Serialize)]
pub struct PuzzleFix {
    pub played: PuzzleRun,
    /// The index of the first move that goes differently.
    pub changed: Option<usize>,
    /// What the fix changes.
    pub sentence: String,
    pub stops_the_moves: bool,
}

/// Everything that the page or the terminal shows of a puzzle.
#[derive(Clone, Debug, Serialize)]
pub struct PuzzleView {
    pub id: &'static str,
    pub title: &'static str,
    pub ask: &'static str,
    /// How the store is configured.
    pub setup: &'static str,
    pub status: PuzzleStatus,
    /// The moves that were played, to send with the next request.
    pub moves: Vec<String>,
    pub moves_max: usize,
    pub hints: u32,
    pub played: PuzzleRun,
    pub offers: Vec<MoveOffer>,
    /// The nodes that a pointing question offers. A puzzle with moves has none.
    pub choices: Vec<String>,
    /// Why the last move was impossible, what a hint did, or the grade of a pointing question.
    pub message: String,
    pub fix: Option<PuzzleFix>,
    /// The sentence for the interview, once the puzzle is over.
    pub say: Option<&'static str>,
    /// A line about each zone, for the terminal.
    #[serde(skip)]
    pub zones: Vec<String>,
}

impl PuzzleRun {
    fn of(puzzle: &Puzzle, game: &Game) -> Self {
        Self {
            node_names: game.node_names(),
            lens: Some(FILE.stores[&puzzle.store].lens),
            run: game.to_run(),
        }
    }
}

/// Describes the nodes of each zone, as in "A has eggs (leader, cut off)   node X".
fn describe_zones(game: &Game) -> Vec<String> {
    let (experiment, state) = (&game.experiment, game.experiment.key_state());
    let nodes = experiment.cluster().nodes();
    let title = match experiment.cluster().mode() {
        ReplicationMode::Primary => "primary",
        _ => "leader",
    };
    let describe = |name: &str| {
        let node = game.node(name)?;
        let is_up = |it: &&_| experiment.cluster().is_up(**it);
        let unreachable = nodes
            .iter()
            .filter(is_up)
            .filter(|it| !experiment.reaches(node, **it))
            .count();
        let hints = state.hints.iter().filter(|it| it.0 == node);
        let mut notes =
            Vec::from_iter(hints.map(|it| format!("hint for {}", experiment.names.of(it.1))));
        notes.extend((state.leader == Some(node)).then(|| title.to_owned()));
        notes.extend((!is_up(&&node)).then(|| "down".to_owned()));
        notes.extend((2 * unreachable > nodes.len()).then(|| "cut off".to_owned()));
        let held = state
            .replicas
            .get(&node)
            .map(|it| format!(" has {}", it.describe()));
        let notes = (!notes.is_empty()).then(|| format!(" ({})", notes.join(", ")));
        Some(format!(
            "{name}{}{}",
            held.unwrap_or_default(),
            notes.unwrap_or_default()
        ))
    };
    let (replicas, others) = NODE_NAMES.split_at(ZONES);
    let zones = replicas.iter().zip(others);
    zones
        .filter_map(|(replica, other)| {
            let replica = describe(replica)?;
            Some(match describe(other) {
                Some(other) => format!("{replica:<40} node {other}"),
                None => replica,
            })
        })
        .collect()
}

impl PuzzleView {
    fn new(puzzle: &'static Puzzle, game: &Game, hints: u32, message: String) -> Self {
        let offers = allowed_kinds(&puzzle.moves).map(|(kind, _)| {
            let (word, has_node) = (kind.word(), kind.has_node());
            let mut possible = match has_node {
                true => NODE_NAMES.map(|name| format!("{word} {name}")).to_vec(),
                false => vec![word.clone()],
            };
            possible.retain(|it| game.check(it).is_ok());
            let words = &FILE.moves[&word];
            MoveOffer {
                kind,
                label: &words.label,
                about: &words.about,
                has_node,
                possible,
            }
        });
        Self {
            id: &puzzle.id,
            title: &puzzle.title,
            ask: &puzzle.ask,
            setup: puzzle.setup(),
            status: PuzzleStatus::Open,
            moves: game.moves.clone(),
            moves_max: MOVES_MAX,
            hints,
            played: PuzzleRun::of(puzzle, game),
            offers: offers.collect(),
            choices: Vec::new(),
            message,
            fix: None,
            say: None,
            zones: describe_zones(game),
        }
    }

    /// Saves the result, if the puzzle is over.
    ///
    /// # Errors
    /// Returns [`RecordError`] if it can't be saved.
    pub fn record(&self, store: &dyn StudyStore, now_ms: i64) -> Result<(), RecordError> {
        match self.status {
            PuzzleStatus::Open => Ok(()),
            status => record_puzzle(
                store,
                self.id,
                status == PuzzleStatus::Won,
                self.hints,
                now_ms,
            ),
        }
    }
}

impl PuzzleRequest {
    /// Plays the moves up to a win or an impossible one.
    ///
    /// # Errors
    /// Returns a message if the puzzle doesn't exist, or the request is for the other kind of puzzle.
    pub fn play(&self) -> Result<PuzzleView, String> {
        self.play_with_seed(FILE.seed)
    }

    /// Does the same on another run. A learner always gets one seed, so that the same moves give the same result.
    ///
    /// # Errors
    /// Returns the errors of [`Self::play`].
    pub fn play_with_seed(&self, seed: u64) -> Result<PuzzleView, String> {
        let puzzle = Puzzle::find(&self.id)?;
        match puzzle.is_pointing() {
            true if self.moves.is_empty() && !self.wants_hint => self.point(puzzle, seed),
            true => {
                Err("this question takes no moves or hints; send the nodes as `picked`".to_owned())
            }
            false if self.picked.is_none() => self.make_moves(puzzle, seed),
            false => Err("this puzzle takes `moves`, and not `picked`".to_owned()),
        }
    }

    fn make_moves(&self, puzzle: &'static Puzzle, seed: u64) -> Result<PuzzleView, String> {
        let (mut game, mut message) = (Game::start(puzzle, &puzzle.store, seed)?, String::new());
        for text in &self.moves {
            if let Err(reason) = game.play(text) {
                message = reason;
            }
            if game.is_won || !message.is_empty() {
                break;
            }
        }
        let wants_hint = self.wants_hint && !game.is_won;
        if wants_hint {
            let (before, moves) = (game.moves.len(), puzzle.hint(&game.moves, seed));
            game = Game::start(puzzle, &puzzle.store, seed)?;
            game.play_all(moves.iter().map(String::as_str))?;
            message = match before + 1 - moves.len() {
                0 => "The hint played this move.".to_owned(),
                1 => "The hint took back your last move, and played this one.".to_owned(),
                count => format!("The hint took back {count} moves, and played this one."),
            };
        }
        if game.moves.len() == MOVES_MAX && !game.is_won && message.is_empty() {
            message = format!("That was the last of {MOVES_MAX} moves. Undo some, or start over.");
        }
        let hints = self.hints.saturating_add(wants_hint.into());
        let mut view = PuzzleView::new(puzzle, &game, hints, message);
        if game.is_won {
            (view.status, view.say) = (PuzzleStatus::Won, Some(puzzle.say.as_str()));
            view.fix = replay_with_fix(puzzle, &game, seed)?;
        }
        Ok(view)
    }

    fn point(&self, puzzle: &'static Puzzle, seed: u64) -> Result<PuzzleView, String> {
        let mut scene = Game::start(puzzle, &puzzle.store, seed)?;
        scene.play_all(puzzle.solution_moves().take(puzzle.shown))?;
        let is_up = |name: &&str| {
            scene
                .node(name)
                .is_some_and(|it| scene.experiment.cluster().is_up(it))
        };
        let choices = Vec::from_iter(NODE_NAMES.into_iter().filter(is_up));
        let is_choice = |name: &String| choices.iter().any(|it| it.eq_ignore_ascii_case(name));
        let Some(picked) = self
            .picked
            .as_ref()
            .filter(|it| !it.is_empty() && it.iter().all(is_choice))
        else {
            let advice = self
                .picked
                .as_ref()
                .map(|_| format!("Choose one or more of {}.", join_with_and(&choices)));
            let mut view = PuzzleView::new(puzzle, &scene, self.hints, advice.unwrap_or_default());
            view.choices = choices.into_iter().map(str::to_owned).collect();
            return Ok(view);
        };
        let mut runs = Vec::new();
        for &name in &choices {
            runs.push((name, puzzle.try_node(name, seed)?));
        }
        let key = Vec::from_iter(runs.iter().filter(|it| it.1.is_won).map(|it| it.0));
        let is_picked = |name: &str| picked.iter().any(|it| it.eq_ignore_ascii_case(name));
        let mistake = runs
            .iter()
            .find(|(name, game)| is_picked(name) != game.is_won);
        let (key, right) = (join_with_and(&key), runs.iter().find(|it| it.1.is_won));
        let (name, game) = mistake.or(right).ok_or("this question has no answer")?;
        let (status, message) = match mistake {
            None => (PuzzleStatus::Won, format!("Right: {key}.")),
            Some(_) if game.is_won => (
                PuzzleStatus::Missed,
                format!("The answer is {key}. You left out {name}."),
            ),
            Some(_) => (
                PuzzleStatus::Missed,
                format!("The answer is {key}. It doesn't include {name}."),
            ),
        };
        let mut view = PuzzleView::new(puzzle, game, self.hints, message);
        (view.status, view.say) = (status, Some(puzzle.say.as_str()));
        Ok(view)
    }
}

fn replay_with_fix(
    puzzle: &'static Puzzle,
    won: &Game,
    seed: u64,
) -> Result<Option<PuzzleFix>, String> {
    let Some(fix) = &puzzle.fix else {
        return Ok(None);
    };
    let mut game = Game::start(puzzle, &fix.store, seed)?;
    game.play_all(won.moves.iter().map(String::as_str))?;
    // These captions leave out the goal, which the learner has already reached.
    let run = game.experiment.to_run();
    let difference = run.first_difference(&won.experiment.to_run(), &game.experiment.names);
    let (changed, difference) = difference.unzip();
    let verdict = match game.is_won {
        true => "Your moves still reach the goal, so that change doesn't stop them.",
        false => "That stops your sequence.",
    };
    let sentences = [
        format!("Here are your moves with {}.", fix.name),
        difference.unwrap_or_default(),
        verdict.to_owned(),
    ];
    Ok(Some(PuzzleFix {
        played: PuzzleRun {
            node_names: game.node_names(),
            lens: (!fix.is_secret).then(|| FILE.stores[&puzzle.store].lens),
            run,
        },
        changed,
        sentence: Vec::from_iter(sentences.into_iter().filter(|it| !it.is_empty())).join(" "),
        stops_the_moves: !game.is_won,
    }))
}
