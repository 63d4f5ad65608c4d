//! Fits a request into a small model's context window. A local server may silently drop whatever doesn't fit.

use super::chat::ChatRequest;
use super::truncate;

/// The size of a request together with its reply, in tokens.
const CONTEXT_TOKENS: usize = 4096;
/// The part of the context that is always left for the reply, in tokens.
const REPLY_TOKENS_MIN: usize = 1024;
/// The allowance for the server's chat template, in tokens.
const TEMPLATE_TOKENS: usize = 64;
/// The maximum size of a request's messages, in tokens.
pub(super) const PROMPT_TOKENS_MAX: usize = CONTEXT_TOKENS - REPLY_TOKENS_MIN - TEMPLATE_TOKENS;
/// The most letters of a word that count as one token.
const LETTERS_PER_TOKEN: usize = 6;
/// The shortest that a text is cut, in characters.
const TEXT_CHARS_MIN: usize = 60;

/// A label and its text.
pub(super) type PromptLine = (String, String);

/// Estimates a text's tokens, on the high side for English. Every byte but a letter or a single space counts as one.
pub(super) fn estimate_tokens(text: &str) -> usize {
    let runs = text.as_bytes().chunk_by(|one, next| {
        one.is_ascii_alphabetic() && next.is_ascii_lowercase() || (*one, *next) == (b' ', b' ')
    });
    runs.map(|run| match run[0] {
        b' ' => run.len() - 1,
        _ => run.len().div_ceil(LETTERS_PER_TOKEN),
    })
    .sum()
}

/// Returns the tokens that a request leaves for its reply.
pub(super) fn reply_tokens_left(request: &ChatRequest) -> u32 {
    let used = estimate_tokens(&request.system) + estimate_tokens(&request.user);
    (REPLY_TOKENS_MIN + PROMPT_TOKENS_MAX.saturating_sub(used)) as u32
}

/// Encodes lines within `tokens_max`. It shortens the longest texts first, and then leaves out the first lines.
pub(super) fn fit_lines(
    lines: &[PromptLine],
    tokens_max: usize,
    encode: fn(&str, &str) -> String,
) -> String {
    let mut chars_max = lines.iter().map(|(_, text)| text.len()).max().unwrap_or(0);
    loop {
        let mut tokens = 0;
        let encoded = lines
            .iter()
            .rev()
            .map(|(label, text)| encode(label, &truncate(text, chars_max)));
        let kept = Vec::from_iter(encoded.take_while(|line| {
            tokens += estimate_tokens(line);
            tokens <= tokens_max
        }));
        if kept.len() == lines.len() || chars_max <= TEXT_CHARS_MIN {
            return kept.into_iter().rev().collect();
        }
        chars_max = TEXT_CHARS_MIN.max(chars_max * 7 / 8);
    }
}
