//! The optional first line of a script, such as `#!lua flags=no-writes`.

use crate::data::Fallible;
use crate::resp::Resp;
use crate::resp::words::display_argument;

pub(super) struct ScriptHeader<'a> {
    /// The source without the header. It keeps the header's line break, so that errors have the right line numbers.
    pub(super) body: &'a [u8],
    /// Whether the header allows writes, or `None` if there is no header.
    writes: Option<bool>,
    allows_shards: bool,
}

impl<'a> ScriptHeader<'a> {
    pub(super) fn parse(source: &'a [u8]) -> Fallible<Self> {
        let mut header = Self {
            body: source,
            writes: None,
            allows_shards: true,
        };
        if !source.starts_with(b"#!") {
            return Ok(header);
        }
        let end = source
            .iter()
            .position(|byte| *byte == b'\n')
            .ok_or_else(|| Resp::err("Invalid script shebang"))?;
        (header.body, header.writes) = (&source[end..], Some(true));
        let mut parts = source[..end]
            .split(u8::is_ascii_whitespace)
            .filter(|part| !part.is_empty());
        if let Some(engine) = parts.next().filter(|engine| engine != b"#!lua") {
            return Err(Resp::err(format_args!(
                "Unexpected engine in script shebang: {}",
                display_argument(engine)
            )));
        }
        for part in parts {
            let unknown = || {
                Resp::err(format_args!(
                    "Unknown lua shebang option: {}",
                    display_argument(part)
                ))
            };
            for flag in part
                .strip_prefix(b"flags=")
                .ok_or_else(unknown)?
                .split(|byte| *byte == b',')
            {
                match flag {
                    b"no-writes" => header.writes = Some(false),
                    b"no-cluster" => header.allows_shards = false,
                    b"" | b"allow-oom" | b"allow-stale" | b"allow-cross-slot-keys" => {}
                    _ => {
                        return Err(Resp::err(format_args!(
                            "Unexpected flag in script shebang: {}",
                            display_argument(flag)
                        )));
                    }
                }
            }
        }
        Ok(header)
    }

    /// Checks that the script may run, and returns whether it must not write.
    pub(super) fn validate_and_resolve_read_only(
        &self,
        is_read_only_command: bool,
        has_shards: bool,
    ) -> Fallible<bool> {
        if has_shards && !self.allows_shards {
            return Err(Resp::err(
                "Can not run script on cluster, 'no-cluster' flag is set.",
            ));
        }
        if is_read_only_command && self.writes == Some(true) {
            return Err(Resp::err(
                "Can not execute a script with write flag using *_ro command.",
            ));
        }
        Ok(is_read_only_command || self.writes == Some(false))
    }
}
