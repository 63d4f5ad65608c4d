//! Splits CSV rows into fields, following RFC 4180.

use csv_core::{ReadFieldResult, Reader, ReaderBuilder};
use kvorum::base::limits::VALUE_BYTES_MAX;

/// The delimiters that are detected without `--delimiter`.
const DELIMITERS: [u8; 4] = *b",;\t|";
/// The limit for a row that spans several lines. Without it, one unclosed quote would consume the whole input.
const MULTILINE_ROW_BYTES_MAX: usize = 4 * VALUE_BYTES_MAX;

pub(super) const UNCLOSED_QUOTE: &str = "a quoted field in this row has no closing quote";

/// Collects lines into rows.
pub(super) struct CsvRows {
    /// The parser, once the delimiter is known.
    reader: Option<Reader>,
    /// The lines of the current row that have been read so far.
    row: String,
    /// The fields of the current row that are complete.
    fields: Vec<String>,
    /// The decoded start of the current field, and its position in `row`.
    field: Vec<u8>,
    field_start: usize,
    /// The number of line breaks inside the latest row.
    extra_lines: u64,
}

impl CsvRows {
    pub(super) fn new(delimiter: Option<u8>) -> Self {
        Self {
            reader: delimiter.map(new_csv_reader),
            row: String::new(),
            fields: Vec::new(),
            field: Vec::new(),
            field_start: 0,
            extra_lines: 0,
        }
    }

    /// Returns whether the latest line ended inside a quoted field.
    pub(super) fn is_in_quotes(&self) -> bool {
        !self.row.is_empty()
    }

    pub(super) fn take_extra_lines(&mut self) -> u64 {
        std::mem::take(&mut self.extra_lines)
    }

    /// Parses the next line. Returns the fields if the line completes a row.
    pub(super) fn parse_line(&mut self, line: &str) -> Result<Option<Vec<String>>, String> {
        let reader = match (&mut self.reader, line.as_bytes()) {
            (Some(reader), _) => reader,
            // Excel names the delimiter in a first line such as `sep=;`.
            (unknown, [b's', b'e', b'p', b'=', delimiter]) => {
                *unknown = Some(new_csv_reader(*delimiter));
                return Ok(None);
            }
            (unknown, _) => unknown.insert(new_csv_reader(detect_delimiter(line)?)),
        };
        let mut position = self.row.len();
        if position > MULTILINE_ROW_BYTES_MAX {
            return Err(format!(
                "{UNCLOSED_QUOTE} within {MULTILINE_ROW_BYTES_MAX} bytes"
            ));
        }
        self.row.push_str(line);
        self.row.push('\n');
        let mut output = vec![0; line.len() + 2];
        while position < self.row.len() {
            let (result, read, written) =
                reader.read_field(&self.row.as_bytes()[position..], &mut output);
            position += read;
            self.field.extend_from_slice(&output[..written]);
            if let ReadFieldResult::Field { record_end } = result {
                let field = String::from_utf8_lossy(&self.field).into_owned();
                check_quoting(&self.row[self.field_start..position - 1], &field)?;
                self.fields.push(field);
                self.field.clear();
                self.field_start = position;
                if record_end {
                    self.row.clear();
                    self.field_start = 0;
                    return Ok(Some(std::mem::take(&mut self.fields)));
                }
            }
        }
        self.extra_lines += 1;
        Ok(None)
    }
}

fn new_csv_reader(delimiter: u8) -> Reader {
    ReaderBuilder::new().delimiter(delimiter).build()
}

/// Returns the only known delimiter that occurs outside quotes.
fn detect_delimiter(line: &str) -> Result<u8, String> {
    let unquoted: String = line.split('"').step_by(2).collect();
    let mut found = DELIMITERS
        .into_iter()
        .filter(|delimiter| unquoted.as_bytes().contains(delimiter));
    match (found.next(), found.next()) {
        (Some(one), Some(other)) => Err(format!(
            "the columns could be separated by {:?} or by {:?}; choose one with --delimiter",
            char::from(one),
            char::from(other)
        )),
        (only, _) => Ok(only.unwrap_or(b',')),
    }
}

/// The parser accepts malformed fields such as `"a"b` and drops their quotes, so this function rejects them.
fn check_quoting(raw: &str, field: &str) -> Result<(), String> {
    if !raw.starts_with('"') || raw == format!("\"{}\"", field.replace('"', "\"\"")) {
        return Ok(());
    }
    Err(
        "a quoted field has text after its closing quote; write each quote inside a field as \"\""
            .to_owned(),
    )
}
