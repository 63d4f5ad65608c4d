//! `kvorum interview --measure-model`: compares a language model's scores with labelled transcripts.

use std::io::Write as _;
use std::path::Path;

use kvorum::live::read_text;
use kvorum_course::interview::ModelExchange;
use kvorum_course::interview::model::agreement::{
    LabelledTranscript, ModelAgreement, built_in_transcripts,
};
use kvorum_course::interview::model::{FAILURES_MAX, ModelTask};
use kvorum_model_client::ModelClient;

use super::model::ask_consent;
use crate::args::InterviewArgs;
use crate::console::numbers::count_with_noun;
use crate::console::terminal::{Terminal, printable, printable_path, wrapped};
use crate::exit::{Exit, Stop};
use crate::study::quiz::run_interactive;

/// The maximum size of a labelled transcript, in bytes.
const FILE_BYTES_MAX: usize = 1 << 20;

/// Scores every label of the transcripts in `folder`, or of the built-in ones, and prints the agreement.
pub(super) fn measure_agreement(
    client: &ModelClient,
    folder: Option<&Path>,
    args: &InterviewArgs,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let transcripts = read_transcripts(folder)?;
    let count: usize = transcripts.iter().map(|(_, one)| one.labels.len()).sum();
    let source = match folder {
        Some(folder) => format!("the transcripts in {}", printable_path(folder)),
        None => "the built-in transcripts, which are model-written and model-labelled,".to_owned(),
    };
    let what = format!(
        "the rubric and {source} in at least {}",
        count_with_noun(count, "request")
    );
    let disclosure = client.endpoint().disclosure_of(&what, client.has_key());
    let columns = terminal.columns();
    if !run_interactive(terminal, true, |terminal| {
        ask_consent(args, &disclosure, columns, terminal)
    })? {
        return Err(Stop::Usage(
            "nothing was sent; to agree, add --allow-sending".to_owned(),
        ));
    }
    let model = client.endpoint().model();
    let names = transcripts.iter().map(|(name, _)| name.chars().count());
    let width = names.max().unwrap_or(0).max("Transcript".len());
    writeln!(terminal)?;
    terminal.title(format!(
        "{:width$}  {:13}  Label  Model",
        "Transcript", "Dimension"
    ))?;
    let (mut agreement, mut unanswered) = (ModelAgreement::default(), 0);
    for (name, LabelledTranscript { session, labels }) in &transcripts {
        for &(dimension, label) in labels {
            let mut session = session.clone();
            let Some(task) = ModelTask::scoring(&session, dimension) else {
                continue;
            };
            let mut exchange = ModelExchange::default();
            let reply = loop {
                let reply =
                    exchange
                        .request(&task, &session, client.window())
                        .and_then(|request| {
                            let reply = client.complete(&request);
                            unanswered = if reply.is_ok() { 0 } else { unanswered + 1 };
                            reply
                        });
                if let Some(last) = exchange.take_reply(reply) {
                    break last;
                }
            };
            let applied = task.apply(&mut session, 0, model, reply);
            let score = session
                .scores_by_dimension()
                .into_iter()
                .find(|(id, _)| *id == dimension);
            let score = score.map(|(_, score)| score);
            let shown = score.map_or_else(|| "-".to_owned(), |score| score.to_string());
            writeln!(
                terminal,
                "{name:width$}  {dimension:13}  {label:5}  {shown:>5}"
            )?;
            if let Err(failure) = applied {
                for line in wrapped(&printable(&failure.to_string()), columns - 2) {
                    writeln!(terminal, "  {line}")?;
                }
            }
            terminal.finish()?;
            if unanswered == FAILURES_MAX {
                return Err(Stop::Environment(format!(
                    "{FAILURES_MAX} requests in a row got no reply, so the measurement is incomplete"
                )));
            }
            agreement.0.push((label, score));
        }
    }
    writeln!(terminal)?;
    for (name, value) in agreement.summary_rows() {
        writeln!(terminal, "{name:24}{value}")?;
    }
    Ok(Exit::Done)
}

/// Reads and validates every transcript, so that a mistake is found before the first request.
fn read_transcripts(folder: Option<&Path>) -> Result<Vec<(String, LabelledTranscript)>, Stop> {
    let Some(folder) = folder else {
        let read =
            |(name, text): (&str, &str)| Ok((name.to_owned(), LabelledTranscript::read(text)?));
        return built_in_transcripts()
            .into_iter()
            .map(read)
            .collect::<Result<_, String>>()
            .map_err(Stop::Usage);
    };
    let invalid =
        |path: &Path, problem: String| Stop::Usage(format!("{}: {problem}", path.display()));
    let entries = folder
        .read_dir()
        .map_err(|error| invalid(folder, error.to_string()))?;
    let mut paths: Vec<_> = entries.flatten().map(|entry| entry.path()).collect();
    paths.retain(|path| {
        path.extension()
            .is_some_and(|extension| extension == "toml")
    });
    paths.sort();
    if paths.is_empty() {
        return Err(invalid(
            folder,
            "this folder has no .toml transcripts".to_owned(),
        ));
    }
    let read = |path: &Path| {
        let text = read_text(path, FILE_BYTES_MAX).map_err(|error| error.to_string())?;
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        Ok((
            printable(&name).into_owned(),
            LabelledTranscript::read(&text)?,
        ))
    };
    paths
        .iter()
        .map(|path| read(path).map_err(|problem| invalid(path, problem)))
        .collect()
}
