//! Scores a mock interview. Each rubric score is shown with the quotes that support it, followed by the overall
//! verdict.

use std::collections::BTreeMap;

use anstyle::Style;
use kvorum_lessons::interview::keep;
use kvorum_lessons::interview::phase::{Length, Phase};
use kvorum_lessons::interview::rubric::rubric;
use kvorum_lessons::interview::transcript::Event;
use kvorum_lessons::interview::verdict::{
    Advice, Proposal, advice, own_limit, page, propose, verdict,
};
use kvorum_quiz::interview::held;
use kvorum_quiz::{Ending, Line, Record};

use super::room::{Room, gone, minutes, now_ms};
use crate::exit::Stop;
use crate::files::write_file;
use crate::record::unusable;
use crate::terminal::{ASIDE, BAD, COMMAND, GOOD, TITLE};

/// The file name of the saved interview report.
pub(super) const PAGE: &str = "verdict.md";
/// The maximum number of supporting quotes shown for a score. The saved report has all of them.
const GROUNDS_MAX: usize = 3;
/// The width of a rubric dimension's name, in columns.
const NAME_COLUMNS: usize = 18;

/// Draws a score from 0 to 4 as a bar, such as `###.` for 3.
pub(super) fn bar(mark: u8) -> String {
    let mark = usize::from(mark.min(4));
    "#".repeat(mark) + &".".repeat(4 - mark)
}

/// Returns the latest score for each rubric dimension from the interviews that started before `begun_ms`.
fn earlier(record: &Record, begun_ms: i64) -> Result<BTreeMap<String, u8>, Stop> {
    let held = held(record).map_err(unusable)?;
    let before = held.into_iter().filter(|held| held.begun_ms < begun_ms);
    Ok(before.flat_map(|held| held.marks).collect())
}

impl Room<'_> {
    /// Shows one rubric dimension and saves its score. The candidate enters the score, unless the test results allow
    /// only one value.
    pub(super) fn mark(&mut self, id: &str, record: &Record) -> Result<Option<Ending>, Stop> {
        let proposals = propose(&self.session);
        let Some(proposal) = proposals.iter().find(|one| one.dimension == id) else {
            return Ok(None);
        };
        if self.session.marks().is_empty() {
            self.write("\n")?;
            let text = "The interview is over. For each dimension, you'll see the rubric and quotes from your answers. The \
                        suggested scores come from keyword matching, which can't follow your reasoning, so correct \
                        them if needed. Your design's test results may limit the range.";
            self.say(text)?;
        }
        self.show(proposal)?;
        // Discard type-ahead, so that it isn't read as a score.
        self.terminal.forget_typed().map_err(gone)?;
        let (least, most) = proposal.range;
        let mark = loop {
            if least == most {
                break proposal.mark;
            }
            let whom = match (least, most) {
                (1, 4) => String::new(),
                _ => ", based on the test results".to_owned(),
            };
            let prompt = format!(
                "Your score, {least} to {most}{whom} (Enter: {}) ",
                proposal.mark
            );
            self.write(&prompt)?;
            match self.terminal.read_key().map_err(gone)? {
                Line::Interrupted => return Ok(Some(Ending::Interrupted)),
                Line::End if self.terminal.is_typed_into() => return Ok(Some(Ending::Stopped)),
                // At the end of piped input, accept the suggested score.
                Line::End => {
                    self.write("\n")?;
                    break proposal.mark;
                }
                Line::TooLong => {}
                Line::Text(key) => match key.trim() {
                    "" => break proposal.mark,
                    "q" | "/stop" => return Ok(Some(Ending::Stopped)),
                    key => match key.parse() {
                        Ok(mark) if (least..=most).contains(&mark) => break mark,
                        _ => self.say(&format!("Enter a number from {least} to {most}."))?,
                    },
                },
            }
        };
        let kept = keep::mark(&self.session, proposal, mark);
        kvorum_quiz::interview::keep(record, &kept, now_ms()).map_err(unusable)?;
        self.note(Event::Marked {
            dimension: id.to_owned(),
            mark,
        })?;
        Ok(None)
    }

    fn show(&mut self, proposal: &Proposal) -> Result<(), Stop> {
        let Some(dimension) = rubric().dimension(proposal.dimension) else {
            return Ok(());
        };
        self.write("\n")?;
        self.styled(TITLE, &dimension.name)?;
        for (mark, level) in (1..).zip(&dimension.levels) {
            let is_it = mark == proposal.mark;
            let (sign, style) = if is_it { (">", GOOD) } else { (" ", ASIDE) };
            let lead = match (self.is_plain, is_it) {
                (true, true) => format!("Level {mark}, suggested: "),
                (true, false) => format!("Level {mark}: "),
                (false, _) => format!("{sign} {mark}  "),
            };
            self.block(&lead, style, level)?;
        }
        let (heard, against) = match self.is_plain {
            true => ("In your favor, ", "Against you, "),
            false => ("  + ", "  - "),
        };
        for ground in proposal.grounds.iter().take(GROUNDS_MAX) {
            let text = format!("{}: \"{}\"", ground.what, ground.quote);
            self.block(heard, Style::new(), &text)?;
        }
        for (slip, quote) in &proposal.slips {
            let text = format!("{}: \"{quote}\"", slip.what);
            self.block(against, Style::new(), &text)?;
        }
        let missing: Vec<&str> = proposal
            .missing
            .iter()
            .map(|one| one.what.as_str())
            .collect();
        match missing.is_empty() {
            true => Ok(()),
            false => self.block(
                "  ",
                ASIDE,
                &format!("Not mentioned: {}.", missing.join("; ")),
            ),
        }
    }

    /// Asks the candidate to confirm that a limitation they raised unprompted is real. Keyword matching can't judge
    /// that.
    pub(super) fn own_limit(&mut self) -> Result<Option<Ending>, Stop> {
        self.write("\n")?;
        let named = match own_limit(&self.session) {
            None => false,
            Some(quote) => {
                self.styled(TITLE, "A limitation that you raised without being asked")?;
                self.block("  ", Style::new(), &format!("\"{quote}\""))?;
                self.write("Is that a real limitation of your design? y or n (Enter: y) ")?;
                match self.terminal.read_key().map_err(gone)? {
                    Line::Interrupted => return Ok(Some(Ending::Interrupted)),
                    Line::End if self.terminal.is_typed_into() => {
                        return Ok(Some(Ending::Stopped));
                    }
                    Line::Text(key) => !key.trim().eq_ignore_ascii_case("n"),
                    Line::End | Line::TooLong => true,
                }
            }
        };
        self.note(Event::OwnLimit { named })?;
        Ok(None)
    }

    /// Prints the verdict and study advice, and saves the full report.
    pub(super) fn verdict(&mut self, record: &Record) -> Result<(), Stop> {
        let proposals = propose(&self.session);
        let marks = self.session.marks();
        let limit = self.session.own_limit() == Some(true);
        let given = verdict(&self.session, &marks, limit);
        let advice = advice(&proposals, &marks);
        self.write("\n")?;
        let sum: f64 = marks.iter().map(|(_, mark)| f64::from(*mark)).sum();
        let average = sum / marks.len().max(1) as f64;
        let title = match given {
            Some(given) => {
                format!("Verdict: {given}, with an average score of {average:.1} out of 4")
            }
            None => format!("Drill complete, with an average score of {average:.1} out of 4"),
        };
        self.styled(TITLE, &title)?;
        let before = earlier(record, self.session.begun_ms())?;
        for (id, mark) in &marks {
            let name = rubric().dimension(id).map_or(*id, |one| one.name.as_str());
            let moved = match before.get(*id) {
                Some(before) if before != mark => format!("  was {before}"),
                _ => String::new(),
            };
            let bar = if self.is_plain {
                String::new()
            } else {
                format!("  {}", bar(*mark))
            };
            self.write(&format!("  {name:NAME_COLUMNS$} {mark}{bar}{moved}\n"))?;
        }
        self.show_time()?;
        self.show_advice(&advice)?;
        let path = self.journal.path(PAGE);
        let text = page(
            &self.session,
            &self.session.scenario.title,
            &proposals,
            &advice,
            given,
        );
        write_file(&path, &text)?;
        self.write("\n")?;
        self.styled(
            ASIDE,
            &format!("Full report and transcript: {}", path.display()),
        )?;
        self.note(Event::Ended)
    }

    /// Prints the phases that ran over time. Overrunning an early phase leaves no time to discuss failures.
    fn show_time(&mut self) -> Result<(), Stop> {
        let length = self.session.length;
        let spent = self.session.transcript.phases_ms(now_ms());
        let over = spent.into_iter().filter_map(|(phase, spent)| {
            let over = i64::try_from(spent).ok()? - (length.minutes(phase) * 60_000) as i64;
            (over > 0).then(|| format!("{} by {}", phase.title(), minutes(over)))
        });
        let over: Vec<String> = over.collect();
        if over.is_empty() {
            return Ok(());
        }
        self.block("  ", BAD, &format!("Over time: {}.", over.join(", ")))
    }

    fn show_advice(&mut self, advice: &Advice) -> Result<(), Stop> {
        if !advice.sayings.is_empty() {
            self.write("\n")?;
            self.styled(TITLE, "What to say next time")?;
        }
        for saying in &advice.sayings {
            let text = match &saying.said {
                Some(said) => format!("You said: \"{said}\" But {}.", saying.what),
                None => format!("Not mentioned: {}.", saying.what),
            };
            self.block("  ", Style::new(), &text)?;
            self.block("  > ", GOOD, &format!("\"{}\"", saying.instead))?;
        }
        self.write("\n")?;
        self.styled(TITLE, "What to study next")?;
        for place in &advice.practise {
            let heading = place.read.split('#').nth(1).unwrap_or_default();
            let heading = heading.replace('-', " ");
            let lesson = place.lesson;
            self.command(&format!("kvorum read {lesson}"), &format!("\"{heading}\""))?;
            self.command(
                &format!("kvorum exercise start {}", place.exercise),
                "implement it",
            )?;
            self.command(
                &format!("kvorum speak --lesson {lesson}"),
                "explain it aloud in a minute",
            )?;
        }
        self.write("\n")?;
        self.styled(TITLE, "Repeat one phase to improve your scores")?;
        let replay: Phase = match self.session.length {
            Length::Drill(phase) => phase,
            _ => advice.replay,
        };
        let scenario = &self.session.scenario.id;
        let again = format!(
            "kvorum interview --scenario {scenario} --phase {}",
            replay.name()
        );
        self.command(&again, "")
    }

    fn command(&mut self, command: &str, what: &str) -> Result<(), Stop> {
        let shown = self.painted(COMMAND, &format!("{command:38}"));
        let row = format!("  {shown} {what}");
        self.write(&format!("{}\n", row.trim_end()))
    }
}
