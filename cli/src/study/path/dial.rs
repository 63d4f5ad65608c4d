//! Plays a dial. The learner types a position's number, and sees its gauges and its caption.

use std::io::Write as _;

use kvorum_book::{Dial, Gauge};

use super::input::{Reply, print_keys, read_reply};
use crate::console::terminal::{ASIDE, GOOD, TITLE, Terminal};
use crate::exit::Stop;

const BAR_COLUMNS: usize = 30;

/// Draws a gauge as a bar, with a mark at its limit.
fn render_bar(gauge: &Gauge) -> String {
    let columns = |value: f64| (value / gauge.max * BAR_COLUMNS as f64).ceil() as usize;
    let mut cells = Vec::from_iter((0..BAR_COLUMNS).map(|at| match at < columns(gauge.value) {
        true => '█',
        false => '·',
    }));
    let mut note = String::new();
    if let Some((limit, text)) = &gauge.limit {
        cells.insert(columns(*limit).min(BAR_COLUMNS), '|');
        note = format!("  ({text})");
    }
    String::from_iter(cells) + &note
}

pub(super) fn print_position(
    dial: &Dial,
    index: usize,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let position = &dial.positions[index];
    writeln!(terminal)?;
    let setting = format!("{}: {}", dial.control, position.label);
    terminal.print_item("", 0, TITLE, &setting)?;
    for gauge in &position.gauges {
        terminal.print_item("", 2, ASIDE, &format!("{}: {}", gauge.title, gauge.text))?;
        terminal.print_item("", 2, ASIDE, &render_bar(gauge))?;
    }
    terminal.print_prose(&position.caption)
}

/// Plays until the learner replies with something other than a position, and returns that reply. The first Enter before
/// the goal only shows the goal. `step_keys` are the keys from then on.
pub(super) fn play_dial(
    dial: &Dial,
    step_keys: &[&str],
    terminal: &mut Terminal,
) -> Result<Reply, Stop> {
    let numbered = (1..).zip(&dial.positions);
    let choices = Vec::from_iter(numbered.map(|(number, it)| format!("[{number}] {}", it.label)));
    let advice = format!(
        "Type a number from 1 to {} to move the dial.",
        choices.len()
    );
    writeln!(terminal)?;
    terminal.print_item("", 0, TITLE, &format!("Goal: {}", dial.goal))?;
    print_position(dial, 0, terminal)?;
    let mut is_open = true;
    loop {
        writeln!(terminal)?;
        terminal.print_item("", 0, ASIDE, &advice)?;
        print_keys(
            &Vec::from_iter(choices.iter().map(String::as_str)),
            terminal,
        )?;
        let mut keys = step_keys.to_vec();
        if is_open {
            keys[0] = "Enter show me";
        }
        let (index, is_own) = match read_reply(&keys, terminal)? {
            Reply::Enter | Reply::Skip if is_open => (dial.goal_index, false),
            Reply::Other(typed) => match typed.parse::<usize>() {
                Ok(number) if (1..=choices.len()).contains(&number) => (number - 1, true),
                _ => continue,
            },
            reply => return Ok(reply),
        };
        print_position(dial, index, terminal)?;
        if is_open && dial.positions[index].meets_goal {
            is_open = false;
            writeln!(terminal)?;
            if is_own {
                terminal.print_item("", 0, GOOD, "You met the goal.")?;
            }
            terminal.print_prose(&dial.insight)?;
        }
    }
}
