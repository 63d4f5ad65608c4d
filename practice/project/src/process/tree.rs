//! Starts a process so that it and its descendants can be killed together.

use std::io;
use std::process::{Child, Command, Stdio};

/// A process and its descendants, which are killed when this is dropped.
#[derive(Debug)]
pub(super) struct ProcessTree {
    pub(super) child: Child,
    /// The leader of a new process group, which kills that group when its standard input closes. The operating system
    /// closes the pipe however Kvorum ends, so even `kill -9` leaves no node behind.
    #[cfg(unix)]
    guard: Child,
}

impl ProcessTree {
    #[cfg(unix)]
    pub(super) fn spawn(command: &mut Command) -> io::Result<Self> {
        use std::os::unix::process::CommandExt as _;
        let mut guard = Command::new("/bin/sh")
            .args(["-c", "trap '' HUP; read line; kill -s KILL 0"])
            .process_group(0)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()?;
        match command.process_group(guard.id().cast_signed()).spawn() {
            Ok(child) => Ok(Self { child, guard }),
            Err(error) => guard.wait().and(Err(error)),
        }
    }

    #[cfg(not(unix))]
    pub(super) fn spawn(command: &mut Command) -> io::Result<Self> {
        command.spawn().map(|child| Self { child })
    }

    /// Kills the processes. Errors are ignored, because they mean that a process has already ended.
    pub(super) fn kill(&mut self) {
        // `wait` closes the guard's standard input first.
        #[cfg(unix)]
        let _ = self.guard.wait();
        #[cfg(not(unix))]
        let _ = Command::new("taskkill")
            .args(["/T", "/F", "/PID", &self.child.id().to_string()])
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .status();
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

impl Drop for ProcessTree {
    fn drop(&mut self) {
        self.kill();
    }
}
