//! Rewords a script line's output as a person would say it, for the choices of labs and predictions.

const NOTHING: &str = "(nothing)";
const READS: [&str; 4] = ["get", "scan", "query", "blob"];

/// Returns the output `printed` of the script line `command` in words that complete "The result is". Text that is
/// already in words stays as it is.
#[must_use]
pub fn spoken_result(command: &str, printed: &str) -> String {
    let words = Vec::from_iter(command.split_whitespace());
    let keys = batch_keys(&words);
    if let Some(codes) = printed.strip_prefix("error ") {
        // A failed batch repeats its error for each key.
        let code = codes.split(';').next().unwrap_or(codes);
        let is_read = !keys.is_empty() || words.first().is_some_and(|verb| READS.contains(verb));
        return format!("an error: {}", error_meaning(code, is_read));
    }
    if !keys.is_empty() {
        let pairs = keys.into_iter().zip(printed.split("; "));
        let pairs =
            pairs.map(|(key, values)| format!("{}: {}", short_key(key), spoken_values(values)));
        return Vec::from_iter(pairs).join(", ");
    }
    match printed.split(' ').collect::<Vec<_>>().as_slice() {
        ["ok"] => "success".to_owned(),
        [NOTHING] if command.starts_with("show hints") => "no hints".to_owned(),
        [holder, "keeps", count, "for", owner] => {
            let noun = if *count == "1" { "hint" } else { "hints" };
            format!("{count} {noun} on {holder}, for {owner}")
        }
        _ => spoken_values(printed),
    }
}

/// Returns the keys of a command that reads several, possibly followed by its options.
fn batch_keys<'c>(words: &[&'c str]) -> Vec<&'c str> {
    match words {
        ["mget", keys @ ..] => keys.to_vec(),
        ["transact", rest @ ..] => {
            let reads = rest.windows(2).filter(|pair| pair[0] == "get");
            reads.map(|pair| pair[1].trim_end_matches(',')).collect()
        }
        _ => Vec::new(),
    }
}

/// Shortens a key such as `cart:alice` to the name in it.
fn short_key(key: &str) -> &str {
    match key.rsplit_once(':') {
        Some((_, name)) if name.starts_with(char::is_alphabetic) => name,
        _ => key,
    }
}

fn spoken_pair(text: &str) -> String {
    match text.split_once('=') {
        Some((key, value)) => format!("{} = {value}", short_key(key)),
        None => text.to_owned(),
    }
}

fn error_meaning(code: &str, is_read: bool) -> &str {
    match code {
        "unavailable" if !is_read => "not applied",
        "ambiguous" => "outcome unknown",
        "corruption" => "corrupt data",
        "io" => "disk failure",
        other => other,
    }
}

fn spoken_values(printed: &str) -> String {
    if printed == NOTHING {
        return "nothing".to_owned();
    }
    let items = split_outside_quotes(printed);
    let is_phrase = |item: &&str| !item.starts_with('"') && item.contains(' ');
    if items.iter().any(is_phrase) {
        let words = printed.split(' ').map(|word| match word {
            "us" => "\u{b5}s".to_owned(),
            "us," => "\u{b5}s,".to_owned(),
            other => spoken_pair(other),
        });
        return Vec::from_iter(words).join(" ");
    }
    let spaced = |item: &&str| spoken_pair(&item.replace(", ", ",").replace(',', ", "));
    match Vec::from_iter(items.iter().map(spaced)).as_slice() {
        [one, other] if one == other => format!("{one} twice"),
        [one, other] if !printed.contains('=') => format!("both {one} and {other}"),
        [most @ .., last] if !most.is_empty() => format!("{} and {last}", most.join(", ")),
        all => all.concat(),
    }
}

/// Splits a list at its commas. A value that contains a comma is printed in quotes.
fn split_outside_quotes(list: &str) -> Vec<&str> {
    let mut is_quoted = false;
    let items = list.split(|character| {
        is_quoted ^= character == '"';
        character == ',' && !is_quoted
    });
    items.map(str::trim).collect()
}

#[cfg(test)]
mod tests {
    use super::spoken_result;

    #[test]
    fn outputs_read_as_a_person_would_say_them() {
        for (command, printed, spoken) in [
            ("get cart", "milk", "milk"),
            ("get cart", "(nothing)", "nothing"),
            ("get cart", "eggs, milk", "both eggs and milk"),
            ("get cart", "eggs, eggs", "eggs twice"),
            ("get cart", "a, b, c", "a, b and c"),
            ("get x", r#""a,b", "a,c""#, r#"both "a, b" and "a, c""#),
            ("get cart", "error unavailable", "an error: unavailable"),
            ("put a 1", "error unavailable", "an error: not applied"),
            ("put a 1", "error ambiguous", "an error: outcome unknown"),
            ("put a 1", "ok", "success"),
            ("scan", "a=1, b=2", "a = 1 and b = 2"),
            ("mget u:a b to=n1", "(nothing); 2", "a: nothing, b: 2"),
            ("transact get a, get b", "7; 3", "a: 7, b: 3"),
            ("scan", "cart:bob=jam, id:1=x", "bob = jam and id:1 = x"),
            ("show hints", "(nothing)", "no hints"),
            ("show hints", "n1 keeps 1 for n2", "1 hint on n1, for n2"),
            ("load 9", "p50 20 us, p99 1 ms", "p50 20 \u{b5}s, p99 1 ms"),
            ("get cart", "", ""),
        ] {
            assert_eq!(spoken_result(command, printed), spoken);
        }
    }
}
