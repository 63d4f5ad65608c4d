//! `kvorum interview`: runs a mock interview in the terminal.
//!
//! ```text
//!   Session::step --> dialog (question, design, test run, review) --> an action  --> Journal (on disk)
//!         ^                                                              |
//!         '--------------------------------------------------------------'
//! ```

mod agreement;
mod assess;
mod assistant;
mod assisted;
mod board;
mod checked;
mod choose;
mod dialog;
mod draft;
mod editor;
mod model;
mod partner;
mod reader;
mod report;
mod review;
mod show_me;

use std::io::Write as _;
use std::path::Path;

use kvorum::live::read_text;
use kvorum_course::interview::journal::{DESIGN, FOLDER, Journal};
use kvorum_course::interview::model::ModelTask;
use kvorum_course::interview::phase::{Length, Level, Phase};
use kvorum_course::interview::scenario::{self, Scenario};
use kvorum_course::interview::session::{Session, Step};
use kvorum_course::interview::{
    AttemptRequest, check_design_file_version, is_held_by_assistant, is_practice, turn_on_practice,
};
use kvorum_quiz::Ending;

use crate::args::InterviewArgs;
use crate::console::terminal::{ASIDE, TITLE, Terminal};
use crate::exit::{Exit, Stop};
use crate::files::{unwritable_file_error, write_file};
use crate::study::quiz::{exit_code_for, run_interactive};
use crate::study::record;
use board::{DESIGN_BYTES_MAX, parse_design};
use dialog::{InterviewDialog, now_ms};

/// The default seniority level.
const LEVEL_USUAL: Level = Level::Senior;

/// Starts a mock interview or resumes an unfinished one. With `--review` it lists past interviews, and with `--partner`
/// it prints the interviewer's guide.
///
/// # Errors
/// Returns [`Stop::Usage`] for an unknown scenario or an invalid design. Returns [`Stop::Environment`] if a file or the
/// progress database can't be used.
pub fn interview(
    args: &InterviewArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    if args.skill {
        write!(terminal, "{}", assistant::SKILL)?;
        return Ok(Exit::Done);
    }
    let root = record::path(db)?.with_file_name(FOLDER);
    if args.review {
        return review::print_past_interviews(&root, db, terminal);
    }
    if terminal.wants_json() {
        return print_report_json(&root, args.open.as_deref(), terminal);
    }
    if let Some(id) = &args.export_prompt {
        return assistant::export_prompt(&root, id.as_deref(), terminal);
    }
    if let Some(path) = &args.import_reply {
        return assistant::import_reply_file(path, &root, args, db, terminal);
    }
    let named = args.scenario.as_deref().map(find_scenario).transpose()?;
    if let Some(step) = args.assistant {
        return assisted::take_step(step, args, named, &root, terminal);
    }
    if args.partner {
        let Some(scenario) = named else {
            return choose::list_scenarios(terminal);
        };
        let length = args.minutes.unwrap_or(Length::Minutes45);
        let level = args.level.unwrap_or(LEVEL_USUAL);
        return partner::print_partner_guide(scenario, length, level, terminal);
    }
    let client = model::configured_client(args)?;
    if let Some(client) = client.as_ref().filter(|_| args.language_model.test_model) {
        return model::test_connection(client, terminal);
    }
    if let (Some(client), Some(folder)) = (&client, &args.language_model.measure_model) {
        return agreement::measure_agreement(client, folder.as_deref(), args, terminal);
    }
    let design = args
        .design
        .as_deref()
        .map(|path| load_design_file(path, named));
    let design = design.transpose()?;
    let named = named.or(design.as_ref().map(|(scenario, _)| *scenario));
    let reopened = args
        .open
        .as_deref()
        .map(|id| reopen_interview(&root, id))
        .transpose()?;
    if let Some((journal, session)) = &reopened
        && is_held_by_assistant(session)
        && !session.has_ended()
    {
        return Err(Stop::Usage(format!(
            "your assistant is holding {}; ask it to continue, or to save the report",
            journal.id()
        )));
    }
    let record = record::open(db, terminal)?;
    let columns = terminal.columns();
    let ending = run_interactive(terminal, true, |terminal| {
        // A finished interview needs the model only for the scores that it lacks.
        let needs_model = reopened.as_ref().is_none_or(|(_, session)| {
            !session.has_ended()
                || session
                    .dimensions()
                    .any(|it| ModelTask::scoring(session, &it.id).is_some())
        });
        let model = match client.filter(|_| needs_model && args.score.is_none()) {
            Some(client) => model::AgreedModel::ask_consent(client, args, columns, terminal)?,
            None => None,
        };
        let unfinished = Journal::latest_in_progress(&root).filter(|(_, session)| {
            let is_it = named.is_none_or(|scenario| {
                [session.scenario.name(), session.scenario.id.clone()].contains(&scenario.name())
            });
            !args.new && is_it && !is_held_by_assistant(session) && matches_args(args, session)
        });
        let (journal, session, is_new) = match reopened.or(unfinished) {
            Some((journal, session)) => (journal, session, false),
            None => {
                let Some(wish) = choose::choose_options(args, named, &record, columns, terminal)?
                else {
                    return Ok(Ending::Stopped);
                };
                // A design's edition applies unless the command names one.
                let drawn_for = design
                    .as_ref()
                    .map(|it| it.0)
                    .filter(|it| wish.scenario.name() == it.id);
                let request = AttemptRequest {
                    scenario: drawn_for.unwrap_or(wish.scenario),
                    has_design: design.is_some(),
                    level: wish.level,
                    length: wish.length,
                };
                let begun = Journal::begin_attempt(&root, &request, now_ms());
                let (journal, session) =
                    begun.map_err(|error| unwritable_file_error(&root, &error))?;
                (journal, session, true)
            }
        };
        check_design_file_version(&journal).map_err(Stop::Environment)?;
        journal.store_conversion();
        if let Some((_, text)) = &design {
            write_file(&journal.path(DESIGN), text)?;
        }
        let mut dialog = InterviewDialog {
            terminal,
            session,
            journal,
            record: &record,
            model,
            compared: None,
            was_last_line_text: false,
            is_plain: args.plain,
            columns,
        };
        // A language model's follow-ups would be pointless after a strong answer.
        if args.practice || is_new && !args.no_practice && dialog.model.is_none() {
            dialog.apply_action(|session, now_ms| {
                turn_on_practice(session, now_ms);
                Ok(())
            })?;
        }
        if let Some(reader) = args.score {
            return dialog.take_scores(reader);
        }
        dialog.print_welcome(is_new)?;
        if let Some((_, text)) = &design
            && is_new
            && dialog.session.starts_with_design()
        {
            dialog.apply_action(|session, now_ms| session.submit_design(now_ms, Some(text)))?;
        }
        dialog.run_interview()
    })?;
    Ok(exit_code_for(ending))
}

/// Prints the report of a finished interview as JSON.
fn print_report_json(root: &Path, id: Option<&str>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let id = id.ok_or_else(|| Stop::Usage("--json needs --review or --open".to_owned()))?;
    let (_, session) = reopen_interview(root, id)?;
    if !session.has_ended() {
        return Err(Stop::Usage(format!(
            "this interview is unfinished, so it has no report yet; to continue it, run: kvorum interview --open {id}"
        )));
    }
    terminal.print_json(&kvorum_course::interview::report_json(&session))?;
    Ok(Exit::Done)
}

fn reopen_interview(root: &Path, id: &str) -> Result<(Journal, Session), Stop> {
    let found = Journal::stored(root)
        .into_iter()
        .find(|(journal, _)| journal.id() == id);
    if let Some((_, stored)) = &found {
        stored.check_version().map_err(Stop::Environment)?;
        super::scenario_folder::check_scenario_is_loaded(id, &stored.entries)?;
    }
    let found = found.and_then(|(journal, stored)| Some((journal, stored.into_session()?)));
    found.ok_or_else(|| {
        Stop::Usage(format!(
            "no interview '{id}'; to list them, run: kvorum interview --review"
        ))
    })
}

/// Returns whether an unfinished interview matches the length, level and mode given on the command line.
fn matches_args(args: &InterviewArgs, session: &Session) -> bool {
    let length = args.phase.map(Length::Drill).or(args.minutes);
    length.is_none_or(|length| length == session.length)
        && args.level.is_none_or(|level| level == session.level)
        && (!args.practice || is_practice(session))
        && !(args.no_practice && is_practice(session))
}

fn find_scenario(name: &str) -> Result<&'static Scenario, Stop> {
    scenario::find(name).ok_or_else(|| {
        let all = scenario::all().iter().map(|one| one.id.as_str());
        let all = all.collect::<Vec<_>>().join(", ");
        Stop::Usage(format!("no scenario '{name}'; use one of: {all}"))
    })
}

/// Reads and validates a design file, and returns its scenario and text. If `named` is given, the design must be for
/// that scenario.
fn load_design_file(
    path: &Path,
    named: Option<&'static Scenario>,
) -> Result<(&'static Scenario, String), Stop> {
    let shown = path.display();
    let refused = |error: String| Stop::Usage(format!("{shown}: {error}"));
    let text = read_text(path, DESIGN_BYTES_MAX).map_err(|error| refused(error.to_string()))?;
    match parse_design(&text, named) {
        Ok(design) => Ok((design.scenario, text)),
        Err(problems) => {
            let problems: Vec<String> = problems.iter().map(ToString::to_string).collect();
            Err(refused(problems.join("\n")))
        }
    }
}

impl InterviewDialog<'_> {
    /// Prints the interview's title, followed by instructions for a new interview or a notice for a resumed one.
    fn print_welcome(&mut self, is_new: bool) -> Result<(), Stop> {
        let length = self.session.length.describe();
        let level = self.session.level.title().to_lowercase();
        let title = format!("{}, {level}, {length}", self.session.scenario.title);
        self.print_styled(TITLE, &title)?;
        if self.session.has_ended() {
            return Ok(());
        }
        if !is_new {
            let text =
                "Resuming the interview and its timer where you left off. To start over, run:";
            self.print_styled(ASIDE, text)?;
            self.print_command("  ", "kvorum interview --new")?;
            // The time since the last event is about to be taken off the clock.
            let last = self.session.transcript.entries.last();
            self.print_phase(last.map_or(0, |it| it.at_ms))?;
            if let Some(say) = self.session.unanswered_question().map(str::to_owned) {
                self.print_interviewer_line(&say)?;
            }
            self.apply_action(|session, now_ms| {
                session.resume_after_absence(now_ms);
                Ok(())
            })?;
            // The candidate may have edited the design meanwhile. A step that waits for a design reads the file itself.
            let is_due = matches!(self.session.step(now_ms()), Step::Design | Step::Mend);
            let submitted = self.session.transcript.design().map(str::to_owned);
            return self.follow_design_file(submitted.as_deref().filter(|_| !is_due));
        }
        let how = match self.terminal.is_typed_into() {
            true => {
                "Type your answer and press Enter. To add another line first, end the line with a backslash. Type /help for commands."
            }
            false => "Type your answer and finish it with an empty line.",
        };
        self.print_styled(ASIDE, how)?;
        if self.terminal.has_keys() {
            self.print_styled(ASIDE, "To answer aloud, press Enter without typing.")?;
        }
        // A drill without the requirements phase has to state the task.
        if !self.session.length.phases().contains(&Phase::Requirements) {
            let given = self.session.revealed_key_requirement().unwrap_or_default();
            self.write("\n")?;
            self.print_wrapped(&format!(
                "The task: {} {given}",
                self.session.scenario.prompt
            ))?;
        }
        Ok(())
    }

    /// Runs the interview until it ends or the candidate stops, and prints the report if it has ended.
    fn run_interview(&mut self) -> Result<Ending, Stop> {
        let was_over = self.session.has_ended();
        let stopped = if was_over {
            self.ask_model_for_missing_scores()?;
            None
        } else {
            self.run_steps()?
        };
        let Some(ending) = stopped else {
            self.print_report()?;
            return Ok(Ending::Done);
        };
        let is_newest = Journal::latest_in_progress(&self.journal.path(".."))
            .is_some_and(|(newest, _)| newest.id() == self.journal.id());
        let option = if is_newest {
            String::new()
        } else {
            format!(" --open {}", self.journal.id())
        };
        self.write("\n")?;
        self.print_wrapped("Everything is saved. To continue, run:")?;
        self.print_command("  ", &format!("kvorum interview{option}"))?;
        Ok(ending)
    }

    /// Runs the interview's steps. Returns `None` at its end.
    fn run_steps(&mut self) -> Result<Option<Ending>, Stop> {
        loop {
            self.apply_action(|session, _| {
                session.advance_with_clock(&now_ms);
                Ok(())
            })?;
            let stopped = match self.session.step(now_ms()) {
                Step::Begin(_) => None,
                Step::Ask(_) if self.session.wants_estimates() => self.ask_for_estimate()?,
                Step::Ask(say) => self.read_and_record_response(&say)?,
                Step::Design => self.ask_for_design()?,
                Step::Run => self.test_design()?,
                Step::Mend => self.offer_revision()?,
                Step::Mark(dimension) => self.assess_dimension(dimension)?,
                Step::Over => return Ok(None),
            };
            if stopped.is_some() {
                return Ok(stopped);
            }
        }
    }

    /// A report is complete without scores, so only `--score` asks for the candidate's own.
    fn ask_model_for_missing_scores(&mut self) -> Result<(), Stop> {
        for dimension in self.session.dimensions() {
            model::consult_model(self, ModelTask::scoring(&self.session, &dimension.id))?;
        }
        Ok(())
    }
}
