//! Plays the path in the terminal. Enter does the plan's next task, and a number opens that unit.

mod bookmarks;
mod cards;
mod dial;
mod ending;
mod input;
mod picture;
mod player;
mod refuted;
mod route;

use std::io::Write as _;
use std::path::Path;

use clap::Parser as _;
use kvorum_quiz::path::{PathFigure, PathProgress, Unit, units};
use kvorum_quiz::path_plan::{NextTask, PathPlan, TaskKind, leave_task};
use kvorum_quiz::{Bank, Clock as _, Record, SystemClock};

use self::bookmarks::Bookmarks;
use self::input::{Reply, has_player, read_reply};
use self::picture::{print_legend, print_path, print_rule};
use self::player::{UnitEnd, UnitPlayer};
use self::refuted::offer_refuted_challenge;
use crate::args::{CliCommand, CommandLine};
use crate::console::terminal::{TITLE, Terminal};
use crate::dispatch::run_command;
use crate::exit::{Exit, Stop};
use crate::study::challenge::{ChallengeEnd, play_puzzle, searches};
use crate::study::exercise::available_exercises;
use crate::study::record::{self, database_error};
use crate::study::speak::ask_cards;

/// The learner's place on the path. Loading it doesn't create the progress database.
pub(super) struct Standing {
    pub(super) progress: PathProgress,
    pub(super) figure: PathFigure,
    pub(super) plan: PathPlan,
    bookmarks: Bookmarks,
}

impl Standing {
    pub(super) fn load(
        bank: &Bank,
        db: Option<&Path>,
        terminal: &mut Terminal,
    ) -> Result<Self, Stop> {
        let record = Record::open_to_read(&record::path(db)?).map_err(database_error)?;
        let now_ms = SystemClock.now_ms();
        let progress = PathProgress::load(&record, bank, now_ms).map_err(database_error)?;
        let offers = available_exercises(db, terminal)?;
        let mut plan =
            PathPlan::load(&record, bank, now_ms, &offers).map_err(record::quiz_error)?;
        // A read-only database still has a path to show.
        drop(plan.save_time_zone(&record));
        Ok(Self {
            bookmarks: Bookmarks::load(&record, &progress),
            figure: progress.figure(&record, bank).map_err(database_error)?,
            progress,
            plan,
        })
    }

    /// Returns whether the learner has neither studied anything nor opened a unit.
    pub(super) fn is_new(&self) -> bool {
        self.progress.is_new() && self.bookmarks.latest_unit().is_none()
    }
}

/// What Enter does.
enum Next {
    Unit(&'static Unit),
    Task(Box<NextTask>),
}

/// One run of the command.
pub(super) struct Sitting<'a> {
    bank: &'a Bank,
    db: Option<&'a Path>,
    standing: Standing,
    /// The unit that was played last.
    latest: Option<&'static Unit>,
    /// Whether the learner has left the plan's order by typing a number.
    has_jumped: bool,
}

impl<'a> Sitting<'a> {
    pub(super) fn new(standing: Standing, bank: &'a Bank, db: Option<&'a Path>) -> Self {
        Self {
            bank,
            db,
            standing,
            latest: None,
            has_jumped: false,
        }
    }

    /// Draws the path, with the units of the lesson that the learner is in. A new learner gets only the lessons, so that
    /// their introduction fits on the same screen.
    pub(super) fn print_overview(&self, terminal: &mut Terminal) -> Result<(), Stop> {
        let progress = &self.standing.progress;
        if self.standing.is_new() {
            return print_path(progress, None, |_| false, terminal);
        }
        let (next, mut all) = (self.next_unit(), units().iter());
        let current = next.or_else(|| all.find(|unit| !progress.is_done(unit)));
        print_path(progress, next, |unit| current == Some(unit), terminal)?;
        print_legend(terminal)
    }

    /// Says what comes next, and does what the learner chooses until they quit. Without a player, it only says it.
    pub(super) fn run(mut self, terminal: &mut Terminal) -> Result<Exit, Stop> {
        self.print_next(terminal)?;
        terminal.finish()?;
        if has_player(terminal) {
            self.play(terminal)?;
        }
        searches::print_last_news(self.db, terminal)?;
        Ok(Exit::Done)
    }

    fn play(&mut self, terminal: &mut Terminal) -> Result<(), Stop> {
        loop {
            match offer_refuted_challenge(self.db, terminal)? {
                Some(ChallengeEnd::Quit) => return Ok(()),
                Some(_) => {
                    self.show_next(terminal)?;
                    continue;
                }
                None => {}
            }
            let goes_on = match (self.read_choice(terminal)?, self.next()) {
                (Reply::Quit, _) => false,
                (Reply::Enter, Next::Unit(unit)) => self.play_unit(unit, terminal)?,
                (Reply::Enter, Next::Task(task)) => self.run_task(&task, terminal)?,
                (Reply::Skip, Next::Task(task)) => self.leave(&task, terminal).map(|()| true)?,
                (Reply::Other(word), _) if matches!(&*word.to_lowercase(), "l" | "list") => {
                    writeln!(terminal)?;
                    print_path(
                        &self.standing.progress,
                        self.next_unit(),
                        |_| true,
                        terminal,
                    )?;
                    true
                }
                (Reply::Other(word), _)
                    if word.eq_ignore_ascii_case("d")
                        && let Some(unit) = self.latest =>
                {
                    ending::print_optional_work(unit, self.db, terminal)?;
                    true
                }
                (reply, _) => {
                    let Some(unit) = find_numbered_unit(&reply) else {
                        let count = units().len();
                        terminal.print_prose(&format!(
                            "Press Enter to continue, or type a unit's number from 1 to {count}."
                        ))?;
                        continue;
                    };
                    self.has_jumped |= self.next_unit() != Some(unit);
                    self.play_unit(unit, terminal)?
                }
            };
            if !goes_on {
                return Ok(());
            }
            self.show_next(terminal)?;
        }
    }

    fn show_next(&mut self, terminal: &mut Terminal) -> Result<(), Stop> {
        self.standing = Standing::load(self.bank, self.db, terminal)?;
        writeln!(terminal)?;
        searches::print_notes(terminal)?;
        self.print_next(terminal)
    }

    /// The plan decides when it is time for a unit. A learner who has chosen another place on the path stays there.
    fn next(&self) -> Next {
        let Standing {
            progress,
            plan,
            bookmarks,
            ..
        } = &self.standing;
        let task = plan.next_task();
        let TaskKind::Unit(planned) = task.kind else {
            return Next::Task(Box::new(task));
        };
        let following = self.latest.filter(|_| self.has_jumped).and_then(|latest| {
            let mut later = units().iter().skip(usize::from(latest.number) - 1);
            later.find(|unit| !progress.is_done(unit))
        });
        Next::Unit(following.or(bookmarks.latest_unit()).unwrap_or(planned))
    }

    fn next_unit(&self) -> Option<&'static Unit> {
        match self.next() {
            Next::Unit(unit) => Some(unit),
            Next::Task(_) => None,
        }
    }

    fn print_next(&self, terminal: &mut Terminal) -> Result<(), Stop> {
        const LEAD: &str = "Continue: ";
        let Standing {
            plan, bookmarks, ..
        } = &self.standing;
        if plan.is_day_done() && plan.past_interview_ms.is_none() {
            let done = match plan.interview_ms {
                Some(_) => "That completes today's plan.",
                None => "This is a good place to stop for today.",
            };
            terminal.print_prose(&format!("{done} If you have more time, keep going."))?;
        }
        let what = match self.next() {
            Next::Task(task) => format!("{} ({} min)", task.title, task.minutes),
            Next::Unit(unit) => {
                let detail = match bookmarks.find(unit) {
                    Some(place) if place.step > 0 => "where you stopped".to_owned(),
                    _ => format!("{} min", unit.minutes),
                };
                format!("Unit {}, {} ({detail})", unit.number, unit.title)
            }
        };
        terminal.print_item(LEAD, LEAD.len(), TITLE, &what)
    }

    fn read_choice(&self, terminal: &mut Terminal) -> Result<Reply, Stop> {
        let open = format!("1-{} open a unit", units().len());
        let mut keys = vec!["Enter continue", &open, "l list the units", "q quit"];
        if self.next_unit().is_none() {
            keys.insert(1, "s skip");
        }
        if self.latest.is_some() {
            keys.insert(1, "d go deeper");
        }
        read_reply(&keys, terminal)
    }

    /// Returns false if the learner quits.
    fn play_unit(&mut self, unit: &'static Unit, terminal: &mut Terminal) -> Result<bool, Stop> {
        let previous = self.latest.replace(unit);
        let record = record::open(self.db, terminal)?;
        let player = UnitPlayer::new(
            unit,
            &record,
            &mut self.standing.bookmarks,
            self.bank,
            self.db,
        );
        let end = player.play(previous, terminal)?;
        self.standing = Standing::load(self.bank, self.db, terminal)?;
        match end {
            UnitEnd::Finished => {
                ending::print_outcome(unit, &record, self.bank, terminal)?;
                ending::print_standing(unit, &self.standing, terminal)?;
                return Ok(true);
            }
            UnitEnd::Left => {
                writeln!(terminal)?;
                self.print_overview(terminal)?;
            }
            UnitEnd::Quit => ending::print_farewell(terminal)?,
        }
        Ok(matches!(end, UnitEnd::Left))
    }

    /// Runs a task's command in this process. Returns false if the learner quits.
    fn run_task(&self, task: &NextTask, terminal: &mut Terminal) -> Result<bool, Stop> {
        let line = CommandLine::try_parse_from(task.command.split_whitespace());
        let line = line.map_err(|refusal| Stop::Usage(refusal.to_string()))?;
        writeln!(terminal)?;
        let ran = match &line.command {
            Some(CliCommand::Speak(args)) => ask_cards(args, self.db, terminal),
            command => run_command(command.as_ref(), self.db, terminal),
        };
        match ran {
            Ok(Exit::Interrupted) => Err(Stop::Interrupted),
            // A text or an exercise may leave nothing that checks it off. The others stay until they are done or skipped.
            Ok(_) if matches!(task.kind, TaskKind::Other) => {
                self.leave(task, terminal).map(|()| true)
            }
            Ok(_) => match self.standing.progress.due_puzzle() {
                Some(id) if matches!(task.kind, TaskKind::Review) => {
                    print_rule("Review · Show me", terminal)?;
                    terminal.print_prose("The review ends with a puzzle.")?;
                    Ok(
                        match read_reply(&["Enter play it", "s skip", "q quit"], terminal)? {
                            Reply::Quit => false,
                            Reply::Enter => {
                                play_puzzle(id, self.db, terminal)? != ChallengeEnd::Quit
                            }
                            _ => true,
                        },
                    )
                }
                _ => Ok(true),
            },
            Err(stop @ (Stop::ReaderGone | Stop::Interrupted)) => Err(stop),
            Err(stop) => {
                terminal.print_error(&stop);
                Ok(true)
            }
        }
    }

    fn leave(&self, task: &NextTask, terminal: &mut Terminal) -> Result<(), Stop> {
        let record = record::open(self.db, terminal)?;
        leave_task(&record, task, SystemClock.now_ms()).map_err(database_error)
    }
}

fn find_numbered_unit(reply: &Reply) -> Option<&'static Unit> {
    let Reply::Other(word) = reply else {
        return None;
    };
    units().get(word.parse::<usize>().ok()?.checked_sub(1)?)
}
