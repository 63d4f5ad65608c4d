//! Draws a footer that stays below the scrolling output.

use unicode_width::UnicodeWidthStr as _;

/// The footer lines that are currently on the screen.
#[derive(Clone, Debug, Default)]
pub(super) struct Footer {
    lines: Vec<String>,
}

impl Footer {
    /// Returns the escape codes and text that replace the current footer with `lines`, or `None` if nothing changed.
    pub(super) fn render_if_changed(&mut self, lines: &[String], columns: usize) -> Option<String> {
        if self.lines == lines {
            return None;
        }
        // If the window was made narrower, each old line may now wrap over several rows.
        let rows = |line: &String| line.width().max(1).div_ceil(columns.max(1));
        let above = self.lines.iter().map(rows).sum::<usize>().saturating_sub(1);
        let mut out = match above {
            0 => "\r\x1b[J".to_owned(),
            above => format!("\r\x1b[{above}A\x1b[J"),
        };
        out.push_str(&lines.join("\n"));
        self.lines = lines.to_vec();
        Some(out)
    }

    /// Forgets the current footer after another program has printed below it, so that the next draw doesn't erase that
    /// output.
    #[cfg(unix)]
    pub(super) fn reset(&mut self) {
        self.lines.clear();
    }
}

#[cfg(test)]
mod tests {
    use std::num::NonZero;

    use super::Footer;

    #[test]
    fn the_footer_redraws_without_overwriting_printed_output() {
        let count = |number| NonZero::new(number).expect("there is a screen");
        let mut screen = vt100::Parser::new(count(4), count(20), 0);
        let mut footer = Footer::default();
        let mut show = |lines: &[&str], printed: &str| {
            let lines: Vec<String> = lines.iter().map(|line| (*line).to_owned()).collect();
            let codes = footer.render_if_changed(&lines, 20).unwrap_or_default();
            // Emulate the terminal driver, which translates `\n` to `\r\n`.
            screen.process((codes + printed).replace('\n', "\r\n").as_bytes());
            let rows: Vec<String> = screen.screen().rows(0, 20).collect();
            rows
        };
        assert_eq!(show(&["one", "two"], ""), ["one", "two", "", ""]);
        assert_eq!(show(&["one", "2"], ""), ["one", "2", "", ""]);
        assert_eq!(show(&[], "failed\n"), ["failed", "", "", ""]);
        assert_eq!(show(&["a", "b"], ""), ["failed", "a", "b", ""]);
        assert_eq!(show(&[], "x\ny\nz\n"), ["x", "y", "z", ""]);
        assert_eq!(show(&["a", "b"], ""), ["y", "z", "a", "b"]);
        assert_eq!(show(&[], ""), ["y", "z", "", ""]);
    }
}
