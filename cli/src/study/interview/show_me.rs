//! Hosts the terminal's player for a "Show me" puzzle. The interviewer judges the moves, and the journal keeps them.

use anstyle::Style;
use kvorum_challenges::{PuzzleRequest, PuzzleView};
use kvorum_course::interview::play_open_puzzle;
use kvorum_course::interview::session::Session;
use kvorum_quiz::Ending;

use super::dialog::{CandidateInput, InterviewDialog, now_ms};
use crate::exit::Stop;
use crate::study::challenge::{ChallengeEnd, PuzzleHost, play_hosted_puzzle};

struct InterviewHost<'d, 'r> {
    dialog: &'d mut InterviewDialog<'r>,
    /// The interview's own command, if one ended the puzzle.
    command: Option<CandidateInput>,
}

impl PuzzleHost for InterviewHost<'_, '_> {
    fn print(&mut self, lead: &str, style: Style, text: &str) -> Result<(), Stop> {
        self.dialog.print_with_hanging_indent(lead, style, text)
    }

    fn print_line(&mut self, style: Style, line: &str) -> Result<(), Stop> {
        let line = self.dialog.apply_style(style, line);
        self.dialog.write(&format!("{line}\n"))
    }

    fn read_reply(&mut self) -> Result<Option<String>, Stop> {
        Ok(match self.dialog.read_input("Your move")? {
            CandidateInput::Text(line) => Some(line),
            command => {
                self.command = Some(command);
                None
            }
        })
    }

    fn play(&mut self, request: &PuzzleRequest) -> Result<PuzzleView, Stop> {
        let from = self.dialog.session.transcript.entries.len();
        let view = play_open_puzzle(&mut self.dialog.session, now_ms(), request);
        self.dialog.save_entries_since(from)?;
        view.map_err(|refusal| Stop::Usage(refusal.message))
    }

    fn verdict_with_hints(&self) -> &'static str {
        "Solved with hints."
    }
}

impl InterviewDialog<'_> {
    /// Plays the open puzzle, from the moves in `start`, until the candidate wins, skips or leaves it.
    pub(super) fn play_puzzle(&mut self, start: &PuzzleRequest) -> Result<Option<Ending>, Stop> {
        self.write("\n")?;
        let mut host = InterviewHost {
            dialog: self,
            command: None,
        };
        let end = play_hosted_puzzle(start, &mut host)?;
        match (end, host.command) {
            (_, Some(CandidateInput::Next)) => self.apply_action(Session::skip)?,
            (_, Some(CandidateInput::Quit)) => return self.end_interview(),
            (_, Some(CandidateInput::Stopped(ending))) => return Ok(Some(ending)),
            (ChallengeEnd::Quit, _) => return Ok(Some(Ending::Stopped)),
            (ChallengeEnd::Skipped | ChallengeEnd::KnowIt, _) => {
                self.apply_action(|session, now_ms| session.say(now_ms, ""))?;
            }
            _ => {}
        }
        Ok(None)
    }
}
