//! `kvorum man`: generates the manual pages.

use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Stdio};

use crate::args::{ManArgs, public_command};
use crate::console::interrupt::Interrupt;
use crate::console::pager::Pager;
use crate::console::terminal::{Terminal, printable_path};
use crate::exit::{Exit, Stop};

/// Shows the manual page in a terminal, or prints its roff source if the output is piped. With `--out`, writes one page
/// per command into a folder.
///
/// # Errors
/// Returns [`Stop::Environment`] if the folder can't be written.
pub fn man(args: &ManArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    if let Some(folder) = &args.out {
        return write_pages(folder, terminal);
    }
    let mut page = Vec::new();
    clap_mangen::Man::new(public_command()).render(&mut page)?;
    if !terminal.is_stdout_terminal() {
        terminal.write_all(&page)?;
    } else if !try_show_with_man(&page) {
        let text = public_command().render_long_help();
        let mut pager = Pager::open(terminal)?;
        pager.show(&text.ansi().to_string())?;
        pager.close()?;
    }
    Ok(Exit::Done)
}

/// Pipes a page to the system's `man`. Returns `false` if `man` is missing or can't read a page from standard input.
fn try_show_with_man(page: &[u8]) -> bool {
    let started = Command::new("man")
        .args(["-l", "-"])
        .stdin(Stdio::piped())
        .stderr(Stdio::null())
        .spawn();
    let Ok(mut child) = started else {
        return false;
    };
    // Ignore Ctrl-C in this process, because the pager handles it.
    let _interrupt = Interrupt::listen();
    // Ignore write errors, because the user may quit before the end of the page.
    let written = child.stdin.take().map(|mut input| input.write_all(page));
    drop(written);
    child.wait().is_ok_and(|status| status.success())
}

fn write_pages(folder: &Path, terminal: &mut Terminal) -> Result<Exit, Stop> {
    std::fs::create_dir_all(folder)
        .and_then(|()| clap_mangen::generate_to(public_command(), folder))
        .map_err(|error| {
            Stop::Environment(format!(
                "{}: cannot be written: {error}; choose another folder",
                printable_path(folder)
            ))
        })?;
    writeln!(terminal, "Manual pages are in {}", printable_path(folder))?;
    writeln!(
        terminal,
        "To read one:  man {}/kvorum.1",
        printable_path(folder)
    )?;
    Ok(Exit::Done)
}
