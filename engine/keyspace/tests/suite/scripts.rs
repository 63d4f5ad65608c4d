//! The limits and the sandbox of Lua scripts. tests/live compares everything else with a real Redis.

use kvorum_keyspace::resp::Resp;

use crate::cluster::{Sim, format_reply};

fn eval(sim: &mut Sim, script: &str) -> Resp {
    sim.run_command(&["EVAL", script, "0"])
}

#[track_caller]
fn assert_fails(reply: &Resp, message: &str, script: &str) {
    assert!(
        matches!(reply, Resp::Error(text) if text.contains(message)),
        "{script}: {reply:?}"
    );
}

#[track_caller]
fn assert_stopped(limit: &str, scripts: &[&str]) {
    let mut sim = Sim::single_node();
    for script in scripts {
        let reply = eval(
            &mut sim,
            &format!("redis.call('set', 'written', 1) redis.call('select', 1) {script}"),
        );
        assert_fails(&reply, limit, script);
        assert_eq!(
            eval(&mut sim, "return redis.call('dbsize')"),
            Resp::Integer(0),
            "{script}"
        );
        assert_eq!(sim.run_command(&["GET", "written"]), Resp::Nil, "{script}");
    }
}

#[test]
fn a_script_cannot_catch_its_time_limit() {
    assert_stopped(
        "time limit",
        &[
            "while true do end",
            "while true do pcall(function() while true do end end) end",
            "local function spin() while true do end end xpcall(spin, spin) return 1",
            "coroutine.resume(coroutine.create(function() while true do end end)) return 1",
            "local function f(n) if n > 0 then coroutine.wrap(f)(n - 1) coroutine.wrap(f)(n - 1) end end f(50)",
            "while true do redis.pcall('incr', 'n') end",
            "while true do pcall(redis.call, 'nosuch') end",
        ],
    );
}

#[test]
fn library_calls_count_toward_the_time_limit() {
    assert_stopped(
        "time limit",
        &[
            "return ('a'):rep(100):find(('a*'):rep(30) .. 'b')",
            "return ('a'):rep(4e6):find(('a'):rep(2e6) .. 'b', 1, true)",
            "return ('a'):rep(1e6):gsub('.', '%0%0')",
            "local s = ('a'):rep(1e6) while true do s:upper() end",
            "local s = ('a'):rep(1e6) while true do redis.sha1hex(s) end",
            "table.insert({}, -1e9, 1)",
            "local t = {} for i = 1, 1e6 do t[i] = i + 0.1 end return #table.concat(t)",
            "local t = {} for i = 1, 1e5 do t[i] = -i end while true do table.sort(t) end",
            "local t = {} for i = 1, 60 do t = {t, t} end return cjson.encode(t)",
            "local t = {} for i = 1, 60 do t = {t, t, t, t} end return cmsgpack.pack(t)",
            "local t = {} for i = 1, 60 do t = {t, t} end return t",
            "redis.call('setrange', 's', 4e6, 'x') while true do redis.call('bitcount', 's') end",
        ],
    );
}

#[test]
fn a_script_cannot_catch_its_memory_limit() {
    assert_stopped(
        "memory limit",
        &[
            "return #('x'):rep(1e9)",
            "pcall(string.rep, 'x', 1e9) return 1",
            "coroutine.resume(coroutine.create(function() return ('x'):rep(1e9) end)) return 1",
            "local s, t = ('x'):rep(1e6), {} for i = 1, 100 do t[i] = s end return t",
            "local s, t = ('x'):rep(1e6), {} for i = 1, 100 do t[i] = s end return cmsgpack.pack(t)",
            "redis.call('setrange', 's', 1e7, 'x') local t = {} for i = 1, 9 do t[i] = redis.pcall('getrange', 's', i, -1) end",
        ],
    );
}

#[test]
fn a_script_that_recurses_too_deeply_changes_nothing() {
    assert_stopped(
        "stack overflow",
        &[
            "local function f() return 1 + f() end f()",
            "local function f() table.sort({1, 2}, f) end f()",
        ],
    );
}

#[test]
fn a_long_list_is_joined_like_a_short_one() {
    let script = "local t, s = {}, '2' for i = 1, 5000 do t[i] = i % 2 == 0 and i or 'x' end
        for i = 3, 4000 do s = s .. ',' .. t[i] end
        return {table.concat(t, ',', 2, 4000) == s, #table.concat(t), (pcall(table.concat, t, '', 1, 5001))}";
    assert_eq!(
        format_reply(&eval(&mut Sim::single_node(), script)),
        "[1 11948 nil]"
    );
}

#[test]
fn the_limits_leave_room_for_real_work() {
    let script = "local sum = 0 for i = 1, 2e6 do sum = sum + i end
        for i = 1, 20000 do redis.call('set', 'key' .. i, i) end
        local words = {} for i = 1, 7000 do words[i] = 'key' .. i end
        return redis.call('del', unpack(words))";
    assert_eq!(eval(&mut Sim::single_node(), script), Resp::Integer(7000));
}

#[test]
fn the_scripts_of_one_transaction_share_a_limit() {
    let mut sim = Sim::single_node();
    sim.run_command(&["MULTI"]);
    for _ in 0..8 {
        eval(&mut sim, "for i = 1, 1.2e7 do end return 1");
    }
    assert_eq!(
        format_reply(&sim.run_command(&["EXEC"])),
        "[1 1 1 1 1 -ERR -ERR -ERR]"
    );
}

#[test]
fn a_script_cannot_leave_the_sandbox_or_change_it() {
    let mut sim = Sim::single_node();
    for name in [
        "os",
        "io",
        "debug",
        "require",
        "package",
        "dofile",
        "load",
        "loadstring",
        "getfenv",
        "newproxy",
    ] {
        assert_fails(
            &eval(&mut sim, &format!("return {name}")),
            "nonexistent global variable",
            name,
        );
    }
    for (script, message) in [
        ("\x1bLuaQ\0\x01\x04\x08\x04\x08\0", "Error compiling script"),
        ("return string.dump(type)", "attempt to call"),
        ("_G.x = 1", "readonly"),
        ("KEYS = 1", "readonly"),
        ("rawset(_G, 'x', 1)", "readonly"),
        ("rawset(cjson, 'encode', 1)", "readonly"),
        ("table.insert(redis, 1)", "readonly"),
        ("getmetatable('').__index.len = 1", "readonly"),
        ("setmetatable(_G, nil)", "protected metatable"),
        ("getmetatable(_G).__index.x = 1", "attempt to index"),
    ] {
        assert_fails(&eval(&mut sim, script), message, script);
    }
    let random = "local first = math.random(1e9) math.randomseed(1) return first";
    eval(&mut sim, random);
    assert_ne!(eval(&mut sim, random), eval(&mut sim, random));
}

#[test]
fn extreme_scripts_get_an_error_instead_of_crashing_the_node() {
    let mut sim = Sim::single_node();
    for (script, message) in [
        (
            "local function f() return 1 + f() end f()",
            "stack overflow",
        ),
        (
            "local function f() ('a'):gsub('.', f) end f()",
            "stack overflow",
        ),
        (
            "local function f() coroutine.wrap(f)() end f()",
            "stack overflow",
        ),
        (
            "local function f() table.sort({1, 2}, f) end f()",
            "stack overflow",
        ),
        ("return unpack({}, -2^31, 2^31 - 1)", "out of range"),
        ("return unpack({}, 1, 1e6)", "too many results"),
        ("return ('a'):rep(1e5):find(('a?'):rep(1e5))", "too complex"),
        ("return cjson.decode(('['):rep(1e5))", "too many nested"),
        (
            "return cmsgpack.unpack(('\\145'):rep(1e5))",
            "Too many nested",
        ),
        (
            "return cmsgpack.unpack(('\\161a'):rep(1e5))",
            "too many return values",
        ),
        (
            "return struct.unpack(('c1'):rep(1e5), ('a'):rep(1e5))",
            "too many results",
        ),
        (
            "return struct.pack('!1073741824i2147483647', 1)",
            "larger than limit",
        ),
        (
            "local t = {} for i = 1, 7995 do t[i] = 'a' end return redis.call('echo', unpack(t))",
            "ERR",
        ),
        ("coroutine.yield()", "attempt to yield"),
        ("error({})", "unknown error"),
        (&"(".repeat(100_000), "Error compiling script"),
        (&" ".repeat(1 << 20), "a script can have at most"),
    ] {
        assert_fails(
            &eval(&mut sim, script),
            message,
            &script[..script.len().min(100)],
        );
    }
    assert!(format_reply(&eval(&mut sim, "local t = {} t[1] = t return t")).contains("[[-ERR]]"));
}

#[test]
fn a_stored_script_outlasts_the_cache_of_compiled_scripts() {
    let mut sim = Sim::single_node();
    let Resp::Bulk(digest) = sim.run_command(&["SCRIPT", "LOAD", "return 7"]) else {
        panic!("no digest")
    };
    for number in 0..30 {
        assert_eq!(
            eval(&mut sim, &format!("return {number}{}", " ".repeat(200_000))),
            Resp::Integer(number)
        );
    }
    assert_eq!(
        sim.run_command(&[&b"EVALSHA"[..], &digest, b"0"]),
        Resp::Integer(7)
    );
}
