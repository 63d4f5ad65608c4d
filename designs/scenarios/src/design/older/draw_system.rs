//! Converts a [`SystemDesign`] into the drawing that it stands for.

use kvorum_design::{DesignDrawing, DrawnBox, MachineOptions, SettingsByName, WrittenSettings};
use kvorum_load_model::SERVICE_SECTIONS;

use super::system::{SystemDesign, find_setting};

/// The store's settings that have another name in a drawing.
const RENAMED: [(&str, &str); 4] = [
    ("levels.get", "read"),
    ("levels.put", "write"),
    ("regions.design", "layout"),
    ("regions.lag", "lag"),
];

/// Returns the written settings of one box or section of the drawing.
fn settings_of(design: &SystemDesign, id: &str) -> WrittenSettings {
    let locate =
        |name: &'static str| match (RENAMED.iter().find(|it| it.0 == name), name.split_once('.')) {
            (Some((_, key)), _) => ("store", *key),
            (_, Some((section, key))) if !SERVICE_SECTIONS.contains(&section) => (section, key),
            _ => ("store", name),
        };
    let own = design
        .values
        .iter()
        .filter(|it| locate(it.0).0 == id && *it.0 != "stream.invalidate");
    // A drawing compares a value with its default by spelling, so `0s` has to become `0`.
    let spell = |name, value: &str| {
        find_setting(name)
            .ok()
            .filter(|it| it.is_default(value))
            .map_or(value, |it| it.default)
            .to_owned()
    };
    own.map(|(name, value)| (locate(name).1.to_owned(), spell(*name, value)))
        .collect()
}

fn complete_store(design: &SystemDesign, settings: &mut WrittenSettings) {
    settings.extend(
        SERVICE_SECTIONS
            .iter()
            .filter(|it| design.has_section(it))
            .map(|it| ((*it).to_owned(), "on".to_owned())),
    );
    // Before there was a durability setting, this profile was the way to ask for a store in memory.
    if settings
        .get("hardware")
        .is_some_and(|it| it.eq_ignore_ascii_case("cache"))
    {
        settings.set_default("durability", "memory");
    }
    if design.get("store.managed") != Some("off") {
        settings.retain(|name, _| MachineOptions::SPECS.iter().all(|it| it.name != name));
    }
}

/// Draws a design with the boxes `client`, `balancer`, `metadata`, `coordinator`, `cache` and `store`, if it has them.
pub(super) fn draw(design: &SystemDesign) -> DesignDrawing {
    let coordinators = settings_of(design, "coordinator");
    let mut drawing = DesignDrawing {
        workload: settings_of(design, "workload"),
        regions: settings_of(design, "regions"),
        events: design.events.clone(),
        ..DesignDrawing::default()
    };
    let has = |id: &&str| match *id {
        "client" | "store" => true,
        "coordinator" => !matches!(coordinators.text("nodes"), "" | "0"),
        _ => design.has_section(id),
    };
    for id in [
        "client",
        "balancer",
        "metadata",
        "coordinator",
        "cache",
        "store",
    ]
    .into_iter()
    .filter(has)
    {
        let mut settings = settings_of(design, id);
        let mut inherit = |name: &str, key: &str| {
            settings.extend(
                design
                    .values
                    .get(name)
                    .map(|it| (key.to_owned(), it.clone())),
            )
        };
        inherit("zones", "zones");
        match id {
            "balancer" | "coordinator" => inherit("client.timeout", "timeout"),
            "store" => complete_store(design, &mut settings),
            _ => {}
        }
        drawing.boxes.push(DrawnBox {
            id: id.to_owned(),
            kind: id.to_owned(),
            settings,
        });
    }
    let path: Vec<&str> = ["client", "balancer", "coordinator", "store"]
        .into_iter()
        .filter(has)
        .collect();
    path.windows(2)
        .for_each(|ends| drawing.add_arrow(ends[0], ends[1], &[]));
    let caller = Some("coordinator").filter(has).unwrap_or("client");
    ["metadata", "cache"]
        .into_iter()
        .filter(has)
        .for_each(|id| drawing.add_arrow(caller, id, &[]));
    if has(&"cache") && design.get("stream.invalidate") == Some("on") {
        drawing.add_arrow("store", "cache", &[]);
    }
    drawing
}
