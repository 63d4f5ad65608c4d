//! Generates a design's drawing as a single HTML file. It holds the whiteboard and the replies to its calls, but no engine.

use kvorum::base::stop::Stop;
use kvorum_design_board as board;
use kvorum_labs::handle_stateless_call;
use serde_json::{Map, Value, json};

use super::{json_element, single_file_page};
use crate::source::embedded_text;

/// Describes each store of a design, by the ID of its box.
fn describe_stores(view: &Value) -> Map<String, Value> {
    let boxes = view["sketch"]["boxes"].as_array().into_iter().flatten();
    let described = boxes.filter_map(|each| {
        let id = each["id"].as_str()?;
        let request = json!({ "text": view["text"], "store": id });
        Some((id.to_owned(), board::call("describe-store", &request).ok()?))
    });
    described.collect()
}

/// Returns the request for the scenes of an outcome whose steps are all inside a store.
fn scenes_request(outcome: &Value) -> Option<Value> {
    let steps = outcome["steps"].as_array()?;
    let script = steps.first()?["inside"]["script"].as_str()?;
    let steps = steps.iter().map(|it| {
        Some(json!({ "first_line": it["inside"]["line"].as_u64()?, "caption": it["caption"] }))
    });
    Some(json!({ "script": script, "steps": steps.collect::<Option<Vec<_>>>()? }))
}

/// Returns a page that shows the whiteboard's `view` of a design, with a button that plays each outcome on it.
///
/// # Errors
/// Returns a message if an outcome's script can't run.
pub fn design_page(view: &Value, outcomes: &[Value]) -> Result<String, String> {
    let mut runs = Map::new();
    let stores = describe_stores(view);
    // A store's map is behind each of its runs.
    let openings = stores.values().filter_map(|it| it["script"].as_str());
    let scripts = outcomes.iter().filter(|it| !it["steps"].is_array());
    for script in scripts
        .filter_map(|it| it["script"].as_str())
        .chain(openings)
    {
        let request = json!({ "script": script, "edited": false, "still": false, "open": true });
        let ran = handle_stateless_call("run", &request, &Stop::default());
        runs.insert(script.to_owned(), ran.map_err(|error| error.message)?);
    }
    let mut scenes = Vec::new();
    for mut request in outcomes.iter().filter_map(scenes_request) {
        let play = handle_stateless_call("scenes", &request, &Stop::default());
        request["play"] = play.map_err(|error| error.message)?;
        scenes.push(request);
    }
    let data = json!({ "view": view, "outcomes": outcomes, "runs": runs, "scenes": scenes, "stores": stores });
    let styles = embedded_text("generated/single-file/design.css");
    let body = format!("<body>{}", json_element("recorded-design", &data));
    let whiteboard = embedded_text("generated/site/modules/whiteboard/main.js");
    Ok(single_file_page("Design", styles, &body, whiteboard))
}
