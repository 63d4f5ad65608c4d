//! Plays typed moves, such as `cut A`, on a puzzle's store.

use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum_design_check::{
    Experiment, ExperimentRun, FIRST_KEY, FIRST_VALUE, MoveKind, StoreMove, join_with_and,
};

use super::goal::Judgment;
use super::{FILE, MOVES_MAX, Puzzle};

/// The names of the key's replicas, with any leader first, and then those of the other nodes in their zones. A smaller
/// store has only some of them.
pub(super) const NODE_NAMES: [&str; 6] = ["A", "B", "C", "X", "Y", "Z"];
pub(super) const ZONES: usize = 3;

pub(super) struct Game {
    puzzle: &'static Puzzle,
    /// The store and the seed on which to try advice. A game that is such a try has none.
    origin: Option<(String, u64)>,
    pub(super) experiment: Experiment,
    /// The moves so far, in their standard spelling.
    pub(super) moves: Vec<String>,
    /// What the goal adds to the caption of each move.
    remarks: Vec<String>,
    pub(super) is_won: bool,
}

/// Returns the kinds of move in a list such as `put get wipe:1`, each with how often it may be used.
pub(super) fn allowed_kinds(list: &str) -> impl Iterator<Item = (MoveKind, usize)> {
    list.split_whitespace().filter_map(|entry| {
        let (word, most) = entry.split_once(':').unwrap_or((entry, ""));
        Some((parse_kind(word)?, most.parse().unwrap_or(MOVES_MAX)))
    })
}

fn parse_kind(word: &str) -> Option<MoveKind> {
    serde_json::from_value(word.to_lowercase().into()).ok()
}

fn opening_script(store: &str, seed: u64) -> String {
    let own = &FILE.stores[store].cluster;
    let (shared, election) = match own.contains("mode=") {
        true => (&FILE.with_leaders, "\nrun 1s"),
        false => (&FILE.leaderless, ""),
    };
    let words = [&FILE.cluster, shared, own]
        .into_iter()
        .flat_map(|it| it.split_whitespace());
    let settings = BTreeMap::from_iter(words.filter_map(|it| it.split_once('=')));
    let settings = String::from_iter(
        settings
            .iter()
            .map(|(name, value)| format!(" {name}={value}")),
    );
    format!("cluster{settings} seed={seed}{election}\nput {FIRST_KEY} {FIRST_VALUE} as $c\nrun 1s")
}

impl Game {
    pub(super) fn start(puzzle: &'static Puzzle, store: &str, seed: u64) -> Result<Self, String> {
        let mut experiment = Experiment::start(&opening_script(store, seed), ["put", ""])?;
        let replicas = experiment.cluster().owners(FIRST_KEY.as_bytes());
        let neighbors = replicas.iter().flat_map(|it| experiment.zone_of(*it));
        let neighbors = Vec::from_iter(neighbors.filter(|it| !replicas.contains(it)));
        let (own_names, other_names) = NODE_NAMES.split_at(ZONES);
        let named = replicas.into_iter().zip(own_names);
        let named = named.chain(neighbors.into_iter().zip(other_names));
        experiment.names.0 = named
            .map(|(node, name)| (node, (*name).to_owned()))
            .collect();
        Ok(Self {
            puzzle,
            origin: Some((store.to_owned(), seed)),
            experiment,
            moves: Vec::new(),
            remarks: Vec::new(),
            is_won: false,
        })
    }

    pub(super) fn node(&self, name: &str) -> Option<NodeId> {
        let mut names = self.experiment.names.0.iter();
        names
            .find(|(_, own)| own.eq_ignore_ascii_case(name))
            .map(|it| *it.0)
    }

    /// Returns the names that this store's nodes have, from A.
    pub(super) fn names_in_order(&self) -> Vec<&'static str> {
        let names = NODE_NAMES.into_iter();
        names.filter(|it| self.node(it).is_some()).collect()
    }

    /// Reads a move, and returns it if it is possible now. Otherwise, this returns the reason.
    pub(super) fn check(&self, text: &str) -> Result<StoreMove, String> {
        let words = Vec::from_iter(text.split_whitespace());
        let allowed = Vec::from_iter(allowed_kinds(&self.puzzle.moves));
        let kind = words.first().and_then(|it| parse_kind(it));
        let most = match allowed.iter().find(|it| Some(it.0) == kind) {
            None if self.puzzle.is_pointing() => Some(MOVES_MAX),
            found => found.map(|it| it.1),
        };
        let (Some(kind), Some(most)) = (kind, most) else {
            let words = Vec::from_iter(allowed.iter().map(|it| it.0.word()));
            return Err(format!(
                "The moves of this puzzle are {}.",
                join_with_and(&words)
            ));
        };
        let word = kind.word();
        let node = match (&words[1..], kind.has_node()) {
            ([], false) => None,
            ([], true) if self.puzzle.is_pointing() => None,
            ([name], true) if self.node(name).is_some() => self.node(name),
            ([name, ..], true) if self.node(name).is_some() => {
                return Err(format!(
                    "Name only the node, as in “{word} A”. Kvorum chooses any value."
                ));
            }
            (_, true) => {
                let nodes = match &self.names_in_order()[..] {
                    [_] => "the node".to_owned(),
                    names => format!("one of the nodes {}", join_with_and(names)),
                };
                return Err(format!("Name {nodes}, as in “{word} A”."));
            }
            (_, false) => return Err(format!("The move “{word}” takes no node.")),
        };
        let played = || self.experiment.moves().iter().map(|it| &it.facts);
        if played().count() >= MOVES_MAX {
            return Err(format!(
                "A puzzle allows {MOVES_MAX} moves. Undo one, or start over."
            ));
        }
        if played().filter(|it| it.kind == kind).count() >= most {
            return Err(format!(
                "You have used this puzzle's one “{word}”. Undo it to try again."
            ));
        }
        let mut wanted = StoreMove::new(kind, node);
        if matches!(kind, MoveKind::Put | MoveKind::Edit) {
            let count = played()
                .filter(|it| matches!(it.kind, MoveKind::Put | MoveKind::Edit))
                .count();
            wanted.value = FILE.values.get(count).cloned();
        }
        self.experiment.check_move(&wanted).map(|_| wanted)
    }

    /// Plays a move, or returns the reason why it is impossible.
    pub(super) fn play(&mut self, text: &str) -> Result<(), String> {
        let wanted = self.check(text)?;
        self.experiment.play(&wanted)?;
        let node = wanted
            .node
            .map(|it| format!(" {}", self.experiment.names.of(NodeId(it))));
        self.moves
            .push(wanted.kind.word() + &node.unwrap_or_default());
        let remark = match self.puzzle.goal.judge(&self.experiment, None) {
            Judgment::Reached(sentence) => {
                self.is_won = true;
                sentence
            }
            Judgment::Missed(sentence) => sentence,
            Judgment::Advised { advice, routes, .. }
                if routes.iter().any(|it| self.wins_with(it)) =>
            {
                advice
            }
            Judgment::Advised { otherwise, .. } => otherwise,
            Judgment::Preparing => String::new(),
        };
        self.remarks.push(remark);
        Ok(())
    }

    /// Returns whether these further moves win, on a copy of the game.
    fn wins_with(&self, route: &[String]) -> bool {
        let copy = self
            .origin
            .as_ref()
            .and_then(|(store, seed)| Self::start(self.puzzle, store, *seed).ok());
        copy.is_some_and(|mut copy| {
            copy.origin = None;
            let moves = self.moves.iter().chain(route).map(String::as_str);
            copy.play_all(moves).is_ok() && copy.is_won
        })
    }

    pub(super) fn play_all<'m>(
        &mut self,
        moves: impl IntoIterator<Item = &'m str>,
    ) -> Result<(), String> {
        moves.into_iter().try_for_each(|it| self.play(it))
    }

    /// Returns the run, whose captions also say how each move affects the goal.
    pub(super) fn to_run(&self) -> ExperimentRun {
        let mut run = self.experiment.to_run();
        for (played, remark) in run.moves.iter_mut().zip(&self.remarks) {
            played.caption = format!("{} {remark}", played.caption).trim_end().to_owned();
        }
        run
    }

    /// Returns the names of the nodes, starting with n1.
    pub(super) fn node_names(&self) -> Vec<String> {
        self.experiment.names.0.values().cloned().collect()
    }
}
