//! Generates a design's drawing as a single HTML file. It holds the whiteboard and the replies to its calls, but no engine.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use kvorum::base::stop::Stop;
use kvorum_design_board::internal as board;
use kvorum_stage::handle_stateless_call;
use serde_json::{Map, Value, json};

use super::{json_element, single_file_page};
use crate::source::{embedded_file, embedded_text};

const STYLES: [&str; 6] = [
    "theme/css/variables.css",
    "modules/whiteboard/whiteboard.css",
    "modules/whiteboard/canvas.css",
    "modules/picture/open-store/open-store.css",
    // This has the colors of the nodes.
    "theme/toys/toys.css",
    "theme/site/design.css",
];

/// The whiteboard sizes its boxes and badges for this font.
fn font_face(weight: u32) -> String {
    let path = format!("theme/fonts/open-sans-latin-{weight}-normal.woff2");
    let font = BASE64_STANDARD.encode(embedded_file(&path));
    format!(
        "@font-face{{font-family:'Open Sans';font-weight:{weight};src:url(data:font/woff2;base64,{font})}}"
    )
}

/// Describes each store of a design, by the ID of its box.
fn describe_stores(view: &Value) -> Map<String, Value> {
    let boxes = view["sketch"]["boxes"].as_array().into_iter().flatten();
    let described = boxes.filter_map(|each| {
        let id = each["id"].as_str()?;
        let request = json!({ "action": "describe-store", "text": view["text"], "store": id });
        Some((id.to_owned(), board::call(&request).ok()?))
    });
    described.collect()
}

/// Returns the script of an outcome that plays inside a store, because no message passes between two boxes.
fn store_script(outcome: &Value) -> Option<&str> {
    match outcome["steps"].as_array() {
        Some(steps) if steps.iter().any(|it| it["arrow"] == true) => None,
        Some(steps) => steps.first()?["inside"]["script"].as_str(),
        None => outcome["script"].as_str(),
    }
}

/// Returns a page that shows the whiteboard's `view` of a design, with a button that plays each outcome on it.
///
/// # Errors
/// Returns a message if an outcome's script can't run.
pub fn design_page(view: &Value, outcomes: &[Value]) -> Result<String, String> {
    let mut runs = Map::new();
    let stores = describe_stores(view);
    let boxes = view["sketch"]["boxes"].as_array().into_iter().flatten();
    let openings = boxes
        .filter(|it| it["settings"]["parts"].is_string())
        .filter_map(|it| stores.get(it["id"].as_str()?)?["script"].as_str());
    for script in outcomes.iter().filter_map(store_script).chain(openings) {
        let request = json!({ "script": script, "edited": false, "still": false, "open": true });
        let ran = handle_stateless_call("run", &request, &Stop::default());
        runs.insert(script.to_owned(), ran.map_err(|error| error.message)?);
    }
    let data = json!({ "view": view, "outcomes": outcomes, "runs": runs, "stores": stores });
    let styles = [400, 600].map(font_face).concat() + &STYLES.map(embedded_text).concat();
    let body = format!("<body>{}", json_element("recorded-design", &data));
    let whiteboard = embedded_text("generated/site/modules/whiteboard/main.js");
    Ok(single_file_page("Design", &styles, &body, whiteboard))
}
