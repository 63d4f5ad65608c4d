//! Lua's pattern matching (section 5.4.1 of the Lua 5.1 manual). Lua's own matcher can take exponential time and overflow
//! the stack, and it can't be interrupted. This one charges each step to the script's budget.

use mlua::{Error, MultiValue, Result, Value};

use super::budget::ScriptBudget;
use super::library::{LibraryCall, LibraryFn};

/// The pattern functions. `search` is like `find`, but never treats its pattern as plain text. `sandbox.lua` uses it to
/// implement `gmatch` and `gsub`.
pub(super) const FUNCTIONS: &[(&str, LibraryFn)] = &[
    ("find", find),
    ("match", |call| search_pattern(call, false)),
    ("search", |call| search_pattern(call, true)),
];

const CAPTURES_MAX: usize = 32;
/// The maximum number of repetitions and captures that a match can be inside at once.
const DEPTH_MAX: usize = 200;
const STEP_NS: usize = 8;

#[derive(Clone, Copy, PartialEq)]
enum CaptureEnd {
    Open,
    /// The capture is `()`, which yields its position.
    Position,
    At(usize),
}

struct PatternMatcher<'a> {
    text: &'a [u8],
    captures: Vec<(usize, CaptureEnd)>,
    budget: &'a ScriptBudget,
}

/// Returns the offset at which a search starts.
fn start_offset(call: &LibraryCall<'_>, length: usize) -> Result<usize> {
    let position = call.integer_argument_or(2, 1)?;
    let offset = if position < 0 {
        position + length as i64
    } else {
        position - 1
    };
    Ok(offset.clamp(0, length as i64) as usize)
}

fn find(call: &LibraryCall<'_>) -> Result<MultiValue> {
    let (text, wanted) = (
        call.string_argument(0)?.as_bytes(),
        call.string_argument(1)?.as_bytes(),
    );
    call.budget.charge(wanted.len())?;
    let is_plain = !matches!(call.value_argument(3), Value::Nil | Value::Boolean(false));
    if !is_plain && wanted.iter().any(|byte| b"^$*+?.([%-".contains(byte)) {
        return search_pattern(call, true);
    }
    for start in start_offset(call, text.len())?..=text.len() {
        if wanted.is_empty() || text.get(start) == wanted.first() {
            call.budget.charge(STEP_NS + wanted.len() / 16)?;
            if text[start..].starts_with(&wanted) {
                return call.return_values((start + 1, start + wanted.len()));
            }
        }
        call.budget.charge(2)?;
    }
    call.return_values(Value::Nil)
}

fn search_pattern(call: &LibraryCall<'_>, with_positions: bool) -> Result<MultiValue> {
    let (text, pattern) = (
        call.string_argument(0)?.as_bytes(),
        call.string_argument(1)?.as_bytes(),
    );
    let first = start_offset(call, text.len())?;
    let (pattern, last) = pattern
        .strip_prefix(b"^")
        .map_or((&pattern[..], text.len()), |rest| (rest, first));
    let mut matcher = PatternMatcher {
        text: &text,
        captures: Vec::new(),
        budget: call.budget,
    };
    for start in first..=last {
        let Some(end) = matcher.match_at(start, pattern, 0)? else {
            continue;
        };
        let mut results = if with_positions {
            call.return_values((start + 1, end))?
        } else {
            MultiValue::new()
        };
        if !with_positions && matcher.captures.is_empty() {
            matcher.captures.push((start, CaptureEnd::At(end)));
        }
        for (start, end) in matcher.captures {
            results.push_back(match end {
                CaptureEnd::Open => return Err(Error::runtime("unfinished capture")),
                CaptureEnd::Position => Value::Number((start + 1) as f64),
                CaptureEnd::At(end) => call.new_string(&text[start..end])?,
            });
        }
        return Ok(results);
    }
    call.return_values(Value::Nil)
}

impl PatternMatcher<'_> {
    /// Matches a pattern at an offset, and returns where the match ends. A failed match leaves the captures unchanged.
    fn match_at(
        &mut self,
        mut at: usize,
        mut pattern: &[u8],
        depth: usize,
    ) -> Result<Option<usize>> {
        if depth > DEPTH_MAX {
            return Err(Error::runtime("pattern too complex"));
        }
        loop {
            self.budget.charge(STEP_NS)?;
            let (next, rest) = match pattern {
                [] => return Ok(Some(at)),
                [b'$'] => return Ok((at == self.text.len()).then_some(at)),
                [b'(', b')', rest @ ..] => {
                    return self.open_capture(at, CaptureEnd::Position, rest, depth);
                }
                [b'(', rest @ ..] => return self.open_capture(at, CaptureEnd::Open, rest, depth),
                [b')', rest @ ..] => return self.close_capture(at, rest, depth),
                [b'%', b'b', open, close, rest @ ..] => {
                    (self.match_balanced(at, *open, *close)?, rest)
                }
                [b'%', b'b', ..] => return Err(Error::runtime("unbalanced pattern")),
                [b'%', b'f', b'[', ..] => {
                    let (class, rest) = self.split_first_class(&pattern[2..])?;
                    let has = |at: Option<usize>| {
                        class_matches(class, *at.and_then(|at| self.text.get(at)).unwrap_or(&0))
                    };
                    (
                        (!has(at.checked_sub(1)) && has(Some(at))).then_some(at),
                        rest,
                    )
                }
                [b'%', b'f', ..] => {
                    return Err(Error::runtime("missing '[' after '%f' in pattern"));
                }
                [b'%', digit @ b'0'..=b'9', rest @ ..] => {
                    (self.match_back_reference(at, *digit)?, rest)
                }
                _ => match self.split_first_class(pattern)? {
                    (class, [b'*', rest @ ..]) => {
                        return self.match_greedy(at, class, 0, rest, depth);
                    }
                    (class, [b'+', rest @ ..]) => {
                        return self.match_greedy(at, class, 1, rest, depth);
                    }
                    (class, [b'-', rest @ ..]) => return self.match_lazy(at, class, rest, depth),
                    (class, [b'?', rest @ ..]) => {
                        if self.matches_class(at, class)?
                            && let Some(end) = self.match_at(at + 1, rest, depth + 1)?
                        {
                            return Ok(Some(end));
                        }
                        (Some(at), rest)
                    }
                    (class, rest) => (self.matches_class(at, class)?.then_some(at + 1), rest),
                },
            };
            let Some(next) = next else {
                return Ok(None);
            };
            (at, pattern) = (next, rest);
        }
    }

    /// Splits a pattern after its first character class.
    fn split_first_class<'p>(&self, pattern: &'p [u8]) -> Result<(&'p [u8], &'p [u8])> {
        let length = match pattern {
            [b'%'] => return Err(Error::runtime("malformed pattern (ends with '%')")),
            [b'%', ..] => 2,
            [b'[', ..] => {
                let mut end = if pattern.get(1) == Some(&b'^') { 2 } else { 1 };
                // The first member of a set can be `]`.
                loop {
                    let member = pattern
                        .get(end)
                        .ok_or_else(|| Error::runtime("malformed pattern (missing ']')"))?;
                    end += if *member == b'%' { 2 } else { 1 };
                    self.budget.charge(2)?;
                    if pattern.get(end) == Some(&b']') {
                        break end + 1;
                    }
                }
            }
            _ => 1,
        };
        Ok(pattern.split_at(length))
    }

    fn matches_class(&self, at: usize, class: &[u8]) -> Result<bool> {
        self.budget.charge(2 + 2 * class.len())?;
        Ok(self
            .text
            .get(at)
            .is_some_and(|byte| class_matches(class, *byte)))
    }

    fn match_greedy(
        &mut self,
        at: usize,
        class: &[u8],
        least: usize,
        rest: &[u8],
        depth: usize,
    ) -> Result<Option<usize>> {
        let mut end = at;
        while self.matches_class(end, class)? {
            end += 1;
        }
        (at + least..=end)
            .rev()
            .find_map(|at| self.match_at(at, rest, depth + 1).transpose())
            .transpose()
    }

    fn match_lazy(
        &mut self,
        mut at: usize,
        class: &[u8],
        rest: &[u8],
        depth: usize,
    ) -> Result<Option<usize>> {
        loop {
            let end = self.match_at(at, rest, depth + 1)?;
            if end.is_some() || !self.matches_class(at, class)? {
                return Ok(end);
            }
            at += 1;
        }
    }

    fn open_capture(
        &mut self,
        at: usize,
        kind: CaptureEnd,
        rest: &[u8],
        depth: usize,
    ) -> Result<Option<usize>> {
        if self.captures.len() == CAPTURES_MAX {
            return Err(Error::runtime("too many captures"));
        }
        self.captures.push((at, kind));
        let end = self.match_at(at, rest, depth + 1)?;
        if end.is_none() {
            self.captures.pop();
        }
        Ok(end)
    }

    fn close_capture(&mut self, at: usize, rest: &[u8], depth: usize) -> Result<Option<usize>> {
        let open = self
            .captures
            .iter()
            .rposition(|(_, end)| *end == CaptureEnd::Open);
        let open = open.ok_or_else(|| Error::runtime("invalid pattern capture"))?;
        self.captures[open].1 = CaptureEnd::At(at);
        let end = self.match_at(at, rest, depth + 1)?;
        if end.is_none() {
            self.captures[open].1 = CaptureEnd::Open;
        }
        Ok(end)
    }

    fn match_balanced(&self, at: usize, open: u8, close: u8) -> Result<Option<usize>> {
        if self.text.get(at) != Some(&open) {
            return Ok(None);
        }
        let mut unclosed = 1_usize;
        for (offset, byte) in self.text.iter().enumerate().skip(at + 1) {
            self.budget.charge(2)?;
            unclosed = if *byte == close {
                unclosed - 1
            } else {
                unclosed + usize::from(*byte == open)
            };
            if unclosed == 0 {
                return Ok(Some(offset + 1));
            }
        }
        Ok(None)
    }

    fn match_back_reference(&self, at: usize, digit: u8) -> Result<Option<usize>> {
        match digit
            .checked_sub(b'1')
            .and_then(|index| self.captures.get(usize::from(index)))
        {
            Some(&(start, CaptureEnd::At(end))) => {
                self.budget.charge((end - start) / 16)?;
                Ok(self.text[at..]
                    .starts_with(&self.text[start..end])
                    .then_some(at + end - start))
            }
            Some((_, CaptureEnd::Position)) => Ok(None),
            _ => Err(Error::runtime("invalid capture index")),
        }
    }
}

fn class_matches(class: &[u8], byte: u8) -> bool {
    match class {
        [b'.'] => true,
        [b'%', letter] => named_class_matches(*letter, byte),
        [b'[', b'^', members @ .., b']'] => !bracket_set_matches(members, byte),
        [b'[', members @ .., b']'] => bracket_set_matches(members, byte),
        _ => class == [byte],
    }
}

fn bracket_set_matches(mut members: &[u8], byte: u8) -> bool {
    loop {
        let (has, rest) = match members {
            [] => return false,
            [b'%', letter, rest @ ..] => (named_class_matches(*letter, byte), rest),
            [low, b'-', high, rest @ ..] => ((*low..=*high).contains(&byte), rest),
            [member, rest @ ..] => (*member == byte, rest),
        };
        if has {
            return true;
        }
        members = rest;
    }
}

fn named_class_matches(letter: u8, byte: u8) -> bool {
    let has = match letter.to_ascii_lowercase() {
        b'a' => byte.is_ascii_alphabetic(),
        b'c' => byte.is_ascii_control(),
        b'd' => byte.is_ascii_digit(),
        b'l' => byte.is_ascii_lowercase(),
        b'p' => byte.is_ascii_punctuation(),
        b's' => matches!(byte, b' ' | b'\t'..=b'\r'),
        b'u' => byte.is_ascii_uppercase(),
        b'w' => byte.is_ascii_alphanumeric(),
        b'x' => byte.is_ascii_hexdigit(),
        b'z' => byte == 0,
        _ => return letter == byte,
    };
    has != letter.is_ascii_uppercase()
}
