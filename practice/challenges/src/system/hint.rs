//! Words a system challenge's last hint as the difference between the learner's design and a solution.

use std::collections::BTreeMap;

use kvorum_design::{DesignDrawing, DrawnArrow, DrawnBox, WrittenSettings, find_preset};

use super::SystemChallenge;
use super::offer::{REGIONS, TABLE, default_value, is_same};
use super::rules::DESCRIPTIVE;
use super::sizing::without_auto_nodes;
use crate::challenge::{HINT_COUNT, HintStyle};

impl SystemChallenge {
    pub(crate) fn hints(&self, text: &str, style: HintStyle) -> [String; HINT_COUNT] {
        let [first, second] = self.hints.clone();
        let Ok(design) = DesignDrawing::parse(text).map(without_auto_nodes) else {
            return [first, second, style.start_over()];
        };
        match &self.steps_to_solve(&design, style)[..] {
            [] => [first, second, style.run_it()],
            steps => [first, second, steps.join(" ")],
        }
    }

    /// Returns the edits that lead to the nearest solution.
    #[must_use]
    pub fn steps_to_solve(&self, design: &DesignDrawing, style: HintStyle) -> Vec<String> {
        let routes = self
            .solutions
            .iter()
            .map(|it| steps_toward(design, &it.drawing, style));
        routes.min_by_key(Vec::len).unwrap_or_default()
    }
}

fn steps_toward(design: &DesignDrawing, solution: &DesignDrawing, style: HintStyle) -> Vec<String> {
    let (mut steps, mut unused, mut names) = (Vec::new(), design.boxes.clone(), BTreeMap::new());
    for wanted in &solution.boxes {
        let preset = find_preset(&wanted.kind);
        let own = match unused.iter().position(|it| find_preset(&it.kind) == preset) {
            Some(index) => unused.remove(index),
            None => {
                steps.push(match style {
                    HintStyle::Page => format!(
                        "Add a box of the kind {}, called {} here.",
                        wanted.kind, wanted.id
                    ),
                    HintStyle::Terminal => format!(
                        "Under [boxes], add {} = {{ kind = {:?} }}.",
                        wanted.id, wanted.kind
                    ),
                });
                DrawnBox {
                    settings: WrittenSettings::new(),
                    ..wanted.clone()
                }
            }
        };
        let owner = preset.map_or("", |it| it.behavior.word());
        steps.extend(setting_steps(
            &own.id,
            owner,
            [&own.settings, &wanted.settings],
            style,
        ));
        names.insert(&wanted.id, own.id);
    }
    steps.extend(unused.iter().map(|it| format!("Remove {}.", it.id)));
    steps.extend(setting_steps(
        "the regions",
        REGIONS,
        [&design.regions, &solution.regions],
        style,
    ));
    steps.extend(table_steps(design, solution, &names, style));
    let arrows = Vec::from_iter(solution.arrows.iter().map(|it| DrawnArrow {
        from: names[&it.from].clone(),
        to: names[&it.to].clone(),
        settings: it.settings.clone(),
    }));
    for (verb, some, others) in [
        ("Remove", &design.arrows, &arrows),
        ("Add", &arrows, &design.arrows),
    ] {
        for DrawnArrow { from, to, settings } in some.iter().filter(|it| !others.contains(it)) {
            let label = |lead: &str| {
                settings
                    .get("only")
                    .map_or(String::new(), |it| format!("{lead}{it}"))
            };
            steps.push(match style {
                HintStyle::Page => format!(
                    "{verb} the arrow from {from} to {to}{}.",
                    label(", labeled ")
                ),
                HintStyle::Terminal => {
                    format!("{verb} the arrow \"{from} -> {to}{}\".", label(": "))
                }
            });
        }
    }
    steps
}

/// `names` has the learner's ID for each of the solution's boxes.
fn table_steps(
    design: &DesignDrawing,
    solution: &DesignDrawing,
    names: &BTreeMap<&String, String>,
    style: HintStyle,
) -> Vec<String> {
    let (mut steps, mut unused) = (Vec::new(), design.tables.clone());
    for (name, mut wanted) in solution.tables.clone() {
        wanted
            .entry("store".to_owned())
            .and_modify(|it| *it = names[&*it].clone());
        let nearest = (0..unused.len())
            .min_by_key(|&it| unused[it].1.get("partition") != wanted.get("partition"));
        let (place, own) = match (nearest.map(|it| unused.remove(it)), style) {
            (Some((name, own)), _) => (format!("the table {name}"), own),
            (None, HintStyle::Page) => {
                steps.push("Add a table.".to_owned());
                wanted.retain(|name, _| !["holds", "store"].contains(&name.as_str()));
                ("the new table".to_owned(), WrittenSettings::new())
            }
            (None, HintStyle::Terminal) => {
                let settings = Vec::from_iter(
                    wanted
                        .iter()
                        .map(|(name, value)| format!("{name} = {value:?}")),
                );
                steps.push(format!(
                    "Under [tables], add {name} = {{ {} }}.",
                    settings.join(", ")
                ));
                continue;
            }
        };
        steps.extend(setting_steps(&place, TABLE, [&own, &wanted], style));
    }
    steps.extend(
        unused
            .iter()
            .map(|it| format!("Remove the table {}.", it.0)),
    );
    steps
}

fn setting_steps(
    place: &str,
    owner: &str,
    [own, wanted]: [&WrittenSettings; 2],
    style: HintStyle,
) -> Vec<String> {
    let names = wanted
        .keys()
        .chain(own.keys().filter(|it| !wanted.contains_key(*it)));
    let step = |name: &String| {
        let [old, new] =
            [own, wanted].map(|it| it.get(name).map_or(default_value(owner, name), |it| it));
        (!is_same(owner, name, old, new)).then(|| match (style, wanted.contains_key(name)) {
            (HintStyle::Page, true) => format!("In {place}, set {name} to {new}."),
            (HintStyle::Page, false) => format!("In {place}, set {name} back to its default."),
            (HintStyle::Terminal, true) => format!("In {place}, write {name} = {new:?}."),
            (HintStyle::Terminal, false) => format!("In {place}, remove the setting {name}."),
        })
    };
    names
        .filter(|it| !DESCRIPTIVE.contains(&it.as_str()))
        .filter_map(step)
        .collect()
}
