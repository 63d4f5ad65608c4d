//! Runs the candidate's design, and prints the result: the headline, the failures by their fix, and one line for each pass.

use anstyle::Style;
use kvorum::script::{RunOptions, Session};
use kvorum_course::interview::measure::{self, RecordedRun};
use kvorum_course::interview::transcript::{Change, Claimed};
use kvorum_course::interview::{NO_FIX, describe_limits};
use kvorum_design_check::{ClaimVerdict, caption_with_wait};
use kvorum_quiz::Ending;

use super::dialog::{InterviewDialog, now_ms, terminal_error};
use crate::console::name::quoted;
use crate::console::terminal::{ASIDE, BAD, GOOD, TITLE};
use crate::exit::Stop;
use crate::files::write_file;

/// The indentation of the explanation below a claim.
const INDENT: &str = "        ";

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
