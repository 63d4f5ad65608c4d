//! Helpers for generating HTML that can be embedded in Markdown, including text escaping and inline SVG.

/// Escapes text for use as HTML content or an attribute value. Line breaks become character references, because a blank
/// line would end the HTML block in Markdown.
pub fn escape(text: &str) -> String {
    let mut html = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '&' => html.push_str("&amp;"),
            '<' => html.push_str("&lt;"),
            '>' => html.push_str("&gt;"),
            '"' => html.push_str("&quot;"),
            '\'' => html.push_str("&#39;"),
            '\n' => html.push_str("&#10;"),
            '\r' => {}
            other => html.push(other),
        }
    }
    html
}

/// Escapes text as HTML and converts spans in backticks to `<code>` elements.
pub fn text_to_html(text: &str) -> String {
    let mut html = String::new();
    for (index, part) in text.split('`').enumerate() {
        if index % 2 == 1 {
            html.push_str("<code>");
            html.push_str(&escape(part));
            html.push_str("</code>");
        } else {
            html.push_str(&escape(part));
        }
    }
    html
}

/// Prepares an SVG document for inlining by removing its XML prolog and blank lines. The engine's SVGs use no ids, so a
/// page can contain any number of them.
pub fn embed_svg(svg: &str) -> String {
    let start = svg.find("<svg").unwrap_or(0);
    svg[start..]
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .collect::<Vec<_>>()
        .join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn html_special_characters_and_newlines_are_escaped() {
        assert_eq!(
            escape("<b a=\"x\">&'\n\n</b>"),
            "&lt;b a=&quot;x&quot;&gt;&amp;&#39;&#10;&#10;&lt;/b&gt;"
        );
    }

    #[test]
    fn backticks_render_as_escaped_inline_code() {
        assert_eq!(text_to_html("a `<b>` c"), "a <code>&lt;b&gt;</code> c");
    }

    #[test]
    fn an_embedded_svg_has_no_xml_prolog_or_blank_lines() {
        let svg =
            "<?xml version=\"1.0\"?>\n<svg viewBox=\"0 0 1 1\">\n\n  <path d=\"M0,0\"/>\n</svg>\n";
        assert_eq!(
            embed_svg(svg),
            "<svg viewBox=\"0 0 1 1\">\n<path d=\"M0,0\"/>\n</svg>"
        );
    }
}
