//! Finds a top-level field in a JSON object, for indexes. It neither validates nor copies the rest of the value, which
//! a replica would otherwise do on every write.

/// Returns the contents of a string, or any other value as it is written. A `null` counts as a missing field.
pub(super) fn read_json_field(object: &[u8], field: &[u8]) -> Option<Vec<u8>> {
    let mut rest = object.trim_ascii().strip_prefix(b"{")?;
    loop {
        let (name, value) = (take_value(&mut rest)?, take_value(&mut rest)?);
        if decode_string(name)? == field {
            return match value {
                b"null" => None,
                [b'"', ..] => decode_string(value),
                _ => Some(value.to_vec()),
            };
        }
    }
}

/// Removes the next name or value from `rest`, with the separator after it.
fn take_value<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let (mut depth, mut is_quoted, mut end) = (0_usize, false, 0);
    loop {
        match *rest.get(end)? {
            b'\\' => end += 1,
            b'"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            b':' | b',' | b'}' if depth == 0 => break,
            b'{' | b'[' => depth += 1,
            b'}' | b']' => depth = depth.checked_sub(1)?,
            _ => {}
        }
        end += 1;
    }
    let value = rest[..end].trim_ascii();
    *rest = &rest[end + 1..];
    Some(value)
}

fn decode_string(quoted: &[u8]) -> Option<Vec<u8>> {
    let mut rest = str::from_utf8(quoted.strip_prefix(b"\"")?.strip_suffix(b"\"")?).ok()?;
    let mut units = Vec::new();
    while let Some((plain, escape)) = rest.split_once('\\') {
        let (unit, length) = match escape.bytes().next()? {
            b'u' => (u16::from_str_radix(escape.get(1..5)?, 16).ok()?, 5),
            letter => {
                let index = br#""\/bfnrt"#.iter().position(|it| *it == letter)?;
                (b"\"\\/\x08\x0c\n\r\t"[index].into(), 1)
            }
        };
        units.extend(plain.encode_utf16());
        units.push(unit);
        rest = &escape[length..];
    }
    Some((String::from_utf16(&units).ok()? + rest).into_bytes())
}
