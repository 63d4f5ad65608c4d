//! `kvorum interview`: runs a mock interview in the terminal.
//!
//! ```text
//!   Session::step --> Room (question, design, test run, score) --> Session::note --> Journal (on disk)
//!         ^                                                              |
//!         '--------------------------------------------------------------'
//! ```

mod board;
mod choose;
mod marks;
mod partner;
mod review;
mod room;

use std::path::Path;

use kvorum::live::read_text;
use kvorum_lessons::interview::journal::{FOLDER, Journal};
use kvorum_lessons::interview::phase::{Length, Level, Phase};
use kvorum_lessons::interview::scenario::{self, Scenario};
use kvorum_lessons::interview::session::{Session, Step};
use kvorum_lessons::interview::transcript::Event;
use kvorum_quiz::{Ending, Record};

use crate::args::InterviewArgs;
use crate::exit::{Exit, Stop};
use crate::files::{unwritable, write_file};
use crate::quiz::{exit, face_to_face};
use crate::record;
use crate::terminal::{ASIDE, TITLE, Terminal};
use board::{DESIGN, DESIGN_BYTES_MAX, read_design};
use room::{Room, now_ms};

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
    let root = record::path(db)?.with_file_name(FOLDER);
    if args.review {
        return review::review(&root, db, terminal);
    }
    let named = args.scenario.as_deref().map(named).transpose()?;
    if args.partner {
        let Some(scenario) = named else {
            return choose::list(terminal);
        };
        let length = args.minutes.unwrap_or(Length::Minutes45);
        let level = args.level.unwrap_or(LEVEL_USUAL);
        return partner::sheet(scenario, length, level, terminal);
    }
    let design = args.design.as_deref().map(|path| design(path, named));
    let design = design.transpose()?;
    let named = named.or(design.as_ref().map(|(scenario, _)| *scenario));
    let record = record::open(db, terminal)?;
    let columns = terminal.columns();
    let ending = face_to_face(terminal, true, |terminal| {
        let open = Journal::open(&root).filter(|(_, session)| {
            let is_it = named.is_none_or(|scenario| scenario.id == session.scenario.id);
            !args.new && is_it && fits(args, session)
        });
        let (journal, session, is_new) = match open {
            Some((journal, session)) => (journal, session, false),
            None => {
                let Some(wish) = choose::choose(args, named, &record, columns, terminal)? else {
                    return Ok(Ending::Stopped);
                };
                let begun = Journal::begin(&root, wish.scenario, wish.level, wish.length, now_ms());
                let (journal, session) = begun.map_err(|error| unwritable(&root, &error))?;
                (journal, session, true)
            }
        };
        if let Some((_, text)) = &design {
            write_file(&journal.path(DESIGN), text)?;
        }
        let mut room = Room {
            terminal,
            session,
            journal,
            is_plain: args.plain,
            columns,
        };
        room.welcome(is_new)?;
        room.hold(&record)
    })?;
    Ok(exit(ending))
}

/// Returns whether an unfinished interview matches the length and level given on the command line.
fn fits(args: &InterviewArgs, session: &Session) -> bool {
    let length = args.phase.map(Length::Drill).or(args.minutes);
    length.is_none_or(|length| length == session.length)
        && args.level.is_none_or(|level| level == session.level)
}

fn named(name: &str) -> Result<&'static Scenario, Stop> {
    scenario::find(name).ok_or_else(|| {
        let all = scenario::all().iter().map(|one| one.id.as_str());
        let all = all.collect::<Vec<_>>().join(", ");
        Stop::Usage(format!("no scenario '{name}'; use one of: {all}"))
    })
}

/// Reads and validates a design file, and returns its scenario and text. If `named` is given, the design must be for
/// that scenario.
fn design(
    path: &Path,
    named: Option<&'static Scenario>,
) -> Result<(&'static Scenario, String), Stop> {
    let shown = path.display();
    let refused = |error: String| Stop::Usage(format!("{shown}: {error}"));
    let text = read_text(path, DESIGN_BYTES_MAX).map_err(|error| refused(error.to_string()))?;
    match read_design(&text, named) {
        Ok(design) => Ok((design.scenario, text)),
        Err(problems) => {
            let problems: Vec<String> = problems.iter().map(ToString::to_string).collect();
            Err(refused(problems.join("\n")))
        }
    }
}

impl Room<'_> {
    /// Prints the interview's title, followed by instructions for a new interview or a notice for a resumed one.
    fn welcome(&mut self, is_new: bool) -> Result<(), Stop> {
        let length = self.session.length.told();
        let level = self.session.level.name();
        let title = format!("{}, {level}, {length}", self.session.scenario.title);
        self.styled(TITLE, &title)?;
        if !is_new {
            self.note(Event::Resumed)?;
            let text = "Resuming the interview and its timer where you left off. To start over, run: kvorum interview --new";
            return self.styled(ASIDE, text);
        }
        let how = match self.terminal.has_keys() {
            true => {
                "Type your answer and finish it with an empty line. To answer aloud, press Enter first. Type /help for commands."
            }
            false => "Type your answer and finish it with an empty line.",
        };
        self.styled(ASIDE, how)?;
        match self.session.length {
            Length::Drill(phase) if phase != Phase::Requirements => {
                let scenario = self.session.scenario;
                let text = format!(
                    "The task: {} Agreed so far: {}",
                    scenario.prompt, scenario.deciding
                );
                self.write("\n")?;
                self.say(&text)
            }
            _ => Ok(()),
        }
    }

    /// Runs the interview's steps until it ends or the candidate stops.
    fn hold(&mut self, record: &Record) -> Result<Ending, Stop> {
        loop {
            let stopped = match self.session.step(now_ms()) {
                Step::Begin(phase) => {
                    self.begin(phase)?;
                    None
                }
                Step::Ask(say) => self.ask(&say)?,
                Step::Design => self.design()?,
                Step::Run => {
                    self.run()?;
                    None
                }
                Step::Mend => {
                    self.show_remedies()?;
                    self.mend()?
                }
                Step::Mark(dimension) => self.mark(dimension, record)?,
                Step::OwnLimit => self.own_limit()?,
                Step::Over => {
                    self.verdict(record)?;
                    return Ok(Ending::Done);
                }
            };
            if let Some(ending) = stopped {
                self.write("\n")?;
                self.say("Everything is saved. To continue, run: kvorum interview")?;
                return Ok(ending);
            }
        }
    }
}
