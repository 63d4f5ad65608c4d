//! `kvorum interview --open ID --score READER`: takes the scores of a friend or of the candidate.

use anstyle::Style;
use kvorum_course::interview::journal::REPORT;
use kvorum_course::interview::review::review_dimension;
use kvorum_course::interview::rubric::MARKS;
use kvorum_course::interview::{InterviewReader, ReaderScore, record_reader_scores};
use kvorum_quiz::Ending;

use super::dialog::{CandidateInput, InterviewDialog};
use crate::console::terminal::ASIDE;
use crate::exit::Stop;

impl InterviewDialog<'_> {
    /// Asks a reader for scores, and then prints the report.
    pub(super) fn take_scores(&mut self, reader: InterviewReader) -> Result<Ending, Stop> {
        if !self.session.has_ended() {
            let open = format!("kvorum interview --open {}", self.journal.id());
            return Err(Stop::Usage(format!(
                "this interview has no report yet; to open it, run: {open}"
            )));
        }
        let has_checklists = self.session.transcript.phase().is_some();
        let stopped = match reader {
            InterviewReader::Candidate if has_checklists => self.ask_for_ticks()?,
            _ => self.ask_for_scores(reader)?,
        };
        if stopped == Some(Ending::Interrupted) {
            return Ok(Ending::Interrupted);
        }
        self.print_report().map(|()| Ending::Done)
    }

    fn ask_for_ticks(&mut self) -> Result<Option<Ending>, Stop> {
        for dimension in self.session.dimensions() {
            if review_dimension(&self.session, &dimension.id).is_some()
                && let Some(ending) = self.assess_dimension(&dimension.id)?
            {
                return Ok(Some(ending));
            }
        }
        Ok(None)
    }

    /// Shows each dimension's levels. The scores so far are saved even if the reader stops early.
    fn ask_for_scores(&mut self, reader: InterviewReader) -> Result<Option<Ending>, Stop> {
        let how = format!(
            "Score only what you heard or read. The transcript is in {}. Type a score from 1 to 4, or press Enter to skip one.",
            self.journal.path(REPORT).display()
        );
        self.print_styled(ASIDE, &how)?;
        let range = f64::from(*MARKS.start())..=f64::from(*MARKS.end());
        let (mut scores, mut stopped) = (Vec::new(), None);
        'dimensions: for dimension in self.session.dimensions() {
            self.print_heading(&dimension.name)?;
            for (mark, level) in MARKS.zip(&dimension.levels) {
                self.print_with_hanging_indent(&format!("  {mark}  "), Style::new(), level)?;
            }
            let score = loop {
                match self.read_input("Score")? {
                    CandidateInput::Stopped(ending) => {
                        stopped = Some(ending);
                        break 'dimensions;
                    }
                    CandidateInput::Quit | CandidateInput::Exhausted => break 'dimensions,
                    CandidateInput::Next => continue 'dimensions,
                    CandidateInput::Text(line) if line.is_empty() => continue 'dimensions,
                    CandidateInput::Text(line) => match line.trim().parse() {
                        Ok(score) if range.contains(&score) => break score,
                        _ => self.print_wrapped(
                            "Type a score from 1 to 4, or press Enter to skip it.",
                        )?,
                    },
                }
            };
            scores.push(ReaderScore {
                dimension: dimension.id.clone(),
                score,
                quote: String::new(),
                comment: String::new(),
            });
        }
        if !scores.is_empty() {
            self.apply_action(|session, now_ms| {
                record_reader_scores(session, now_ms, reader, &scores, &[])
            })?;
        }
        Ok(stopped)
    }
}
