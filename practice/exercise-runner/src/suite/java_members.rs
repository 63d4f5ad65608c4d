//! Reads the signatures that a Java class declares, to tell whether a direct call to it would compile.

/// What a declaration is, as far as a call to it depends on that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum JavaMemberKind {
    Constructor,
    Record,
    Enum,
    Method { is_static: bool, is_void: bool },
}

/// A constructor, a nested record or enum, or a method.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct JavaMember {
    pub kind: JavaMemberKind,
    pub name: String,
    /// The parameters' types without spaces, or an enum's constants.
    pub parameters: Vec<String>,
    is_private: bool,
}

impl JavaMember {
    /// Returns the members that `class` itself declares in `source`, which doesn't have to compile.
    pub(super) fn parse_all(source: &str, class: &str) -> Vec<Self> {
        let code = without_comments_and_literals(source);
        let head = format!("class {class}");
        let rests = code.split(&head).skip(1);
        let mut bodies = rests.filter(|rest| !rest.starts_with(is_name_character));
        let Some((_, body)) = bodies.find_map(|rest| rest.split_once('{')) else {
            return Vec::new();
        };
        let (mut members, mut depth, mut start) = (Vec::new(), 0_usize, 0);
        for (at, mark) in body.match_indices(['{', '}', ';']) {
            match (mark, depth) {
                ("{", 0) => {
                    let (head, block) = (&body[start..at], &body[at + 1..]);
                    members
                        .extend(Self::parse(head, class).or_else(|| Self::parse_enum(head, block)));
                    depth = 1;
                }
                ("{", _) => depth += 1,
                ("}", 0) => break,
                ("}", _) => depth -= 1,
                _ => {}
            }
            start = at + 1;
        }
        let kind = JavaMemberKind::Constructor;
        if members.iter().all(|member| member.kind != kind) {
            members.extend(Self::parse(&format!("{class}()"), class));
        }
        members
    }

    /// Parses the text before a block, unless it is a field's value or has no parameter list.
    fn parse(head: &str, class: &str) -> Option<Self> {
        let (before, rest) = head.rsplit_once('(').filter(|_| !head.contains('='))?;
        let words = before.split(|c| !is_name_character(c));
        let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
        let (name, modifiers) = words.split_last()?;
        let kind = match modifiers.last() {
            _ if *name == class => JavaMemberKind::Constructor,
            Some(&"record") => JavaMemberKind::Record,
            result => JavaMemberKind::Method {
                is_static: modifiers.contains(&"static"),
                is_void: result == Some(&"void"),
            },
        };
        let parameter_type = |parameter: &str| {
            let declared = parameter.trim_end_matches(is_name_character);
            String::from_iter(declared.split_whitespace().filter(|word| *word != "final"))
        };
        let parameters = split_at_commas(rest.split_once(')')?.0);
        Some(Self {
            kind,
            name: (*name).to_owned(),
            parameters: parameters.into_iter().map(parameter_type).collect(),
            is_private: modifiers.contains(&"private"),
        })
    }

    fn parse_enum(head: &str, block: &str) -> Option<Self> {
        let (modifiers, name) = head.split_once("enum ")?;
        let constants = split_at_commas(block.split(['}', ';']).next()?);
        Some(Self {
            kind: JavaMemberKind::Enum,
            name: name.trim().to_owned(),
            parameters: constants.into_iter().map(str::to_owned).collect(),
            is_private: modifiers.contains("private"),
        })
    }

    pub(super) fn is_visible_to_tests(&self) -> bool {
        !self.is_private
    }
}

fn is_name_character(c: char) -> bool {
    c.is_alphanumeric() || "_$".contains(c)
}

/// Splits a list of parameters or types at the commas that are outside angle brackets.
pub(super) fn split_at_commas(list: &str) -> Vec<&str> {
    let mut depth = 0;
    let parts = list.split(|c| {
        depth += i32::from(c == '<') - i32::from(c == '>');
        c == ',' && depth == 0
    });
    parts.map(str::trim).filter(|it| !it.is_empty()).collect()
}

/// Replaces each comment, string and character literal with a space, because they can contain braces.
fn without_comments_and_literals(source: &str) -> String {
    const DELIMITERS: [(&str, &str); 5] = [
        ("//", "\n"),
        ("/*", "*/"),
        ("\"\"\"", "\"\"\""),
        ("\"", "\""),
        ("'", "'"),
    ];
    let (mut code, mut rest) = (String::new(), source.chars());
    loop {
        let opened = DELIMITERS
            .iter()
            .find_map(|(start, end)| Some((rest.as_str().strip_prefix(start)?, start, end)));
        let Some((inside, start, end)) = opened else {
            match rest.next() {
                Some(c) => code.push(c),
                None => return code,
            }
            continue;
        };
        rest = inside.chars();
        while !rest.as_str().is_empty() && !rest.as_str().starts_with(end) {
            if rest.next() == Some('\\') && start == end {
                rest.next();
            }
        }
        rest = rest.as_str().strip_prefix(end).unwrap_or_default().chars();
        code.push(' ');
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_declarations_of_the_class_itself_count() {
        let source = r#"
            // class Cache { void commented() {} }
            class CacheNode { void other() {} }
            public class Cache {
                record Entry(byte[] key) {}
                class Inner { void nested() {} }
                Object field = new Object() { void anonymous() {} };
                @SuppressWarnings("}") static Map<K, V> join(final Map<K, V> a, long b) throws E { char c = '}'; }
                void put() { String s = "\"}"; /* } */ }
            }
            class After { void after() {} }"#;
        let members = JavaMember::parse_all(source, "Cache");
        let shown = |it: &JavaMember| format!("{}({})", it.name, it.parameters.join(" "));
        assert_eq!(
            Vec::from_iter(members.iter().map(shown)),
            ["Entry(byte[])", "join(Map<K,V> long)", "put()", "Cache()"]
        );
    }
}
