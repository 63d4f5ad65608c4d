//! `kvorum exercise watch`: tests the learner's solution each time it is saved.
//!
//! ```text
//!   saves, keys --> Watch --job--> WatchBench (a thread with a long-lived Python or Java process)
//!                     ^               |
//!                     '----results----'
//! ```

mod bench;

use std::io::Write as _;
use std::path::Path;

use kvorum_course::exercise::{Checked, Exercise, Happened, Language, Sheet, Workshop, exercises};

use self::bench::{CheckUpdate, CheckWorker};
use super::check::{print_failed_check, print_failure, print_success, progress_line, save_result};
use super::course::{Course, CourseState, print_next_exercise};
use super::{
    InputMode, aid, current_exercise, environment_error, find_solution_file, follow_up, levels,
    list, open_workspace, write_starter,
};
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::study::watching::{LOOK_TIME, SaveWatcher, Screen};

struct Watch<'a> {
    sheet: Sheet,
    workshop: Workshop,
    db: Option<&'a Path>,
    saves: SaveWatcher,
    bench: CheckWorker,
    course: Course,
    /// The status message shown in the footer, above the key bindings.
    doing: String,
    /// Whether the learner has been told that their time is up.
    is_time_up_told: bool,
    /// Whether the learner left to answer the follow-up questions.
    wants_follow_ups: bool,
}

/// Tests an exercise on every save until the learner quits. The default is the current exercise, or the recommended
/// next one if none was started.
pub(super) fn watch_exercise(
    exercise: Option<&'static Exercise>,
    language: Option<Language>,
    mut workshop: Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let course = Course::load(&workshop, db, terminal)?;
    let at_hand = exercise.map_or_else(|| current_exercise(&workshop), Ok);
    let exercise = match (at_hand, course.recommend_next(None)) {
        (Err(_), Some(next)) => next.exercise,
        (at_hand, _) => at_hand?,
    };
    let (language, file) = match find_solution_file(&workshop, exercise, language) {
        Ok((language, file)) => {
            levels::start_round_clock(exercise, language, &mut workshop)?;
            levels::save_sitting(exercise, &workshop, db, terminal)?;
            (language, file)
        }
        Err(_) => {
            let language = language.unwrap_or(workshop.settings.language);
            let file = write_starter(exercise, language, &mut workshop, db, terminal)?;
            (language, file)
        }
    };
    let sheet = Sheet {
        exercise,
        language,
        seed: workshop.settings.seed,
        file,
    };
    let bench = CheckWorker::start(language, workshop.internal_dir());
    let mut watch = Watch {
        saves: SaveWatcher::watch(&sheet.file),
        sheet,
        workshop,
        db,
        bench,
        course,
        doing: String::new(),
        is_time_up_told: false,
        wants_follow_ups: false,
    };
    let mut exit = Screen::run(terminal, |screen| watch.run_until_quit(screen))?;
    if watch.wants_follow_ups {
        writeln!(terminal)?;
        exit = follow_up::ask_follow_ups(watch.sheet.exercise, db, terminal)?;
        writeln!(terminal)?;
        watch.print_resume_hint(terminal)?;
    }
    Ok(exit)
}

impl Watch<'_> {
    fn run_until_quit(&mut self, mut screen: Screen<'_>) -> Result<Exit, Stop> {
        self.set_current_exercise()?;
        self.doing = format!("Starting {} ...", self.sheet.language.title());
        let exit = loop {
            if self.saves.poll_for_save() {
                self.bench.request_check(&self.sheet);
            }
            while let Some(news) = self.bench.poll_update() {
                self.handle_update(news, &mut screen)?;
            }
            self.announce_time_up(&mut screen)?;
            screen.show_footer(&self.footer_lines(&screen))?;
            match screen.wait_for_key(LOOK_TIME) {
                Ok(Some('q')) => break Exit::Done,
                Ok(Some('f')) if self.has_follow_ups() => {
                    self.wants_follow_ups = true;
                    screen.clear_footer_for_output()?;
                    return Ok(Exit::Done);
                }
                Ok(Some(key)) => self.handle_key(key, &mut screen)?,
                Ok(None) => {}
                Err(Stop::Interrupted) => break Exit::Interrupted,
                Err(stop) => return Err(stop),
            }
        };
        self.print_resume_hint(screen.clear_footer_for_output()?)?;
        Ok(exit)
    }

    fn has_follow_ups(&self) -> bool {
        let exercise = self.sheet.exercise;
        self.course.exercise_status(&exercise.card) == CourseState::Passed
            || levels::is_out_of_time(exercise, &self.workshop)
    }

    /// Ends the round at the moment when its clock runs out. The checks go on.
    fn announce_time_up(&mut self, screen: &mut Screen<'_>) -> Result<(), Stop> {
        let (exercise, asking) = (self.sheet.exercise, screen.input_mode());
        let is_up = levels::is_out_of_time(exercise, &self.workshop);
        if std::mem::replace(&mut self.is_time_up_told, is_up) || !is_up {
            return Ok(());
        }
        let terminal = screen.clear_footer_for_output()?;
        levels::print_current_level(exercise, self.sheet.language, &self.workshop, terminal)?;
        levels::print_ending_if_out_of_time(exercise, &self.workshop, asking, terminal)?;
        terminal.finish()
    }

    fn print_resume_hint(&self, terminal: &mut Terminal) -> Result<(), Stop> {
        let exercise = self.sheet.exercise;
        if self.course.exercise_status(&exercise.card) == CourseState::Passed {
            let next = self.course.recommend_next(Some(exercise));
            return print_next_exercise(next.as_ref(), InputMode::ByCommand, terminal);
        }
        let number = &exercise.card.number;
        terminal.suggest_command("To continue: ", &format!("kvorum exercise watch {number}"))
    }

    /// Makes the watched exercise and its language the default for the other `kvorum exercise` commands.
    fn set_current_exercise(&mut self) -> Result<(), Stop> {
        self.workshop.settings.language = self.sheet.language;
        self.workshop.settings.exercise = Some(self.sheet.exercise.card.id.clone());
        self.workshop.save_settings().map_err(environment_error)
    }

    fn handle_update(&mut self, news: CheckUpdate, screen: &mut Screen<'_>) -> Result<(), Stop> {
        match news {
            CheckUpdate::Holds(count, test) => self.doing = progress_line(count, &test),
            CheckUpdate::Checked(checked) => {
                let name = self.sheet.exercise.card.file(self.sheet.language);
                self.doing = format!("Save {name} to run the checks again.");
                self.show_result(&checked, screen)?;
            }
            CheckUpdate::Unchecked(error) => self.doing = error.to_string(),
            CheckUpdate::Closed(error) => return Err(environment_error(error)),
        }
        Ok(())
    }

    fn show_result(&mut self, checked: &Checked, screen: &mut Screen<'_>) -> Result<(), Stop> {
        let asking = screen.input_mode();
        let terminal = screen.clear_footer_for_output()?;
        let exercise = self.sheet.exercise;
        self.workshop = open_workspace()?;
        let level = levels::current_level(exercise, &self.workshop);
        save_result(&self.sheet, checked, &mut self.workshop, self.db, terminal)?;
        writeln!(terminal)?;
        if levels::show_revealed_levels(&self.sheet, checked, level, &self.workshop, terminal)? {
            return terminal.finish();
        }
        match &checked.failure {
            Some(failure) => {
                print_failure(failure, terminal)?;
                print_failed_check(checked, failure, terminal)?;
                levels::print_current_level(
                    exercise,
                    self.sheet.language,
                    &self.workshop,
                    terminal,
                )?;
                super::debug::print_debug_commands(&self.sheet, failure, &self.workshop, terminal)?;
                if asking == InputMode::ByCommand
                    && !matches!(failure.happened, Happened::NotLoaded(_))
                {
                    let number = &exercise.card.number;
                    terminal
                        .suggest_command("Hint:  ", &format!("kvorum exercise hint {number}"))?;
                }
            }
            None => {
                print_success(exercise, checked, terminal)?;
                levels::print_current_level(
                    exercise,
                    self.sheet.language,
                    &self.workshop,
                    terminal,
                )?;
                levels::print_times(exercise, &self.workshop, terminal)?;
                self.course = Course::load(&self.workshop, self.db, terminal)?;
                writeln!(terminal)?;
                follow_up::offer_follow_ups(exercise, asking, terminal)?;
                print_next_exercise(
                    self.course.recommend_next(Some(exercise)).as_ref(),
                    asking,
                    terminal,
                )?;
            }
        }
        terminal.finish()
    }

    fn handle_key(&mut self, key: char, screen: &mut Screen<'_>) -> Result<(), Stop> {
        // Reload the workshop settings, because another command may have changed them.
        self.workshop = open_workspace()?;
        match key {
            'c' => self.bench.request_check(&self.sheet),
            'h' => {
                let terminal = screen.clear_footer_for_output()?;
                writeln!(terminal)?;
                aid::print_next_hint(
                    self.sheet.exercise,
                    &mut self.workshop,
                    InputMode::ByKey,
                    terminal,
                )?;
            }
            'l' => {
                let rows = screen.rows();
                let terminal = screen.clear_footer_for_output()?;
                self.course = Course::load(&self.workshop, self.db, terminal)?;
                writeln!(terminal)?;
                list::print_summary(&self.course, self.sheet.exercise, rows, terminal)?;
            }
            'n' => {
                let terminal = screen.clear_footer_for_output()?;
                self.course = Course::load(&self.workshop, self.db, terminal)?;
                let next = self.course.recommend_next(Some(self.sheet.exercise));
                writeln!(terminal)?;
                let Some(next) = next else {
                    return print_next_exercise(None, InputMode::ByKey, terminal);
                };
                self.sheet.exercise = next.exercise;
                self.sheet.file = write_starter(
                    next.exercise,
                    self.sheet.language,
                    &mut self.workshop,
                    self.db,
                    terminal,
                )?;
                self.saves = SaveWatcher::watch(&self.sheet.file);
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns the footer's three lines: the status message, the key bindings and a progress bar for the course.
    fn footer_lines(&self, screen: &Screen<'_>) -> [String; 3] {
        let (passed, all) = (self.course.passed_count(), exercises().len());
        let columns = screen.columns() - 1;
        let count = format!(" {passed} of {all} exercises passed");
        let bar = columns.saturating_sub(count.len() + 2);
        let done = bar * passed / all.max(1);
        let doing = match levels::clock_status(self.sheet.exercise, &self.workshop) {
            Some(clock) => format!("{} {clock}", self.doing),
            None => self.doing.clone(),
        };
        [
            doing.chars().take(columns).collect(),
            "n next  h hint  c check  l list  q quit".to_owned(),
            format!("[{}{}]{count}", "#".repeat(done), ".".repeat(bar - done)),
        ]
    }
}
