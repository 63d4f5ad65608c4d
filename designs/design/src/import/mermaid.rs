//! Parses a Mermaid flowchart. It accepts some mistakes that Mermaid rejects, and keeps an unreadable line as a note.

use std::collections::BTreeMap;

use super::mermaid_export::{NOTE_CLASS, RECORD_PREFIX, apply_record};
use super::mermaid_text::decode_label;
use super::sketch::{NESTING_MAX, NOTES_MAX, Sketch, SketchLink, SketchShape, excerpt};
use super::too_large;
use crate::drawing::{ARROWS_MAX, BOXES_MAX, DrawingError};

pub(super) const FLOWCHART: &str = "flowchart";
/// The maximum size of a flowchart.
const FLOWCHART_BYTES_MAX: usize = 1 << 20;
/// The maximum length of one label as it is written.
const LABEL_BYTES_MAX: usize = 16 << 10;
const OTHER_DIAGRAMS: &str = "sequenceDiagram classDiagram stateDiagram stateDiagram-v2 erDiagram C4Context C4Container \
    C4Component C4Deployment architecture-beta block-beta mindmap gantt journey timeline pie gitGraph";
/// The statements that only affect how a flowchart looks or responds.
const STYLE_KEYWORDS: [&str; 7] = [
    "style",
    "classDef",
    "class",
    "linkStyle",
    "click",
    "accTitle",
    "accDescr",
];
/// The brackets around a node's label. A longer opening comes before any that it starts with.
const BRACKETS: [(&str, &str); 14] = [
    ("(((", ")))"),
    ("((", "))"),
    ("([", "])"),
    ("[[", "]]"),
    ("[(", ")]"),
    ("{{", "}}"),
    ("[/", "/]"),
    ("[/", "\\]"),
    ("[\\", "\\]"),
    ("[\\", "/]"),
    ("[", "]"),
    ("(", ")"),
    ("{", "}"),
    (">", "]"),
];
/// The kinds that some values of `shape`, in `id@{ shape: cyl }`, stand for.
const SHAPE_KINDS: [(&str, &str); 3] = [
    (
        "cyl cylinder db database lin-cyl lined-cylinder disk datastore",
        "store",
    ),
    ("h-cyl horizontal-cylinder das", "queue"),
    ("text comment brace brace-l brace-r braces", NOTE_CLASS),
];

/// Splits off the YAML front matter, and returns it and the rest.
fn split_front_matter(text: &str) -> (&str, &str) {
    let split = || {
        let inner = text.trim_start().strip_prefix("---")?;
        let mut lines = inner.split_inclusive('\n');
        let length: usize = lines
            .by_ref()
            .take_while(|it| it.trim() != "---")
            .map(str::len)
            .sum();
        Some((
            &inner[..length],
            inner[length..].trim_start().strip_prefix("---")?,
        ))
    };
    split().unwrap_or(("", text))
}

/// Splits off the comment or directive at the start of `text`.
fn split_comment(text: &str) -> Option<(&str, &str)> {
    let length = match text.strip_prefix("%%")?.starts_with('{') {
        true => window(text).find("}%%")? + "}%%".len(),
        false => text.find('\n').unwrap_or(text.len()),
    };
    Some(text.split_at(length))
}

/// Returns the part of `text` in which a label has to end.
fn window(text: &str) -> &str {
    &text[..text.floor_char_boundary(LABEL_BYTES_MAX)]
}

fn first_word(text: &str) -> &str {
    let end = text.find(|it: char| it.is_whitespace() || matches!(it, ';' | ':'));
    &text[..end.unwrap_or(text.len())]
}

fn is_blank(letter: char) -> bool {
    letter.is_whitespace() && letter != '\n'
}

fn is_header(word: &str) -> bool {
    ["graph", FLOWCHART, "flowchart-elk"]
        .iter()
        .any(|it| it.eq_ignore_ascii_case(word))
}

/// Returns the type of a Mermaid diagram, or `None` if the text isn't one. Links without a header are a flowchart.
pub(super) fn diagram_type(text: &str) -> Option<&'static str> {
    let mut rest = split_front_matter(text).1.trim_start();
    while let Some((_, after)) = split_comment(rest) {
        rest = after.trim_start();
    }
    let (word, line) = (first_word(rest), rest.lines().next()?);
    let before_link = line.split_once("-->").map(|it| it.0);
    let is_link = before_link.is_some_and(|it| !it.contains(['=', '#', '<']));
    match OTHER_DIAGRAMS.split_whitespace().find(|it| *it == word) {
        _ if line[word.len()..].trim_start().starts_with('=') => None,
        None if is_header(word) || is_link => Some(FLOWCHART),
        other => other,
    }
}

/// A node as one statement mentions it.
#[derive(Default)]
struct NodeMention<'a> {
    id: &'a str,
    text: Option<String>,
    outline_kind: Option<&'static str>,
}

/// A link as it is written, without its ends.
struct LinkMention {
    link: SketchLink,
    is_reversed: bool,
    is_invisible: bool,
}

struct FlowchartParser<'a> {
    rest: &'a str,
    sketch: Sketch,
    /// The subgraphs that haven't ended, each with the shapes that it has mentioned.
    open_groups: Vec<(usize, Vec<usize>)>,
    /// The position of each shape in the sketch, by its ID.
    indexes: BTreeMap<String, usize>,
    link_ids: Vec<&'a str>,
    /// The design file in the comments of an export.
    record: String,
    /// The kinds of statement that were left out.
    omitted: Vec<&'static str>,
}

pub(super) fn parse(text: &str, lines_before: usize) -> Result<Sketch, DrawingError> {
    if let Some(other) = diagram_type(text).filter(|it| *it != FLOWCHART) {
        return Err(DrawingError::new(format!(
            "Kvorum reads Mermaid flowcharts, but this is a {other}; draw the design as a flowchart, such as \"flowchart LR; users --> api --> db\""
        )));
    }
    if text.len() > FLOWCHART_BYTES_MAX {
        return Err(too_large(FLOWCHART_BYTES_MAX >> 20, "MiB of Mermaid"));
    }
    let (front_matter, rest) = split_front_matter(text);
    let mut parser = FlowchartParser {
        rest,
        sketch: Sketch::default(),
        open_groups: Vec::new(),
        indexes: BTreeMap::new(),
        link_ids: Vec::new(),
        record: String::new(),
        omitted: Vec::new(),
    };
    loop {
        parser.rest = parser
            .rest
            .trim_start_matches(|it: char| it.is_whitespace() || it == ';');
        let start = parser.rest;
        if start.is_empty() {
            break;
        }
        if parser.read_statement()?.is_none() {
            let (line, rest) = start.split_once('\n').unwrap_or((start, ""));
            let number = lines_before + text[..text.len() - start.len()].matches('\n').count() + 1;
            parser.rest = rest;
            parser.sketch.add_note(line, None);
            parser.sketch.remarks.push(format!(
                "Line {number} isn't flowchart syntax that Kvorum knows, so it became a note: {}.",
                excerpt(line)
            ));
        }
        if parser.sketch.document.notes.len() > NOTES_MAX {
            return Err(too_large(NOTES_MAX, "notes or unreadable lines"));
        }
    }
    parser.finish(front_matter)
}

/// Returns the length of the label at the start of `text`, if `close` follows it. Brackets inside it must be balanced.
fn label_length(text: &str, close: &str) -> Option<usize> {
    let text = window(text);
    if let Some(quoted) = text.trim_start().strip_prefix('"') {
        // A quote inside a quoted label is a common mistake, so the label can go on to the end of that line.
        let first = quoted.find('"')?;
        let line = quoted[first..].lines().next()?;
        let mut ends = line
            .match_indices('"')
            .map(|it| quoted[first + it.0 + 1..].trim_start());
        if let Some(after) = ends.find(|it| it.starts_with(close)) {
            return Some(text.len() - after.len());
        }
    }
    let mut depth = 0_usize;
    for (at, letter) in text.char_indices() {
        match letter {
            _ if depth == 0 && text[at..].starts_with(close) => return Some(at),
            '\n' if close == "|" => return None,
            _ if close == "|" => {}
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth = depth.checked_sub(1)?,
            _ => {}
        }
    }
    None
}

/// Returns a value from the inside of `@{ shape: cyl, label: "Orders" }`.
fn attribute<'a>(attributes: &'a str, name: &str) -> Option<&'a str> {
    let mut values = attributes
        .match_indices(name)
        .map(|it| attributes[it.0 + name.len()..].trim_start());
    let value = values.find_map(|it| it.strip_prefix(':'))?.trim_start();
    match value.strip_prefix(['"', '\'']) {
        Some(quoted) => quoted.split(&value[..1]).next(),
        None => value.split([',', '\n']).next().map(str::trim),
    }
}

impl<'a> FlowchartParser<'a> {
    fn take(&mut self, length: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(length);
        self.rest = rest;
        taken
    }

    fn take_while(&mut self, keeps: &dyn Fn(char) -> bool) -> &'a str {
        self.take(self.rest.find(|it| !keeps(it)).unwrap_or(self.rest.len()))
    }

    fn skip_blanks(&mut self) {
        self.take_while(&is_blank);
    }

    fn eat(&mut self, prefix: &str) -> bool {
        self.rest
            .strip_prefix(prefix)
            .map(|rest| self.rest = rest)
            .is_some()
    }

    /// Takes the text between two delimiters, if they come next.
    fn take_between(&mut self, open: &str, close: &str) -> Option<&'a str> {
        let inner = self.rest.strip_prefix(open)?;
        let length = label_length(inner, close)?;
        self.rest = &inner[length + close.len()..];
        Some(&inner[..length])
    }

    /// Takes the rest of a statement, which ends with its line or at a semicolon outside quotes and brackets.
    fn take_statement(&mut self) -> &'a str {
        let mut is_inside = false;
        let end = self.rest.find(|it: char| {
            is_inside ^= matches!(it, '"' | '[' | ']');
            it == '\n' || it == ';' && !is_inside
        });
        self.take(end.unwrap_or(self.rest.len()))
    }

    fn omit(&mut self, what: &'static str) {
        if !self.omitted.contains(&what) {
            self.omitted.push(what);
        }
    }

    /// Reads one statement. Returns `None`, and changes nothing but the position, if it is unreadable.
    fn read_statement(&mut self) -> Result<Option<()>, DrawingError> {
        if let Some((comment, rest)) = split_comment(self.rest) {
            match comment.strip_prefix(RECORD_PREFIX) {
                Some(line) => {
                    self.record += &format!("{}\n", line.strip_prefix(' ').unwrap_or(line))
                }
                None if comment.starts_with("%%{") => self.omit("styles"),
                None => self.omit("comments"),
            }
            self.rest = rest;
            return Ok(Some(()));
        }
        let word = first_word(self.rest);
        let after = self.rest[word.len()..].trim_start_matches(is_blank);
        if after.starts_with(['-', '=', '&']) || after.starts_with(":::") {
            return self.read_chain();
        }
        match word {
            _ if is_header(word) || word == "direction" => {
                self.rest = after;
                let direction = first_word(after);
                if ["TB", "TD", "BT", "LR", "RL", ">", "<", "^", "v"]
                    .iter()
                    .any(|it| it.eq_ignore_ascii_case(direction))
                {
                    self.take(direction.len());
                }
            }
            "subgraph" => {
                self.rest = after;
                self.open_group()?;
            }
            "end" if !self.open_groups.is_empty() => {
                self.rest = after;
                self.close_group();
            }
            "end" => return Ok(None),
            _ if STYLE_KEYWORDS.contains(&word) => {
                self.rest = after;
                if self.take_between("{", "}").is_none() {
                    self.take_statement();
                }
                self.omit("styles");
            }
            _ => return self.read_chain(),
        }
        Ok(Some(()))
    }

    fn open_group(&mut self) -> Result<(), DrawingError> {
        if self.open_groups.len() == NESTING_MAX {
            return Err(too_large(NESTING_MAX, "nested subgraphs"));
        }
        let heading = self.take_statement();
        let heading = heading.split("%%").next().unwrap_or(heading).trim();
        let heading = heading.split(":::").next().unwrap_or(heading);
        let titled = heading.strip_suffix(']').and_then(|it| it.split_once('['));
        let (id, title) = titled.unwrap_or((heading, heading));
        // Only a subgraph with a plain ID can be mentioned again, so two with the same title stay apart.
        let is_named = !id.trim().is_empty() && !id.trim().contains([' ', '"']);
        let unique = format!("subgraph {}", self.sketch.shapes.len());
        let text = Some(decode_label(title));
        let index = self.add_node(NodeMention {
            id: if is_named { id.trim() } else { &unique },
            text,
            outline_kind: None,
        })?;
        self.open_groups.push((index, Vec::new()));
        Ok(())
    }

    /// Ends a subgraph. As in Mermaid, a node belongs to the first subgraph that mentions it and ends.
    fn close_group(&mut self) {
        let Some((group, mentioned)) = self.open_groups.pop() else {
            return;
        };
        let mut around = Vec::from_iter(self.sketch.ancestors(group).chain([group]));
        around.extend(self.open_groups.iter().map(|it| it.0));
        for index in mentioned.into_iter().filter(|it| !around.contains(it)) {
            self.sketch.shapes[index].parent.get_or_insert(group);
        }
    }

    fn add_node(&mut self, node: NodeMention<'_>) -> Result<usize, DrawingError> {
        let shapes = &mut self.sketch.shapes;
        let known = self.indexes.get(node.id).copied();
        let index = known.unwrap_or(shapes.len());
        if index == BOXES_MAX + NOTES_MAX {
            return Err(too_large(BOXES_MAX, "boxes"));
        }
        if known.is_none() {
            self.indexes.insert(node.id.to_owned(), index);
            shapes.push(SketchShape {
                id: Some(node.id.to_owned()),
                text: node.id.to_owned(),
                ..SketchShape::default()
            });
        }
        if let Some(text) = node.text {
            shapes[index].text = text;
        }
        shapes[index].outline_kind = node.outline_kind.or(shapes[index].outline_kind);
        if let Some((_, mentioned)) = self.open_groups.last_mut() {
            mentioned.push(index);
        }
        Ok(index)
    }

    /// Reads a statement such as `a & b --> c -.-> d`.
    fn read_chain(&mut self) -> Result<Option<()>, DrawingError> {
        let Some(chain) = self.take_chain() else {
            return Ok(None);
        };
        let mut sources: Vec<usize> = Vec::new();
        for (link, mut nodes) in chain {
            // `id@{ animate: true }` can also describe a link.
            nodes.retain(|it| !self.link_ids.contains(&it.id));
            let targets = nodes
                .into_iter()
                .map(|it| self.add_node(it))
                .collect::<Result<Vec<_>, _>>()?;
            match link {
                Some(mention) if mention.is_invisible => self.omit("invisible links"),
                Some(LinkMention {
                    link, is_reversed, ..
                }) => {
                    if self.sketch.links.len()
                        + sources
                            .len()
                            .saturating_mul(targets.len())
                            .min(ARROWS_MAX + 1)
                        > ARROWS_MAX
                    {
                        return Err(too_large(ARROWS_MAX, "arrows"));
                    }
                    for (&from, &to) in sources
                        .iter()
                        .flat_map(|from| targets.iter().map(move |to| (from, to)))
                    {
                        let (from, to) = if is_reversed { (to, from) } else { (from, to) };
                        self.sketch.links.push(SketchLink {
                            from,
                            to,
                            ..link.clone()
                        });
                    }
                }
                None => {}
            }
            sources = targets;
        }
        Ok(Some(()))
    }

    /// Takes each list of nodes in a statement, with the link before it.
    fn take_chain(&mut self) -> Option<Vec<(Option<LinkMention>, Vec<NodeMention<'a>>)>> {
        let (mut chain, mut link) = (Vec::new(), None);
        loop {
            let mut nodes = vec![self.take_node()?];
            while self.eat("&") {
                nodes.push(self.take_node()?);
            }
            chain.push((link, nodes));
            let end = self.rest;
            // A link may start on the next line.
            self.rest = end.trim_start();
            link = self.take_link();
            if link.is_none() {
                self.rest = end;
                return (end.is_empty() || end.starts_with(['\n', ';']) || end.starts_with("%%"))
                    .then_some(chain);
            }
        }
    }

    fn take_id(&mut self) -> &'a str {
        let text = self.rest;
        let ends_id = |&(at, letter): &(usize, char)| match letter {
            '-' => text[at + 1..].starts_with(['-', '.', '>']),
            '.' => text[at + 1..].starts_with('-'),
            ':' => text[at + 1..].starts_with(':'),
            _ => {
                letter.is_whitespace()
                    || letter.is_control()
                    || "[](){}<>|&;=~@\"%,".contains(letter)
            }
        };
        self.take(
            text.char_indices()
                .find(ends_id)
                .map_or(text.len(), |it| it.0),
        )
    }

    fn take_node(&mut self) -> Option<NodeMention<'a>> {
        self.rest = self.rest.trim_start();
        let mut node = NodeMention {
            id: self.take_id(),
            ..NodeMention::default()
        };
        if node.id.is_empty() {
            return None;
        }
        loop {
            self.skip_blanks();
            if self.eat(":::") {
                node.outline_kind = (self.take_id() == NOTE_CLASS)
                    .then_some(NOTE_CLASS)
                    .or(node.outline_kind);
            } else if let Some(attributes) = self.take_between("@{", "}") {
                let shape = attribute(attributes, "shape");
                let kind = SHAPE_KINDS
                    .iter()
                    .find(|it| it.0.split(' ').any(|name| Some(name) == shape));
                node.outline_kind = kind.map(|it| it.1).or(node.outline_kind);
                node.text = attribute(attributes, "label")
                    .map(decode_label)
                    .or(node.text);
            } else if node.text.is_none()
                && let Some((open, label)) = BRACKETS
                    .iter()
                    .find_map(|&(open, close)| Some((open, self.take_between(open, close)?)))
            {
                node.outline_kind = (open == "[(").then_some("store").or(node.outline_kind);
                node.text = Some(decode_label(label));
            } else {
                return Some(node);
            }
        }
    }

    /// Takes the line of a link and the head at its end. Returns the line, and whether there is a head.
    fn take_stroke(&mut self) -> (&'a str, bool) {
        let stroke = self.take_while(&|it| matches!(it, '-' | '=' | '.' | '~'));
        let mark = self
            .rest
            .strip_prefix(['x', 'o'])
            .filter(|it| !it.starts_with(char::is_lowercase));
        let rest = self.rest.strip_prefix('>').or(mark);
        self.rest = rest.unwrap_or(self.rest);
        (stroke, rest.is_some())
    }

    fn take_link(&mut self) -> Option<LinkMention> {
        let (start, id) = (self.rest, self.take_id());
        let id = Some(id).filter(|_| self.eat("@"));
        if id.is_none() {
            self.rest = start;
        }
        // At the start of a line, `o-->b` is a node and a link.
        let tail = self.rest.strip_prefix(['<', 'x', 'o']);
        let is_marked = tail.is_some() && !self.rest.starts_with('<');
        self.rest = tail.unwrap_or(self.rest);
        let (stroke, mut has_head) = self.take_stroke();
        if stroke.len() + usize::from(has_head) < 2 {
            return None;
        }
        let mut label = "";
        let closing = [("--", "--"), ("==", "=="), ("-.", ".-")]
            .into_iter()
            .find(|it| it.0 == stroke && !has_head);
        if let Some((_, closing)) = closing {
            let text = window(self.rest);
            let quoted = text
                .trim_start()
                .strip_prefix('"')
                .and_then(|it| it.split_once('"'));
            let after = quoted.map_or(text, |it| it.1);
            // Without a closing stroke, `a -- b` is a plain line.
            if let Some(at) = after.lines().next().and_then(|it| it.find(closing)) {
                label = self.take(text.len() - after.len() + at);
                has_head = self.take_stroke().1;
            }
        }
        if is_marked
            && !self.rest.is_empty()
            && start[..start.len() - self.rest.len()].ends_with('>')
        {
            return None;
        }
        self.skip_blanks();
        let text = decode_label(self.take_between("|", "|").unwrap_or(label));
        self.link_ids
            .extend(id.filter(|_| self.link_ids.len() < ARROWS_MAX));
        let is_directed = has_head != tail.is_some();
        Some(LinkMention {
            link: SketchLink {
                text,
                is_dashed: stroke.contains('.'),
                is_directed,
                ..SketchLink::default()
            },
            is_reversed: is_directed && !has_head,
            is_invisible: stroke.starts_with("~~"),
        })
    }

    /// Turns each node that is marked as a note, and that nothing is linked to, into a note.
    fn extract_notes(&mut self) {
        let sketch = &mut self.sketch;
        let mut notes = Vec::new();
        for index in (0..sketch.shapes.len()).rev() {
            if sketch.shapes[index]
                .outline_kind
                .take_if(|it| *it == NOTE_CLASS)
                .is_none()
                || sketch.is_group(index)
                || sketch.is_linked(index)
            {
                continue;
            }
            notes.push(sketch.shapes.remove(index).text);
            let ends = sketch
                .links
                .iter_mut()
                .flat_map(|it| [&mut it.from, &mut it.to]);
            for other in ends.chain(sketch.shapes.iter_mut().filter_map(|it| it.parent.as_mut())) {
                *other -= usize::from(*other > index);
            }
        }
        notes.iter().rev().for_each(|it| sketch.add_note(it, None));
    }

    fn finish(mut self, front_matter: &str) -> Result<Sketch, DrawingError> {
        while !self.open_groups.is_empty() {
            self.close_group();
        }
        self.extract_notes();
        for shape in &mut self.sketch.shapes {
            shape.id.take_if(|it| it.contains(' '));
        }
        let title = front_matter
            .lines()
            .find_map(|it| it.trim_start().strip_prefix("title:"));
        self.sketch.document.title = title.map(|it| {
            serde_json::from_str(it).unwrap_or_else(|_| it.trim().trim_matches('\'').to_owned())
        });
        if !self.record.is_empty() {
            apply_record(&mut self.sketch, &self.record)?;
        }
        if !self.omitted.is_empty() {
            self.sketch.remarks.push(format!(
                "These parts of the flowchart were left out: {}.",
                self.omitted.join(", ")
            ));
        }
        Ok(self.sketch)
    }
}
