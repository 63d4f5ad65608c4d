//! The "Show me" puzzles of a store's deep dive, in which the candidate breaks a store by hand.
//!
//! A puzzle has its own fixed store, because the candidate's might have no solution. `deep-dives.toml` says which puzzles
//! suit which architecture. Every move is played and judged here, and the journal has the moves so far.

use kvorum_challenges::{Puzzle, PuzzleRequest, PuzzleStatus, PuzzleView};
use serde::{Deserialize, Serialize};

use crate::actions::InterviewRefusal;
use crate::condition::{Conditions, QuestionContext};
use crate::deep_dive::DEEP_DIVES;
use crate::phase::Level;
use crate::session::Session;
use crate::transcript::{Event, Transcript};

const OPENING: &str = "Let's put your design aside, and use a small store of mine.";

/// A puzzle, and the designs that get it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct SuitedPuzzle {
    pub(crate) id: String,
    #[serde(default)]
    from: Level,
    when: Conditions,
}

/// The state of a puzzle, as the journal stores it when the puzzle is posed and after each change.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PuzzleAttempt {
    pub(crate) id: String,
    pub(crate) title: String,
    pub(crate) moves: Vec<String>,
    pub(crate) hints: u32,
    pub(crate) is_won: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PuzzleOutcome {
    SolvedAlone,
    SolvedWithHints,
    NotSolved,
    /// The candidate skipped it, or answered only in words.
    NotPlayed,
}

/// A puzzle in the transcript.
pub(crate) struct ShownPuzzle {
    /// The index of the entry that asks it.
    pub(crate) entry: usize,
    pub(crate) attempt: PuzzleAttempt,
}

impl PuzzleAttempt {
    pub(crate) fn outcome(&self) -> PuzzleOutcome {
        match (self.is_won, self.hints) {
            (true, 0) => PuzzleOutcome::SolvedAlone,
            (true, _) => PuzzleOutcome::SolvedWithHints,
            (false, 0) if self.moves.is_empty() => PuzzleOutcome::NotPlayed,
            (false, _) => PuzzleOutcome::NotSolved,
        }
    }

    /// Returns the request that replays the moves so far.
    pub(crate) fn to_request(&self) -> PuzzleRequest {
        PuzzleRequest {
            id: self.id.clone(),
            moves: self.moves.clone(),
            hints: self.hints,
            ..PuzzleRequest::default()
        }
    }
}

/// Returns the interview's puzzles, oldest first, each with its latest state.
pub(crate) fn shown_puzzles(transcript: &Transcript) -> Vec<ShownPuzzle> {
    let mut shown = Vec::<ShownPuzzle>::new();
    for (index, event) in transcript.events().enumerate() {
        if let Event::Puzzle { attempt } = event {
            let attempt = attempt.clone();
            match shown.last_mut().filter(|it| it.attempt.id == attempt.id) {
                Some(last) => last.attempt = attempt,
                None => shown.push(ShownPuzzle {
                    entry: index + 1,
                    attempt,
                }),
            }
        }
    }
    shown
}

pub(crate) fn puzzle_question(puzzle: &Puzzle) -> String {
    format!("{OPENING} {}\n{}", puzzle.setup(), puzzle.ask)
}

pub(crate) fn is_puzzle_question(say: &str) -> bool {
    say.starts_with(OPENING)
}

/// Returns the moves in a message, if it has nothing else.
fn read_moves(text: &str, view: &PuzzleView) -> Option<Vec<String>> {
    let is_move = |entry: &str| {
        let words = Vec::from_iter(entry.split_whitespace());
        let mut kinds = view.offers.iter().map(|it| it.kind.word());
        matches!(words[..], [word] | [word, _] if kinds.any(|it| it.eq_ignore_ascii_case(word)))
    };
    let entries = text.split([',', ';', '.', '\n']).map(str::trim);
    let moves = Vec::from_iter(entries.filter(|it| !it.is_empty()).map(str::to_owned));
    (!moves.is_empty() && moves.iter().all(|it| is_move(it))).then_some(moves)
}

impl Session {
    /// Returns the first of these puzzles that suits the board, and that an attempt posed longest ago.
    pub(crate) fn choose_puzzle(&self, ids: &[String]) -> Option<&'static Puzzle> {
        let context = QuestionContext::new(self);
        if !self.scenario.designs_store() {
            return None;
        }
        context.components()?;
        let suits = |id: &&String| {
            let mut all = DEEP_DIVES.puzzles.iter();
            all.any(|it| it.id == **id && it.from <= self.level && it.when.hold(&context))
        };
        let suited = ids.iter().filter(suits);
        suited
            .filter_map(|it| Puzzle::find(it).ok())
            .filter(|it| !self.has_asked(&puzzle_question(it)))
            .min_by_key(|it| self.recency(&puzzle_question(it)))
    }

    /// Records that the next line poses a puzzle, if `say` does.
    pub(crate) fn begin_puzzle(&mut self, now_ms: i64, say: &str) {
        let listed = DEEP_DIVES
            .puzzles
            .iter()
            .filter(|_| is_puzzle_question(say));
        let mut listed = listed.filter_map(|it| Puzzle::find(&it.id).ok());
        if let Some(puzzle) = listed.find(|it| puzzle_question(it) == say) {
            let attempt = PuzzleAttempt {
                id: puzzle.id.clone(),
                title: puzzle.title.clone(),
                ..PuzzleAttempt::default()
            };
            self.record_attempt(now_ms, &attempt);
        }
    }

    fn record_attempt(&mut self, now_ms: i64, attempt: &PuzzleAttempt) {
        let attempt = attempt.clone();
        self.record_event(now_ms, Event::Puzzle { attempt });
    }

    /// Returns the puzzle that is the open question.
    pub(crate) fn open_puzzle(&self) -> Option<PuzzleAttempt> {
        let last = shown_puzzles(&self.transcript).pop()?;
        let question = self.transcript.entries.get(last.entry)?.event.question()?;
        (self.unanswered_question() == Some(question)).then_some(last.attempt)
    }

    /// Returns the hint that a candidate gets by asking for one in the conversation.
    pub(crate) fn spoken_puzzle_hint(&self) -> Option<String> {
        let puzzle = Puzzle::find(&self.open_puzzle()?.id).ok()?;
        Some(format!(
            "One solution has {} moves, and starts with \"{}\".",
            puzzle.solution_moves().count(),
            puzzle.solution_moves().next()?
        ))
    }

    pub(crate) fn count_spoken_puzzle_hint(&mut self, now_ms: i64) {
        if let Some(mut attempt) = self.open_puzzle() {
            attempt.hints = attempt.hints.saturating_add(1);
            self.record_attempt(now_ms, &attempt);
        }
    }

    /// Plays the open puzzle with the request's moves. The number of hints comes from the journal.
    pub(crate) fn play_puzzle(
        &mut self,
        now_ms: i64,
        request: &PuzzleRequest,
    ) -> Result<PuzzleView, InterviewRefusal> {
        let open = self.open_puzzle().filter(|it| it.id == request.id);
        let before =
            open.ok_or_else(|| InterviewRefusal::wrong_step("this puzzle isn't open right now"))?;
        let request = PuzzleRequest {
            hints: before.hints,
            ..request.clone()
        };
        let view = request.play().map_err(InterviewRefusal::invalid)?;
        let attempt = PuzzleAttempt {
            moves: view.moves.clone(),
            hints: view.hints,
            is_won: view.status == PuzzleStatus::Won,
            ..before.clone()
        };
        if attempt != before {
            self.record_attempt(now_ms, &attempt);
        }
        let help = match attempt.outcome() {
            PuzzleOutcome::SolvedAlone => "without a hint",
            PuzzleOutcome::SolvedWithHints => "with help from the hints",
            _ => return Ok(view),
        };
        let text = format!("(played: {})", attempt.moves.join(", "));
        self.record_event(now_ms, Event::Said { text });
        let moves = attempt.moves.len();
        self.tell(
            now_ms,
            format!("That shows it, in {moves} moves and {help}."),
        );
        Ok(view)
    }

    /// Handles typed moves, or an answer in words, which ends the puzzle. Returns false for any other message.
    pub(crate) fn respond_to_puzzle(&mut self, now_ms: i64, text: &str) -> bool {
        let Some(attempt) = self.open_puzzle() else {
            return false;
        };
        let mut request = attempt.to_request();
        if let Some(moves) = request.play().ok().and_then(|it| read_moves(text, &it)) {
            request.moves.extend(moves);
            let Ok(view) = self.play_puzzle(now_ms, &request) else {
                return false;
            };
            if view.status == PuzzleStatus::Open {
                let played = view.played.run.moves.iter().skip(attempt.moves.len());
                let lines = played.map(|it| it.caption.as_str()).chain([&*view.message]);
                let say = Vec::from_iter(lines.filter(|it| !it.is_empty())).join("\n");
                let text = text.to_owned();
                self.record_event(now_ms, Event::Inquired { text });
                self.tell(now_ms, format!("{say}\nThat doesn't show it yet."));
            }
            return true;
        }
        if self.prepare_response(text).waits {
            return false;
        }
        let opening = match text.is_empty() || self.is_conversational_remark(text) {
            true => "Let's leave that one.",
            false => "I can check only moves, so I won't judge that.",
        };
        let text = text.to_owned();
        self.record_event(now_ms, Event::Said { text });
        if let Ok(puzzle) = Puzzle::find(&attempt.id) {
            let moves = Vec::from_iter(puzzle.solution_moves()).join(", ");
            let say = format!(
                "{opening} One solution is: {moves}. A strong candidate would say: \"{}\"",
                puzzle.say
            );
            self.tell(now_ms, say);
        }
        true
    }
}

/// Returns the "Show me" puzzle that is the open question, with the moves so far.
#[must_use]
pub fn open_puzzle(session: &Session) -> Option<PuzzleRequest> {
    session.open_puzzle().map(|it| it.to_request())
}

/// Plays and records the moves of the open puzzle. A win answers the question.
///
/// # Errors
/// Fails if that puzzle isn't open, or the request doesn't fit it.
pub fn play_open_puzzle(
    session: &mut Session,
    now_ms: i64,
    request: &PuzzleRequest,
) -> Result<PuzzleView, InterviewRefusal> {
    session.play_puzzle(now_ms, request)
}
