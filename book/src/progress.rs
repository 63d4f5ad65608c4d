//! Reports the progress of a build.

use std::io;
use std::path::Path;
use std::rc::Rc;

/// A step of a build. A course that comes from the cache has no steps.
#[derive(Clone, Copy, Debug)]
pub enum BuildStep<'a> {
    /// Another process is building the course, and this one is waiting for the result.
    Waiting,
    /// The build is running each chapter's labs.
    RunningLabs {
        /// The number of finished chapters.
        done: usize,
        /// The number of chapters.
        total: usize,
    },
    /// mdBook is writing the pages and the search index.
    Rendering,
    /// The course was built, but it couldn't be saved in this cache folder.
    NotCached(&'a Path, &'a io::Error),
}

/// Receives the steps of a build. The default value ignores them.
#[derive(Clone)]
pub struct Progress(Rc<dyn Fn(BuildStep<'_>)>);

impl Progress {
    /// Calls `on_step` with each step.
    pub fn new(on_step: impl Fn(BuildStep<'_>) + 'static) -> Self {
        Self(Rc::new(on_step))
    }

    pub(crate) fn report(&self, step: BuildStep<'_>) {
        (self.0)(step);
    }
}

impl Default for Progress {
    fn default() -> Self {
        Self::new(|_| ())
    }
}
