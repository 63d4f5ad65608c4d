//! The design part of a mock interview. The candidate edits a design file, which is validated on every save and then
//! simulated under faults.

use std::path::PathBuf;
use std::time::Duration;

use anstyle::Style;
use kvorum::live::read_text;
use kvorum_lessons::interview::design::{Design, Problem, template};
use kvorum_lessons::interview::phase::{Length, Phase};
use kvorum_lessons::interview::scenario::Scenario;
use kvorum_lessons::interview::transcript::{Change, Event};
use kvorum_lessons::interview::trial::ClaimOutcome;
use kvorum_lessons::interview::{drawing, run};
use kvorum_quiz::{Ending, Line};

use super::room::{Room, gone};
use crate::exit::Stop;
use crate::files::write_file;
use crate::name::quoted;
use crate::terminal::{ASIDE, BAD, COMMAND, GOOD, TITLE, wrapped};

/// The name of the design file.
pub(super) const DESIGN: &str = "design.toml";
/// The maximum size of a design file, in bytes.
pub(super) const DESIGN_BYTES_MAX: usize = 64 * 1024;
/// The polling interval for changes to the design file.
const LOOK: Duration = Duration::from_millis(300);
/// The indentation of a claim's text in the test results, in columns.
const INDENT: usize = 8;

/// Parses a design. If `meant` is given, the design must be for that scenario.
///
/// # Errors
/// Returns every problem in the file, each with its line number.
pub(super) fn read_design(text: &str, meant: Option<&Scenario>) -> Result<Design, Vec<Problem>> {
    let design = Design::read(text)?;
    match meant.filter(|meant| meant.id != design.scenario.id) {
        None => Ok(design),
        Some(meant) => {
            let is_it = |line: &str| line.trim_start().starts_with("scenario");
            let message = format!(
                "this design is for '{}'; the interview is about '{}'",
                design.scenario.id, meant.id
            );
            Err(vec![Problem {
                line: text.lines().position(is_it).unwrap_or(0) + 1,
                message,
            }])
        }
    }
}

impl Room<'_> {
    fn design_file(&self) -> PathBuf {
        self.journal.path(DESIGN)
    }

    /// Asks the candidate to fill in the design file, and waits until they submit a valid design.
    pub(super) fn design(&mut self) -> Result<Option<Ending>, Stop> {
        let path = self.design_file();
        if !path.exists() {
            write_file(&path, &template(self.session.scenario))?;
        }
        let say = match self.session.length {
            Length::Drill(Phase::Failures) => {
                "This file contains a starting design. Edit it to match your own, and list the guarantees that you claim."
            }
            _ => {
                "Write your design in this file, and list the guarantees that you claim. I'll test them later."
            }
        };
        self.interviewer(say)?;
        self.edited()
    }

    /// Lets the candidate revise or keep a design that failed its tests.
    pub(super) fn mend(&mut self) -> Result<Option<Ending>, Stop> {
        self.interviewer(
            "You can change your design and I'll test it again, or you can keep it as it is.",
        )?;
        self.edited()
    }

    /// Validates the design file on every save until the candidate submits it. Then records the new design, or that it
    /// is unchanged.
    fn edited(&mut self) -> Result<Option<Ending>, Stop> {
        let path = self.design_file();
        self.styled(COMMAND, &path.display().to_string())?;
        if self.terminal.has_keys() {
            let keys = "The file is checked each time you save it. Press e to open your editor, d to draw the design, or Enter to continue.";
            self.styled(ASIDE, keys)?;
        }
        let mut seen = None;
        loop {
            let text = read_text(&path, DESIGN_BYTES_MAX);
            let text = text.map_err(|error| Stop::Usage(format!("{}: {error}", path.display())))?;
            let design = read_design(&text, Some(self.session.scenario));
            if seen.as_ref() != Some(&text) {
                self.judged(&design)?;
                seen = Some(text.clone());
            }
            let line = match self.terminal.is_typed_into() {
                true => self.terminal.read_key_within(LOOK).map_err(gone)?,
                // With piped input, nobody is editing the file, so submit it as it is.
                false => Some(Line::Text(String::new())),
            };
            match line {
                None | Some(Line::TooLong) => {}
                Some(Line::End) => return Ok(Some(Ending::Stopped)),
                Some(Line::Interrupted) => return Ok(Some(Ending::Interrupted)),
                Some(Line::Text(key)) => match (key.trim(), design) {
                    ("e", _) => drop(self.edit(&path)?),
                    ("d", Ok(design)) => self.draw(&design)?,
                    ("q" | "/stop", _) => return Ok(Some(Ending::Stopped)),
                    (_, Ok(_)) => {
                        self.settle(text)?;
                        return Ok(None);
                    }
                    (_, Err(_)) if self.terminal.is_typed_into() => {
                        self.say("The design has errors. Fix the lines listed above.")?;
                    }
                    (_, Err(_)) => {
                        let path = path.display();
                        return Err(Stop::Usage(format!(
                            "{path} has errors; fix the lines listed above"
                        )));
                    }
                },
            }
        }
    }

    /// Prints all validation errors in the design, or confirms that it is valid.
    fn judged(&mut self, design: &Result<Design, Vec<Problem>>) -> Result<(), Stop> {
        match design {
            Ok(design) => {
                let claims = design.claims.len();
                let claims = crate::numbers::counted(claims, "claim");
                let text = format!("The design is valid and has {claims}.");
                self.styled(GOOD, &text)
            }
            Err(problems) => {
                for problem in problems {
                    self.block("  ", BAD, &problem.to_string())?;
                }
                Ok(())
            }
        }
    }

    fn settle(&mut self, text: String) -> Result<(), Stop> {
        match self.session.transcript.design() == Some(&text) {
            true => self.note(Event::Kept),
            false => self.note(Event::Designed { text }),
        }
    }

    /// Prints a whiteboard diagram of the design with the paths of a put and a get, and saves it as SVG.
    fn draw(&mut self, design: &Design) -> Result<(), Stop> {
        let drawing = drawing::text(design);
        self.write(&format!("\n{}\n", drawing.trim_end()))?;
        let svg = self.journal.path("design.svg");
        write_file(&svg, &drawing::svg(design))?;
        self.styled(ASIDE, &format!("Diagram saved to {}", svg.display()))
    }

    /// Simulates the design under the interviewer's faults, and prints whether each claim passed.
    pub(super) fn run(&mut self) -> Result<(), Stop> {
        self.write("\n")?;
        self.styled(TITLE, "Testing your design under failures")?;
        let session = self.session.clone();
        let (mut told, mut fell) = (Ok(()), 0);
        let ran = run::run(&session, &mut |outcome| {
            if told.is_ok() {
                fell += usize::from(!outcome.held);
                told = self.tell(outcome, fell);
            }
        });
        told?;
        // A design saved by an earlier release may use settings that are no longer valid.
        let Some(ran) = ran else {
            return self.note(Event::Kept);
        };
        if let Event::Tried { changes, .. } = &ran.event {
            self.show_changes(changes)?;
        }
        for claim in &ran.unclaimed {
            let text = format!("Your design is missing a required claim: {claim}.");
            self.block("  ", BAD, &text)?;
        }
        self.note(ran.event)
    }

    /// Prints PASS or FAIL for a claim. For a failure, also prints and saves a script that reproduces it.
    fn tell(&mut self, outcome: &ClaimOutcome, fell: usize) -> Result<(), Stop> {
        let (style, came) = match outcome.held {
            true => (GOOD, "PASS"),
            false => (BAD, "FAIL"),
        };
        let text = wrapped(&outcome.claim.to_string(), self.columns - INDENT).join("\n        ");
        let came = self.painted(style, came);
        self.write(&format!("\n  {came}  {text}\n"))?;
        let why = format!("{} {}", outcome.under.title, outcome.why);
        for line in wrapped(&why, self.columns - INDENT) {
            self.write(&format!("{:INDENT$}{line}\n", ""))?;
        }
        if outcome.held {
            return Ok(());
        }
        let lead = "This script reproduces the problem. The marked line failed:";
        self.block("        ", ASIDE, lead)?;
        let path = self.journal.path(&format!("fell-{fell}.kv"));
        write_file(&path, &outcome.script)?;
        for (number, line) in (1..).zip(outcome.script.trim_end().lines()) {
            let (sign, style) = match Some(number) == outcome.step {
                true => ('>', BAD),
                false => (' ', ASIDE),
            };
            let line = self.painted(style, line);
            self.write(&format!("      {sign} {line}\n"))?;
        }
        let command = format!("kvorum run {}", quoted(&path.to_string_lossy()));
        let command = self.painted(COMMAND, &command);
        self.write(&format!("{:INDENT$}{command}\n", ""))
    }

    /// Prints a possible fix for each claim that failed in the last run. This is called after the candidate has
    /// commented on the failure.
    pub(super) fn show_remedies(&mut self) -> Result<(), Stop> {
        let trials = self.session.transcript.trials();
        let fell = trials.last().into_iter().flat_map(|claims| claims.iter());
        let remedies: Vec<String> = fell
            .filter(|claim| !claim.held)
            .map(|claim| match &claim.instead {
                Some(instead) => format!("{}: {instead}", claim.claim),
                None => format!("{}: No single change fixes this claim.", claim.claim),
            })
            .collect();
        self.write("\n")?;
        self.styled(TITLE, "Possible fixes")?;
        for remedy in remedies {
            self.block("  - ", Style::new(), &remedy)?;
        }
        Ok(())
    }

    fn show_changes(&mut self, changes: &[Change]) -> Result<(), Stop> {
        if changes.is_empty() {
            return Ok(());
        }
        self.write("\n")?;
        self.styled(TITLE, "Before and after your change")?;
        let widest = |part: &dyn Fn(&Change) -> usize| changes.iter().map(part).max().unwrap_or(0);
        let what = widest(&|change| change.what.chars().count());
        let before = widest(&|change| change.before.chars().count());
        let after = widest(&|change| change.after.chars().count());
        let fits = !self.is_plain && what + before + after + 6 <= self.columns;
        for change in changes {
            if fits {
                let row = format!(
                    "  {:what$}  {:before$}  {}\n",
                    change.what, change.before, change.after
                );
                self.write(&row)?;
            } else {
                let text = format!(
                    "{}: was {}, now {}",
                    change.what, change.before, change.after
                );
                self.block("  ", Style::new(), &text)?;
            }
        }
        Ok(())
    }
}
