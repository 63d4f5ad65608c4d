//! Keeps the meaning of the scripts in versions 1 to 9, which relied on other defaults for a leaderless cluster.

use serde_json::Value;

/// Adds the earlier defaults to every script in `record`, wherever today's could change the run.
pub(super) fn pin_earlier_defaults(record: &mut Value) {
    match record {
        Value::Array(items) => items.iter_mut().for_each(pin_earlier_defaults),
        Value::Object(fields) => {
            for (name, value) in fields {
                match value {
                    Value::String(script) if name == "script" => {
                        *script = Vec::from_iter(script.split('\n').map(pin_line)).join("\n");
                    }
                    _ => pin_earlier_defaults(value),
                }
            }
        }
        _ => {}
    }
}

fn pin_line(line: &str) -> String {
    let Some(settings) = line.strip_prefix("cluster ") else {
        return line.to_owned();
    };
    let value = |name: &str| {
        let mut pairs = settings.split(' ').filter_map(|it| it.split_once('='));
        pairs.find(|it| it.0 == name).map(|it| it.1)
    };
    if value("mode").is_some_and(|it| it != "leaderless") {
        return line.to_owned();
    }
    let number = |name, usual: u32| value(name).and_then(|it| it.parse().ok()).unwrap_or(usual);
    let (zones, replication) = (number("zones", 1), number("replication", 3));
    let has_hints = value("hints") != Some("off");
    let has_fallbacks = has_hints && value("sloppy") == Some("on");
    let has_zones = zones > 1 && value("zoneaware") != Some("off");
    // The spread also orders the fallback nodes.
    let spread_matters = has_zones && (has_fallbacks || replication > zones + 1);
    let earlier = [
        ("read", "2", replication > 3),
        ("write", "2", replication > 3),
        ("sloppyreads", "off", has_fallbacks),
        ("hintfrom", "write", has_hints),
        ("evenzones", "off", spread_matters),
    ];
    let missing = earlier.iter().filter(|it| it.2 && value(it.0).is_none());
    missing.fold(line.to_owned(), |line, (name, value, _)| {
        format!("{line} {name}={value}")
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_stored_script_gets_the_earlier_defaults_that_it_lacks() {
        for (settings, added) in [
            ("nodes=6 zones=3", " hintfrom=write"),
            (
                "nodes=6 zones=3 sloppy=on",
                " sloppyreads=off hintfrom=write evenzones=off",
            ),
            (
                "zones=3 replication=5 write=3 hints=off",
                " read=2 evenzones=off",
            ),
            ("sloppy=on sloppyreads=on hintfrom=outage", ""),
            ("zones=3 replication=5 mode=raft", ""),
        ] {
            let record = |added| {
                let script = format!("# A claim.\ncluster {settings}{added}\nget cart -> milk\n");
                json!({ "claims": [{ "script": script }] })
            };
            let mut stored = record("");
            pin_earlier_defaults(&mut stored);
            assert_eq!(stored, record(added));
        }
    }
}
