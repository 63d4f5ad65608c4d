//! Recognizes numbered caches, such as "Cache node 1" and "Cache node 2", as the shards of one cache.

use std::collections::BTreeSet;

use crate::drawing::{DesignDrawing, DrawnBox, WrittenSettings};
use crate::guess::guess_kind;
use crate::options::{BehaviorKind, CacheOptions};
use crate::read::select_operations;

/// A number after one of these words names a level of caching.
const LEVEL_WORDS: [&str; 4] = ["l", "level", "layer", "tier"];

/// Everything that two shards of one cache have in common.
#[derive(PartialEq)]
pub(crate) struct ShardSignature<'a> {
    name: String,
    preset: &'static str,
    settings: WrittenSettings,
    /// The ends and settings of the box's arrows. The box's own end is `None`.
    arrows: BTreeSet<([Option<&'a str>; 2], WrittenSettings)>,
}

/// Returns a box's name without its number or letter, if it has one.
fn unnumbered_name(drawn: &DrawnBox) -> Option<String> {
    let name = drawn.name().to_lowercase();
    let name = name.split(['(', ':']).next()?.trim();
    let stem = name.trim_end_matches(|it: char| it.is_ascii_digit());
    let mut words = Vec::from_iter(
        stem.split(|it: char| !it.is_alphanumeric())
            .filter(|it| !it.is_empty()),
    );
    if stem == name {
        let is_number = |it: &&str| it.len() == 1 || it.parse::<u16>().is_ok();
        let position = words.iter().rposition(is_number)?;
        // A description can follow the number, as in "Shard 0 sorted sets".
        words.remove(position);
        words.rotate_left(position);
    }
    (!LEVEL_WORDS.contains(words.last()?)).then(|| words.join(" "))
}

/// Returns `None` if the box can't be a shard of a cache.
pub(crate) fn shard_signature<'a>(
    drawing: &'a DesignDrawing,
    drawn: &DrawnBox,
) -> Option<ShardSignature<'a>> {
    let preset = drawn
        .preset()
        .ok()
        .filter(|it| it.behavior == BehaviorKind::Cache)?;
    let name = unnumbered_name(drawn)?;
    guess_kind(&name).filter(|it| it.behavior == BehaviorKind::Cache || it.part.is_some())?;
    let mut settings = preset.settings.clone();
    settings.extend(drawn.settings.clone());
    settings.retain(|name, _| !matches!(name.as_str(), "label" | "zone" | "nodes"));
    let is_shared = !CacheOptions::parse(&settings).ok()?.is_local;
    let (operations, mut arrows) = (drawing.read_operations().ok()?, BTreeSet::new());
    for arrow in &drawing.arrows {
        let ends = [&arrow.from, &arrow.to].map(|it| (*it != drawn.id).then_some(it.as_str()));
        if ends.contains(&None) {
            let mut settings = arrow.settings.clone();
            // A label such as "slots 0-5460" doesn't change what the arrow does.
            settings.retain(|name, text| {
                name != "label" || select_operations(&operations, text).is_ok()
            });
            arrows.insert((ends, settings));
        }
    }
    (is_shared && !arrows.is_empty()).then_some(ShardSignature {
        name,
        preset: &preset.name,
        settings,
        arrows,
    })
}
