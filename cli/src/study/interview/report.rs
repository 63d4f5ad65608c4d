//! Prints the report of a finished interview.

use anstyle::Style;
use kvorum_course::interview::journal::REPORT;
use kvorum_course::interview::score::ScoreSource;
use kvorum_course::interview::{
    NextFix, ReportOutline, ReportSection, ScoreSheet, SheetScore, report_outline,
};

use super::dialog::InterviewDialog;
use crate::console::name::name;
use crate::console::terminal::{ASIDE, BAD, COMMAND, TITLE};
use crate::exit::Stop;

/// The maximum number of findings to show against a checked score. The saved report has all of them.
const FINDINGS_MAX: usize = 4;
/// The width of a rubric dimension's name, in columns.
pub(super) const NAME_COLUMNS: usize = 18;

/// Draws a score from 0 to 4 as a bar, such as `###.` for 3.
fn score_bar(mark: u8) -> String {
    let mark = usize::from(mark.min(4));
    "#".repeat(mark) + &".".repeat(4 - mark)
}

impl InterviewDialog<'_> {
    /// Prints the report.
    pub(super) fn print_report(&mut self) -> Result<(), Stop> {
        let outline = report_outline(&self.session);
        self.print_sections(outline.result.as_slice())?;
        self.print_sections(outline.store.as_slice())?;
        if !outline.fixes.is_empty() || !outline.fixes_note.is_empty() {
            self.print_heading(outline.fixes_title)?;
        }
        for (number, fix) in (1..).zip(&outline.fixes) {
            self.print_fix(number, fix)?;
        }
        self.print_indented("  ", ASIDE, outline.fixes_note)?;
        self.print_sections(&outline.facts)?;
        for sheet in &outline.sheets {
            self.print_sheet(sheet)?;
        }
        self.print_sections(&outline.remarks)?;
        self.print_next_steps(&outline)?;
        let path = self.journal.path(REPORT);
        self.write("\n")?;
        self.print_styled(
            ASIDE,
            &format!("Full report and transcript: {}", path.display()),
        )
    }

    pub(super) fn print_heading(&mut self, title: &str) -> Result<(), Stop> {
        self.write("\n")?;
        self.print_styled(TITLE, title)
    }

    /// Prints `text` after `lead`, unless it is empty.
    pub(super) fn print_indented(
        &mut self,
        lead: &str,
        style: Style,
        text: &str,
    ) -> Result<(), Stop> {
        match text {
            "" => Ok(()),
            _ => self.print_with_hanging_indent(lead, style, text),
        }
    }

    fn print_list(&mut self, lead: &str, lines: &[String]) -> Result<(), Stop> {
        let mut lines = lines.iter();
        lines.try_for_each(|it| self.print_indented(lead, Style::new(), it))
    }

    fn print_sections(&mut self, sections: &[ReportSection]) -> Result<(), Stop> {
        for section in sections {
            self.print_heading(section.title)?;
            self.print_indented("  ", Style::new(), &section.summary)?;
            for item in &section.items {
                self.print_indented("  - ", Style::new(), &item.text)?;
                self.print_list("    - ", &item.details)?;
            }
        }
        Ok(())
    }

    fn print_fix(&mut self, number: usize, fix: &NextFix) -> Result<(), Stop> {
        const MARGIN: &str = "     ";
        self.print_indented(&format!("  {number}. "), TITLE, fix.title)?;
        let evidence = match fix.time.as_str() {
            "" => fix.evidence.clone(),
            time => format!("At {time}: {}", fix.evidence),
        };
        self.print_indented(MARGIN, Style::new(), &evidence)?;
        self.print_list("     - ", &fix.mistakes)?;
        if let Some(unit) = &fix.unit {
            let text = format!(
                "To play the unit \"{}\", run `{}` and type {}.",
                unit.title,
                name(),
                unit.number
            );
            self.print_indented(MARGIN, Style::new(), &text)?;
        }
        self.print_command(MARGIN, &fix.read_command())?;
        if !fix.challenge.is_empty() {
            self.print_command(MARGIN, &format!("kvorum challenge start {}", fix.challenge))?;
        }
        self.write("\n")
    }

    fn print_sheet(&mut self, sheet: &ScoreSheet) -> Result<(), Stop> {
        self.print_heading(&sheet.title)?;
        self.print_indented("  ", TITLE, sheet.headline.as_deref().unwrap_or_default())?;
        self.print_indented("  ", BAD, &sheet.unmet.join(" "))?;
        self.print_indented("  ", ASIDE, &sheet.note)?;
        for score in &sheet.scores {
            self.write("\n")?;
            self.print_score(score)?;
        }
        if !sheet.advice.is_empty() {
            self.write("\n")?;
            self.print_indented("  ", TITLE, "This reader's advice")?;
        }
        self.print_list("  - ", &sheet.advice)
    }

    fn print_score(&mut self, SheetScore { details, points }: &SheetScore) -> Result<(), Stop> {
        let shown = match points.zip(details.score) {
            Some((points, _)) if self.is_plain => format!("{points}  "),
            Some((points, whole)) => format!("{points}  {}  ", score_bar(whole)),
            None => String::new(),
        };
        let lead = format!("  {:NAME_COLUMNS$} {shown}", details.name);
        self.print_indented(&lead, ASIDE, &details.source_label)?;
        if details.score.is_none() {
            return Ok(());
        }
        self.print_indented("    ", Style::new(), &details.summary)?;
        if let Some(quote) = &details.quote {
            self.print_indented("    ", ASIDE, &format!("You said: \"{quote}\""))?;
        }
        if details.source != Some(ScoreSource::SelfAssessed) {
            let against = details.evidence.iter().filter(|it| !it.good);
            let mut shown = against.take(FINDINGS_MAX);
            return shown.try_for_each(|it| self.print_indented("    - ", Style::new(), &it.text));
        }
        for point in &details.evidence {
            let lead = match (self.is_plain, point.good) {
                (true, true) => "Covered: ",
                (true, false) => "Missed: ",
                (false, true) => "    [x] ",
                (false, false) => "    [ ] ",
            };
            self.print_indented(lead, Style::new(), &point.text)?;
        }
        Ok(())
    }

    fn print_next_steps(&mut self, outline: &ReportOutline) -> Result<(), Stop> {
        if !outline.study.is_empty() {
            self.print_heading("What to study next")?;
        }
        for place in &outline.study {
            self.print_indented(
                "  ",
                Style::new(),
                &format!("{}: \"{}\"", place.name, place.section),
            )?;
            self.print_command("    ", &format!("kvorum read {}", place.lesson))?;
            self.print_command("    ", &format!("kvorum exercise start {}", place.exercise))?;
        }
        // An interview without phases took place elsewhere, so Kvorum has no answers for anyone to read.
        if self.session.transcript.phase().is_none() {
            return Ok(());
        }
        let id = self.journal.id();
        let open = format!("kvorum interview --open {id}");
        let offers = [
            (
                "Get feedback from any chat assistant, and add its reply to this report",
                vec![
                    format!("kvorum interview --export-prompt {id}"),
                    format!("{open} --import-reply reply.txt"),
                ],
            ),
            (
                "Add a friend's scores, or score yourself against the model answers",
                vec![
                    format!("{open} --score friend"),
                    format!("{open} --score me"),
                ],
            ),
        ];
        for (title, commands) in offers {
            self.print_heading(title)?;
            commands
                .iter()
                .try_for_each(|it| self.print_command("  ", it))?;
        }
        Ok(())
    }

    pub(super) fn print_command(&mut self, margin: &str, command: &str) -> Result<(), Stop> {
        let shown = self.apply_style(COMMAND, command);
        self.write(&format!("{margin}{shown}\n"))
    }
}
