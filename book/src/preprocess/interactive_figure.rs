//! Expands `{{#toy NAME}}` and `{{#curve NAME}}` into static figures, which the page's JavaScript makes interactive.

use kvorum::base::stop::Stop;
use kvorum_stage::html::escape;
use serde_json::{Value, json};

use super::directive::Arguments;
use super::lab;
use super::place::SourceLocation;
use crate::BookError;

/// The number of steps to simulate, chosen so that the LSM tree has several levels to show.
const TREE_STEPS: usize = 129;

pub(super) fn render_interactive_figure(
    place: SourceLocation<'_>,
    words: &[String],
) -> Result<String, BookError> {
    match words.join(" ").as_str() {
        "ring" => {
            let picture =
                lab::render_ring(place, "cluster nodes=4 tokens=1 seed=7\nshow ring", None)?;
            Ok(wrap_in_frame(
                "ring",
                "",
                "<span>Explore</span> Hash ring: drag a node or a token to see which keys move",
                &picture,
            ))
        }
        "tree" => {
            let actions = vec![json!({ "pour": [10, 0] }); TREE_STEPS];
            let asked = json!({ "policy": "leveled", "bits": 10, "deeds": actions });
            let data = format!(" data-asked=\"{}\"", escape(&asked.to_string()));
            let title =
                "<span>Explore</span> LSM tree: each bar is an SSTable, drawn across its key range";
            Ok(wrap_in_frame(
                "tree",
                &data,
                title,
                &call_figure_api(place, "tree", &asked)?.0,
            ))
        }
        "compare" => {
            let (picture, told) = call_figure_api(place, "compare", &json!({}))?;
            let controls = escape(&told["controls"].to_string());
            Ok(wrap_in_frame(
                "compare",
                &format!(" data-controls=\"{controls}\""),
                "<span>Explore</span> One workload and one fault on three architectures",
                &picture,
            ))
        }
        other => Err(place.error(format!(
            "unknown interactive figure '{other}'; use ring, tree or compare"
        ))),
    }
}

pub(super) fn render_curve(
    place: SourceLocation<'_>,
    arguments: &Arguments,
) -> Result<String, BookError> {
    arguments
        .reject_unknown_settings(&["title"])
        .map_err(|wrong| place.error(wrong))?;
    let name = arguments.words.join(" ");
    let (picture, told) = call_figure_api(place, "curve", &json!({ "name": name }))?;
    let data = format!(
        " data-name=\"{name}\" data-knob=\"{}\"",
        escape(&told["knob"].to_string())
    );
    let title = escape(arguments.setting("title").unwrap_or(&name));
    Ok(wrap_in_frame(
        "curve",
        &data,
        &format!("<span>Explore</span> {title}"),
        &picture,
    ))
}

/// Makes an API call at build time and returns the figure's HTML and the full JSON response.
fn call_figure_api(
    place: SourceLocation<'_>,
    call: &str,
    asked: &Value,
) -> Result<(String, Value), BookError> {
    let told = kvorum_stage::handle_stateless_call(call, asked, &Stop::default());
    let told = told.map_err(|declined| place.error(declined.message))?;
    Ok((told["html"].as_str().unwrap_or_default().to_owned(), told))
}

fn wrap_in_frame(kind: &str, data: &str, title: &str, picture: &str) -> String {
    format!(
        "<div class=\"toy toy-{kind}\"{data}>\n<p class=\"lab-title\">{title}</p>\n<div class=\"toy-picture\">{picture}</div>\n</div>"
    )
}
