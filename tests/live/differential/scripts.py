"""Lua scripts: the conversion of values, errors, and the libraries."""

# ruff: noqa: E501 (each script is one line)

import hashlib
import random

from .area import Area, Command

# One script on each line. Each gets one key and two arguments.
SCRIPTS = r"""
return {KEYS[1], ARGV[1], #KEYS, #ARGV}
return {1, 2.9, -2.9, 'a', true, false, {1, {2}}, nil, 5}
return {1e30, -1e30, 2^53}
return {{ok='fine'}, {err='MY error'}, {double=2.5}, {map={a=1}}, {set={a=true}}, {ok=1}, {}}
return {ok='two\r\nlines'}
return {err='plain'}
return
return redis.error_reply(ARGV[1])
return {redis.error_reply('-A b'), redis.error_reply('A b c'), redis.error_reply(1), redis.status_reply()}
return cjson.decode('[1.5e+1,1-2.5e1]')
return redis.status_reply('DONE')
return {redis.status_reply('\255\n\195'), {ok='\195\169'}}
return {rawget(_G, 'redis') == redis, rawget(_G, 'nothing') == nil, rawget(string, 'len')('ab'), string.gfind('a b', '%w')()}
local t = {} for i = 1, 7999 do t[i] = 1 end return select('#', unpack(t))
return {redis.sha1hex(ARGV[1]), redis.sha1hex(12)}
redis.sha1hex()
redis.log(redis.LOG_DEBUG, 'text') return redis.replicate_commands()
redis.log(9, 'text')
redis.log('x', 'text')
redis.log(1)
redis.setresp(4)
redis.setresp(3) return tostring(redis.call('get', 'nothing'))
redis.setresp(3) redis.call('del', 'lua') redis.call('hset', 'lua', 'a', 1) return redis.call('hgetall', 'lua')
redis.setresp(3) redis.call('del', 'lua') redis.call('sadd', 'lua', 'a') return redis.call('smembers', 'lua')
redis.setresp(3) redis.call('del', 'lua') redis.call('zadd', 'lua', 1.5, 'a') return redis.call('zrange', 'lua', 0, -1, 'withscores')
redis.call('del', 'lua') redis.call('zadd', 'lua', 0.1, 'a', 1e20, 'b') return redis.call('zrange', 'lua', 0, -1, 'withscores')
return {redis.call('echo', 0.1), redis.call('echo', 1e17), redis.call('echo', 2^53), redis.call('echo', -1/0), redis.call('echo', 1e-7)}
return redis.call('incr', KEYS[1])
redis.call('set', KEYS[1], ARGV[1]) redis.call('lpush', KEYS[1], 1)
redis.call('select', 1) return redis.call('append', KEYS[1], 'x')
return redis.call()
return redis.pcall('get', {})
return redis.call('nosuch')
return redis.call('get')
return redis.call('multi')
return redis.pcall('eval', 'return 1', 0)
return {pcall(redis.call, 'incrby', KEYS[1], 'x')}
return {pcall(error, {1})}
return {pcall(function() error('why') end)}
return {xpcall(function() redis.call('nosuch') end, function(e) return e.err end)}
return {xpcall(function() return 1, 2 end, error)}
error('why')
error({err='MY error'})
error()
error(12)
local t = nil; return t.x
return nosuch
x = 1
redis.call = 1
string.x = 1
return os.time()
return io
return 1 +
local f = coroutine.wrap(function(a) return coroutine.yield(a + 1) * 2 end) return {f(1), f(4)}
return {coroutine.resume(coroutine.create(function() error('why') end))}
local t = {3, 1, 2} table.sort(t) table.insert(t, 1, 9) table.insert(t, 8) return {table.remove(t, 2), table.remove(t), table.concat(t, ','), table.maxn(t), table.getn(t)}
local t = {'a', 'c', 'b'} table.sort(t, function(a, b) return a > b end) return {unpack(t, 2)}
return {ARGV[1]:upper(), ARGV[1]:reverse(), ARGV[2]:rep(5), ('x'):rep(-1), string.format('%5.2f %q %d', 1.5, ARGV[1], 7)}
return {math.floor(2.5), math.max(1, 2), math.random(4, 4), math.random() < 1, tostring(1e15), tonumber('0x10')}
return cjson.encode({1, 'a/"\n\0\127', {a={}}, 0.1, 1e15, 123456789012345678, cjson.null, true, ARGV[1]})
return {cjson.encode({[1]=1, [3]=3}), cjson.encode({[1.5]=1}), cjson.encode(nil)}
return cjson.encode({[100]=1})
return cjson.encode({type})
return cjson.encode(1/0)
return {cmsgpack.pack(1, -1, 200, -200, 70000, -70000, 2^40, -2^40, 1.5, 0.1, 1/0, ARGV[1], true, nil, {}, {1, 2}, {a=1})}
local t = {} t[1] = t return cmsgpack.pack(t, ('x'):rep(40), ('x'):rep(300))
return {cmsgpack.unpack(cmsgpack.pack({1, {ARGV[1]}}, -200, 2^40, ('x'):rep(300)))}
return {{cmsgpack.unpack_one('\1\2\3', 1)}, {cmsgpack.unpack_limit('\1\2\3', 2, 1)}}
return {cmsgpack.unpack('\146\1')}
return {cmsgpack.unpack('\193')}
return {struct.unpack('dLc0', struct.pack('dLc0', 1.5e12, #ARGV[1], ARGV[1]))}
return {struct.unpack('Bc0Lc0', struct.pack('Bc0Lc0', #ARGV[1], ARGV[1], #ARGV[2], ARGV[2]))}
return {struct.pack('>hI3xs<fb', -2, 70000, 'ab', 1.5, -1), struct.pack('!4bi', 1, 2), struct.size('!bdh'), struct.unpack('>hi3', '\255\254\255\0\1')}
return {struct.unpack('i', 'ab')}
return {struct.pack('y', 1)}
return {bit.band(0xff, 0x0f, 7), bit.bor(1, 2), bit.bxor(3, 1), bit.bnot(0), bit.tobit(2^32 + 5), bit.bswap(1), bit.tohex(-255), bit.tohex(255, -3)}
return {bit.lshift(1, 31), bit.rshift(-1, 33), bit.arshift(-8, 1), bit.rol(-2, 4), bit.ror(1, 1), bit.tobit(2.5)}
return bit.band('x')
""".strip().splitlines()
HEADERS = ["#!lua", "#!lua flags=no-writes", "#!lua flags=allow-oom,x", "#!lua name=x", "#!python"]
PATTERN_PARTS = [*"ab1 .^$*+-?()[]%", "%a", "%d", "%S", "[a-c]", "[^a]", "(.)", "(a*)", "()", "%1", "%b()", "%f[%w]"]
PATTERN_CALLS = [
    "return {string.find(ARGV[1], ARGV[2], ARGV[3])}",
    "return {string.find(ARGV[1], ARGV[2], ARGV[3], true)}",
    "return {string.match(ARGV[1], ARGV[2], ARGV[3])}",
    "return {string.gsub(ARGV[1], ARGV[2], '<%0%1%%>')}",
    "return {string.gsub(ARGV[1], ARGV[2], {a='A', b=false}, ARGV[3])}",
    "return {string.gsub(ARGV[1], ARGV[2], function(one, two) return two end)}",
    "local all = {} for one, two in string.gmatch(ARGV[1], ARGV[2]) do all[#all + 1] = {one, two} end return all",
]
JSON_PARTS = [
    *'[]{}:, "',
    "[",
    "]",
    "1",
    "-2.5e1 ",
    "true",
    "null",
    '"a"',
    '"a":',
    r'"\u00e9\ud83d\ude00\n"',
    r'"\ud83d"',
    r'"\q"',
]


def script(rng: random.Random) -> list[Command]:
    source = rng.choice(SCRIPTS)
    if rng.random() < 0.1:
        source = f"{rng.choice(HEADERS)}\n{source}"
    digest = rng.choice([str.lower, str.upper])(hashlib.sha1(source.encode("latin-1")).hexdigest())
    arguments = ["1", rng.choice(["s1", "s2", "l1"]), *rng.choices(["a", "12", "two words", "a\tb"], k=2)]
    suffix = rng.choice(["", "", "", "_ro"])
    first = rng.choice([["script", "load", source], ["eval" + suffix, source, *arguments], ["ping"]])
    return [first, ["script", "exists", digest], ["evalsha" + suffix, digest, *arguments]]


def pattern(rng: random.Random) -> list[Command]:
    text, wanted = rng.choices("aab1 ()", k=rng.randint(0, 8)), rng.choices(PATTERN_PARTS, k=rng.randint(0, 4))
    # Kvorum always reports an unfinished capture, and Lua only if gsub uses it.
    calls = [call for call in PATTERN_CALLS if "gsub" not in call or "(" not in wanted]
    # Under pcall, the message is compared without its position.
    source = f"local ok, result = pcall(function() {rng.choice(calls)} end) return ok and result or result:gsub('^user_script:1: ', '')"
    return [["eval", source, "0", "".join(text), "".join(wanted), str(rng.choice([1, 1, 0, 3, -2, 20]))]]


def json(rng: random.Random) -> list[Command]:
    text = "".join(rng.choices(JSON_PARTS, k=rng.randint(0, 4)))
    return [
        [
            "eval",
            "return {cjson.encode(cjson.decode(ARGV[1]))}",
            "0",
            rng.choice([text, f"[{text}]", f'{{"a":{text}}}']),
        ]
    ]


FORMS = {
    "s": """eval return I [K] [K]; eval_ro return I K; evalsha x 0; evalsha_ro DIGEST I; script exists [DIGEST] x;
        script kill; script load; script x; script flush MODE MODE""",
}
WORDS: dict[str, list[object]] = {"DIGEST": ["0" * 40], "MODE": ["sync", "x"]}
AREA = Area(FORMS, WORDS, generators=[script, script, script, pattern, pattern, json])
