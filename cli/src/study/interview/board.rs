//! The design part of a mock interview. The candidate edits a design file, which is validated on every save and then
//! simulated under faults.

use std::path::PathBuf;
use std::time::Duration;

use anstyle::Style;
use kvorum::live::read_text;
use kvorum::script::{RunOptions, Session};
use kvorum_course::estimate::Catalog;
use kvorum_course::interview::design::{Design, Problem};
use kvorum_course::interview::drawing;
use kvorum_course::interview::journal::DESIGN;
use kvorum_course::interview::measure::{self, RecordedRun};
use kvorum_course::interview::scenario::Scenario;
use kvorum_course::interview::transcript::{Change, Claimed};
use kvorum_course::interview::{NO_FIX, describe_limits, read_submission};
use kvorum_design_check::{ClaimVerdict, caption_with_wait};
use kvorum_quiz::{Ending, Line};

use super::dialog::{InterviewDialog, now_ms, terminal_error};
use crate::console::name::quoted;
use crate::console::terminal::{ASIDE, BAD, COMMAND, GOOD, TITLE};
use crate::exit::Stop;
use crate::files::write_file;

/// The maximum size of a design file, in bytes.
pub(super) const DESIGN_BYTES_MAX: usize = 64 * 1024;
/// The polling interval for changes to the design file.
const LOOK: Duration = Duration::from_millis(300);
/// The indentation of the explanation below a claim.
const INDENT: &str = "        ";
/// An example of the lines that add a box to a design file.
const ADDED_BOX: [&str; 3] = [
    r#"arrows = ["users -> lb", "lb -> store"]"#,
    "[boxes]",
    r#"lb = { kind = "balancer" }"#,
];
/// The reply to input that the design prompt doesn't recognize.
const DESIGN_HELP: &str = "Your design hasn't been submitted. Press Enter to submit it, or type e to edit it, d to draw \
                           it, h for a hint, /fix for a fix, /say TEXT to talk, /pause to pause the timer, \
                           /stop to save and quit, or /end to end the interview.";

type ParsedDesign = Result<Design, Vec<Problem>>;

/// Parses a design. If `meant` is given, the design must be for that scenario.
///
/// # Errors
/// Returns every problem in the file, each with its line number.
pub(super) fn parse_design(text: &str, meant: Option<&Scenario>) -> Result<Design, Vec<Problem>> {
    let design = read_submission(text)?;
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

/// Replays a script up to its failing line, and describes what that line expected and what came back.
fn describe_mismatch(script: &str, failing_line: usize) -> Option<String> {
    let mut session = Session::new(&RunOptions::default());
    let mut last = None;
    for (number, line) in (1..=failing_line).zip(script.lines()) {
        last = session.execute("counterexample.kv", number, line).ok()?;
    }
    let step = last.filter(|step| !step.ok)?;
    Some(match step.expected {
        Some(expected) => format!("Expected {expected}, but got {}.", step.printed),
        None => format!("Result: {}", step.detail.unwrap_or(step.printed)),
    })
}

impl InterviewDialog<'_> {
    fn design_file_path(&self) -> PathBuf {
        self.journal.path(DESIGN)
    }

    /// Asks the candidate to fill in the design file, and waits until they submit a valid design.
    pub(super) fn ask_for_design(&mut self) -> Result<Option<Ending>, Stop> {
        self.print_interviewer_line(
            "Write your design in this file. Later, I'll test it against every requirement.",
        )?;
        self.print_styled(TITLE, "What I'll check")?;
        for title in self.session.requirement_titles() {
            self.print_with_hanging_indent("  - ", Style::new(), &title)?;
        }
        self.watch_design_file()
    }

    /// Lets the candidate revise or keep a design that failed its tests.
    pub(super) fn offer_revision(&mut self) -> Result<Option<Ending>, Stop> {
        self.print_interviewer_line(self.session.revision_prompt())?;
        self.watch_design_file()
    }

    /// Validates the design file on every save until the candidate submits it. Then records the new design, or that it
    /// is unchanged.
    fn watch_design_file(&mut self) -> Result<Option<Ending>, Stop> {
        let path = self.design_file_path();
        // The design may have been drawn in the browser instead.
        let submitted = self.session.transcript.design();
        if !path.exists() {
            write_file(
                &path,
                &submitted.map_or_else(|| self.session.starting_design(), str::to_owned),
            )?;
        }
        self.print_styled(COMMAND, &path.display().to_string())?;
        if self
            .read_design_file()
            .is_some_and(|it| it.contains("\n[boxes]"))
        {
            self.print_styled(
                ASIDE,
                "To add a balancer, a service or a cache, extend the arrows and the boxes:",
            )?;
            for line in ADDED_BOX {
                self.print_with_hanging_indent("  ", ASIDE, line)?;
            }
        }
        if self.terminal.has_keys() {
            let keys = "The file is checked each time you save it. Press Enter to submit the design. Or type a question, e to open your editor, d to draw the design, or h for a hint.";
            self.print_styled(ASIDE, keys)?;
        }
        let (mut seen, mut checked) = self.check_design_file()?;
        loop {
            let line = match self.terminal.is_typed_into() {
                true => self.wait_for_line_or_save(seen.as_deref())?,
                // With piped input, nobody is editing the file, so submit it as it is.
                false => Some(Line::Text(String::new())),
            };
            if self.read_design_file() != seen {
                (seen, checked) = self.check_design_file()?;
            }
            match line {
                None | Some(Line::TooLong) => {}
                Some(Line::End) => return Ok(Some(Ending::Stopped)),
                Some(Line::Interrupted) => return Ok(Some(Ending::Interrupted)),
                Some(Line::Text(key)) => match (key.trim(), &checked) {
                    ("e" | "/edit", _) => self.open_in_editor(&path)?,
                    ("d", Ok(design)) => self.draw_design(design)?,
                    ("h" | "/hint", _) => self.submit_clarification("Can I have a hint?")?,
                    ("/fix", _) => self.ask_for_fixes()?,
                    ("/details", _) => self.print_run_details()?,
                    (line, _) if line.split(' ').next() == Some("/tick") => {
                        self.tick_latest_answer(line.trim_start_matches("/tick").trim())?
                    }
                    (line, _) if line.starts_with("/say ") => {
                        self.talk_while_drawing(line.trim_start_matches("/say "))?
                    }
                    (line, _)
                        if line.contains([' ', '?']) && line != "?" && !line.starts_with('/') =>
                    {
                        self.talk_while_drawing(line)?
                    }
                    ("q" | "/stop", _) => return Ok(Some(Ending::Stopped)),
                    ("/end", _) => return self.end_interview(),
                    ("/pause", _) => match self.pause_until_enter()? {
                        Some(Line::End) => return Ok(Some(Ending::Stopped)),
                        Some(Line::Interrupted) => return Ok(Some(Ending::Interrupted)),
                        _ => {}
                    },
                    (other, _) if !["", "/next", "d"].contains(&other) => {
                        self.print_styled(ASIDE, DESIGN_HELP)?;
                    }
                    ("", _)
                        if self.terminal.is_typed_into()
                            && seen == Some(self.session.starting_design()) =>
                    {
                        self.print_wrapped("You haven't changed the file yet. Edit it, or type /next to submit it as it is.")?;
                    }
                    (_, Ok(_)) => {
                        self.apply_action(|session, now_ms| {
                            session.submit_design(now_ms, seen.as_deref())
                        })?;
                        return Ok(None);
                    }
                    (_, Err(_)) if self.terminal.is_typed_into() => {
                        self.print_wrapped("The design has errors. Fix the lines listed above.")?;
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

    pub(super) fn read_design_file(&self) -> Option<String> {
        read_text(&self.design_file_path(), DESIGN_BYTES_MAX).ok()
    }

    /// Replaces the submitted design if its file no longer has the text `before`, or says why it can't be replaced.
    pub(super) fn follow_design_file(&mut self, before: Option<&str>) -> Result<(), Stop> {
        let is_changed = |text: &String| before.is_some_and(|before| before != text);
        let Some(text) = self.read_design_file().filter(is_changed) else {
            return Ok(());
        };
        let from = self.session.transcript.entries.len();
        let note = match self.session.submit_design(now_ms(), Some(&text)) {
            Ok(()) => {
                "Your design file has changed. The next questions use the new design.".to_owned()
            }
            Err(why) => {
                format!("Your design file has changed, but the earlier design still applies: {why}")
            }
        };
        self.save_entries_since(from)?;
        self.print_styled(ASIDE, &note)
    }

    /// Reads and validates the design file, and prints the result. The text is `None` if the file can't be read.
    fn check_design_file(&mut self) -> Result<(Option<String>, ParsedDesign), Stop> {
        let text = read_text(&self.design_file_path(), DESIGN_BYTES_MAX);
        let design = match &text {
            Ok(text) => parse_design(text, Some(self.session.scenario)),
            // Some editors remove the file for a moment while they save it.
            Err(error) => {
                let message = format!("cannot read the file: {error}");
                Err(vec![Problem { line: 1, message }])
            }
        };
        self.print_validation(&design)?;
        if text
            .as_ref()
            .is_ok_and(|it| *it == self.session.starting_design())
        {
            self.print_wrapped(
                "It's only a starting point, though. I test the file and not what you said, so edit it first.",
            )?;
        }
        Ok((text.ok(), design))
    }

    /// Shows the prompt and reads a line. Returns `None` if the design file stops having the text `seen` before the
    /// candidate types anything.
    fn wait_for_line_or_save(&mut self, seen: Option<&str>) -> Result<Option<Line>, Stop> {
        let (prompt, shown_ms) = (self.format_prompt("Your design"), now_ms());
        if !self.is_plain {
            self.terminal
                .write_footer(&prompt)
                .map_err(terminal_error)?;
        }
        let key = loop {
            let key = self
                .terminal
                .read_key_within(LOOK)
                .map_err(terminal_error)?;
            if key.is_some() || self.read_design_file().as_deref() != seen {
                break key;
            }
        };
        self.terminal.write_footer("").map_err(terminal_error)?;
        let line = match key {
            Some(Line::Text(key)) if !key.is_empty() && self.terminal.has_keys() => {
                self.write(&prompt)?;
                Some(self.read_rest_of_line(key)?)
            }
            line => line,
        };
        Ok(line.filter(|line| !self.is_double_enter(line, shown_ms)))
    }

    /// Prints all validation errors in the design, or confirms that it is valid.
    fn print_validation(&mut self, design: &ParsedDesign) -> Result<(), Stop> {
        match design {
            Ok(design) => {
                let text = match design.claim_sentences().len() {
                    0 => "The design is valid.".to_owned(),
                    claims => format!(
                        "The design is valid and has {}.",
                        crate::console::numbers::count_with_noun(claims, "claim")
                    ),
                };
                self.print_styled(GOOD, &text)?;
                for note in design.unrun_notes() {
                    self.print_with_hanging_indent("  ", Style::new(), &note)?;
                }
                Ok(())
            }
            Err(problems) => {
                for problem in problems {
                    self.print_with_hanging_indent("  ", BAD, &problem.to_string())?;
                }
                Ok(())
            }
        }
    }

    /// Prints a whiteboard diagram of the design with the paths of a put and a get, and saves it as SVG.
    fn draw_design(&mut self, design: &Design) -> Result<(), Stop> {
        let graph = design.to_graph(Catalog::built_in());
        if graph.is_ok_and(|it| it.runs_another_store()) {
            let notes = design.unrun_notes().join(" ");
            return self.print_styled(ASIDE, &format!("Kvorum can't draw this store. {notes}"));
        }
        let drawing = drawing::text(design);
        self.write(&format!("\n{}\n", drawing.trim_end()))?;
        let svg = self.journal.path("design.svg");
        write_file(&svg, &drawing::svg(design))?;
        self.print_styled(ASIDE, &format!("Diagram saved to {}", svg.display()))
    }

    /// Asks for the candidate's predictions, simulates the design, and prints the results.
    pub(super) fn test_design(&mut self) -> Result<Option<Ending>, Stop> {
        let stopped = self.ask_for_predictions()?;
        if stopped.is_some() || self.session.has_ended() {
            return Ok(stopped);
        }
        self.write("\n")?;
        self.print_styled(TITLE, "Testing your design under failures")?;
        let from = self.session.transcript.entries.len();
        let (terminal, is_plain) = (&mut *self.terminal, self.is_plain);
        let mut show = |text: String| {
            if !is_plain {
                // A closed terminal is reported by the next write.
                let _ = terminal.write_footer(&text);
            }
        };
        let count = self.session.stated_requirements().len();
        for index in 0..count {
            show(format!("Check {} of {count}", index + 1));
            self.session.run_check_early(index);
        }
        let ran = self.session.run_design(&now_ms, &mut |progress| {
            show(format!(
                "Testing other claims and possible fixes: run {}",
                progress.runs
            ))
        });
        self.save_entries_since(from)?;
        self.terminal.write_footer("").map_err(terminal_error)?;
        ran.map_err(|refusal| Stop::Usage(refusal.message))?;
        self.print_run_results().map(|()| None)
    }

    /// Prints the headline, the failures by their fix, one line for each pass, and the verdict again.
    fn print_run_results(&mut self) -> Result<(), Stop> {
        let session = self.session.clone();
        let Some(run) = measure::runs(&session).pop() else {
            return Ok(());
        };
        let (overview, limits) = (run.overview(), describe_limits(&session, run.claims));
        self.print_heading(&overview.headline)?;
        let first = overview.order().first().copied();
        for group in &overview.failures {
            self.write("\n")?;
            for row in &group.rows {
                let (claim, brief) = (&run.claims[row.index], &row.brief);
                self.print_labeled(BAD, "FAILED", &claim.claim)?;
                let text = format!(
                    "{} {}",
                    brief.text,
                    brief.cause.as_deref().unwrap_or_default()
                );
                self.print_indented(INDENT, Style::new(), text.trim_end())?;
                // The interviewer asks about the first failure, so only that one has its whole run here.
                self.print_counterexample(&run, claim, Some(row.index) == first)?;
            }
            if let Some(fix) = &group.fix {
                self.print_labeled(GOOD, "Fix", fix)?;
            }
        }
        for claim in measure::unclaimed(session.scenario, run.claims) {
            self.write("\n")?;
            self.print_indented(
                "  ",
                BAD,
                &format!("Your design is missing a required claim: {claim}."),
            )?;
        }
        // Checks that weren't tested for the same reason share it.
        for rows in overview
            .untested
            .chunk_by(|a, b| a.brief.text == b.brief.text)
        {
            self.write("\n")?;
            for row in rows {
                self.print_labeled(ASIDE, "untested", &row.brief.claim)?;
            }
            self.print_indented(INDENT, Style::new(), &rows[0].brief.text)?;
        }
        if !overview.passes.is_empty() {
            self.write("\n")?;
        }
        for row in &overview.passes {
            self.print_labeled(GOOD, "held", &row.brief.claim)?;
            self.print_indented(
                INDENT,
                ASIDE,
                limits.get(&row.brief.claim).map_or("", String::as_str),
            )?;
        }
        self.print_costs(&run)?;
        self.print_changes(run.changes)?;
        self.print_heading(&overview.verdict)?;
        let how = match run.hides_cures {
            true if session.can_show_fixes() => {
                "Type /fix to see a fix, or /details to see each check in full."
            }
            true => {
                "Type /details to see each check in full. After your explanation, /fix shows a fix."
            }
            false => "Type /details to see each check in full.",
        };
        self.print_styled(ASIDE, how)
    }

    fn print_costs(&mut self, run: &RecordedRun<'_>) -> Result<(), Stop> {
        let costs = run.details.iter().flat_map(|it| &it.costs);
        let costs = Vec::from_iter(costs.map(|it| format!("{} {}", it.what, it.value)));
        if costs.is_empty() || !run.changes.is_empty() {
            return Ok(());
        }
        self.write("\n")?;
        self.print_styled(
            ASIDE,
            &format!(
                "Costs: {}. Each latency is for one request to an idle, healthy cluster, without the client's own round trip.",
                costs.join(", ")
            ),
        )
    }

    /// Handles `/details`, which prints the whole record of each check in the latest run.
    pub(super) fn print_run_details(&mut self) -> Result<(), Stop> {
        let session = self.session.clone();
        let Some(run) = measure::runs(&session).pop() else {
            return self.print_wrapped("Your design hasn't run yet.");
        };
        for claim in run.overview().order().into_iter().map(|it| &run.claims[it]) {
            self.write("\n")?;
            match claim.status {
                ClaimVerdict::Fails => self.print_labeled(BAD, "FAILED", &claim.claim)?,
                ClaimVerdict::Holds => self.print_labeled(GOOD, "held", &claim.claim)?,
                ClaimVerdict::Unknown => self.print_labeled(ASIDE, "untested", &claim.claim)?,
            }
            self.print_indented(INDENT, Style::new(), &claim.why)?;
            if claim.is_refuted() {
                self.print_counterexample(&run, claim, true)?;
            }
        }
        Ok(())
    }

    /// Prints a failure of the latest run, with its steps or its script if `is_whole`. One without steps is saved in a file.
    fn print_counterexample(
        &mut self,
        run: &RecordedRun<'_>,
        claim: &Claimed,
        is_whole: bool,
    ) -> Result<(), Stop> {
        let steps = &claim.steps;
        for number in (1..=steps.len()).filter(|_| is_whole) {
            let style = if number == steps.len() { BAD } else { ASIDE };
            self.print_indented(
                &format!("{INDENT}{number:2}. "),
                style,
                &caption_with_wait(steps, number - 1),
            )?;
        }
        if !steps.is_empty() || claim.script.is_empty() {
            return Ok(());
        }
        let (verb, extension) = match run.is_load_model_outcome(claim) {
            true => ("design", "toml"),
            false => ("run", "kv"),
        };
        if is_whole && verb == "run" {
            self.print_script(claim, run.search(claim).and_then(|it| it.step))?;
        }
        // The files are numbered across all runs, so that those of an earlier run stay.
        let runs = self.session.transcript.claim_outcomes_by_run();
        let earlier = runs.iter().rev().skip(1).copied().flatten();
        let before = earlier.chain(run.claims.iter().take_while(|it| *it != claim));
        let number = before.filter(|it| it.is_refuted()).count() + 1;
        let path = self.journal.path(&format!("fell-{number}.{extension}"));
        write_file(&path, &claim.script)?;
        self.print_command(
            INDENT,
            &format!("kvorum {verb} {}", quoted(&path.to_string_lossy())),
        )
    }

    /// Prints the script in which a claim failed. `step` is the number of the failing line.
    fn print_script(&mut self, claim: &Claimed, step: Option<usize>) -> Result<(), Stop> {
        self.print_with_hanging_indent(
            INDENT,
            ASIDE,
            "This script reproduces the problem. Each -> gives the expected result, and the marked line failed:",
        )?;
        for (number, line) in (1..).zip(claim.script.trim_end().lines()) {
            let (sign, style) = match Some(number) == step {
                true => ('>', BAD),
                false => (' ', ASIDE),
            };
            let line = self.apply_style(style, line);
            self.write(&format!("      {sign} {line}\n"))?;
            if Some(number) == step
                && let Some(mismatch) = describe_mismatch(&claim.script, number)
            {
                self.print_with_hanging_indent(&format!("{INDENT}  "), BAD, &mismatch)?;
            }
        }
        Ok(())
    }

    /// Handles `/fix`.
    pub(super) fn ask_for_fixes(&mut self) -> Result<(), Stop> {
        match self.session.should_hide_fixes() {
            true => self.apply_action(|session, now_ms| session.show_fixes(now_ms)),
            false => self.print_fixes(),
        }
    }

    /// Prints each fix of the latest run, with the failures that it removes.
    pub(super) fn print_fixes(&mut self) -> Result<(), Stop> {
        let run = measure::runs(&self.session).pop();
        let mut groups = run.map(|it| it.overview().failures).unwrap_or_default();
        if groups.is_empty() {
            return self.print_wrapped("Nothing has failed, so there is no fix to show.");
        }
        groups.sort_by_key(|it| it.fix.is_none());
        self.print_heading("Possible fixes")?;
        for same in groups.chunk_by(|a, b| a.fix == b.fix) {
            self.print_indented("  ", Style::new(), same[0].fix.as_deref().unwrap_or(NO_FIX))?;
            for row in same.iter().flat_map(|it| &it.rows) {
                self.print_indented("    - ", ASIDE, &row.brief.claim)?;
            }
        }
        Ok(())
    }

    fn print_changes(&mut self, changes: &[Change]) -> Result<(), Stop> {
        if changes.is_empty() {
            return Ok(());
        }
        self.write("\n")?;
        self.print_styled(TITLE, "The previous run and this one")?;
        // The journal stores a failure as "fell".
        let mut changes = changes.to_vec();
        let values = changes
            .iter_mut()
            .flat_map(|it| [&mut it.before, &mut it.after]);
        for value in values.filter(|value| *value == "fell") {
            "failed".clone_into(value);
        }
        let widest = |part: &dyn Fn(&Change) -> usize| changes.iter().map(part).max().unwrap_or(0);
        let what = widest(&|change| change.what.chars().count());
        let before = widest(&|change| change.before.chars().count());
        let after = widest(&|change| change.after.chars().count());
        let fits = !self.is_plain && what + before + after + 6 <= self.columns;
        for change in &changes {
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
                self.print_with_hanging_indent("  ", Style::new(), &text)?;
            }
        }
        Ok(())
    }
}
