import * as fc from 'fast-check';

/** Lua expressions whose values must be the same as in Redis, one per line. */
const EXPRESSIONS = String.raw`
1000/10 .. '', 7/2, 2^53, 1e15, 1e100, 0.1 + 0.2, 1/0, -1/0, 0/0, 1e14, 123456789012345, 1e-5
2147483647 + 1, 65536 * 65536, 1700000000000 * 4096 + 5, -2147483648 - 1, 0xffffffff, 0x100000000, #'abc' * 1e9 * 8
ARGV[1] + 1, ARGV[1] * 1000, tonumber(ARGV[1]) % 1000, math.floor(ARGV[1] / 1000) * 1000, ARGV[1] .. 1, -ARGV[1]
5 % -3, -5 % 3, 5.5 % 2, 5 % 0, 5 % math.huge, (1103515245 * 1700000000123) % 2147483648, math.fmod(-5, 3), 2^0.5
tonumber('0x10'), tonumber(' 5 '), tonumber('5x'), tonumber(''), tonumber('1e3'), tonumber('inf'), tonumber(false)
tonumber('ff', 16), tonumber('zz', 36), tonumber('8', 8), tonumber('ffffffffff', 16), tonumber('.5'), tonumber('5.')
math.floor(-1.5), math.ceil(1700000000000.5), math.max(1, '7', 3), math.min(2^40, 2^41), math.pow(2, 40), math.abs(-2^31)
math.modf(-3.75), math.sqrt(16), math.log10(1000), math.ldexp(3, 40), math.huge, math.pi, math.frexp(48)
math.randomseed(42), math.random(), math.random(100), math.random(-5, 1000000)
string.format('%d %i %5d|%-5d|%05d|%+d|%.3d', 1700000000123, -1.9, 42, 42, -42, 42, 7), string.format('%d', '12')
string.format('%x %X %#x %o %c %u %%', 2^40, 255, 255, 8, 65, 3), string.format('%x %d', -1, 2^63)
string.format('%f %.0f %.0f %.2f %10.3f %.14g %.17g %g %e %G', 1.5, 0.5, 1700000000123, 0.125, -1/3, 0.1, 0.1, 1e6, 12345.678, 1e-10)
string.format('%s %s %5s|%-5s|%.2s %q', 1e15, 2^31, 'a', 'b', 'xyz', 'a"\n\0\\')
string.format('%d', 'x')
string.format('%s', {})
string.format('%y', 1)
string.format('%d')
('hello'):sub(2.9, 7/2), ('hello'):sub(-3), ('hello'):sub(1, 2^40), ('ab'):rep(2.5), ('abc'):byte(1, -1)
string.len(123), string.upper('a\200'), string.reverse('abc'), string.char(0, 255), #'\1\35', 'a\.b\-\x41\z'
string.find('a.b', '.', 1, true), string.match('key:12:x', '(%a+):(%d+)'), string.find('abc', '()b()')
string.match(1700000000123, '%d%d%d$'), string.match('a\0b', '%z'), string.match('(a(b))', '%b()'), ('x'):find('y')
string.gsub('abc', '%w', '%0%0'), string.gsub('a,b', '[^,]*', '<%1>'), string.gsub('abc', '', '-')
string.gsub('aaa', '^a', 'b'), string.gsub('aaa', 'a', 5, 2), string.gsub('a.b', '%.', '%-%%'), string.gsub(1e3, '0', '')
string.gsub('a b', '%a', { a = 1.0 }), string.gsub('k=v', '(%w)=(%w)', function(k, v) return v .. k end)
(function() local t = {} for s in ('a,b,,c'):gmatch('[^,]*') do t[#t + 1] = s end return table.concat(t, '|') end)()
(function() local t = {} for k, v in string.gmatch('a=1 b=2', '(%w)=(%d)') do t[#t + 1] = k .. v end return unpack(t) end)()
(function() local t = {} for k, v in pairs({ 'a', 'b', 'c', x = 1 }) do t[#t + 1] = k .. v end return unpack(t) end)()
(function() local n = 0 for i = 2^31 - 2, 2^31 + 2 do n = n + i end for i = 1, 0, -0.5 do n = n + i end return n end)()
(function() local t = { 1, 2, 3 } for k in pairs(t) do t[k] = nil end return next(t), #t end)()
(function() local t = { [2^40] = 1, ['\1\35'] = 2, ['\18\3'] = 3 } return t[2^40], t['\1\35'], '\2' < '\16' end)()
(function() local t = { 5, 3, 9 } table.sort(t) table.insert(t, 1, 0) table.insert(t, 7) return table.remove(t, 2), unpack(t) end)()
(function() local t = {} table.insert(t, 3, 'x') return t[3], table.remove({}), table.maxn(t), table.getn({ 1, 2 }) end)()
table.concat({ 1, 2.5, 2^40, 'x' }, ','), table.foreach({ 4 }, function(k, v) return k + v end), select('#', unpack({}, 1, 3))
unpack({ 1, 2, 3 }, 2, 5/2), select(-1, 1, 2), rawequal(1, 1.0), type(next), _VERSION, table.unpack, math.type, #{ 1, nil, 3 }
(function() local n = 0 for i = '1', ARGV[1] / 1e12 + 2 do n = n + i end for i, v in ipairs(ARGV) do n = n + v end return n end)()
(function() local t = {} for i = 1, 9 do t[i] = { i % 3, i } end table.sort(t, function(a, b) return a[1] < b[1] end) return cjson.encode(t) end)()
(function() local t = { 1, 2, 3, 4 } t[#t] = nil t[2] = nil return #t, #{ nil, nil, 3 }, #{ 1, nil }, #{ 1, nil, nil, 4 } end)()
select('#', unpack({}, 1, 7997))
select('#', unpack({}, 1, 7998))
pcall(error, 'x'), pcall(error, { err = 'E y' }), select(2, pcall(function() local a; return a.b end))
pcall(redis.call, 'incr')
xpcall(function() error('x') end, function(e) return e .. '!' end), assert(1, 2)
assert(false, 'no')
assert(nil)
error({ err = 'MINE text' })
error('text', 0)
loadstring('return 2^31 .. ""')(), coroutine.wrap(function(a) coroutine.yield(a * 2^31) end)(2)
setmetatable({}, { __index = function(_, k) return k .. 1 end }).a, tostring(setmetatable({}, { __tostring = function() return 'x' end }))
undefined
os.time()
KEYS[9] .. 'x'
ARGV.x.y
tonumber('x') + 1
1 < '2'
redis.nothing()
rawset(_G, 'a', 1)
setmetatable(_G, nil)
table.insert(math, 1)
bit.band(2^40 + 5, 0xff), bit.bor(1, 2, 4), bit.bxor(-1, 1), bit.bnot(0), bit.lshift(1, 31), bit.rshift(-1, 1), bit.arshift(-8, 1)
bit.tobit(2^32 + 1), bit.tobit(1.5), bit.tobit(2.5), bit.tohex(255), bit.tohex(-1, -4), bit.rol(1, 33), bit.ror(1, 1), bit.bswap(1)
cjson.encode({ 1, 'a/"\n\127\200', true, cjson.null, {}, { a = 1700000000123 }, 1/3, 1e15, { [2] = 1 }, { [1.5] = 1 } })
cjson.encode({ [20] = 1 })
cjson.encode({ 0/0 })
cjson.encode(next)
cjson.encode(cjson.decode(' [1e3, -0.5, "\\u00e9\\ud83d\\ude00\\n", null, {"a": [false]}, []] ')), cjson.decode('null') == cjson.null
cjson.decode('{"a":1,}')
cjson.decode('[1 2]')
cjson.decode('"abc')
cjson.decode('"\\x"')
cjson.decode('')
cjson.decode('1 1')
cjson.decode(false)
cmsgpack.pack(1, -1, 200, -200, 70000, 2^40, -2^40, 0.5, 0.1, 2^63, true, nil, 'a', ('x'):rep(40), {}, { 1, { a = 2 } }, { [2] = 1 })
cmsgpack.unpack(cmsgpack.pack(1700000000123, -70000, 0.1, 'a', false)), cmsgpack.unpack('\146\1\129\161a\2')[2].a
cmsgpack.unpack_one('\1\2'), cmsgpack.unpack_limit('\1\2\3', 2, 1)
cmsgpack.unpack('\146\1')
cmsgpack.unpack('\196\1a')
struct.pack('>I2<i4bc2sd', 258, -2, 200, 'abc', 'x', 0.1), struct.size('!4bi8'), struct.pack('!bl', 1, 2^40)
struct.unpack('>HBc0sf', '\1\2\2abx\0\63\128\0\0')
struct.unpack('i', 'a')
redis.sha1hex('a'), redis.sha1hex(1.5), redis.status_reply('x').ok, redis.error_reply('x').err, redis.error_reply('-A b').err
redis.call('echo', 0.1), redis.call('echo', 1700000000123), redis.call('echo', 1e17), redis.call('echo', 10/2)
redis.call('set', KEYS[1], 1, 'px', 1e6 / 2).ok, redis.call('incrby', KEYS[1], 2^40), redis.call('get', 'none'), redis.REDIS_VERSION_NUM
redis.call('set', KEYS[1], 1, 'px', 0.5)
redis.call('get', {})
redis.call('nonsense')
redis.call()
redis.call('xread', 'block', 0, 'streams', 'x', '$')
redis.log(redis.LOG_DEBUG, 'x'), redis.replicate_commands(), redis.setresp(4)`;

/** Whole scripts, for the conversion of results and for errors that have line numbers. */
const PROGRAMS = [
  'return { 1, 2.9, -2.9, 2^53, 1e30, true, false, "a", { ok = "x" }, { err = "E y" }, { {} }, nil, 5 }',
  'return { { double = 0.1 }, { map = { a = 1 } }, { set = { a = true } }, { big_number = "12" }, cjson.null }',
  'redis.setresp(3) return { true, false, redis.call("hgetall", "none"), redis.call("get", "none") }',
  'return redis.error_reply("MINE text")',
  'return { err = "text" }',
  'local a = 1\n\nredis.call("set", "k", "v")\nlocal function f() return 1 + redis.call("lpush", "k", a) end\nf()',
  'leaked = 1',
  'string.leaked = 1',
  'getmetatable("").__index = nil',
  'return 1 +',
  'return 7 // ARGV[1]',
  'if true then',
  '-- it\'s "\\q\n--[[ "\\q ]] return [[\\q]] .. "\\q"',
  '#!lua flags=no-writes\nreturn redis.call("set", "a", 1)',
  '#!lua flags=nonsense\nreturn 1',
];

const showing = (expressions: string): string =>
  `local function show(...) local t = {} for i = 1, select('#', ...) do t[i] = tostring((select(i, ...))) end return t end
  local shown = show(${expressions}) return shown`;

export const SCRIPTS = [...EXPRESSIONS.trim().split('\n').map(showing), ...PROGRAMS];

const NUMBERS = ['0', '1', '3', '7', '1000', '0.1', '2.5', '4096', '2147483647', '4294967296', '1700000000123'];

const { number } = fc.letrec<{ number: string }>((tie) => ({
  number: fc.oneof(
    { maxDepth: 3, depthSize: 'large' },
    fc.constantFrom(...NUMBERS, 'ARGV[1]', '#ARGV[1]', 'tonumber(ARGV[1])', '0xffffffff'),
    fc.tuple(tie('number'), fc.constantFrom(...'+-*'), tie('number')).map((parts) => `(${parts.join(' ')})`),
    fc
      .tuple(tie('number'), fc.constantFrom(...'/%'), fc.constantFrom(...NUMBERS.slice(1)))
      .map((parts) => `(${parts.join(' ')})`),
    fc
      .tuple(fc.constantFrom('math.floor', 'math.ceil', 'math.abs', '1 - ', 'tonumber'), tie('number'))
      .map(([name, operand]) => `(${name}(${operand}))`),
  ),
}));

/**
 * Generates scripts that compute a number, and convert it in every way that scripts do. Adding `#''` turns -0 into 0,
 * because Lua 5.1's compiler confuses these two constants.
 */
export const arithmeticScripts: fc.Arbitrary<string> = number.map(
  (
    expression,
  ) => `local n = ${expression} + #'' return { n, n .. '', string.format('%d %.3f %g %.17g %e', n, n, n, n, n),
    redis.call('echo', n), cjson.encode(n), cmsgpack.pack(n) }`,
);
