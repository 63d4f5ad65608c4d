//! The optional language model in the terminal: its configuration, the candidate's consent, and waiting for a reply.

use std::io::Write as _;
use std::ops::ControlFlow;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use kvorum_course::interview::model::chat::{ChatRequest, ModelEndpoint, ModelFailure};
use kvorum_course::interview::model::{FAILURES_MAX, ModelTask};
use kvorum_course::interview::{
    ContextWindow, ModelExchange, connection_test_request, explain_connection_test, model_providers,
};
use kvorum_model_client::{
    MODEL_VARIABLE, ModelClient, URL_VARIABLE, environment_key, nonblank_env_var,
};
use kvorum_quiz::{Line, Terminal};

use super::dialog::{InterviewDialog, terminal_error};
use crate::args::InterviewArgs;
use crate::console::terminal::{ASIDE, BAD, printable, wrapped};
use crate::exit::{Exit, Stop};

/// The polling interval for a key press while the model is working.
const POLL: Duration = Duration::from_millis(50);

/// A model that the candidate has agreed to use.
pub(super) struct AgreedModel {
    client: ModelClient,
    /// The number of consecutive requests that failed.
    failures: usize,
}

/// Returns a client for the model that the options and the environment configure, if any.
pub(super) fn configured_client(args: &InterviewArgs) -> Result<Option<ModelClient>, Stop> {
    let args = &args.language_model;
    let own_url = nonblank_env_var(URL_VARIABLE);
    let provider = model_providers()
        .iter()
        .find(|it| Some(&it.id) == args.model_provider.as_ref());
    let url = provider
        .map(|it| &it.url)
        .or(args.model_url.as_ref())
        .or(own_url.as_ref());
    let model = args
        .model
        .clone()
        .or_else(|| nonblank_env_var(MODEL_VARIABLE));
    let endpoint = match (url, model) {
        _ if args.no_model => return Ok(None),
        (Some(url), Some(model)) => ModelEndpoint::new(url, &model),
        (Some(_), None) => Err(format!("name the model with --model or {MODEL_VARIABLE}")),
        (None, _)
            if args.model.is_some()
                || args.model_context_tokens.is_some()
                || args.measure_model.is_some()
                || args.test_model =>
        {
            Err(format!(
                "there is no default endpoint; give one with --model-provider, --model-url or {URL_VARIABLE}"
            ))
        }
        (None, _) => return Ok(None),
    };
    let client = endpoint.and_then(|endpoint| {
        // If the environment names an endpoint, never send the environment's API key to a different endpoint.
        let key = match own_url.is_none_or(|url| endpoint.is_at(&url)) {
            true => environment_key()?,
            false => None,
        };
        let window = ContextWindow::new(
            args.model_context_tokens,
            args.model_max_tokens,
            Some(&endpoint),
        )?;
        let client = ModelClient::new(endpoint, key, args.model_timeout)?;
        Ok(client
            .with_tokens_max(args.model_max_tokens)
            .with_window(window))
    });
    client.map(Some).map_err(Stop::Usage)
}

/// Sends a test message. It has none of the user's text, so asking for the test is consent enough.
pub(super) fn test_connection(
    client: &ModelClient,
    terminal: &mut crate::console::terminal::Terminal,
) -> Result<Exit, Stop> {
    let (endpoint, columns) = (client.endpoint(), terminal.columns());
    let wrap = |text: &str| wrapped(&printable(text), columns).join("\n");
    let disclosure = endpoint.disclosure_of("a test message", client.has_key());
    writeln!(terminal, "{}", wrap(&disclosure))?;
    terminal.flush()?;
    let reply = client.complete(&connection_test_request());
    let message = explain_connection_test(endpoint, reply).map_err(|problem| {
        Stop::Environment(match endpoint.is_hosted() && !client.has_key() {
            true => format!("{problem} No API key was sent. Set KVORUM_MODEL_KEY, and unset {URL_VARIABLE} if it names another endpoint."),
            false => problem,
        })
    })?;
    writeln!(terminal, "{}", wrap(&message))?;
    Ok(Exit::Done)
}

/// Prints `disclosure` and returns whether the candidate consents to sending data. `--allow-sending` gives consent
/// without a prompt, and is the only way to consent when input is piped.
pub(super) fn ask_consent(
    args: &InterviewArgs,
    disclosure: &str,
    columns: usize,
    terminal: &mut dyn Terminal,
) -> Result<bool, Stop> {
    let text = wrapped(&printable(disclosure), columns).join("\n") + "\n";
    terminal.write(&text).map_err(terminal_error)?;
    if args.language_model.allow_sending || !terminal.is_typed_into() {
        return Ok(args.language_model.allow_sending);
    }
    terminal.forget_typed().map_err(terminal_error)?;
    terminal
        .write("Send it? Type y or n: ")
        .map_err(terminal_error)?;
    match terminal.read_line().map_err(terminal_error)? {
        Line::Interrupted => Err(Stop::Interrupted),
        Line::Text(line) => Ok(["y", "yes"].contains(&line.trim().to_lowercase().as_str())),
        Line::End | Line::TooLong => Ok(false),
    }
}

impl AgreedModel {
    /// Asks whether to use the model in this interview.
    pub(super) fn ask_consent(
        client: ModelClient,
        args: &InterviewArgs,
        columns: usize,
        terminal: &mut dyn Terminal,
    ) -> Result<Option<Self>, Stop> {
        let disclosure = client.endpoint().disclosure(client.has_key());
        let is_agreed = ask_consent(args, &disclosure, columns, terminal)?;
        let outcome = match (is_agreed, terminal.is_typed_into()) {
            (true, _) => "\n",
            (false, true) => "Continuing without the model.\n\n",
            (false, false) => "Continuing without the model. To agree, add --allow-sending.\n\n",
        };
        terminal.write(outcome).map_err(terminal_error)?;
        Ok(is_agreed.then_some(Self {
            client,
            failures: 0,
        }))
    }
}

/// Has the language model carry out `task`. Does nothing if there is no model or no task. The candidate's text must
/// already be saved.
pub(super) fn consult_model(
    dialog: &mut InterviewDialog<'_>,
    task: Option<ModelTask>,
) -> Result<(), Stop> {
    let Some((mut model, task)) = task.and_then(|task| Some((dialog.model.take()?, task))) else {
        return Ok(());
    };
    let name = model.client.endpoint().model();
    let mut exchange = ModelExchange::default();
    let reply = loop {
        let reply = match exchange.request(&task, &dialog.session, model.client.window()) {
            Ok(request) => wait_for_reply(dialog, &model.client, request, &task, &exchange)?,
            Err(failure) => Err(failure),
        };
        if let Some(last) = exchange.take_reply(reply) {
            break last;
        }
    };
    let from = dialog.session.transcript.entries.len();
    let applied = task.apply(&mut dialog.session, super::dialog::now_ms(), name, reply);
    dialog.save_entries_since(from)?;
    model.failures = applied.as_ref().map_or(model.failures + 1, |()| 0);
    if let Err(failure) = applied {
        dialog.write("\n")?;
        dialog.print_styled(BAD, &task.fallback(&failure))?;
    }
    match model.failures < FAILURES_MAX {
        true => dialog.model = Some(model),
        false => dialog.print_styled(
            ASIDE,
            &format!("After {FAILURES_MAX} failures in a row, the model is off until you start or resume an interview."),
        )?,
    }
    dialog.show_entries_since(from)
}

/// Returns a line of under `columns` characters with the newest words of an unfinished question.
fn format_reply_preview(preview: &str, columns: usize) -> String {
    let lead = "Interviewer (typing): ";
    let excess = (lead.len() + preview.chars().count() + 1).saturating_sub(columns);
    lead.chars().chain(preview.chars().skip(excess)).collect()
}

/// Sends the request on another thread, so that the candidate can stop waiting. A streamed question appears in the
/// footer, which is erased afterward, so only an accepted question stays on screen.
fn wait_for_reply(
    dialog: &mut InterviewDialog<'_>,
    client: &ModelClient,
    request: ChatRequest,
    task: &ModelTask,
    exchange: &ModelExchange,
) -> Result<Result<String, ModelFailure>, Stop> {
    if !dialog.terminal.has_keys() {
        return Ok(client.complete(&request));
    }
    let (sender, receiver) = mpsc::channel();
    let progress = exchange.progress(task, client.endpoint().model());
    let progress = format!("{} Press Enter to skip.", printable(&progress));
    let (client, wants_stream) = (
        client.clone(),
        task.is_streamable() && exchange.is_at_last_part() && !dialog.is_plain,
    );
    let preview = Arc::new(Mutex::new(String::new()));
    let watched = Arc::downgrade(&preview);
    let on_preview = move |text| match watched.upgrade() {
        Some(preview) => {
            *preview.lock().unwrap_or_else(PoisonError::into_inner) = text;
            ControlFlow::Continue(())
        }
        // The candidate has stopped waiting.
        None => ControlFlow::Break(()),
    };
    let thread = thread::Builder::new().spawn(move || {
        drop(sender.send(client.complete_streaming(&request, wants_stream, on_preview)))
    });
    thread.map_err(|error| Stop::Environment(format!("cannot start a thread: {error}")))?;
    match dialog.is_plain {
        true => dialog.print_wrapped(&progress)?,
        false => dialog
            .terminal
            .write_footer(&progress)
            .map_err(terminal_error)?,
    }
    let skipped = || Err(ModelFailure::new("You didn't wait for the model."));
    let mut shown = String::new();
    let reply = loop {
        match receiver.recv_timeout(POLL) {
            Ok(reply) => break Ok(reply),
            Err(RecvTimeoutError::Disconnected) => {
                break Ok(Err(ModelFailure::new(
                    "The request failed with an internal error.",
                )));
            }
            Err(RecvTimeoutError::Timeout) => {}
        }
        let latest = preview
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone();
        if wants_stream && latest != shown {
            let line = match latest.as_str() {
                "" => progress.clone(),
                text => format_reply_preview(&printable(text), dialog.columns),
            };
            dialog
                .terminal
                .write_footer(&line)
                .map_err(terminal_error)?;
            shown = latest;
        }
        match dialog
            .terminal
            .read_key_within(POLL)
            .map_err(terminal_error)?
        {
            Some(Line::Interrupted) => break Err(Stop::Interrupted),
            Some(Line::End) => break Ok(skipped()),
            Some(Line::Text(key)) if key.is_empty() => break Ok(skipped()),
            _ => {}
        }
    };
    dialog.terminal.write_footer("").map_err(terminal_error)?;
    reply
}
