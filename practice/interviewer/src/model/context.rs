//! Fits a request into a model's context window. A local server may silently drop whatever doesn't fit.

use super::chat::{ChatRequest, ModelEndpoint, REPLY_TOKENS_DEFAULT};
use super::truncate;

/// The smallest context window, in tokens. Local servers commonly start with it.
pub const CONTEXT_TOKENS_MIN: u32 = 4096;
/// The largest context window that can be configured, in tokens.
pub const CONTEXT_TOKENS_MAX: u32 = 10_000_000;
/// The default context window of a large model, in tokens.
const CONTEXT_TOKENS_LARGE: u32 = 65_536;
/// The part of the context that is always left for the reply, in tokens.
const REPLY_TOKENS_MIN: u32 = 1024;
/// The part of the context that is always left for the request, in tokens.
pub(super) const REQUEST_TOKENS_MIN: u32 = CONTEXT_TOKENS_MIN - REPLY_TOKENS_MIN;
/// The allowance for the server's chat template, in tokens.
const TEMPLATE_TOKENS: u32 = 64;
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

/// The size of a request together with its reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ContextWindow {
    pub(super) tokens: u32,
    /// The part that is kept for the reply, in tokens.
    reply_tokens: u32,
}

impl Default for ContextWindow {
    fn default() -> Self {
        Self {
            tokens: CONTEXT_TOKENS_MIN,
            reply_tokens: REPLY_TOKENS_MIN,
        }
    }
}

impl ContextWindow {
    pub(super) const LARGEST: Self = Self {
        tokens: CONTEXT_TOKENS_MAX,
        reply_tokens: REPLY_TOKENS_MIN,
    };

    /// Returns a window of `tokens`. The default is large for a hosted model, and otherwise the smallest that holds
    /// the reply, so that raising the reply limit never makes a request longer.
    ///
    /// # Errors
    /// Fails if the size is out of range, or too small for the reply limit.
    pub fn new(
        tokens: Option<u32>,
        reply_tokens_max: u32,
        endpoint: Option<&ModelEndpoint>,
    ) -> Result<Self, String> {
        let reply_tokens = if reply_tokens_max > REPLY_TOKENS_DEFAULT {
            reply_tokens_max
        } else {
            REPLY_TOKENS_MIN
        };
        let least = reply_tokens.saturating_add(REQUEST_TOKENS_MIN);
        let is_hosted = endpoint.is_some_and(ModelEndpoint::is_hosted);
        let tokens = tokens.unwrap_or(if is_hosted {
            CONTEXT_TOKENS_LARGE
        } else {
            least
        });
        match (least..=CONTEXT_TOKENS_MAX).contains(&tokens) {
            true => Ok(Self {
                tokens,
                reply_tokens,
            }),
            false => Err(format!(
                "with replies of up to {reply_tokens_max} tokens, the context window must be a whole number of tokens from {least} to {CONTEXT_TOKENS_MAX}"
            )),
        }
    }

    /// Returns the maximum size of a request's messages, in tokens.
    pub(super) fn prompt_tokens(self) -> usize {
        (self.tokens - self.reply_tokens - TEMPLATE_TOKENS) as usize
    }

    /// Scales an allowance in the smallest window to this one.
    pub(super) fn scale(self, tokens: usize) -> usize {
        tokens * (self.prompt_tokens() / Self::default().prompt_tokens())
    }

    /// Returns the tokens that a request leaves for its reply.
    pub(super) fn reply_tokens_left(self, request: &ChatRequest) -> u32 {
        let used = estimate_tokens(&request.system) + estimate_tokens(&request.user);
        self.reply_tokens + self.prompt_tokens().saturating_sub(used) as u32
    }
}

/// Encodes turns as parts of at most `tokens_max` each, and leaves nothing out. A turn stays in one part if it fits in
/// one, and so does a line. A longer line continues in the next part.
pub(super) fn split_turns(
    turns: &[&[PromptLine]],
    tokens_max: usize,
    encode: fn(&str, &str) -> String,
) -> Vec<String> {
    let (mut parts, mut used) = (Vec::<String>::new(), 0);
    for turn in turns {
        let mut pieces = Vec::from_iter(
            turn.iter()
                .flat_map(|(label, text)| split_line(label, text, tokens_max, encode)),
        );
        if estimate_tokens(&pieces.concat()) <= tokens_max {
            pieces = vec![pieces.concat()];
        }
        for piece in pieces {
            let tokens = estimate_tokens(&piece);
            used += tokens;
            match parts.last_mut().filter(|_| used <= tokens_max) {
                Some(part) => *part += &piece,
                None => {
                    parts.push(piece);
                    used = tokens;
                }
            }
        }
    }
    parts
}

/// Halves a line until its pieces fit, between sentences or words where it has any.
fn split_line(
    label: &str,
    text: &str,
    tokens_max: usize,
    encode: fn(&str, &str) -> String,
) -> Vec<String> {
    let line = encode(label, text);
    if text.len() <= TEXT_CHARS_MIN || estimate_tokens(&line) <= tokens_max {
        return vec![line];
    }
    let half = &text[..text.floor_char_boundary(text.len() / 2)];
    let mut ends = [". ", " "]
        .into_iter()
        .filter_map(|it| Some(half.rfind(it)? + it.len()));
    let (first, second) = text.split_at(ends.find(|&at| at > half.len() / 2).unwrap_or(half.len()));
    [first, second]
        .map(|it| split_line(label, it, tokens_max, encode))
        .concat()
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
