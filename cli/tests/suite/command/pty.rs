//! Runs the command in a pseudo-terminal and simulates a user typing.

use std::fs::File;
use std::io::{Read as _, Write as _};
use std::num::NonZero;
use std::process::{Child, Command};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use nix::pty::{Winsize, openpty};
use nix::sys::termios::{LocalFlags, tcgetattr};

/// The timeout for expected output. It is far longer than any response should take.
const TIMEOUT: Duration = Duration::from_secs(20);

/// A running command and the pseudo-terminal that controls it.
pub struct Typist {
    child: Child,
    keys: File,
    shown: Receiver<Vec<u8>>,
    /// The output that has been received but not yet consumed by `sees`.
    unread: String,
    /// A terminal emulator that tracks the current screen contents.
    screen: vt100::Parser,
}

/// The height of the test terminal, in rows.
const ROWS: u16 = 40;

impl Typist {
    /// Starts the command in a pseudo-terminal that is `columns` wide.
    pub fn start(mut command: Command, columns: u16) -> Self {
        let size = Winsize {
            ws_row: ROWS,
            ws_col: columns,
            ws_xpixel: 0,
            ws_ypixel: 0,
        };
        let pty = openpty(&size, None).unwrap();
        // Cloned descriptors are close-on-exec. Otherwise, this child and those of other tests would inherit them and
        // keep the terminal open.
        let keys = File::from(pty.master).try_clone().unwrap();
        let slave = File::from(pty.slave).try_clone().unwrap();
        let side = || slave.try_clone().unwrap();
        command
            .env("TERM", "xterm")
            .env("NO_COLOR", "1")
            .stdin(side())
            .stdout(side())
            .stderr(side());
        let child = command.spawn().unwrap();
        // Close our copies of the slave side, so that the reader thread stops when the child exits.
        drop(command);
        drop(slave);
        let mut screen = keys.try_clone().unwrap();
        let (sender, shown) = channel();
        std::thread::Builder::new()
            .spawn(move || {
                let mut bytes = [0; 4096];
                while let Ok(count @ 1..) = screen.read(&mut bytes) {
                    if sender.send(bytes[..count].to_vec()).is_err() {
                        break;
                    }
                }
            })
            .unwrap();
        Self {
            child,
            keys,
            shown,
            unread: String::new(),
            screen: vt100::Parser::new(count(ROWS), count(columns), 0),
        }
    }

    fn take(&mut self, bytes: &[u8]) {
        self.screen.process(bytes);
        self.unread.push_str(&String::from_utf8_lossy(bytes));
    }

    pub fn types(&mut self, keys: &str) {
        self.keys.write_all(keys.as_bytes()).unwrap();
    }

    /// Waits until `text` appears, and returns the output up to and including it.
    #[track_caller]
    pub fn sees(&mut self, text: &str) -> String {
        self.sees_one_of(&[text]).1
    }

    /// Waits until any of `texts` appears. Returns the index of the earliest match, and the output up to and including
    /// it.
    #[track_caller]
    pub fn sees_one_of(&mut self, texts: &[&str]) -> (usize, String) {
        let start = now();
        loop {
            let found = texts.iter().enumerate().filter_map(|(index, text)| {
                let at = self.unread.find(text)?;
                Some((at + text.len(), index))
            });
            if let Some((end, index)) = found.min() {
                let rest = self.unread.split_off(end);
                return (index, std::mem::replace(&mut self.unread, rest));
            }
            match self.shown.recv_timeout(Duration::from_millis(200)) {
                Ok(bytes) => self.take(&bytes),
                Err(RecvTimeoutError::Timeout) if start.elapsed() < TIMEOUT => {}
                Err(_) => panic!("none of {texts:?} in {:?}", self.unread),
            }
        }
    }

    /// Returns the rows of the screen, and whether any row wrapped onto the next.
    pub fn rows(&self) -> (Vec<String>, bool) {
        let screen = self.screen.screen();
        let rows = screen.rows(0, screen.size().1.get()).collect();
        (rows, (0..ROWS).any(|row| screen.row_wrapped(row)))
    }

    /// Returns whether the terminal is in canonical mode with echo, as a shell expects, rather than in raw mode.
    pub fn is_a_shell_s(&self) -> bool {
        let modes = tcgetattr(&self.keys).unwrap().local_flags;
        let usual = LocalFlags::ICANON | LocalFlags::ECHO | LocalFlags::ISIG;
        assert!(
            modes.contains(usual) || !modes.intersects(usual),
            "{modes:?}"
        );
        modes.contains(usual)
    }

    /// Resizes the terminal to `columns` columns.
    pub fn is_resized(&mut self, columns: u16) {
        let terminal = self.keys.try_clone().unwrap();
        let stty = Command::new("stty")
            .args(["cols", &columns.to_string()])
            .stdin(terminal)
            .status();
        assert!(stty.unwrap().success());
        self.screen
            .screen_mut()
            .set_size(count(ROWS), count(columns));
    }

    /// Closes the terminal while the command is running, and returns the command's exit code. Typing `key` must make
    /// the command print something.
    pub fn hangs_up(mut self, key: &str) -> Option<i32> {
        // The reader thread also holds the terminal open. It exits when it next reads output and finds that the
        // receiver is gone.
        self.shown = channel().1;
        self.types(key);
        std::thread::sleep(Duration::from_millis(300));
        self.keys = File::from(openpty(None, None).unwrap().master);
        self.child.wait().unwrap().code()
    }

    /// Sends SIGINT, as Ctrl-C does outside raw mode.
    pub fn interrupts(&self) {
        self.signals("-INT");
    }

    /// Sends a signal to the command. `signal` is an option of `kill`, such as `-TERM`.
    pub fn signals(&self, signal: &str) {
        let id = self.child.id().to_string();
        assert!(
            Command::new("kill")
                .args([signal, &id])
                .status()
                .unwrap()
                .success()
        );
    }

    /// Waits for the command to exit, and returns its exit code and remaining output.
    pub fn ends(mut self) -> (Option<i32>, String) {
        self.is_over()
    }

    /// Like `ends`, but leaves the terminal available for inspection.
    pub fn is_over(&mut self) -> (Option<i32>, String) {
        let code = self.child.wait().unwrap().code();
        while let Ok(bytes) = self.shown.recv() {
            self.take(&bytes);
        }
        (code, std::mem::take(&mut self.unread))
    }
}

impl Drop for Typist {
    fn drop(&mut self) {
        // Kill the child in case the test failed midway. Errors are ignored because it has usually exited already.
        drop(self.child.kill());
        drop(self.child.wait());
    }
}

fn count(number: u16) -> NonZero<u16> {
    NonZero::new(number).unwrap()
}

fn now() -> Instant {
    Instant::now()
}
