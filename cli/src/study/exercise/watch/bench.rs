//! Runs checks on a background thread, which reuses one Python or Java process between checks.

use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;

use kvorum::base::stop::Stop;
use kvorum_course::exercise::{Checked, ExerciseError, Harness, Language, Sheet, check};

/// A handle to the check thread. It reports results only for the most recently requested check.
pub(super) struct CheckWorker {
    /// The job queue. `Drop` sets it to `None`, which tells the thread to exit.
    jobs: Option<Sender<WatchJob>>,
    told: Receiver<CheckWorkerMessage>,
    thread: Option<JoinHandle<()>>,
    /// Cancels the running check. This is `None` until the child process has started.
    stopper: Option<Stop>,
    /// The most recently requested job, until its result has been reported.
    job: Option<WatchJob>,
    asked: u64,
}

#[derive(Clone)]
struct WatchJob {
    number: u64,
    sheet: Sheet,
}

enum CheckWorkerMessage {
    Ready(Stop),
    /// A progress update: the job number, the number of tests passed so far, and the name of the next test.
    Holds(u64, usize, String),
    Ended(u64, Result<Box<Checked>, ExerciseError>),
    /// The Python or Java process can't be started.
    Closed(ExerciseError),
}

/// An update about the most recently requested check.
pub(super) enum CheckUpdate {
    /// The number of tests passed so far, and the name of the next test.
    Holds(usize, String),
    Checked(Box<Checked>),
    /// The check couldn't run. It may succeed after the next save.
    Unchecked(ExerciseError),
    /// The check thread has failed, so no more checks can run.
    Closed(ExerciseError),
}

impl CheckWorker {
    pub(super) fn start(language: Language, cache: PathBuf) -> Self {
        let (jobs, orders) = channel();
        let (tell, told) = channel();
        let work = move || {
            if let Err(error) = run_check_loop(language, &cache, &orders, &tell) {
                // If the receiver is gone, nothing needs this error.
                drop(tell.send(CheckWorkerMessage::Closed(error)));
            }
        };
        let thread = std::thread::Builder::new().name("checks".to_owned());
        Self {
            jobs: Some(jobs),
            told,
            thread: thread.spawn(work).ok(),
            stopper: None,
            job: None,
            asked: 0,
        }
    }

    /// Requests a check of `sheet`, and cancels the check in progress, if any.
    pub(super) fn request_check(&mut self, sheet: &Sheet) {
        self.asked += 1;
        let job = WatchJob {
            number: self.asked,
            sheet: sheet.clone(),
        };
        let is_busy = self.job.replace(job.clone()).is_some();
        if let Some(jobs) = &self.jobs {
            // Sending fails only if the thread has exited, and it has already reported the reason.
            drop(jobs.send(job));
        }
        if let (true, Some(stopper)) = (is_busy, &self.stopper) {
            stopper.stop();
        }
    }

    /// Returns the next update without blocking, or `None` if there isn't one.
    pub(super) fn poll_update(&mut self) -> Option<CheckUpdate> {
        while let Ok(told) = self.told.try_recv() {
            match told {
                CheckWorkerMessage::Ready(stopper) => self.stopper = Some(stopper),
                CheckWorkerMessage::Holds(number, count, test) if number == self.asked => {
                    return Some(CheckUpdate::Holds(count, test));
                }
                // If the latest job was hit by a cancellation meant for its predecessor, submit it again.
                CheckWorkerMessage::Ended(number, Err(ExerciseError::Stopped)) => {
                    let job = self.job.take_if(|job| job.number == number);
                    if let Some(job) = job {
                        self.request_check(&job.sheet);
                    }
                }
                CheckWorkerMessage::Ended(number, checked) if number == self.asked => {
                    self.job = None;
                    return Some(checked.map_or_else(CheckUpdate::Unchecked, CheckUpdate::Checked));
                }
                CheckWorkerMessage::Closed(error) => return Some(CheckUpdate::Closed(error)),
                CheckWorkerMessage::Holds(..) | CheckWorkerMessage::Ended(..) => {}
            }
        }
        None
    }
}

impl Drop for CheckWorker {
    /// Stops the child process, even if the learner's code hangs.
    fn drop(&mut self) {
        self.jobs = None;
        while let Ok(told) = self.told.try_recv() {
            if let CheckWorkerMessage::Ready(stopper) = told {
                self.stopper = Some(stopper);
            }
        }
        // Without a stopper, the process is still starting, so it isn't running any code that could hang.
        if let (Some(stopper), Some(thread)) = (&self.stopper, self.thread.take()) {
            stopper.stop();
            drop(thread.join());
        }
    }
}

/// The check thread's main loop. Runs jobs until the job channel is closed.
fn run_check_loop(
    language: Language,
    cache: &Path,
    orders: &Receiver<WatchJob>,
    tell: &Sender<CheckWorkerMessage>,
) -> Result<(), ExerciseError> {
    let harness = Harness::start(language, cache)?;
    let stopper = harness.stopper();
    drop(tell.send(CheckWorkerMessage::Ready(stopper.clone())));
    let harness = Arc::new(Mutex::new(harness));
    while let Ok(first) = orders.recv() {
        // Clear the stop flag before taking the newest job. A stop that arrives after this point either cancels an
        // outdated job or causes the job to be submitted again.
        stopper.resume();
        let WatchJob { number, sheet } = orders.try_iter().last().unwrap_or(first);
        let mut begun = 0;
        let mut hear = |test: &str| {
            drop(tell.send(CheckWorkerMessage::Holds(number, begun, test.to_owned())));
            begun += 1;
        };
        let checked = check(sheet.exercise, &harness, &sheet.file, sheet.seed, &mut hear);
        let checked =
            checked.and_then(|checked| sheet.save_test(&checked, &harness).map(|()| checked));
        if tell
            .send(CheckWorkerMessage::Ended(number, checked.map(Box::new)))
            .is_err()
        {
            break;
        }
        let mut harness = harness.lock().unwrap_or_else(PoisonError::into_inner);
        // If the check killed the child process, restart it now so that it is ready for the next save.
        match harness.warm_up() {
            Err(ExerciseError::Stopped) | Ok(()) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}
