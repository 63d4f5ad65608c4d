//! Computes one position of a dial with the capacity estimator, on the catalog's default machine.

use std::collections::BTreeMap;

use kvorum_course::estimate::{Catalog, HardwareRole, Inputs, estimate_on_hardware};
use kvorum_course::estimate::{USUAL_SKEW, fit_miss_rate_to_memory};

use super::readings::{Measurement, ReadingSpec, Readings, Scope, read_all};

pub(super) fn run(
    settings: &Readings,
    specs: &BTreeMap<String, ReadingSpec>,
) -> Result<Readings, String> {
    let hardware = Catalog::built_in().default_hardware(HardwareRole::Store);
    let mut inputs = Inputs::default();
    let mut fields = BTreeMap::from([
        ("users", &mut inputs.users),
        ("requests_a_day", &mut inputs.requests_a_day),
        ("peak", &mut inputs.peak),
        ("write_share", &mut inputs.write_share),
        ("items", &mut inputs.items),
        ("item_bytes", &mut inputs.item_bytes),
        ("copies", &mut inputs.copies),
        ("read_replicas", &mut inputs.read_replicas),
        ("space_amplification", &mut inputs.space_amplification),
        ("write_amplification", &mut inputs.write_amplification),
        ("miss_rate", &mut inputs.miss_rate),
        ("disk_bytes", &mut inputs.disk_bytes),
        ("zones", &mut inputs.zones),
    ]);
    let known = Vec::from_iter(fields.keys().copied()).join(", ");
    for name in settings.keys() {
        let field = fields.remove(name.as_str());
        *field.ok_or_else(|| format!("unknown input '{name}'; use one of: {known}"))? =
            Scope::alone(settings).number(name)?;
    }
    // As in `kvorum estimate`, a cluster with less memory misses its cache more often.
    if !settings.contains_key("miss_rate") {
        inputs = fit_miss_rate_to_memory(inputs, hardware, USUAL_SKEW)?;
    }
    let sheet = estimate_on_hardware(&inputs, hardware)?;
    let mut numbers = BTreeMap::from_iter(sheet.steps.iter().map(|it| (it.name, it.value)));
    numbers.extend([
        ("nodes", sheet.nodes),
        ("memory per node", hardware.memory_bytes),
        ("requests per node", hardware.requests_per_second),
    ]);
    read_all(specs, |of| match numbers.get(of) {
        Some(number) => Ok(Measurement::Number(*number)),
        None if of == "bottleneck" => Ok(Measurement::Text(sheet.decisive.to_owned())),
        None => {
            let known = Vec::from_iter(numbers.keys().copied()).join("; ");
            Err(format!("no estimate of '{of}'; use: bottleneck; {known}"))
        }
    })
}
