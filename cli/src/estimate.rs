//! `kvorum estimate`: a back-of-the-envelope capacity estimate.

use std::io::Write as _;

use kvorum_lessons::estimate::{Inputs, estimate as fill_in, shown};
use kvorum_quiz::typed;

use crate::args::EstimateArgs;
use crate::exit::{Exit, Stop};
use crate::terminal::{ASIDE, TITLE, Terminal};

/// The widths of the worksheet's name and value columns, in characters.
const NAME_COLUMNS: usize = 26;
const VALUE_COLUMNS: usize = 12;

/// Computes the capacity estimate and prints each step with its formula.
///
/// # Errors
/// Returns [`Stop::Usage`] if an input value is invalid.
pub fn estimate(args: &EstimateArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let inputs = inputs(args)?;
    let sheet = fill_in(&inputs).map_err(Stop::Usage)?;
    for (text, bytes_per_second) in [
        (&args.disk_rate, inputs.disk_rate),
        (&args.network_rate, inputs.network_rate),
        (&args.rebuild_rate, inputs.rebuild_rate),
    ] {
        if let Some(text) = text.as_deref().filter(|text| typed::is_bit_rate(text)) {
            let size = typed::Size {
                bytes: bytes_per_second,
                base: 1000.0,
            };
            terminal.note(&format!(
                "{text} is read as bits per second, which is {}/s.",
                size.share(1.0)
            ));
        }
    }
    terminal.title("Capacity estimate")?;
    for step in &sheet.steps {
        let value = shown(step.value, step.unit);
        let lead = format!("  {:<NAME_COLUMNS$}{value:>VALUE_COLUMNS$}  ", step.name);
        terminal.item(lead, NAME_COLUMNS + VALUE_COLUMNS + 4, ASIDE, step.formula)?;
    }
    writeln!(terminal)?;
    let nodes = shown(sheet.nodes, "nodes");
    writeln!(
        terminal,
        "You need {TITLE}{nodes}{TITLE:#}. The deciding factor is: {}.",
        sheet.decisive
    )?;
    let note = "Try changing the inputs to see which ones affect the result and when a different resource becomes the \
         bottleneck.";
    terminal.prose(note)?;
    Ok(Exit::Done)
}

fn inputs(args: &EstimateArgs) -> Result<Inputs, Stop> {
    let mut inputs = Inputs::default();
    let bytes = |text: &str| typed::size(text).map(|size| size.bytes);
    let rate = |text: &str| typed::rate(text).map(|size| size.bytes);
    type Reader<'r> = &'r dyn Fn(&str) -> Result<f64, String>;
    let (count, share, bytes, rate): (Reader<'_>, Reader<'_>, Reader<'_>, Reader<'_>) =
        (&typed::count, &typed::share, &bytes, &rate);
    let given = [
        ("users", &args.users, count, &mut inputs.users),
        (
            "requests",
            &args.requests,
            count,
            &mut inputs.requests_a_day,
        ),
        ("peak", &args.peak, count, &mut inputs.peak),
        ("writes", &args.writes, share, &mut inputs.write_share),
        ("item", &args.item, bytes, &mut inputs.item_bytes),
        ("copies", &args.copies, count, &mut inputs.copies),
        ("read", &args.read, count, &mut inputs.read_replicas),
        (
            "space-amp",
            &args.space_amp,
            count,
            &mut inputs.space_amplification,
        ),
        (
            "write-amp",
            &args.write_amp,
            count,
            &mut inputs.write_amplification,
        ),
        ("miss", &args.miss, share, &mut inputs.miss_rate),
        ("disk", &args.disk, bytes, &mut inputs.disk_bytes),
        ("disk-rate", &args.disk_rate, rate, &mut inputs.disk_rate),
        (
            "network-rate",
            &args.network_rate,
            rate,
            &mut inputs.network_rate,
        ),
        (
            "rebuild-rate",
            &args.rebuild_rate,
            rate,
            &mut inputs.rebuild_rate,
        ),
        ("zones", &args.zones, count, &mut inputs.zones),
    ];
    for (name, text, read, value) in given {
        if let Some(text) = text {
            *value = read(text).map_err(|why| Stop::Usage(format!("--{name}: {why}")))?;
        }
    }
    inputs.items = match &args.items {
        Some(text) => typed::count(text).map_err(|why| Stop::Usage(format!("--items: {why}")))?,
        None => inputs.users,
    };
    Ok(inputs)
}
