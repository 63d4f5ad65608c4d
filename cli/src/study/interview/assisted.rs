//! `kvorum interview --assistant`: the steps of an interview that a coding agent holds.
//!
//! The agent edits the interview's design file, and the interview's page shows that same file on a whiteboard.

use std::io::Write as _;
use std::path::Path;

use kvorum::live::read_text;
use kvorum_course::interview::actions::InterviewRefusal;
use kvorum_course::interview::journal::{DESIGN, Journal};
use kvorum_course::interview::phase::Length;
use kvorum_course::interview::scenario::{self, Scenario};
use kvorum_course::interview::session::Session;
use kvorum_course::interview::{
    AttemptRequest, announce_assisted_twist, describe_assisted_design, fitting_questions,
    give_assisted_hint, hand_to_assistant, is_held_by_assistant, run_assisted_design,
    submit_assisted_design, summarize_latest_run,
};
use kvorum_design_check::CheckEffort;

use super::board::DESIGN_BYTES_MAX;
use super::dialog::now_ms;
use super::partner::{print_assistant_guide, print_question};
use super::{LEVEL_USUAL, reopen_interview};
use crate::args::{AssistantStep, InterviewArgs};
use crate::console::terminal::{Terminal, printable, printable_path};
use crate::exit::{Exit, Stop};
use crate::experiment::design::test_in_parallel;
use crate::files::{describe_write_error, unwritable_file_error, write_file};
use crate::study::learn::course_address;

/// The copy of the design that the agent last read or ran, which shows what has changed since.
const SEEN_DESIGN: &str = "last-read.toml";

pub(super) fn take_step(
    step: AssistantStep,
    args: &InterviewArgs,
    named: Option<&'static Scenario>,
    root: &Path,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let has_choices = named.is_some() || args.level.is_some() || args.minutes.is_some();
    if step == AssistantStep::Start && args.open.is_none() {
        return start(args, named, root, terminal);
    }
    if has_choices {
        return Err(Stop::Usage(
            "--scenario, --level and --minutes apply only to --assistant start; remove them"
                .to_owned(),
        ));
    }
    let (journal, mut session) = open_held_interview(root, args.open.as_deref())?;
    let stored = session.transcript.entries.len();
    let refused = |it: InterviewRefusal| Stop::Usage(it.message);
    let text = match step {
        AssistantStep::Start => return print_guide(&journal, &session, terminal),
        AssistantStep::Questions => return print_questions(&journal, &session, terminal),
        AssistantStep::Read => read(&journal, &session)?,
        AssistantStep::Run => run(&journal, &mut session, terminal)?,
        AssistantStep::Hint => give_assisted_hint(&mut session, now_ms()).map_err(refused)?,
        AssistantStep::Twist => announce_assisted_twist(&mut session, now_ms()).map_err(refused)?,
    };
    append_entries(&journal, &session, stored)?;
    for line in text.lines() {
        writeln!(terminal, "{}", printable(line))?;
    }
    if step == AssistantStep::Read {
        writeln!(terminal)?;
        print_places(&journal, terminal)?;
    }
    print_time(&session, terminal)
}

/// An assistant has no clock, but has to say when the time for a phase is up.
fn print_time(session: &Session, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let minutes = now_ms().saturating_sub(session.begun_ms()).max(0) / 60_000;
    let total = session.length.total_minutes();
    writeln!(terminal, "Time: {minutes} of {total} minutes")?;
    Ok(Exit::Done)
}

fn append_entries(journal: &Journal, session: &Session, from: usize) -> Result<(), Stop> {
    journal
        .append(&session.transcript.entries[from..])
        .map_err(|error| unwritable_file_error(&journal.path(""), &error))
}

/// Opens the interview with this id, or else the newest one that an assistant started.
fn open_held_interview(root: &Path, id: Option<&str>) -> Result<(Journal, Session), Stop> {
    let found = match id {
        Some(id) => Some(reopen_interview(root, id)?),
        None => (Journal::all(root).into_iter()).rfind(|it| is_held_by_assistant(&it.1)),
    };
    let problem = match found {
        None => "no assistant has started an interview".to_owned(),
        Some((journal, session)) if !is_held_by_assistant(&session) => {
            format!("{} isn't an assistant's interview", journal.id())
        }
        Some((journal, session)) if session.has_ended() => format!("{} has ended", journal.id()),
        Some(open) => return Ok(open),
    };
    Err(Stop::Usage(format!(
        "{problem}; to start one, run: kvorum interview --assistant start"
    )))
}

fn start(
    args: &InterviewArgs,
    named: Option<&'static Scenario>,
    root: &Path,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let request = AttemptRequest {
        scenario: named.unwrap_or_else(|| &scenario::all()[0]),
        has_design: false,
        level: args.level.unwrap_or(LEVEL_USUAL),
        length: args.minutes.unwrap_or(Length::Minutes45),
    };
    let (journal, mut session) = Journal::begin_attempt(root, &request, now_ms())
        .map_err(|error| {
            let problem = describe_write_error(root, &error);
            Stop::Environment(format!(
                "{problem}; add --db with a file in a folder that you can write to, to every command"
            ))
        })?;
    let stored = session.transcript.entries.len();
    hand_to_assistant(&mut session, now_ms());
    append_entries(&journal, &session, stored)?;
    write_file(&journal.path(DESIGN), &session.starting_design())?;
    print_guide(&journal, &session, terminal)
}

fn print_places(journal: &Journal, terminal: &mut Terminal) -> Result<(), Stop> {
    let (id, design) = (journal.id(), journal.path(DESIGN));
    let design = std::path::absolute(&design).unwrap_or(design);
    writeln!(terminal, "Interview ID: {id}")?;
    writeln!(terminal, "Design file: {}", printable_path(&design))?;
    // The interview's folder is in that of all interviews, which is beside the progress database.
    let address = course_address(design.ancestors().nth(3).unwrap_or(&design));
    writeln!(terminal, "Page: {address}/interview.html?id={id}")?;
    Ok(())
}

fn print_guide(
    journal: &Journal,
    session: &Session,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    print_places(journal, terminal)?;
    print_time(session, terminal)?;
    writeln!(terminal)?;
    print_assistant_guide(session.scenario, session.length, session.level, terminal)
}

/// Reads the design file, and passes its text to `work`. An error names the file.
fn with_design<T>(
    journal: &Journal,
    work: impl FnOnce(&str) -> Result<T, InterviewRefusal>,
) -> Result<(String, T), Stop> {
    let path = journal.path(DESIGN);
    let invalid = |problem: String| Stop::Usage(format!("{}: {problem}", path.display()));
    let text = read_text(&path, DESIGN_BYTES_MAX).map_err(|it| invalid(it.to_string()))?;
    let result = work(&text).map_err(|it| invalid(it.message))?;
    Ok((text, result))
}

fn read(journal: &Journal, session: &Session) -> Result<String, Stop> {
    let seen = read_text(&journal.path(SEEN_DESIGN), DESIGN_BYTES_MAX).ok();
    let (text, description) = with_design(journal, |text| {
        describe_assisted_design(session, text, seen.as_deref())
    })?;
    write_file(&journal.path(SEEN_DESIGN), &text)?;
    Ok(description)
}

fn print_questions(
    journal: &Journal,
    session: &Session,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let (_, groups) = with_design(journal, |text| fitting_questions(session, text))?;
    for (title, questions) in groups {
        terminal.title(title)?;
        for question in questions {
            print_question(&question.say, question.strong, terminal)?;
        }
        writeln!(terminal)?;
    }
    print_time(session, terminal)
}

fn run(journal: &Journal, session: &mut Session, terminal: &mut Terminal) -> Result<String, Stop> {
    let (text, needs_run) = with_design(journal, |text| {
        submit_assisted_design(session, now_ms(), text)
    })?;
    if needs_run {
        let spinner = terminal.spinner("Running the design".to_owned());
        let count = session.stated_requirements().len();
        test_in_parallel(&|index| (index < count).then(|| session.run_check_early(index)));
        run_assisted_design(session, &CheckEffort::default(), &now_ms, &mut |_| {});
        spinner.finish_and_clear();
    }
    write_file(&journal.path(SEEN_DESIGN), &text)?;
    let note = match needs_run {
        true => "",
        false => "Nothing has changed since the last run, so this is its result.\n",
    };
    Ok(note.to_owned() + &summarize_latest_run(session).unwrap_or_default())
}
