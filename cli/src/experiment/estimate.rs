//! `kvorum estimate`: a back-of-the-envelope capacity estimate.

use std::io::Write as _;
use std::path::Path;

use kvorum::live::read_text;
use kvorum_course::estimate::{
    Catalog, Hardware, HardwareRole, Inputs, estimate_on_hardware, format_quantity,
};
use kvorum_course::estimate::{USUAL_SKEW, fit_miss_rate_to_memory};
use kvorum_design::format_count;
use kvorum_quiz::typed;
use serde_json::json;

use crate::args::EstimateArgs;
use crate::console::terminal::{ASIDE, TITLE, Terminal};
use crate::exit::{Exit, Stop};

/// The widths of the worksheet's name and value columns, in characters.
const NAME_COLUMNS: usize = 26;
const VALUE_COLUMNS: usize = 12;
/// The size of the largest catalog file, in bytes.
const CATALOG_BYTES_MAX: usize = 1 << 20;

/// Computes the capacity estimate and prints each step with its formula.
///
/// # Errors
/// Returns [`Stop::Usage`] if an input value is invalid.
pub(crate) fn run_estimate(args: &EstimateArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    if args.print_catalog {
        write!(terminal, "{}", Catalog::built_in_toml())?;
        return Ok(Exit::Done);
    }
    let own_catalog = args.catalog.as_deref().map(read_catalog).transpose()?;
    let catalog = own_catalog.as_ref().unwrap_or(Catalog::built_in());
    let spell_flag = |name: &str| format!("--{name}");
    let (inputs, hardware) =
        prepare_inputs(args, args.hardware.as_deref(), catalog, spell_flag).map_err(Stop::Usage)?;
    if args.miss.is_none() && inputs.miss_rate > Inputs::default().miss_rate {
        terminal.note(&format!(
            "The working set doesn't fit in memory, so the estimate sends {:.0}% of the reads to disk. Use --miss to set that.",
            100.0 * inputs.miss_rate
        ));
    }
    let sheet = estimate_on_hardware(&inputs, hardware).map_err(Stop::Usage)?;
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
                size.format_fraction(1.0)
            ));
        }
    }
    if terminal.wants_json() {
        let steps = sheet.steps.iter().map(|step| {
            json!({ "name": step.name, "formula": step.formula, "value": step.value, "unit": step.unit })
        });
        terminal.print_json(&json!({
            "nodes": sheet.nodes as u64,
            "deciding_factor": sheet.decisive,
            "hardware": hardware.name,
            "steps": Vec::from_iter(steps),
        }))?;
        return Ok(Exit::Done);
    }
    terminal.title("Capacity estimate")?;
    for step in &sheet.steps {
        let value = format_quantity(step.value, step.unit);
        let lead = format!("  {:<NAME_COLUMNS$}{value:>VALUE_COLUMNS$}  ", step.name);
        terminal.print_item(lead, NAME_COLUMNS + VALUE_COLUMNS + 4, ASIDE, step.formula)?;
    }
    writeln!(terminal)?;
    let nodes = format_quantity(sheet.nodes, "nodes");
    writeln!(
        terminal,
        "You need {TITLE}{nodes}{TITLE:#}. The deciding factor is: {}.",
        sheet.decisive
    )?;
    terminal.print_prose(&describe_load(&inputs))?;
    terminal.print_prose(&describe_node(&inputs, hardware))?;
    let note = "Try changing the inputs to see which ones affect the result and when a different resource becomes the \
         bottleneck.";
    terminal.print_prose(note)?;
    Ok(Exit::Done)
}

/// Chooses the hardware, and fills in the inputs that weren't given. `spell` writes an option's name for an error message.
pub(super) fn prepare_inputs<'a>(
    args: &EstimateArgs,
    hardware: Option<&str>,
    catalog: &'a Catalog,
    spell: fn(&str) -> String,
) -> Result<(Inputs, &'a Hardware), String> {
    let hardware = match hardware {
        Some(name) => catalog.find_hardware(name)?,
        None => catalog.default_hardware(HardwareRole::Store),
    };
    validate_hardware_role(args, hardware, spell)?;
    let assumed = inputs_from_args(args, hardware, spell)?;
    let inputs = match args.miss {
        Some(_) => assumed,
        None => fit_miss_rate_to_memory(assumed, hardware, USUAL_SKEW)?,
    };
    Ok((inputs, hardware))
}

fn read_catalog(path: &Path) -> Result<Catalog, Stop> {
    let text = read_text(path, CATALOG_BYTES_MAX).map_err(|error| error.to_string());
    text.and_then(|text| Catalog::parse(&text)).map_err(|why| {
        Stop::Usage(format!(
            "{}: {why}\nFor a valid catalog to start from, use --print-catalog.",
            path.display()
        ))
    })
}

/// Rejects a profile that stores no data, and options that the profile would ignore.
fn validate_hardware_role(
    args: &EstimateArgs,
    hardware: &Hardware,
    spell: fn(&str) -> String,
) -> Result<(), String> {
    let sets_disk_io = args.write_amp.is_some() || args.miss.is_some() || args.disk_rate.is_some();
    let problem = match hardware.role {
        HardwareRole::App => "stores no data; choose a store or cache profile".to_owned(),
        HardwareRole::Cache if sets_disk_io => {
            let [write_amp, miss, disk_rate] = ["write-amp", "miss", "disk-rate"].map(spell);
            format!("does no disk I/O; leave out {write_amp}, {miss} and {disk_rate}")
        }
        _ => return Ok(()),
    };
    Err(format!(
        "the hardware profile '{}' {problem}",
        hardware.name
    ))
}

fn describe_node(inputs: &Inputs, hardware: &Hardware) -> String {
    let size = format_quantity(inputs.disk_bytes, "B");
    let storage = match hardware.role {
        HardwareRole::Cache => format!("{size} of memory in place of a disk"),
        _ => format!(
            "a {size} disk ({}, {} IOPS)",
            format_quantity(inputs.disk_rate, "B/s"),
            hardware.disk_iops
        ),
    };
    format!(
        "Each '{}' node has {storage} and {} of network bandwidth, and handles {} requests per second.",
        hardware.name,
        format_quantity(inputs.network_rate, "B/s"),
        hardware.requests_per_second
    )
}

fn inputs_from_args(
    args: &EstimateArgs,
    hardware: &Hardware,
    spell: fn(&str) -> String,
) -> Result<Inputs, String> {
    let mut inputs = Inputs::default().with_hardware(hardware);
    let bytes = |text: &str| typed::parse_size(text).map(|size| size.bytes);
    let rate = |text: &str| typed::parse_data_rate(text).map(|size| size.bytes);
    type Reader<'r> = &'r dyn Fn(&str) -> Result<f64, String>;
    let (count, share, bytes, rate): (Reader<'_>, Reader<'_>, Reader<'_>, Reader<'_>) =
        (&typed::parse_count, &typed::parse_fraction, &bytes, &rate);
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
        ("replication", &args.copies, count, &mut inputs.copies),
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
            *value = read(text).map_err(|why| format!("{}: {why}", spell(name)))?;
        }
    }
    inputs.items = match &args.items {
        Some(text) => {
            typed::parse_count(text).map_err(|why| format!("{}: {why}", spell("items")))?
        }
        None => inputs.users,
    };
    Ok(inputs)
}

fn describe_load(inputs: &Inputs) -> String {
    format!(
        "This assumes {} users with {} requests per day each, a peak factor of {}, {}% writes, and {} items of {}. \
         The replication factor (N) is {}, and the read quorum (R) is {}.",
        format_count(inputs.users),
        inputs.requests_a_day,
        inputs.peak,
        format_quantity(100.0 * inputs.write_share, "").trim_end(),
        format_count(inputs.items),
        format_quantity(inputs.item_bytes, "B"),
        inputs.copies,
        inputs.read_replicas
    )
}
