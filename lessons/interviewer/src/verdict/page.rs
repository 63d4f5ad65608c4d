//! Renders an interview report as Markdown.

use std::fmt::Write as _;

use super::markdown::{fenced, indented, inline, paragraphs};
use super::{Advice, Proposal};
use crate::rubric::rubric;
use crate::session::Session;
use crate::transcript::{Claimed, Event};

/// Returns a Markdown report with the scores and their evidence, the advice and the full transcript. `title` is the
/// scenario's title.
#[must_use]
pub fn page(
    session: &Session,
    title: &str,
    proposals: &[Proposal],
    advice: &Advice,
    verdict: Option<&str>,
) -> String {
    let mut page = format!(
        "# {title}\n\n{}, {}.",
        capital(&session.length.told()),
        session.level.name()
    );
    if let Some(verdict) = verdict {
        page += &format!(" Verdict: **{verdict}**.");
    }
    page += "\n\n## Scores\n\n";
    let marks = session.marks();
    for proposal in proposals {
        let set = marks.iter().find(|(id, _)| *id == proposal.dimension);
        let mark = set.map_or(proposal.mark, |(_, mark)| *mark);
        page += &marked(proposal, mark);
    }
    page += "\n## Next time\n\n";
    for saying in &advice.sayings {
        if let Some(said) = &saying.said {
            page += &format!(
                "- You said: \"{}\" {}.\n",
                inline(said),
                capital(&saying.what)
            );
        } else {
            page += &format!("- Not mentioned: {}.\n", saying.what);
        }
        page += &format!("  Try saying: \"{}\"\n", saying.instead);
    }
    page += "\n## Transcript\n";
    for (entry, at_ms) in session.transcript.timed() {
        let minute = format!("{}:{:02}", at_ms / 60_000, at_ms / 1000 % 60);
        // Writing to a `String` never fails, so the result can be ignored.
        let _ = match &entry.event {
            Event::Phase { phase } => write!(page, "\n### {} ({minute})\n\n", phase.title()),
            Event::Asked { say } | Event::Told { say } => {
                write!(page, "**{}**\n\n", inline(say.trim()))
            }
            Event::Said { text } if text.is_empty() => write!(page, "({minute}) No answer.\n\n"),
            Event::Said { text } => write!(page, "({minute}) {}\n\n", paragraphs(text)),
            Event::Designed { text } => write!(page, "{}\n\n", fenced("toml", text)),
            Event::Kept => write!(page, "The design was not changed.\n\n"),
            Event::Tried { claims, .. } => writeln!(page, "{}", tried(claims)),
            _ => Ok(()),
        };
    }
    page
}

fn marked(proposal: &Proposal, mark: u8) -> String {
    let dimension = rubric().dimension(proposal.dimension);
    let (name, level) = dimension.map_or(("", ""), |dimension| {
        let level = &dimension.levels[usize::from(mark.clamp(1, 4)) - 1];
        (&dimension.name, level)
    });
    let mut text = format!("- **{name}: {mark}**. {level}\n");
    for ground in &proposal.grounds {
        text += &format!(
            "  - {}: \"{}\"\n",
            inline(&ground.what),
            inline(&ground.quote)
        );
    }
    for (slip, quote) in &proposal.slips {
        text += &format!(
            "  - lowers the score, because {}: \"{}\"\n",
            slip.what,
            inline(quote)
        );
    }
    text
}

fn tried(claims: &[Claimed]) -> String {
    let mut text = String::new();
    for claim in claims {
        let came = if claim.held { "PASS" } else { "FAIL" };
        text += &format!(
            "- **{came}**: {}. {}\n",
            inline(&claim.claim),
            inline(&claim.why)
        );
        if !claim.held {
            text += &format!("\n{}\n", indented(&claim.script));
        }
    }
    text
}

fn capital(text: &str) -> String {
    let mut signs = text.chars();
    let first = signs.next().map(|first| first.to_uppercase().to_string());
    first.unwrap_or_default() + signs.as_str()
}
