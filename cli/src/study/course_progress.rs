//! Shows a progress bar while the course is being built.

use std::cell::Cell;
use std::rc::Rc;

use indicatif::{ProgressBar, ProgressStyle};
use kvorum_book::{BuildStep, Progress};

use crate::console::terminal::Terminal;

#[derive(Clone)]
pub(super) struct CourseProgress {
    bar: ProgressBar,
    warning: Rc<Cell<Option<String>>>,
}

impl CourseProgress {
    pub(super) fn new(terminal: &Terminal) -> Self {
        Self {
            bar: terminal.spinner("Opening the course".to_owned()),
            warning: Rc::default(),
        }
    }

    pub(super) fn listener(&self) -> Progress {
        let progress = self.clone();
        Progress::new(move |step| progress.show(step))
    }

    /// Removes the bar, and tells the user if the course couldn't be cached.
    pub(super) fn finish(&self, terminal: &mut Terminal) {
        self.bar.finish_and_clear();
        if let Some(warning) = self.warning.take() {
            terminal.note(&warning);
        }
    }

    fn show(&self, step: BuildStep<'_>) {
        match step {
            BuildStep::Waiting => self.bar.set_message("Waiting for another Kvorum process to build the course"),
            BuildStep::RunningLabs { done, total } => {
                let style = ProgressStyle::with_template("{spinner} Building the course {bar:20} {wide_msg}");
                self.bar.set_length(total as u64);
                self.bar.set_position(done as u64);
                self.bar.set_message(format!("running labs, chapter {} of {total}", done + 1));
                self.bar.set_style(style.expect("the template is well formed"));
            }
            BuildStep::Rendering => self.bar.set_message("writing the pages"),
            BuildStep::NotCached(folder, error) => self.warning.set(Some(format!(
                "The course will be built again next time, because it couldn't be saved in {}: {error}. \
                 Set KVORUM_CACHE_DIR to use another folder.",
                folder.display()
            ))),
        }
    }
}
