//! Renders an interview's report as Markdown.

use super::escape::{
    escape_inline, escape_paragraphs, fenced_code_block, indented_code_block,
    replace_control_characters,
};
use super::fixes::NextFix;
use super::outline::{ReportSection, ScoreSheet, SheetScore, report_outline};
use crate::design::Design;
use crate::measure::{self, CheckedPrediction, RecordedRun};
use crate::practice::{is_practice, strong_answers};
use crate::run_review::describe_limits;
use crate::session::Session;
use crate::transcript::Event;

/// Returns the report, followed by the model answers and the full transcript.
#[must_use]
pub fn markdown(session: &Session) -> String {
    let report = super::build(session);
    let mut page = format!(
        "# {}\n\nLevel: {}. Length: {}.",
        session.scenario.title,
        session.level.name(),
        session.length.describe()
    );
    if is_practice(session) && !session.is_drill() {
        page += " Practice mode.";
    }
    if report.ended_early {
        page += " Ended early.";
    }
    page += "\n";
    let outline = report_outline(session);
    page.extend(
        outline
            .result
            .iter()
            .chain(&outline.store)
            .map(render_section),
    );
    if !outline.fixes.is_empty() || !outline.fixes_note.is_empty() {
        page += &format!("\n## {}\n\n", outline.fixes_title);
    }
    page.extend((1..).zip(&outline.fixes).map(render_fix));
    page += &render_paragraph(outline.fixes_note);
    page.extend(outline.facts.iter().map(render_section));
    page.extend(outline.sheets.iter().map(render_sheet));
    page.extend(outline.remarks.iter().map(render_section));
    page += &render_requirements(session);
    if !outline.study.is_empty() {
        page += "\n## What to study next\n\n";
    }
    for place in &outline.study {
        page += &format!(
            "- {}: read \"{}\" (`kvorum read {}`), then do exercise {3} (`kvorum exercise start {3}`).\n",
            place.name, place.section, place.lesson, place.exercise
        );
    }
    let phases = session.length.phases().into_iter();
    let reviews =
        phases.filter_map(|phase| report.reviews.iter().find(|review| review.phase == phase));
    if !report.reviews.is_empty() {
        page += "\n## Model answers\n";
    }
    for review in reviews {
        page += &format!(
            "\n### {}\n\n{}\n",
            review.phase.title(),
            escape_paragraphs(review.model_answer.trim())
        );
    }
    page += "\n## Transcript\n";
    if !session.is_held_by_assistant() {
        page += "\nKvorum doesn't correct spoken answers, so an answer that drew no objection can still be wrong.\n";
    }
    replace_control_characters(&(page + &render_transcript(session)))
}

fn render_paragraph(text: &str) -> String {
    match text {
        "" => String::new(),
        _ => format!("\n{}\n", escape_inline(text)),
    }
}

fn render_list<'a>(lead: &str, lines: impl IntoIterator<Item = &'a String>) -> String {
    String::from_iter(
        lines
            .into_iter()
            .map(|it| format!("{lead}- {}\n", escape_inline(it))),
    )
}

fn render_section(section: &ReportSection) -> String {
    let mut text = format!(
        "\n## {}\n{}",
        section.title,
        render_paragraph(&section.summary)
    );
    text.extend((!section.items.is_empty()).then_some('\n'));
    for item in &section.items {
        text += &render_list("", [&item.text]);
        text += &render_list("  ", &item.details);
    }
    text
}

fn render_fix((number, fix): (usize, &NextFix)) -> String {
    let mut text = format!("{number}. **{}.** ", fix.title);
    if !fix.time.is_empty() {
        text += &format!("At {}: ", fix.time);
    }
    text += &format!(
        "{}\n{}",
        escape_inline(&fix.evidence),
        render_list("   ", &fix.mistakes)
    );
    text += "\n   ";
    if let Some(unit) = &fix.unit {
        text += &format!(
            "Play unit {0}, \"{1}\" (run `kvorum`, and type {0}). ",
            unit.number, unit.title
        );
    }
    text += &format!("Read \"{}\" (`{}`).", fix.section, fix.read_command());
    if !fix.challenge.is_empty() {
        text += &format!(
            " Solve \"{}\" (`kvorum challenge start {}`).",
            fix.challenge_title, fix.challenge
        );
    }
    text + "\n"
}

fn render_sheet(sheet: &ScoreSheet) -> String {
    let mut text = format!("\n## {}\n", escape_inline(&sheet.title));
    text.extend(
        sheet
            .headline
            .iter()
            .map(|it| format!("\n**{}.**\n", escape_inline(it))),
    );
    text += &render_paragraph(&sheet.unmet.join(" "));
    text += &render_paragraph(&sheet.note);
    text += "\n";
    text.extend(sheet.scores.iter().map(render_score));
    if !sheet.advice.is_empty() {
        text += &format!(
            "\nThis reader's advice:\n\n{}",
            render_list("", &sheet.advice)
        );
    }
    text
}

/// Returns the table of requirements from the last run. Each failure links to its counterexample in the transcript.
fn render_requirements(session: &Session) -> String {
    let runs = measure::runs(session);
    let Some(run) = runs.last() else {
        return String::new();
    };
    let mut table =
        "\n## Requirements in the last run\n\n| Requirement | Result |\n|---|---|\n".to_owned();
    let limits = describe_limits(session, run.claims);
    let required = measure::requirement_outcomes(session, run);
    let ordered = run.overview().order().into_iter().map(|it| &run.claims[it]);
    for claim in ordered.filter(|it| required.contains(it)) {
        let result = match run
            .claims
            .iter()
            .filter(|it| it.is_refuted())
            .position(|it| it == claim)
        {
            Some(index) => format!(
                "[failed](#counterexample-{}-of-run-{})",
                index + 1,
                runs.len()
            ),
            None => claim.outcome().to_owned(),
        };
        let limit = limits.get(&claim.claim);
        let limit = limit.map_or(String::new(), |it| format!(". {}", escape_inline(it)));
        table += &format!("| {} | {result}{limit} |\n", escape_inline(&claim.claim));
    }
    let design = run.design.and_then(|it| Design::read(it).ok());
    for note in design.iter().flat_map(Design::unrun_notes) {
        table += &format!("\n{}\n", escape_inline(&note));
    }
    table
}

fn render_score(SheetScore { details, points }: &SheetScore) -> String {
    if details.score.is_none() {
        return format!("- **{}**: not scored.\n", details.name);
    }
    let mut text = format!(
        "- **{}{}** ({}). {}\n",
        details.name,
        points.map_or_else(String::new, |it| format!(": {it}")),
        escape_inline(&details.source_label),
        escape_inline(&details.summary)
    );
    if let Some(quote) = &details.quote {
        text += &format!("  - You said: \"{}\"\n", escape_inline(quote));
    }
    for found in &details.evidence {
        let mark = if found.good { "✓" } else { "✗" };
        text += &format!("  - {mark} {}\n", escape_inline(&found.text));
    }
    text
}

fn render_transcript(session: &Session) -> String {
    let runs = measure::runs(session);
    let mut runs = (1..).zip(&runs);
    let mut text = String::new();
    let mut strong = strong_answers(session);
    // A stored report doesn't record which of them the candidate saw.
    strong.retain(|_| session.stored_report().is_none());
    let label = match is_practice(session) {
        true => "The candidate then saw this strong answer",
        false => "A strong answer, which the candidate didn't see",
    };
    for (index, (entry, at_ms)) in session.transcript.timed_entries().enumerate() {
        let minute = super::format_clock(at_ms);
        text += &match &entry.event {
            Event::Phase { phase } => format!("\n### {} ({minute})\n\n", phase.title()),
            Event::Asked { say } | Event::Told { say } => {
                format!("**{}**\n\n", escape_inline(say.trim()))
            }
            Event::ModelSaid { model, say, .. } => {
                format!(
                    "**{}** (from {})\n\n",
                    escape_inline(say.trim()),
                    escape_inline(model)
                )
            }
            Event::Said { text } if text.is_empty() => format!("({minute}) No answer.\n\n"),
            Event::Said { text } | Event::Inquired { text } => {
                format!("({minute}) {}\n\n", escape_paragraphs(text))
            }
            Event::Estimated { estimates } => {
                let lines = estimates
                    .iter()
                    .map(|one| format!("- {}\n", escape_inline(&one.sentence())));
                lines.collect::<String>() + "\n"
            }
            Event::Predicted { .. } => {
                let all = measure::made_predictions(session);
                let sentences = Vec::from_iter(all.iter().map(CheckedPrediction::sentence));
                let response = measure::respond_to_predictions(&all);
                format!("**{response}**\n\n{}\n", render_list("", &sentences))
            }
            Event::Designed { text } => format!("{}\n\n", fenced_code_block("toml", text)),
            Event::Kept => "The design was not changed.\n\n".to_owned(),
            Event::Tried { .. } => {
                runs.next()
                    .map(|(number, run)| render_run(number, run))
                    .unwrap_or_default()
                    + "\n"
            }
            _ => continue,
        };
        if let Some(answer) = strong.iter().find(|it| it.entry == index) {
            let spoken = answer.spoken().replace("\n\n", " ");
            text += &format!("> {label}: {}\n\n", escape_inline(&spoken));
        }
    }
    text
}

fn render_run(number: usize, run: &RecordedRun<'_>) -> String {
    let (mut text, mut failures) = (String::new(), 0);
    for claim in run.claims {
        let outcome = match claim.is_refuted() {
            true => "failed",
            false => claim.outcome(),
        };
        text += &format!(
            "- **{outcome}**: {}. {}",
            escape_inline(&claim.claim),
            escape_inline(&claim.why)
        );
        if let Some(cure) = claim.instead.as_ref().filter(|_| !run.hides_cures) {
            text += &format!(" Possible fix: {}", escape_inline(cure));
        }
        text += "\n";
        if !claim.steps.is_empty() {
            failures += 1;
            text += &format!(
                "\n  #### Counterexample {failures} of run {number}\n\n{}\n",
                indented_code_block(
                    &Vec::from_iter(
                        (1..)
                            .zip(&claim.steps)
                            .map(|(number, it)| format!("{number}. {}\n", it.caption))
                    )
                    .concat()
                )
            );
            continue;
        }
        if claim.is_refuted() {
            failures += 1;
            let command = if run.is_load_model_outcome(claim) {
                "design"
            } else {
                "run"
            };
            text += &format!(
                "\n  #### Counterexample {failures} of run {number}\n\n  To replay it, save these lines in a file, and run `kvorum {command} FILE`.\n"
            );
            let line = run.search(claim).and_then(|it| it.step);
            if let Some(line) = line.filter(|_| command == "run") {
                text += &format!(
                    "  Line {line} states what the check expects, and fails because the store does something else.\n"
                );
            }
            text += &format!("\n{}\n", indented_code_block(&claim.script));
        }
    }
    text
}
