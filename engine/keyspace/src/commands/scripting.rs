//! `EVAL`, `EVALSHA` and `SCRIPT`. The interpreter is in the `lua` module.

use bytes::Bytes;

use super::databases::is_flush_mode;
use super::lua::sha1_hex;
use super::{KeyspaceCommand, read_command, write_command};
use crate::data::{Fallible, Keyspace, ScriptCall};
use crate::resp::Resp;
use crate::resp::words::{integer, lowercase_argument, unknown_subcommand, wrong_arity_error};

#[rustfmt::skip]
pub(super) const COMMANDS: &[KeyspaceCommand] = &[
    write_command("eval", -3, "Runs a Lua script atomically", |keyspace, words| eval(keyspace, words, false)).with_counted_keys(2, false),
    read_command("eval_ro", -3, "EVAL for a script that doesn't write", |keyspace, words| eval(keyspace, words, true)).with_counted_keys(2, false),
    write_command("evalsha", -3, "Runs a stored script", |keyspace, words| eval_sha(keyspace, words, false)).with_counted_keys(2, false),
    read_command("evalsha_ro", -3, "EVALSHA for a script that doesn't write", |keyspace, words| eval_sha(keyspace, words, true)).with_counted_keys(2, false),
    write_command("script", -2, "Manages the stored scripts; LOAD, EXISTS, FLUSH", script_command).keyless(),
];

/// The length of a SHA-1 digest in hexadecimal.
const DIGEST_BYTES: usize = 40;
/// The amount of source code that compiles in about the time of reading one stored key, in bytes.
const SOURCE_BYTES_PER_OPERATION: usize = 16;

/// Splits the arguments of `EVAL` into `KEYS` and `ARGV`.
fn split_keys_and_arguments(words: &[Bytes]) -> Fallible<(&[Bytes], &[Bytes])> {
    let count = usize::try_from(integer(&words[2])?)
        .map_err(|_| Resp::err("Number of keys can't be negative"))?;
    words[3..]
        .split_at_checked(count)
        .ok_or_else(|| Resp::err("Number of keys can't be greater than number of args"))
}

/// Stores a script if it compiles, and returns its digest.
fn compile_and_store(keyspace: &mut Keyspace<'_>, source: &Bytes) -> Fallible<String> {
    keyspace.charge(source.len() / SOURCE_BYTES_PER_OPERATION);
    let digest = sha1_hex(source);
    keyspace
        .context
        .scripts
        .compile(digest.as_bytes(), source)?;
    keyspace.save_script(digest.as_bytes(), source)?;
    Ok(digest)
}

fn stored_script(keyspace: &mut Keyspace<'_>, digest: &[u8]) -> Fallible<Option<Bytes>> {
    match digest.len() {
        DIGEST_BYTES => keyspace.script(&digest.to_ascii_lowercase()),
        _ => Ok(None),
    }
}

fn eval(keyspace: &mut Keyspace<'_>, words: &[Bytes], read_only: bool) -> Fallible<Resp> {
    let (keys, arguments) = split_keys_and_arguments(words)?;
    let (digest, scripts) = (
        compile_and_store(keyspace, &words[1])?,
        keyspace.context.scripts,
    );
    scripts.run(
        keyspace,
        ScriptCall {
            digest: digest.as_bytes(),
            source: &words[1],
            keys,
            arguments,
            read_only,
        },
    )
}

fn eval_sha(keyspace: &mut Keyspace<'_>, words: &[Bytes], read_only: bool) -> Fallible<Resp> {
    let unknown = || Resp::Error("NOSCRIPT No matching script. Please use EVAL.".to_owned());
    if words[1].len() != DIGEST_BYTES {
        return Err(unknown());
    }
    let (keys, arguments) = split_keys_and_arguments(words)?;
    let (digest, scripts) = (words[1].to_ascii_lowercase(), keyspace.context.scripts);
    let source = keyspace.script(&digest)?.ok_or_else(unknown)?;
    scripts.run(
        keyspace,
        ScriptCall {
            digest: &digest,
            source: &source,
            keys,
            arguments,
            read_only,
        },
    )
}

fn script_command(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let subcommand = lowercase_argument(&words[1]);
    match (&*subcommand, &words[2..]) {
        ("load", [source]) => compile_and_store(keyspace, source).map(Resp::text),
        ("exists", digests @ [_, ..]) => {
            let exists = |digest: &Bytes| Ok(stored_script(keyspace, digest)?.is_some().into());
            digests.iter().map(exists).collect::<Fallible<_>>().map(Resp::Array)
        }
        ("flush", mode) if is_flush_mode(mode) => keyspace.flush_scripts().map(|()| Resp::OK),
        ("flush", _) => Err(Resp::err("SCRIPT FLUSH only support SYNC|ASYNC option")),
        // A script ends by itself when it reaches its time limit, and no other command runs before that.
        ("kill", []) => Err(Resp::Error("NOTBUSY No scripts in execution right now.".to_owned())),
        ("help", []) => Ok(Resp::array(
            [
                "SCRIPT LOAD <script>: stores a script on all replicas, and returns its SHA-1 digest.",
                "SCRIPT EXISTS <digest> [<digest> ...]: returns whether each script is stored.",
                "SCRIPT FLUSH [ASYNC|SYNC]: deletes all stored scripts.",
            ]
            .map(Resp::status),
        )),
        ("load" | "exists" | "kill" | "help", _) => Err(wrong_arity_error(format!("script|{subcommand}").as_bytes())),
        _ => Err(unknown_subcommand("SCRIPT", &words[1])),
    }
}
