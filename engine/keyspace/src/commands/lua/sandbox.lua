-- Builds the environment that scripts see. It runs once per interpreter.
--
-- Scripts get only what is listed here, behind read-only proxies, so one script can't leave anything for the next. The
-- interpreter can't interrupt a function that is written in C, so each one that can run long first pays for its work.

local host, patterns, redis, cjson, cmsgpack, struct, bit = ...
local spend, caught, fail = host.spend, host.caught, host.fail
local error, next, rawset, select, setmetatable, tonumber, type = error, next, rawset, select, setmetatable, tonumber, type
local pcall, unpack, create, resume = pcall, unpack, coroutine.create, coroutine.resume
local concat, insert, remove, sort = table.concat, table.insert, table.remove, table.sort
local format, rep, sub, search = string.format, string.rep, string.sub, patterns.search

local function pick(from, names)
  local picked = {}
  for name in string.gmatch(names, "%S+") do
    picked[name] = from[name]
  end
  return picked
end

local globals = pick(_G, "_VERSION assert error getmetatable ipairs next pairs rawequal select setmetatable tonumber tostring type")
local strings = pick(string, "byte char len sub")
local tables = pick(table, "getn")
local coroutines = pick(coroutine, "running status yield")
local maths = pick(math, [[abs acos asin atan atan2 ceil cos cosh deg exp floor fmod frexp huge ldexp log log10 max min mod
  modf pi pow rad sin sinh sqrt tan tanh]])

-- Read-only tables

-- The table behind each proxy.
local proxied = {}

local function refuse()
  fail("Attempt to modify a readonly table")
end

local function read_only(contents)
  local proxy = setmetatable({}, { __index = contents, __newindex = refuse, __metatable = false })
  proxied[proxy] = contents
  return proxy
end

function globals.rawget(t, key)
  return (rawget(proxied[t] or t, key))
end

function globals.rawset(t, key, value)
  if proxied[t] then refuse() end
  return (rawset(t, key, value))
end

-- Errors. Every function that catches one passes it to `caught`, which raises it again if the script has reached a limit.

local function checked(ok, ...)
  if ok then return true, ... end
  return false, caught((...))
end

local function as_message(ok, ...)
  if ok then return true, ... end
  local why = caught((...))
  return false, type(why) == "table" and type(why.err) == "string" and why.err or why
end

function globals.pcall(...)
  return as_message(pcall(...))
end

-- The handler runs after the stack has unwound. Lua's own xpcall would run it inside the hook that enforces the time
-- limit, where nothing can interrupt it.
local function handled(handler, ok, ...)
  if ok then return true, ... end
  return false, (select(2, checked(pcall(handler, (caught((...)))))))
end

function globals.xpcall(run, handler)
  return handled(handler, pcall(run))
end

-- Each coroutine counts its own instructions, and may end before its first check.
function coroutines.create(run)
  spend(2000)
  return (create(run))
end

function coroutines.resume(...)
  return checked(resume(...))
end

local function rethrown(ok, ...)
  if ok then return ... end
  error(caught((...)), 0)
end

function coroutines.wrap(run)
  local thread = coroutines.create(run)
  return function(...) return rethrown(resume(thread, ...)) end
end

-- Tables

local INDEX_MAX = 2 ^ 30

local function length(t)
  return type(t) == "table" and #t or 0
end

-- Lua 5.1 computes with indexes as C integers, and doesn't check them for overflow.
local function index(value, default)
  local number = tonumber(value) or default
  if not (number > -INDEX_MAX and number < INDEX_MAX) then fail("index out of range") end
  return number
end

local function spend_on_items(count, item_ns)
  if count > 16 then spend(count * item_ns) end
end

-- Arguments and results share 8,000 stack slots, so this passes on only the arguments that it was given.
function globals.unpack(t, ...)
  local first, last = ...
  local count = index(last, length(t)) - index(first, 1) + 1
  if count >= 8000 then fail("too many results to unpack") end
  spend_on_items(count, 10)
  return unpack(t, ...)
end

function tables.insert(t, ...)
  if proxied[t] then refuse() end
  if select("#", ...) == 2 then spend_on_items(length(t) - index((...), 1), 20) end
  insert(t, ...)
end

function tables.remove(t, position)
  if position then spend_on_items(length(t) - index(position, 1), 20) end
  return remove(t, position)
end

-- Formatting a number is slow, so the numbers of a long list are formatted here, where the script can be interrupted.
local function numbers_as_text(t, first, last)
  local texts = {}
  for at = first, last do
    local value = rawget(t, at)
    if value == nil then break end
    if type(value) == "number" then
      spend(200)
      value = value .. ""
    end
    texts[at] = value
  end
  return texts
end

function tables.concat(t, separator, first, last)
  local from, to = math.floor(index(first, 1)), math.floor(index(last, length(t)))
  if to - from > 1000 and type(t) == "table" then
    t, first, last = numbers_as_text(t, from, to), from, to
  else
    spend_on_items(to - from, 50)
  end
  local joined = concat(t, separator, first, last)
  spend_on_items(#joined, 2)
  return joined
end

local function less(one, other)
  return one < other
end

-- With a comparison in Lua, sorting counts as instructions.
function tables.sort(t, before)
  spend_on_items(length(t), 500)
  sort(t, before or less)
end

function tables.maxn(t)
  local highest = 0
  for key in next, t do
    if type(key) == "number" and key > highest then highest = key end
  end
  return highest
end

-- Strings

local function text(value, position, name)
  if type(value) == "number" then return value .. "" end
  if type(value) ~= "string" then
    fail(format("bad argument #%d to '%s' (string expected, got %s)", position, name, type(value)))
  end
  return value
end

for name, convert in next, pick(string, "lower reverse upper") do
  strings[name] = function(s)
    spend_on_items(#text(s, 1, name), 3)
    return convert(s)
  end
end

function strings.format(...)
  local formatted = format(...)
  spend(200 * select("#", ...) + 3 * #formatted)
  return formatted
end

-- Doubling copies whole blocks, where Lua's own function copies byte by byte.
function strings.rep(s, count)
  local block, left, result = text(s, 1, "rep"), math.floor(index(count, 0)), rep("", tonumber(count) and 0)
  while left > 0 do
    if left % 2 == 1 then result = result .. block end
    left = math.floor(left / 2)
    if left > 0 then block = block .. block end
  end
  spend_on_items(#result, 1)
  return result
end

strings.find, strings.match = patterns.find, patterns.match

function strings.gmatch(s, pattern)
  s, pattern = text(s, 1, "gmatch"), text(pattern, 2, "gmatch")
  if sub(pattern, 1, 1) == "^" then pattern = "%" .. pattern end
  local at = 1
  local function advance(first, last, ...)
    if not first then
      at = #s + 2
      return
    end
    at = last < first and first + 1 or last + 1
    if ... then return ... end
    return sub(s, first, last)
  end
  return function()
    if at <= #s + 1 then return advance(search(s, pattern, at)) end
  end
end

strings.gfind = strings.gmatch

-- Replaces %0 to %9 in the third argument of gsub.
local function expand(template, whole, ...)
  local parts, at = {}, 1
  while true do
    local first, last, letter = search(template, "%%(.)", at)
    if not first then return concat(parts) .. sub(template, at) end
    local number = tonumber(letter)
    parts[#parts + 1] = sub(template, at, first - 1)
    parts[#parts + 1] = number == 0 and whole or number and (select(number, ...) or fail("invalid capture index")) or letter
    at = last + 1
  end
end

local function replacement(with, whole, ...)
  if not ... then return replacement(with, whole, whole) end
  local value
  if type(with) == "function" then
    value = with(...)
  elseif type(with) == "table" then
    value = with[...]
  else
    value = expand(with, whole, ...)
  end
  if value and type(value) ~= "string" and type(value) ~= "number" then
    fail("invalid replacement value (a " .. type(value) .. ")")
  end
  return value or whole
end

function strings.gsub(s, pattern, with, limit)
  s, pattern, limit = text(s, 1, "gsub"), text(pattern, 2, "gsub"), tonumber(limit) or #s + 1
  if type(with) ~= "function" and type(with) ~= "table" then with = text(with, 3, "gsub") end
  if sub(pattern, 1, 1) == "^" then limit = math.min(limit, 1) end
  local parts, count, at, copied = {}, 0, 1, 0
  local function replace(first, last, ...)
    if not first then return false end
    parts[2 * count + 1] = sub(s, copied + 1, first - 1)
    parts[2 * count + 2] = replacement(with, sub(s, first, last), ...)
    count, copied, at = count + 1, last, last < first and first + 1 or last + 1
    return true
  end
  while count < limit and at <= #s + 1 and replace(search(s, pattern, at)) do end
  return concat(parts) .. sub(s, copied + 1), count
end

-- The rest

function maths.random(...)
  local count, low, high = select("#", ...), ...
  if count == 0 then return host.random() end
  if count == 1 then low, high = 1, low end
  if count > 2 then fail("wrong number of arguments") end
  low, high = math.floor(low), math.floor(high)
  if low > high then fail("bad argument #" .. count .. " to 'random' (interval is empty)") end
  return low + math.floor(host.random() * (high - low + 1))
end

maths.randomseed = host.randomseed

-- The collector's settings would outlast the script, so it can only ask how much memory is in use.
function globals.collectgarbage(option)
  return option == "count" and collectgarbage("count") or 0
end

-- A script's effects are always replicated, so these two functions have nothing to change.
function redis.replicate_commands() return true end
function redis.set_repl(targets)
  if targets ~= 3 then fail("only redis.REPL_ALL is supported, because every write goes through the Raft log") end
end

redis.REPL_NONE, redis.REPL_AOF, redis.REPL_SLAVE, redis.REPL_REPLICA, redis.REPL_ALL = 0, 1, 2, 2, 3
redis.LOG_DEBUG, redis.LOG_VERBOSE, redis.LOG_NOTICE, redis.LOG_WARNING = 0, 1, 2, 3
redis.REDIS_VERSION, redis.REDIS_VERSION_NUM = "7.0.15", 0x07000f

local libraries = {
  bit = bit, cjson = cjson, cmsgpack = cmsgpack, coroutine = coroutines, math = maths, redis = redis, string = strings,
  struct = struct, table = tables,
}
for name, library in next, libraries do
  globals[name] = read_only(library)
end

local string_metatable = getmetatable("")
string_metatable.__index, string_metatable.__metatable = strings, read_only({ __index = globals.string })

globals._G = read_only(globals)
setmetatable(globals, {
  __index = function(_, name)
    fail("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'")
  end,
})

return globals
