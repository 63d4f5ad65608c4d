//! Expands the directive `{{#challenges}}`. Each entry of a list links to the challenges page.
//!
//! | Argument | Result |
//! |---|---|
//! | `systems` | the list of the system challenges |
//! | an ID, such as `celebrity` | a list of that challenge alone |
//! | `moved` | the address of each main challenge's step, to which the challenges page redirects |

use kvorum_labs::html::escape;
use kvorum_quiz::challenges::{StoreBranch, branch_of, successor_ids};
use kvorum_quiz::design_challenges::{ChallengeOutline, challenge_outlines};
use kvorum_quiz::path::unit_of_challenge;
use kvorum_quiz::path_plan::CHALLENGE_MINUTES;

pub(crate) fn render_challenges(words: &[String]) -> Result<String, String> {
    let rendered = match words {
        [systems] if systems == "systems" => Some(render_system_challenges()),
        [moved] if moved == "moved" => Some(render_step_addresses()),
        [id] => {
            let outline = challenge_outlines().iter().find(|it| it.id == *id);
            outline.map(|it| wrap_entries(&render_entry(it)))
        }
        _ => None,
    };
    let advice = "expected a challenge's ID or 'systems', as in {{#challenges celebrity}}";
    rendered.ok_or_else(|| advice.to_owned())
}

/// The list's heading says what kind of challenge these are, so the entries don't.
fn render_system_challenges() -> String {
    let all = challenge_outlines().iter();
    let systems = all.filter(|it| it.closes_lesson().is_none());
    wrap_entries(&String::from_iter(systems.map(|it| render_link(it, ""))))
}

/// Returns an anchor for each ID that a main challenge has or has had, with the address of its step.
fn render_step_addresses() -> String {
    let current = challenge_outlines().iter().map(|it| (&*it.id, &*it.id));
    let anchors = current.chain(successor_ids()).filter_map(|(name, id)| {
        let page = &unit_of_challenge(id)?.page;
        Some(format!(
            "<span id=\"step-of-{name}\" data-moved=\"{page}.html#challenge-{id}\"></span>"
        ))
    });
    format!("<div hidden>{}</div>", String::from_iter(anchors))
}

fn wrap_entries(entries: &str) -> String {
    format!("<ul class=\"challenge-list link-list\">\n{entries}</ul>")
}

fn render_entry(outline: &ChallengeOutline) -> String {
    let kind = match branch_of(&outline.id) {
        Some(StoreBranch::Trunk) => "Your store",
        Some(StoreBranch::Leaderless) => "Your leaderless store",
        Some(StoreBranch::Leader) => "Your leader-based store",
        Some(StoreBranch::Cache) => "Your cache",
        None => "Optional system challenge",
    };
    render_link(outline, &format!("{kind} · "))
}

/// `prefix` comes before the challenge's length.
fn render_link(outline: &ChallengeOutline, prefix: &str) -> String {
    let (id, title) = (&outline.id, escape(&outline.title));
    format!(
        "<li data-challenge=\"{id}\"><a href=\"challenges.html?challenge={id}\"><b>{title}</b> \
         <small>{prefix}{CHALLENGE_MINUTES} min</small></a></li>\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_challenge_is_either_listed_as_a_system_or_leads_to_its_step() {
        let (systems, steps) = (render_system_challenges(), render_step_addresses());
        let released = successor_ids().map(|(released, _)| released);
        let current = challenge_outlines().iter().map(|it| it.id.as_str());
        for name in current.chain(released) {
            let id = kvorum_quiz::challenges::current_id(name);
            let is_main = branch_of(id).is_some();
            let anchor = steps
                .split("<span ")
                .find(|it| it.starts_with(&format!("id=\"step-of-{name}\"")));
            let leads_to_step =
                anchor.is_some_and(|it| it.contains(&format!(".html#challenge-{id}\"")));
            assert_eq!(leads_to_step, is_main, "{name}");
            assert_eq!(
                systems.contains(&format!("?challenge={id}\"")),
                !is_main,
                "{name}"
            );
        }
    }
}
