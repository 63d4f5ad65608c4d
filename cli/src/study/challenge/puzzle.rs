//! Plays a "Show me" puzzle in the terminal.

use std::io::Write as _;
use std::path::Path;

use anstyle::Style;
use kvorum_challenges::{PuzzleRequest, PuzzleStatus, PuzzleView, puzzles};
use kvorum_quiz::path::{PathProgress, find_puzzle};
use kvorum_quiz::work::{PLACE_PREFIX, PUZZLE_PLACE_PREFIX, cleared_place, read_rows, update_rows};
use kvorum_quiz::{Clock as _, Record, RecordError, SystemClock};
use serde::Deserialize;
use serde_json::json;

use super::ChallengeEnd;
use crate::console::terminal::{ASIDE, GOOD, TITLE, Terminal};
use crate::exit::{Exit, Stop};
use crate::study::quiz::prompt_for_reply;
use crate::study::record::{self, database_error};

const PLAIN: Style = Style::new();
const MOVE_KEYS: &str =
    "Type a move, or press Enter for a hint.\nu undo   r restart   s skip   q quit";
const POINTING_KEYS: &str = "Type the nodes, as in \"A B\", or press Enter to skip.\nq quit";

/// Runs `kvorum challenge puzzle`. Without an ID, it lists the puzzles.
pub(super) fn run_puzzle(
    id: Option<&str>,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    if let Some(id) = id {
        return play_puzzle(id, db, terminal).map(|_| Exit::Done);
    }
    let (record, bank) = (record::open_to_read(db, terminal)?, record::bank()?);
    let progress =
        PathProgress::load(&record, &bank, SystemClock.now_ms()).map_err(database_error)?;
    for puzzle in puzzles() {
        let unit = find_puzzle(&puzzle.id).map_or(0, |it| it.0.number);
        let status = if progress.has_solved(&puzzle.id) {
            "solved"
        } else {
            ""
        };
        let lead = format!("unit {unit:<4}{GOOD}{status:<8}{GOOD:#}{:<20}", puzzle.id);
        terminal.print_item(lead, 37, Style::new(), &puzzle.title)?;
    }
    if let Some(next) = puzzles().iter().find(|it| !progress.has_solved(&it.id)) {
        writeln!(terminal)?;
        terminal.suggest_command("Next: ", &format!("kvorum challenge puzzle {}", next.id))?;
    }
    Ok(Exit::Done)
}

/// Where a puzzle is shown, and what judges and saves it. A mock interview has its own.
pub(crate) trait PuzzleHost {
    /// Prints wrapped `text` after `lead`, with a hanging indent.
    fn print(&mut self, lead: &str, style: Style, text: &str) -> Result<(), Stop>;
    /// Prints a line without wrapping it.
    fn print_line(&mut self, style: Style, line: &str) -> Result<(), Stop>;
    /// Returns `None` if the learner leaves.
    fn read_reply(&mut self) -> Result<Option<String>, Stop>;
    fn play(&mut self, request: &PuzzleRequest) -> Result<PuzzleView, Stop>;
    /// Returns what to say after a win with hints.
    fn verdict_with_hints(&self) -> &'static str;
}

/// A puzzle that is played by itself or on the path, and saved to the progress database.
struct StudyHost<'a> {
    db: Option<&'a Path>,
    terminal: &'a mut Terminal,
    saved: PuzzlePlace,
}

/// How far an unfinished puzzle is. The pages of `kvorum learn` share it.
#[derive(Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
struct PuzzlePlace {
    moves: Vec<String>,
    hints: u32,
}

impl PuzzlePlace {
    /// A place that can't be read makes the puzzle start from its beginning.
    fn load(id: &str, db: Option<&Path>) -> Option<Self> {
        let record = Record::open_to_read(&record::path(db).ok()?).ok()?;
        let key = format!("{PLACE_PREFIX}{PUZZLE_PLACE_PREFIX}{id}");
        Self::deserialize(read_rows(&record, &key).ok()?.get(&key)?).ok()
    }

    fn save(&self, id: &str, record: &Record) -> Result<(), RecordError> {
        let name = format!("{PUZZLE_PLACE_PREFIX}{id}");
        let (key, mut row) = cleared_place(&name, SystemClock.now_ms());
        if *self != Self::default() {
            row["anchor"] = json!(name);
            row["moves"] = json!(self.moves);
            row["hints"] = json!(self.hints);
        }
        update_rows(record, || Ok([(key, row)].into()))
    }
}

impl PuzzleHost for StudyHost<'_> {
    fn print(&mut self, lead: &str, style: Style, text: &str) -> Result<(), Stop> {
        self.terminal.print_item(lead, lead.len(), style, text)
    }

    fn print_line(&mut self, style: Style, line: &str) -> Result<(), Stop> {
        Ok(writeln!(self.terminal, "{style}{line}{style:#}")?)
    }

    fn read_reply(&mut self) -> Result<Option<String>, Stop> {
        prompt_for_reply("> ", self.terminal)
    }

    fn play(&mut self, request: &PuzzleRequest) -> Result<PuzzleView, Stop> {
        let view = request.play().map_err(Stop::Usage)?;
        let mut place = PuzzlePlace::default();
        if view.status != PuzzleStatus::Open {
            let record = record::open(self.db, self.terminal)?;
            let saved = view.record(&record, SystemClock.now_ms());
            saved.map_err(database_error)?;
        } else if view.choices.is_empty() {
            (place.moves, place.hints) = (view.moves.clone(), view.hints);
        }
        // The puzzle goes on even if its place can't be saved.
        if place != self.saved
            && let Ok(record) = record::open(self.db, self.terminal)
            && place.save(&request.id, &record).is_ok()
        {
            self.saved = place;
        }
        Ok(view)
    }

    fn verdict_with_hints(&self) -> &'static str {
        "Solved with hints. Review will offer it again."
    }
}

/// Plays a puzzle from where the learner left it, until they finish or leave it.
pub(crate) fn play_puzzle(
    id: &str,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<ChallengeEnd, Stop> {
    let saved = PuzzlePlace::load(id, db).unwrap_or_default();
    let start = PuzzleRequest {
        id: id.to_owned(),
        moves: saved.moves.clone(),
        hints: saved.hints,
        ..PuzzleRequest::default()
    };
    play_hosted_puzzle(
        &start,
        &mut StudyHost {
            db,
            terminal,
            saved,
        },
    )
}

/// Does the same for any host, and continues after the moves in `start`.
pub(crate) fn play_hosted_puzzle(
    start: &PuzzleRequest,
    host: &mut dyn PuzzleHost,
) -> Result<ChallengeEnd, Stop> {
    let mut view = host.play(start)?;
    let is_pointing = !view.choices.is_empty();
    print_opening(&view, host)?;
    while view.status == PuzzleStatus::Open {
        let keys = if is_pointing {
            POINTING_KEYS
        } else {
            MOVE_KEYS
        };
        host.print_line(ASIDE, &format!("\n{keys}"))?;
        let Some(line) = host.read_reply()? else {
            return Ok(ChallengeEnd::Quit);
        };
        let mut request = PuzzleRequest {
            moves: if is_pointing {
                Vec::new()
            } else {
                view.moves.clone()
            },
            hints: view.hints,
            ..start.clone()
        };
        match line.trim().to_lowercase().as_str() {
            "q" | "quit" | "exit" => return Ok(ChallengeEnd::Quit),
            "k" | "know" | "i know this" => return Ok(ChallengeEnd::KnowIt),
            "s" | "skip" => return Ok(ChallengeEnd::Skipped),
            "" if is_pointing => return Ok(ChallengeEnd::Skipped),
            nodes if is_pointing => {
                let names = nodes
                    .split([' ', ','])
                    .filter(|it| !["", "and"].contains(it));
                request.picked = Some(names.map(str::to_owned).collect());
            }
            "b" | "back" => return Ok(ChallengeEnd::Back),
            "" | "h" | "hint" => request.wants_hint = true,
            "u" | "undo" => drop(request.moves.pop()),
            "r" | "restart" | "start over" => request.moves.clear(),
            moves => request.moves.extend(moves.split(',').map(str::to_owned)),
        }
        let next = host.play(&request)?;
        let known = view
            .moves
            .iter()
            .zip(&next.moves)
            .take_while(|(old, new)| old == new);
        print_moves(&next, known.count(), host)?;
        view = next;
    }
    print_ending(&view, host).map(|()| ChallengeEnd::Passed)
}

fn print_opening(view: &PuzzleView, host: &mut dyn PuzzleHost) -> Result<(), Stop> {
    host.print("", TITLE, view.ask)?;
    let nodes = match view.played.node_names.len() > view.zones.len() {
        true => {
            " Each row is a zone with two nodes. A, B and C are the replicas of cart, and X, Y and Z are the other nodes."
        }
        false => "",
    };
    host.print("", PLAIN, &format!("{}{nodes}", view.setup))?;
    print_moves(view, 0, host)?;
    if !view.offers.is_empty() {
        let line = format!("\nYou have {} moves, such as these:", view.moves_max);
        host.print_line(PLAIN, &line)?;
    }
    for offer in &view.offers {
        let example = offer.kind.word() + if offer.has_node { " A" } else { "" };
        host.print(&format!("  {example:<12}"), ASIDE, offer.about)?;
    }
    Ok(())
}

/// Prints the moves from index `first` on, and then the nodes.
fn print_moves(view: &PuzzleView, first: usize, host: &mut dyn PuzzleHost) -> Result<(), Stop> {
    if !view.message.is_empty() {
        host.print("", PLAIN, &view.message)?;
    }
    for (at, played) in view.played.run.moves.iter().enumerate().skip(first) {
        let reply = played.reply.as_ref().map(|it| format!(" → {it}"));
        let (number, label, reply) = (at + 1, &played.label, reply.unwrap_or_default());
        host.print_line(TITLE, &format!("{number}. {label}{reply}"))?;
        host.print("   ", PLAIN, &played.caption)?;
    }
    host.print_line(PLAIN, "")?;
    let mut zones = view.zones.iter();
    zones.try_for_each(|it| host.print_line(PLAIN, &format!("  {it}")))
}

fn print_ending(view: &PuzzleView, host: &mut dyn PuzzleHost) -> Result<(), Stop> {
    host.print_line(PLAIN, "")?;
    if view.status == PuzzleStatus::Won {
        let verdict = match view.hints {
            0 => "Solved.",
            _ => host.verdict_with_hints(),
        };
        host.print("", GOOD, verdict)?;
    }
    if let Some(fix) = &view.fix {
        host.print("", PLAIN, &fix.sentence)?;
        let changed = fix.changed.and_then(|at| fix.played.run.moves.get(at));
        if let Some(changed) = changed.filter(|it| !it.caption.is_empty()) {
            host.print("   ", PLAIN, &changed.caption)?;
        }
    }
    let say = view.say.unwrap_or_default();
    host.print("", PLAIN, &format!("In the interview, say: \"{say}\""))
}
