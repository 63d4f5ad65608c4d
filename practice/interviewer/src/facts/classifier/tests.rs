//! Gives the training script its features, and checks that the weights cover the built-in scenarios.

use std::{env, fs};

use serde_json::{Value, json};

use super::{TopicRole, word_stems};
use crate::facts::embedded_sheet;
use crate::scenario;

#[test]
fn every_built_in_topic_has_weights_or_patterns() {
    for scenario in scenario::all() {
        for topic in &embedded_sheet(scenario).topics {
            assert!(
                topic.is_learned || !topic.patterns.is_empty() || topic.role == TopicRole::MoveOn,
                "{}: add examples of '{}', and run classifier/train.py",
                scenario.id,
                topic.fact.id
            );
        }
    }
}

/// Replaces a file of scenarios and texts with their features.
#[test]
#[ignore = "classifier/train.py runs this, so that it needs no copy of the feature extraction"]
#[expect(
    clippy::disallowed_methods,
    reason = "the training script reads the file"
)]
fn export_features() {
    let path = env::var("FEATURES").expect("set FEATURES to the path of a file");
    let texts: Vec<(String, String)> =
        serde_json::from_str(&fs::read_to_string(&path).unwrap()).unwrap();
    let rows = texts.iter().map(|(id, text)| {
        let sheet = embedded_sheet(scenario::find(id).unwrap());
        let stems = word_stems(&sheet.corrected_words(text));
        let mut signals = sheet.topic_signals(&stems, &sheet.find_matches(&stems));
        signals.retain(|(_, values)| values.iter().any(|it| *it != 0));
        let signals = Value::from_iter(signals.iter().map(|(topic, values)| (&topic.fact.id, json!(values))));
        json!({ "words": sheet.distinct_words(&stems), "features": sheet.wording_features(&stems), "signals": signals })
    });
    fs::write(&path, Value::from_iter(rows).to_string()).unwrap();
}
