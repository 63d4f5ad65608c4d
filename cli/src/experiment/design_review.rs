//! The questions and the review of `kvorum design`.

use std::io::{self, Write as _};

use anstyle::Style;
use kvorum_course::estimate::Catalog;
use kvorum_design::capitalize;
use kvorum_design_board::{
    AnswerField, DesignReview, DrawingQuestion, ReportLine, ReviewAnswers, ReviewEvent,
    ReviewQuestions, ask_about_design, review_design,
};
use kvorum_design_check::{ClaimVerdict, join_with_and};

use super::design_live::LiveView;
use crate::args::DesignArgs;
use crate::console::terminal::{ASIDE, BAD, GOOD, TITLE, Terminal, printable};
use crate::exit::Stop;

/// The width of a part's answer in the checklist, in characters.
const PART_ANSWER_COLUMNS: usize = 9;

/// Collects the answers that the options give.
pub(super) fn given_answers(args: &DesignArgs) -> Result<ReviewAnswers, Stop> {
    let named = [
        ("diagram", &args.diagram),
        ("problem", &args.problem),
        ("rate", &args.rate),
        ("reads", &args.reads),
        ("data", &args.data),
        ("size", &args.size),
    ];
    let named = named
        .into_iter()
        .filter_map(|(name, value)| Some((name.to_owned(), value.clone()?)));
    let paths = args
        .path
        .iter()
        .map(|(name, boxes)| (format!("path.{name}"), boxes.clone()));
    let mut answers = ReviewAnswers::new();
    for (name, value) in named.chain(paths).chain(args.set.iter().cloned()) {
        if answers.insert(name.clone(), value).is_some() {
            return Err(Stop::Usage(format!(
                "{name} is answered twice; remove one answer"
            )));
        }
    }
    Ok(answers)
}

/// Returns the option that gives a field its current value. An empty field shows what it takes.
fn as_option(field: &AnswerField) -> String {
    let (name, choices) = (
        &field.name,
        field.choices.iter().map(|it| it.value.as_str()),
    );
    let value = match (field.value.as_str(), name.as_str()) {
        ("", "problem") => "ID".to_owned(),
        ("", _) => Vec::from_iter(choices).join("|"),
        (value, _) => value.to_owned(),
    };
    match name.split_once('.') {
        Some(("path", operation)) => format!("--path {operation}={value}"),
        None if name != "values" => format!("--{name} {value}"),
        _ => format!("--set {name}={value}"),
    }
}

/// Returns an option for each required answer that is missing, with the labels that state it.
pub(super) fn missing_options(asked: &ReviewQuestions) -> Vec<String> {
    let mut options = Vec::new();
    for field in asked.questions.iter().flat_map(|it| &it.fields) {
        if !field.is_missing() {
            continue;
        }
        let quotes = describe_quotes(field).map(|it| format!(" ({it})"));
        options.push(as_option(field) + &quotes.unwrap_or_default());
        // The further answers depend on which store is chosen.
        if field.name == "values" && field.choices.len() > 1 {
            break;
        }
    }
    options
}

fn describe_quotes(field: &AnswerField) -> Option<String> {
    let quotes = Vec::from_iter(field.quotes.iter().map(|it| format!("\"{it}\"")));
    (!quotes.is_empty()).then(|| format!("your drawing says {}", join_with_and(&quotes)))
}

fn print_field(
    question: &DrawingQuestion,
    field: &AnswerField,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let answer = format!("{}: {}", field.label, field.text);
    terminal.print_beside("  ", Style::new(), answer.trim_end())?;
    if let Some(quotes) = describe_quotes(field) {
        terminal.print_item(
            "    ",
            4,
            Style::new(),
            &format!("{}.", capitalize(&quotes)),
        )?;
    }
    if question.id == "values" && field.choices.len() > 1 {
        terminal.print_item("    ", 4, ASIDE, "Choose one, or several with commas.")?;
    }
    if field.choices.iter().all(|it| it.value == it.label) && field.is_required {
        let values = Vec::from_iter(field.choices.iter().map(|it| it.value.as_str()));
        return terminal.print_item(
            "    ",
            4,
            ASIDE,
            &format!("Choose from {}.", values.join(", ")),
        );
    }
    if question.id == "paths" || field.name.ends_with(".kind") {
        let values = Vec::from_iter(field.choices.iter().map(|it| it.value.as_str())).join(", ");
        let lead = if question.id == "paths" {
            "List the boxes in order with commas, or answer none. The boxes"
        } else {
            "The kinds"
        };
        return terminal.print_item("    ", 4, ASIDE, &format!("{lead} are {values}."));
    }
    field.choices.iter().try_for_each(|it| {
        terminal.print_item("    ", 6, ASIDE, &format!("{}: {}", it.value, it.label))
    })
}

fn print_checklist(fields: &[AnswerField], terminal: &mut Terminal) -> Result<(), Stop> {
    for (number, field) in (1..).zip(fields) {
        let lead = format!("  {number:2}. {:PART_ANSWER_COLUMNS$}", field.value);
        let remark = field.text.find(',').map_or("", |at| &field.text[at..]);
        let stated = if field.is_stated { " (stated)" } else { "" };
        let text = format!("{}{stated}{remark}", field.name.trim_start_matches("part."));
        let style = if field.value == "unknown" {
            ASIDE
        } else {
            Style::new()
        };
        terminal.print_item(&lead, lead.len(), style, &text)?;
    }
    Ok(())
}

pub(super) fn print_questions(
    asked: &ReviewQuestions,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    for question in &asked.questions {
        terminal.title(question.text)?;
        if question.id == "parts" {
            print_checklist(&question.fields, terminal)?;
            let advice = "Answer with --set part.NAME=present or --set part.NAME=absent.";
            terminal.print_beside("  ", ASIDE, advice)?;
        }
        for field in question.fields.iter().filter(|_| question.id != "parts") {
            print_field(question, field, terminal)?;
            let lead = match (field.is_stated, field.is_required) {
                (true, _) => "    Stated: ",
                (_, true) => "    Required: ",
                _ => "    Assumed: ",
            };
            terminal.print_item(lead, lead.len(), Style::new(), &as_option(field))?;
        }
        writeln!(terminal)?;
    }
    asked
        .obstacle
        .iter()
        .try_for_each(|it| terminal.print_prose(&format!("It can't run yet: {it}.")))
}

/// Reads corrections such as "+2 -5", which mark the parts with those numbers as present and absent.
fn parse_corrections(line: &str, fields: &[AnswerField]) -> Result<ReviewAnswers, String> {
    let parse = |word: &str| {
        let (value, number) = match word.split_at_checked(1)? {
            ("+", number) => ("present", number),
            ("-", number) => ("absent", number),
            _ => return None,
        };
        let field = fields.get(number.parse::<usize>().ok()?.checked_sub(1)?)?;
        Some((field.name.clone(), value.to_owned()))
    };
    let words = line.split([' ', ',']).filter(|it| !it.is_empty());
    let advice = format!("type + or - and a number from 1 to {}", fields.len());
    words
        .map(|it| parse(it).ok_or_else(|| format!("{it:?} names no part; {advice}")))
        .collect()
}

/// Asks for each value that no option has given. An empty line confirms a suggestion, and the end of the input skips the rest.
pub(super) fn ask_on_terminal(
    text: &str,
    answers: &mut ReviewAnswers,
    catalog: &Catalog,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let (mut done, mut shown) = (Vec::from_iter(answers.keys().cloned()), "");
    terminal.print_prose(
        "Type each answer, or ? if you aren't sure. Enter confirms one that is in brackets.",
    )?;
    while let Ok((asked, _)) = ask_about_design(text, answers, catalog) {
        let next = asked.questions.iter().find_map(|question| {
            Some((
                question,
                question.fields.iter().find(|it| !done.contains(&it.name))?,
            ))
        });
        let Some((question, field)) = next else {
            break;
        };
        if core::mem::replace(&mut shown, question.id) != question.id {
            writeln!(terminal)?;
            terminal.title(question.text)?;
        }
        let is_checklist = question.id == "parts";
        let fields = if is_checklist {
            &question.fields
        } else {
            core::slice::from_ref(field)
        };
        if is_checklist {
            print_checklist(fields, terminal)?;
            write!(terminal, "  [confirm, or correct as in +1 -2] > ")?;
        } else {
            print_field(question, field, terminal)?;
            match field.value.as_str() {
                "" => write!(terminal, "  > ")?,
                value => write!(terminal, "  [{}] > ", printable(value))?,
            }
        }
        terminal.flush()?;
        let mut line = String::new();
        if io::stdin().read_line(&mut line)? == 0 {
            break;
        }
        let line = line.trim();
        let given = match line {
            "?" => Ok(ReviewAnswers::new()),
            "" if field.value.is_empty() => Err("Type one of the choices.".to_owned()),
            "" => Ok(fields
                .iter()
                .map(|it| (it.name.clone(), it.value.clone()))
                .collect()),
            _ if is_checklist => parse_corrections(line, fields),
            _ => Ok([(field.name.clone(), line.to_owned())].into()),
        };
        let changed = given.map(|given| answers.clone().into_iter().chain(given).collect());
        match changed.and_then(|it| ask_about_design(text, &it, catalog).map(|_| it)) {
            Ok(changed) => {
                *answers = changed;
                // A corrected checklist is shown again.
                if !is_checklist || matches!(line, "" | "?") {
                    done.extend(fields.iter().map(|it| it.name.clone()));
                }
            }
            Err(message) => terminal.print_item("  ", 2, BAD, &message)?,
        }
    }
    Ok(writeln!(terminal)?)
}

pub(super) fn run_review(
    design: &str,
    catalog: &Catalog,
    is_json: bool,
    terminal: &Terminal,
) -> Result<DesignReview, String> {
    let live = LiveView::start("Reviewing the design", is_json, terminal);
    let (mut runs, mut rows) = (0, Vec::new());
    review_design(design, catalog, &mut |event| {
        match event {
            ReviewEvent::Run => {
                runs += 1;
                return live.set_message(format!("Reviewing the design: run {runs}"));
            }
            ReviewEvent::Failure(check) => {
                let condition = check.assumption.as_ref().map(|it| format!(", if {it}"));
                rows.push((
                    "fails",
                    check.claim.clone() + &condition.unwrap_or_default(),
                ));
            }
            ReviewEvent::Finding(finding) => {
                rows.extend([
                    ("finding", finding.text.clone()),
                    ("fix", finding.fix.clone()),
                ]);
            }
        }
        live.show_rows(&rows);
    })
}

pub(super) fn print_review(
    review: &DesignReview,
    has_details: bool,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    for line in review.lines(has_details) {
        match line {
            ReportLine::Title(title) => {
                writeln!(terminal)?;
                terminal.title(title)?;
            }
            ReportLine::Item(lead, text, verdict) => {
                let style = match verdict {
                    Some(ClaimVerdict::Holds) => GOOD,
                    Some(ClaimVerdict::Fails) => BAD,
                    Some(ClaimVerdict::Unknown) => TITLE,
                    None => Style::new(),
                };
                terminal.print_item(
                    format!("{style}{lead}{style:#}"),
                    lead.len(),
                    Style::new(),
                    &text,
                )?;
            }
        }
    }
    Ok(())
}

/// Says how to go on after a review, which lacked the `missing` options.
pub(super) fn print_advice(
    missing: &[String],
    has_details: bool,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    writeln!(terminal)?;
    if !missing.is_empty() {
        terminal.print_prose("Add these options, which --questions explains:")?;
        return (missing.iter()).try_for_each(|it| terminal.print_item("  ", 4, Style::new(), it));
    }
    if !has_details {
        terminal.print_prose(
            "For the replays, your stated values and the standard questions, add --details.",
        )?;
    }
    terminal.print_prose("To confirm or correct an assumption, use the options that --questions lists. To edit the design, add --review --save design.toml, and drop that file on the whiteboard.")
}
