//! Decides whether the latest move has reached a puzzle's goal, and says why an attempt hasn't.

use kvorum::NodeId;
use kvorum_design_check::{Experiment, FIRST_VALUE, KeyState, MoveFacts, MoveKind};
use serde::Deserialize;

/// What the learner has to make happen. Most goals are about what the client saw.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum PuzzleGoal {
    /// A read returns something older than the latest acknowledged write.
    Stale,
    /// A read finds nothing, and the current primary has nothing either.
    Emptied,
    /// A read returns something older than an earlier read did.
    Backwards,
    /// A read returns the value of a failed write.
    Ghost,
    Siblings,
    /// A read returns a value after an acknowledged delete.
    Zombie,
    /// No replica has the latest acknowledged write, or any later one.
    Lost,
    /// A replica lacks that write after a day without faults.
    Behind,
    /// The last move's write succeeds, or fails.
    Accepted,
    Refused,
    /// The node that the learner points to keeps a hint.
    Hinted,
}

pub(super) enum Judgment {
    /// The goal is reached, and the sentence says how.
    Reached(String),
    /// The move could have reached it, and the sentence says why it didn't.
    Missed(String),
    /// The move missed it. The advice is shown only if one of the routes, which are further moves, then wins.
    Advised {
        advice: String,
        routes: Vec<Vec<String>>,
        otherwise: String,
    },
    /// The move only prepares.
    Preparing,
}

/// The moves so far, of which the last is judged.
struct Evidence<'a> {
    experiment: &'a Experiment,
    moves: Vec<&'a MoveFacts>,
    /// The first value and then all written ones, so a later value has a higher index.
    values: Vec<&'a str>,
}

impl Evidence<'_> {
    /// Returns the index of the newest of `values`. Having no value is older than having any.
    fn newest<'v>(&self, values: impl IntoIterator<Item = &'v String>) -> Option<usize> {
        let index = |value: &String| self.values.iter().position(|it| it == value);
        values.into_iter().filter_map(index).max()
    }

    fn writes(&self, is_acknowledged: bool) -> impl Iterator<Item = &String> {
        let moves = self.moves.iter();
        let some = moves.filter(move |it| matches!(it.result, Some(Ok(_))) == is_acknowledged);
        some.filter_map(|it| it.written.as_ref())
    }

    /// Returns the index of the latest acknowledged write.
    fn acknowledged(&self) -> usize {
        self.newest(self.writes(true)).unwrap_or(0)
    }

    fn have(&self, nodes: &[NodeId]) -> String {
        self.experiment.names.with_verb(nodes, "has", "have")
    }

    /// Advises a read from the replicas that lack the value at `index`, if there is a way to make one.
    fn advise_older_read(&self, state: &KeyState, index: usize) -> Judgment {
        let (names, value) = (&self.experiment.names, self.values[index]);
        let holders = state.replicas_that(|it| self.newest(&it.values) >= Some(index));
        let moves = |verb: &str, nodes: &[NodeId]| {
            Vec::from_iter(nodes.iter().map(|it| format!("{verb} {}", names.of(*it))))
        };
        let others = state.replicas_that(|it| self.newest(&it.values) < Some(index));
        let cuts = moves("cut", &holders);
        let routes = moves("get", &others).into_iter().flat_map(|get| {
            let isolated = [&cuts[..], std::slice::from_ref(&get)].concat();
            [
                vec![get],
                [vec!["heal".to_owned()], isolated.clone()].concat(),
                isolated,
            ]
        });
        let needed = self
            .experiment
            .cluster()
            .history()
            .operations()
            .last()
            .map_or(1, |it| it.quorum);
        Judgment::Advised {
            advice: format!("Now make a read use only replicas that don't return {value}."),
            routes: routes.collect(),
            otherwise: match others.len() < needed
                && !self.experiment.cluster().mode().has_leaders()
            {
                true => format!(
                    "That write reached too many replicas: {} {value}, and any {needed} include one of them.",
                    self.have(&holders)
                ),
                false => format!("No read has gone back from {value} yet."),
            },
        }
    }

    fn judge_read(&self, goal: PuzzleGoal, last: &MoveFacts, read: &[String]) -> Judgment {
        use Judgment::{Missed, Reached};
        let (newest, state) = (self.newest(read), &last.state);
        match goal {
            PuzzleGoal::Stale if newest < Some(self.acknowledged()) => {
                let value = self.values[self.acknowledged()];
                let mut holders = state.replicas_that(|it| it.has(value));
                holders.retain(|_| {
                    state
                        .leader
                        .is_some_and(|it| !state.replicas[&it].has(value))
                });
                Reached(match &holders[..] {
                    [] => format!(
                        "The store had acknowledged {value}, and this read didn't return it."
                    ),
                    _ => format!(
                        "The store had acknowledged {value}. {} it only until the new primary's data replaces it.",
                        self.have(&holders)
                    ),
                })
            }
            PuzzleGoal::Stale => Missed(match self.writes(false).last() {
                Some(failed) if self.acknowledged() == 0 => format!(
                    "That isn't stale, because the write of {failed} was never acknowledged."
                ),
                _ => "That isn't stale, because no newer write has been acknowledged.".to_owned(),
            }),
            PuzzleGoal::Emptied => match state.leader.map(|it| (it, &state.replicas[&it])) {
                _ if !read.is_empty() => Missed("The cart is still there.".to_owned()),
                Some((primary, held)) if !held.values.is_empty() => Missed(format!(
                    "That read was stale, but the cart isn't lost, because the primary, {}, has {}.",
                    self.experiment.names.of(primary),
                    held.describe()
                )),
                _ => Reached(format!(
                    "The store had acknowledged {FIRST_VALUE}, and this read didn't return it."
                )),
            },
            PuzzleGoal::Backwards => {
                let reads = self.moves.iter().filter(|it| it.kind == MoveKind::Get);
                let seen = self.newest(
                    reads
                        .filter_map(|it| it.result.as_ref()?.as_ref().ok())
                        .flatten(),
                );
                let value = self.values[seen.unwrap_or(0)];
                match seen {
                    _ if newest < seen => {
                        Reached(format!("An earlier read had already returned {value}."))
                    }
                    None | Some(0) => {
                        Missed("First, some read has to return a new value.".to_owned())
                    }
                    _ if state
                        .replicas
                        .values()
                        .all(|it| self.newest(&it.values) >= seen) =>
                    {
                        Missed(format!(
                            "Every replica has {value}, so no read can go back."
                        ))
                    }
                    Some(index) => self.advise_older_read(state, index),
                }
            }
            PuzzleGoal::Ghost => match (
                self.writes(false).find(|it| read.contains(it)),
                self.writes(false).last(),
            ) {
                (Some(value), _) => Reached(format!(
                    "The client got only an error for that write of {value}."
                )),
                (None, None) => Missed("No write has returned an error yet.".to_owned()),
                (None, Some(value)) => Missed(match &state.replicas_that(|it| it.has(value))[..] {
                    [] => format!(
                        "No replica has the unacknowledged write of {value}, so no read can return it."
                    ),
                    _ if state
                        .leader
                        .is_some_and(|it| state.replicas[&it].values.contains(value)) =>
                    {
                        format!("The write of {value} was committed just after that read began.")
                    }
                    holders => format!(
                        "Only {} the unacknowledged write of {value}.",
                        self.have(holders)
                    ),
                }),
            },
            PuzzleGoal::Siblings if read.len() > 1 => {
                Reached("The store kept both edits.".to_owned())
            }
            PuzzleGoal::Siblings => {
                let is_other = |value: &String| value != FIRST_VALUE && !read.contains(value);
                let others = state.replicas_that(|it| it.values.iter().any(is_other));
                Missed(match self.values.len() {
                    ..=2 => "Two versions need two edits.".to_owned(),
                    _ if others.is_empty() => {
                        "The later edit read the earlier one first, so it replaced it.".to_owned()
                    }
                    _ => format!(
                        "{} another edit, which hasn't reached the replica that answered.",
                        self.have(&others)
                    ),
                })
            }
            PuzzleGoal::Zombie => {
                let is_deleted = self
                    .moves
                    .iter()
                    .any(|it| it.kind == MoveKind::Delete && matches!(it.result, Some(Ok(_))));
                match &state.replicas_that(|it| it.is_tombstone)[..] {
                    _ if !is_deleted => Missed("No delete has been acknowledged yet.".to_owned()),
                    _ if !read.is_empty() => Reached(
                        "The store had acknowledged the delete, and the cart is back.".to_owned(),
                    ),
                    _ if state.replicas.values().all(|it| it.values.is_empty()) => Missed(
                        "Every replica has seen the delete, so no old value is left to come back."
                            .to_owned(),
                    ),
                    [] => Missed(format!(
                        "Only {} the old value.",
                        self.have(&state.replicas_that(|it| !it.values.is_empty()))
                    )),
                    holders => Missed(format!(
                        "The old value loses while {} the tombstone.",
                        self.have(holders)
                    )),
                }
            }
            _ => Judgment::Preparing,
        }
    }
}

impl PuzzleGoal {
    /// Judges the latest move. `pointed` is the node that a pointing question is about.
    pub(super) fn judge(self, experiment: &Experiment, pointed: Option<NodeId>) -> Judgment {
        use Judgment::{Missed, Preparing, Reached};
        let moves = Vec::from_iter(experiment.moves().iter().map(|it| &it.facts));
        let Some(&last) = moves.last() else {
            return Preparing;
        };
        let written = moves.iter().filter_map(|it| it.written.as_deref());
        let values = [FIRST_VALUE].into_iter().chain(written).collect();
        let evidence = Evidence {
            experiment,
            moves,
            values,
        };
        let acknowledged = evidence.acknowledged();
        let is_current = |values: &[String]| evidence.newest(values) >= Some(acknowledged);
        let (value, state) = (evidence.values[acknowledged], &last.state);
        let reached_if = |is_met: bool| {
            if is_met {
                Reached(String::new())
            } else {
                Preparing
            }
        };
        match (self, last.kind, &last.result) {
            (Self::Accepted, _, Some(result)) => reached_if(result.is_ok()),
            (Self::Refused, _, Some(result)) => reached_if(result.is_err()),
            (Self::Hinted, ..) => reached_if(state.hints.iter().any(|it| Some(it.0) == pointed)),
            (Self::Lost, MoveKind::Wipe, _) => {
                match &state.replicas_that(|it| is_current(&it.values))[..] {
                    [] => Reached(format!(
                        "The store had acknowledged {value}, and no replica has it now."
                    )),
                    holders => Missed(format!(
                        "Nothing is lost, because {} {value}.",
                        evidence.have(holders)
                    )),
                }
            }
            (Self::Behind, MoveKind::Day, _) => {
                match &state.replicas_that(|it| !is_current(&it.values))[..] {
                    _ if !last.is_healthy => {
                        Missed("The goal also needs a day with every node up.".to_owned())
                    }
                    [] if acknowledged == 0 => {
                        Missed("No write has been acknowledged yet.".to_owned())
                    }
                    [] => Missed("Every replica is current.".to_owned()),
                    stale => Reached(format!(
                        "Nothing is left that would bring {value} to {}.",
                        experiment.names.list(stale)
                    )),
                }
            }
            (Self::Lost | Self::Behind, ..) => Preparing,
            (_, MoveKind::Get, Some(Ok(read))) => evidence.judge_read(self, last, read),
            (_, MoveKind::Get, Some(Err(_))) => {
                Missed("The goal needs a read that succeeds.".to_owned())
            }
            _ => Preparing,
        }
    }
}
