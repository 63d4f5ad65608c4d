//! Watches for signals that ask the program to exit, so that a session can save its state and restore the terminal.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::channel;

/// Records whether the process has received an exit signal: on Unix, SIGINT, SIGTERM or SIGHUP.
#[derive(Debug)]
pub(super) struct Signals {
    arrived: Arc<AtomicBool>,
}

impl Signals {
    /// Starts watching. The handlers stay installed until the process exits.
    pub(super) fn watch() -> io::Result<Self> {
        let arrived = Arc::new(AtomicBool::new(false));
        let flag = Arc::clone(&arrived);
        let (ready, listening) = channel();
        let listener = std::thread::Builder::new().name("signals".to_owned());
        listener.spawn(move || {
            let started = tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build()
                .and_then(|runtime| {
                    let _context = runtime.enter();
                    Ok((listen_for_exit_signal()?, runtime))
                });
            match started {
                Ok((signal, runtime)) => {
                    drop(ready.send(Ok(())));
                    runtime.block_on(signal);
                    flag.store(true, Ordering::Relaxed);
                    #[cfg(unix)]
                    interrupt_line_editor();
                }
                Err(error) => drop(ready.send(Err(error))),
            }
        })?;
        listening.recv().map_err(io::Error::other)??;
        Ok(Self { arrived })
    }

    pub(super) fn has_arrived(&self) -> bool {
        self.arrived.load(Ordering::Relaxed)
    }
}

/// Installs the handlers, and returns a future that completes at the first signal.
#[cfg(unix)]
fn listen_for_exit_signal() -> io::Result<impl Future<Output = ()>> {
    use tokio::signal::unix::{SignalKind, signal};

    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    let mut hangup = signal(SignalKind::hangup())?;
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
            _ = hangup.recv() => {}
        }
    })
}

#[cfg(windows)]
fn listen_for_exit_signal() -> io::Result<impl Future<Output = ()>> {
    use tokio::signal::windows::{ctrl_break, ctrl_c};

    let (mut interrupt, mut terminate) = (ctrl_c()?, ctrl_break()?);
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
    })
}

/// Sends SIGINT to this process repeatedly until it exits. The line editor reacts only to SIGINT, and only while it is
/// reading, so it could miss a single signal.
#[cfg(unix)]
fn interrupt_line_editor() {
    use nix::sys::signal::{Signal, kill};
    use nix::unistd::Pid;

    const INTERVAL: std::time::Duration = std::time::Duration::from_millis(100);
    while kill(Pid::this(), Signal::SIGINT).is_ok() {
        std::thread::sleep(INTERVAL);
    }
}
