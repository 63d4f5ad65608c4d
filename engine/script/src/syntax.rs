//! Parses the text of a script line into its label, verb, arguments, settings and expected result. This module doesn't
//! know what the verbs mean.

use crate::base::limits::SCRIPT_LINE_BYTES_MAX;
use crate::script::ScriptError;

/// A bare or quoted word, with its column in the line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Word {
    pub(crate) bytes: Vec<u8>,
    pub(crate) column: usize,
    pub(crate) quoted: bool,
}

impl Word {
    pub(crate) fn text(&self) -> String {
        String::from_utf8_lossy(&self.bytes).into_owned()
    }
}

/// A `name=value` setting on a script line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Assignment {
    pub(crate) name: String,
    pub(crate) column: usize,
    pub(crate) value: Word,
}

/// A positional argument of a command: a word or the `|` separator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Argument {
    Word(Word),
    Bar,
}

/// A script line, parsed into its syntactic parts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ScriptLine {
    pub(crate) label: Option<String>,
    /// The request name from a `start NAME:` prefix, if the line has one.
    pub(crate) start: Option<String>,
    pub(crate) verb: Word,
    pub(crate) arguments: Vec<Argument>,
    pub(crate) settings: Vec<Assignment>,
    pub(crate) expected: Option<String>,
    /// The column at which the expected result starts.
    pub(crate) expected_column: usize,
    /// The text of the command, without the label, expected result or comment.
    pub(crate) source: String,
    /// The column just past the end of the command, where errors about missing arguments point.
    pub(crate) end: usize,
}

#[derive(Clone, Debug)]
enum Lexeme {
    Word(Word),
    Assignment(Assignment),
    Bar,
    Arrow,
}

/// The file name and line number of a script line, for error messages.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SourceLocation<'a> {
    pub(crate) file: &'a str,
    pub(crate) line: usize,
}

impl SourceLocation<'_> {
    pub(crate) fn error(self, column: usize, message: impl Into<String>) -> ScriptError {
        ScriptError {
            file: self.file.to_owned(),
            line: self.line,
            column,
            message: message.into(),
        }
    }
}

pub(crate) struct Scanner<'a> {
    place: SourceLocation<'a>,
    chars: Vec<char>,
    at: usize,
    /// Whether the next positional argument may be a node, so that `leader("oat milk")` is one word.
    expects_node: bool,
}

/// The verbs whose arguments are all keys and values. There, `leader("a")` is the three words `leader(`, `a` and `)`.
const TEXT_VERBS: [&[u8]; 3] = [b"mget", b"mput", b"cas"];
/// The beginnings of the node expressions that take a key, which may be quoted.
const KEY_CALLS: [&str; 4] = ["leader(", "follower(", "followers(", "owner("];

impl<'a> Scanner<'a> {
    pub(crate) fn new(place: SourceLocation<'a>, text: &str) -> Self {
        Self {
            place,
            chars: text.chars().collect(),
            at: 0,
            expects_node: false,
        }
    }

    pub(crate) fn peek(&self) -> Option<char> {
        self.chars.get(self.at).copied()
    }

    pub(crate) fn advance(&mut self) {
        self.at += 1;
    }

    fn column(&self) -> usize {
        self.at + 1
    }

    fn is_at_arrow(&self) -> bool {
        self.peek() == Some('-') && self.chars.get(self.at + 1) == Some(&'>')
    }

    fn skip_blanks(&mut self) {
        while self.peek().is_some_and(char::is_whitespace) {
            self.at += 1;
        }
    }

    /// Returns the next token, or `None` at a comment or the end of the line.
    fn next_token(&mut self) -> Result<Option<Lexeme>, ScriptError> {
        self.skip_blanks();
        let column = self.column();
        match self.peek() {
            None | Some('#') => return Ok(None),
            Some('|') => {
                self.at += 1;
                return Ok(Some(Lexeme::Bar));
            }
            _ => {}
        }
        if self.is_at_arrow() {
            self.at += 2;
            return Ok(Some(Lexeme::Arrow));
        }
        if self.peek() == Some('"') {
            return Ok(Some(Lexeme::Word(self.read_quoted_word()?)));
        }
        self.reject_curly_quote()?;
        let name = self.read_bare_word(true, self.expects_node)?;
        if self.peek() != Some('=') {
            let bytes = name.into_bytes();
            return Ok(Some(Lexeme::Word(Word {
                bytes,
                column,
                quoted: false,
            })));
        }
        if name.is_empty() {
            return Err(self
                .place
                .error(column, "a name is missing before '=', like seed=7"));
        }
        self.at += 1;
        let value = if self.peek() == Some('"') {
            self.read_quoted_word()?
        } else {
            self.reject_curly_quote()?;
            let column = self.column();
            Word {
                bytes: self.read_bare_word(false, name == "to")?.into_bytes(),
                column,
                quoted: false,
            }
        };
        if value.bytes.is_empty() && !value.quoted {
            let message =
                format!("a value is missing after '{name}='; write \"\" for an empty value");
            return Err(self.place.error(self.column(), message));
        }
        Ok(Some(Lexeme::Assignment(Assignment {
            name,
            column,
            value,
        })))
    }

    /// Reads an unquoted word. If it `may_be_node`, it includes a quoted key in parentheses, exactly as written.
    fn read_bare_word(
        &mut self,
        stop_at_equals: bool,
        may_be_node: bool,
    ) -> Result<String, ScriptError> {
        let mut text = String::new();
        while let Some(c) = self.peek() {
            if c == '"' && may_be_node && KEY_CALLS.iter().any(|call| text.ends_with(call)) {
                let quote = self.at;
                self.read_quoted_word()?;
                if self.peek() == Some(')') {
                    text.extend(&self.chars[quote..self.at]);
                    continue;
                }
                self.at = quote;
            }
            let is_end = c.is_whitespace() || c == '"' || c == '|' || (stop_at_equals && c == '=');
            if is_end || self.is_at_arrow() {
                break;
            }
            text.push(c);
            self.at += 1;
        }
        Ok(text)
    }

    /// Rejects a word that starts with a curly quote. Word processors substitute these for straight quotes, so it is
    /// almost certainly a mistake.
    fn reject_curly_quote(&self) -> Result<(), ScriptError> {
        match self.peek() {
            Some(quote @ ('“' | '”' | '„')) => Err(self.place.error(
                self.column(),
                format!("found a curly quote {quote}: use straight quotes, like \"oat milk\""),
            )),
            _ => Ok(()),
        }
    }

    pub(crate) fn read_quoted_word(&mut self) -> Result<Word, ScriptError> {
        let column = self.column();
        self.at += 1;
        let mut bytes = Vec::new();
        loop {
            let here = self.column();
            let c = self
                .peek()
                .ok_or_else(|| self.place.error(column, "this quote is never closed"))?;
            self.at += 1;
            match c {
                '"' => {
                    return Ok(Word {
                        bytes,
                        column,
                        quoted: true,
                    });
                }
                '\\' => bytes.push(self.read_escape(here)?),
                c => bytes.extend_from_slice(c.encode_utf8(&mut [0; 4]).as_bytes()),
            }
        }
    }

    fn read_escape(&mut self, column: usize) -> Result<u8, ScriptError> {
        let c = self.peek();
        self.at += 1;
        let byte = match c {
            Some('n') => Some(b'\n'),
            Some('"') => Some(b'"'),
            Some('\\') => Some(b'\\'),
            Some('x') => {
                let digits: String = self.chars.iter().skip(self.at).take(2).collect();
                self.at += 2;
                let hex = digits.len() == 2 && digits.chars().all(|c| c.is_ascii_hexdigit());
                hex.then(|| u8::from_str_radix(&digits, 16).ok()).flatten()
            }
            _ => None,
        };
        byte.ok_or_else(|| {
            self.place
                .error(column, "invalid escape: use one of \\n \\\" \\\\ \\xNN")
        })
    }
}

/// Parses one script line. Returns `None` if the line is blank or only a comment.
pub(crate) fn parse_line(
    place: SourceLocation<'_>,
    text: &str,
) -> Result<Option<ScriptLine>, ScriptError> {
    if text.len() > SCRIPT_LINE_BYTES_MAX {
        let message = format!(
            "the line has {} bytes, the limit is {SCRIPT_LINE_BYTES_MAX}",
            text.len()
        );
        return Err(place.error(1, message));
    }
    let mut scanner = Scanner::new(place, text);
    let mut label = None;
    let mut begin = 0;
    let mut first = scanner.next_token()?;
    if let Some(Lexeme::Word(word)) = &first
        && let Some(name) = parse_label(word)
    {
        label = Some(name);
        scanner.skip_blanks();
        begin = scanner.at;
        first = scanner.next_token()?;
    }
    let Some(mut verb) = first else {
        return match label {
            None => Ok(None),
            Some(name) => {
                Err(place.error(scanner.column(), format!("label '{name}:' has no command")))
            }
        };
    };
    let mut start = None;
    if let Lexeme::Word(word) = &verb
        && word.bytes == b"start"
    {
        let named = scanner.next_token()?;
        start = named.as_ref().and_then(|token| match token {
            Lexeme::Word(word) => parse_label(word),
            _ => None,
        });
        if start.is_none() {
            let message = "'start' needs a name, like: start w1: put cart milk";
            return Err(place.error(scanner.column(), message));
        }
        verb = scanner
            .next_token()?
            .ok_or_else(|| place.error(scanner.column(), "'start' needs a command"))?;
    }
    let Lexeme::Word(verb) = verb else {
        return Err(place.error(
            begin + 1,
            "a line must begin with a verb, like: put cart milk",
        ));
    };
    let mut line = ScriptLine {
        label,
        start,
        verb,
        arguments: Vec::new(),
        settings: Vec::new(),
        expected: None,
        expected_column: 0,
        source: String::new(),
        end: 0,
    };
    loop {
        let end = scanner.at;
        let follows_via =
            matches!(line.arguments.last(), Some(Argument::Word(word)) if word.bytes == b"via");
        scanner.expects_node = follows_via || !TEXT_VERBS.contains(&line.verb.bytes.as_slice());
        let token = scanner.next_token()?;
        match token {
            Some(Lexeme::Word(word)) => line.arguments.push(Argument::Word(word)),
            Some(Lexeme::Bar) => line.arguments.push(Argument::Bar),
            Some(Lexeme::Assignment(setting)) => line.settings.push(setting),
            Some(Lexeme::Arrow) | None => {
                line.source = scanner.chars[begin..end]
                    .iter()
                    .collect::<String>()
                    .trim()
                    .to_owned();
                line.end = end + 1;
                if token.is_some() {
                    scanner.skip_blanks();
                    line.expected_column = scanner.column();
                    line.expected = Some(read_expectation(&mut scanner)?);
                }
                return Ok(Some(line));
            }
        }
    }
}

/// Returns the label's name if `word` has the form `name:` and is not quoted.
fn parse_label(word: &Word) -> Option<String> {
    let text = word.text();
    let name = text.strip_suffix(':')?;
    (!word.quoted && !name.is_empty()).then(|| name.to_owned())
}

/// Reads the expected result after `->`, up to the end of the line or an unquoted comment.
fn read_expectation(scanner: &mut Scanner<'_>) -> Result<String, ScriptError> {
    scanner.skip_blanks();
    let (column, begin) = (scanner.column(), scanner.at);
    let mut blank_before = false;
    while let Some(c) = scanner.peek() {
        match c {
            '#' if blank_before => break,
            '"' => {
                scanner.read_quoted_word()?;
            }
            _ => {
                scanner.reject_curly_quote()?;
                scanner.at += 1;
            }
        }
        blank_before = c.is_whitespace();
    }
    let text: String = scanner.chars[begin..scanner.at].iter().collect();
    let text = text.trim().to_owned();
    if text.is_empty() || text.starts_with('#') {
        return Err(scanner.place.error(
            column,
            "the expected result is missing after '->'; write (nothing) to expect no value",
        ));
    }
    Ok(text)
}

pub(crate) use crate::base::text::format_script_word;
