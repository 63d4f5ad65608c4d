//! Describes the data that a design's tables can hold. The page needs this even while a table has a mistake.

use kvorum_design::{AttributeOptions, DesignDrawing, GraphOperation, format_count};
use serde::Serialize;

use crate::design::graph::with_scenario_operations;

#[derive(Debug, Serialize)]
pub(super) struct DataChoices {
    /// Whether a scenario supplies the attributes and operations.
    is_given: bool,
    /// The names of the data.
    names: Vec<String>,
    attributes: Vec<AttributeChoice>,
    /// A sentence for each operation.
    patterns: Vec<String>,
}

#[derive(Debug, Serialize)]
struct AttributeChoice {
    name: String,
    about: String,
}

pub(super) fn data_choices(drawing: &DesignDrawing) -> DataChoices {
    with_scenario_operations(&mut drawing.clone(), |drawing| {
        let (operations, mut names) = (drawing.read_operations().unwrap_or_default(), Vec::new());
        for name in operations
            .iter()
            .flat_map(|it| it.pattern.data.iter().chain(&it.pattern.emits))
        {
            names.extend((!names.contains(name)).then(|| name.clone()));
        }
        let attributes = drawing
            .attributes
            .iter()
            .map(|(name, written)| AttributeChoice {
                name: name.clone(),
                about: AttributeOptions::parse(written)
                    .map_or_else(|advice| advice, |it| describe_attribute(&it)),
            });
        DataChoices {
            is_given: drawing.scenario.is_some(),
            names,
            attributes: attributes.collect(),
            patterns: Vec::from_iter(
                operations
                    .iter()
                    .filter_map(|it| describe_pattern(drawing, it)),
            ),
        }
    })
}

fn describe_attribute(options: &AttributeOptions) -> String {
    let values = format_count(options.values);
    match (options.grows, options.skew > 0.0 || options.hot_key > 0.0) {
        (true, _) => "grows with each item".to_owned(),
        (_, true) => format!("has {values} values, and some are more popular"),
        _ => format!("has {values} values"),
    }
}

fn describe_pattern(drawing: &DesignDrawing, operation: &GraphOperation) -> Option<String> {
    let (pattern, name) = (&operation.pattern, |it: usize| {
        drawing.attributes[it].0.as_str()
    });
    let verb = if operation.is_read() {
        "reads"
    } else {
        "writes"
    };
    let plural = if pattern.items > 1.0 { "s" } else { "" };
    let mut text = format!(
        "'{}' {verb} {} {} item{plural}",
        operation.name,
        format_count(pattern.items),
        pattern.data.as_ref()?
    );
    if !pattern.by.is_empty() {
        text += &format!(
            " by {}",
            Vec::from_iter(pattern.by.iter().map(|&it| name(it))).join(" and ")
        );
    }
    text.extend(pattern.order.map(|it| format!(", ordered by {}", name(it))));
    text.extend(
        pattern
            .rate
            .map(|it| format!(", at {} per second", format_count(it))),
    );
    Some(text + ".")
}
