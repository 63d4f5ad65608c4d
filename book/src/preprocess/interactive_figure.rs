//! Expands `{{#toy NAME}}` and `{{#curve NAME}}` into static figures, which the page's JavaScript makes interactive.

use kvorum::base::stop::Stop;
use kvorum_labs::html::escape;
use serde_json::{Value, json};

use super::directive::Arguments;
use super::lab;

/// The number of steps to simulate, chosen so that the LSM tree has several levels to show.
const TREE_STEPS: usize = 129;

pub(super) fn render_interactive_figure(words: &[String]) -> Result<String, String> {
    let kind = words.join(" ");
    let (data, title, picture) = match kind.as_str() {
        "ring" => {
            let picture = lab::render_ring("cluster nodes=4 tokens=1 seed=7\nshow ring", None)?;
            let title = "Hash ring: drag a node or a token to see which keys move";
            (String::new(), title, picture)
        }
        "tree" => {
            let actions = vec![json!({ "pour": [10, 0] }); TREE_STEPS];
            let asked = json!({ "policy": "leveled", "bits": 10, "deeds": actions });
            let data = format!(" data-asked=\"{}\"", escape(&asked.to_string()));
            let title = "LSM tree: each bar is an SSTable, drawn across its key range";
            (data, title, call_figure_api("tree", &asked)?.0)
        }
        "compare" => {
            let (picture, told) = call_figure_api("compare", &json!({}))?;
            let controls = escape(&told["controls"].to_string());
            let title = "One workload and one fault on three architectures";
            (format!(" data-controls=\"{controls}\""), title, picture)
        }
        other => {
            return Err(format!(
                "unknown interactive figure '{other}'; use ring, tree or compare"
            ));
        }
    };
    Ok(wrap_in_frame(&kind, &data, title, &picture))
}

pub(super) fn render_curve(arguments: &Arguments) -> Result<String, String> {
    arguments.reject_unknown_settings(&["title"])?;
    let name = arguments.words.join(" ");
    let (picture, told) = call_figure_api("curve", &json!({ "name": name }))?;
    let knob = escape(&told["knob"].to_string());
    let data = format!(" data-name=\"{name}\" data-knob=\"{knob}\"");
    let title = escape(arguments.setting("title").unwrap_or(&name));
    Ok(wrap_in_frame("curve", &data, &title, &picture))
}

/// Makes an API call at build time and returns the figure's HTML and the full JSON response.
fn call_figure_api(call: &str, asked: &Value) -> Result<(String, Value), String> {
    let told = kvorum_labs::handle_stateless_call(call, asked, &Stop::default());
    let told = told.map_err(|declined| declined.message)?;
    Ok((told["html"].as_str().unwrap_or_default().to_owned(), told))
}

fn wrap_in_frame(kind: &str, data: &str, title: &str, picture: &str) -> String {
    format!(
        "<div class=\"toy toy-{kind}\"{data}>\n<p class=\"lab-title\"><span>Explore</span> {title}</p>\n<div class=\"toy-picture\">{picture}</div>\n</div>"
    )
}
