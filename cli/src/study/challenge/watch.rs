//! `kvorum challenge watch`: runs the learner's design each time it is saved.

use std::io::Write as _;
use std::path::Path;

use kvorum_challenges::next_challenge;

use super::folder::{StartedChallenge, is_path};
use super::work::OpenChallenge;
use super::{searches, start};
use crate::console::terminal::{Terminal, printable_path};
use crate::exit::{Exit, Stop};
use crate::study::watching::{InputMode, LOOK_TIME, SaveWatcher, Screen};

/// Watches a challenge until the learner quits, and starts it first if necessary.
pub(super) fn watch_challenge(
    name: Option<&str>,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    Screen::run(terminal, |mut screen| {
        let mode = screen.input_mode();
        // Starting a challenge runs its design, so only an edit needs another run.
        let begin = |id: Option<&str>, terminal: &mut Terminal| {
            let started = start(id, false, db, terminal)?.started;
            Ok::<_, Stop>((started.read_design().ok(), started.path()))
        };
        let (mut checked, mut path) = match StartedChallenge::find(name) {
            Ok(started) if started.path().exists() => (None, started.path()),
            Err(error) if name.is_some_and(is_path) => return Err(error),
            Ok(started) => begin(Some(&started.id), screen.clear_footer_for_output()?)?,
            Err(_) => begin(name, screen.clear_footer_for_output()?)?,
        };
        let watch = |path: &Path| SaveWatcher::watch(&Path::new(".").join(path));
        let mut saves = watch(&path);
        searches::resume(db)?;
        let exit = loop {
            if searches::take_has_news() {
                let terminal = screen.clear_footer_for_output()?;
                searches::print_news(db, terminal)?;
                terminal.finish()?;
            }
            let advice = format!("Save {} to run it again.", printable_path(&path));
            let advice = advice.chars().take(screen.columns() - 1).collect();
            screen.show_footer(&[advice, "n next  h hint  c check  q quit".to_owned()])?;
            let key = match screen.wait_for_key(LOOK_TIME) {
                Ok(Some('q')) => break Exit::Done,
                Err(Stop::Interrupted) => break Exit::Interrupted,
                key => key?.filter(|it| "nhc".contains(*it)),
            };
            if key.is_none() && !saves.poll_for_save() {
                continue;
            }
            let terminal = screen.clear_footer_for_output()?;
            let mut respond = || {
                // Another command may have shown a hint, so the challenge is opened each time.
                let mut open = OpenChallenge::find(path.to_str(), db)?;
                let text = Some(open.started.read_design()?);
                if key.is_none() && text == checked {
                    return Ok(());
                }
                writeln!(terminal)?;
                match key {
                    Some('h') => open.hint(mode, terminal).map(drop),
                    Some('n') => {
                        let next = next_challenge(&open.challenge.outline.id);
                        (checked, path) = begin(next.map(|it| it.id.as_str()), terminal)?;
                        saves = watch(&path);
                        Ok(())
                    }
                    _ => {
                        checked = text;
                        open.check(mode, false, terminal).map(drop)
                    }
                }
            };
            match respond() {
                Err(Stop::Usage(problem)) => problem
                    .lines()
                    .try_for_each(|it| terminal.print_prose(it))?,
                other => other?,
            }
            terminal.finish()?;
            searches::resume(db)?;
        };
        searches::print_last_news(db, screen.clear_footer_for_output()?)?;
        if mode == InputMode::ByKey {
            screen
                .clear_footer_for_output()?
                .suggest_command("To continue: ", "kvorum challenge watch")?;
        }
        Ok(exit)
    })
}
