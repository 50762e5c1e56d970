import * as fc from 'fast-check';
import { CONNECTIONS, mayBlock, type Step } from './compare.js';

// In a template, `$name` is a word from a pool, `a|b` is a choice, `a,b` is two words, `?a` is optional, and `+a`
// occurs up to three times. Deadlines and timeouts are in the past or hours away, so no reply depends on timing.

const KEYS = { s: 's1 s2', l: 'l1 l2', h: 'h1 h2', t: 't1 t2', z: 'z1 z2', x: 'x1 x2' };
const ALL_KEYS = Object.values(KEYS).join(' ');

const POOLS: Readonly<Record<string, string>> = {
  // One key in five may have the wrong type.
  ...Object.fromEntries(Object.entries(KEYS).map(([name, keys]) => [name, `${keys} `.repeat(20) + ALL_KEYS])),
  key: ALL_KEYS,
  value: 'a b c  1 2 10 -7 1.5 007 9223372036854775807 \xff\0\r\n',
  member: 'a b c d 1 2 10 \xff',
  int: '0 1 2 3 -1 -2 -3 5 100 -100',
  count: '0 1 1 2 3 10',
  amount: '1 -1 5 9223372036854775807 -9223372036854775808',
  float: '0 1 1 2 3 -1 0.1 0.2 2.5 1e3 1e-5 1700000000000.5 1e20 inf -inf',
  score: '-inf +inf -inf +inf 0 1 (1 2 (2.5 3 1000',
  lex: '- + - + [a (a [b (c [d',
  ttl: '50000000 70000000 0 -5',
  at: '4000000000000 5000000000000 1000',
  later: '4000000000000 5000000000000',
  glob: '* ?1 [sl]* [^a-h]2 \\a *1* [a-c]',
  channel: 'a1 b1 z',
  pattern: 'a* [bc]?',
  timeout: '0 5000',
  id: '0 1 1-1 2 2-1 3 3-0 4 5 5-1 7',
  group: 'g g g h',
  name: 'ann bob',
};

/** Words that replace arguments to make a command invalid. */
const JUNK = ['', 'junk', '-1', '0', '7000.5', '99999999999999999999', 'nx', 'count', 'limit', '(', '$', '+'];

export const TEMPLATES = {
  strings: `
    set $s $value ?nx|xx ?GET ?ex,$ttl|px,$ttl|pxat,$later|exat,$later|keepttl; set|setnx|getset|append $s $value
    get|getdel|strlen|incr|decr $s; setex|psetex $s $ttl $value; getex $s ?ex,$ttl|pxat,$at|persist; mget +$key
    mset|msetnx +$s,$value; incrby|decrby $s $amount; incrbyfloat $s $float; getrange|substr $s $int $int
    setrange $s $count $value; setbit $s $int 0|1; getbit $s $int; bitcount $s ?$int,$int ?bit|byte`,
  keys: `
    set $s $value; rpush $l $value; del|unlink|exists|touch +$key; type|ttl|pttl|expiretime|pexpiretime|persist $key
    expire|pexpire $key $ttl ?nx|xx; expireat|pexpireat $key $at ?nx|xx|gt|lt ?xx|gt; rename|renamenx $key $key
    keys $glob; scan 0 count,1000 ?match,$glob ?type,list|type,string; randomkey|dbsize; copy $key $key ?db,1 ?replace
    move $key 0|1|16; select 0|0|0|1|16; swapdb,0,1|swapdb,1,16|flushdb|flushall,async
    mset +$key,$value; pexpireat $key $later`,
  lists: `
    lpush|rpush $l +$member; lpush|rpush|lpushx|rpushx $l +$member; lpop|rpop $l ?$count; llen $l; lindex $l $int
    lrange|ltrim $l $int $int; lset|lrem $l $int $member; linsert $l before|after $member $member
    lpos $l $member ?rank,$int ?count,$count ?maxlen,$count; rpoplpush $l $l; lmove $l $l left|right left|right
    lmpop 1,$l|2,$l,$l left|right ?count,$count; blpop|brpop +$l $timeout; brpoplpush $l $l $timeout
    blmove $l $l left|right left|right $timeout; blmpop $timeout 1,$l|2,$l,$l left|right ?count,$count`,
  hashes: `
    hset|hmset $h +$member,$value; hsetnx $h $member $value; hget|hexists|hstrlen $h $member; hmget|hdel $h +$member
    hgetall|hkeys|hvals|hlen $h; hincrby $h $member $amount; hincrbyfloat $h $member $float
    hrandfield $h ?$int ?withvalues; hscan $h 0 ?match,$glob ?count,$count`,
  sets: `
    sadd $t +$member; sadd|srem|smismember $t +$member; smembers|scard $t; sismember $t $member; smove $t $t $member
    sunion|sinter|sdiff +$t; sunionstore|sinterstore|sdiffstore $t +$t; sintercard 1,$t|2,$t,$t ?limit,$count
    srandmember $t ?$int; spop $t 0|100; sscan $t 0 count,1000 ?match,$glob`,
  'sorted sets': `
    zadd $z +$float,$member; zadd $z ?nx|xx ?gt|lt ?ch ?incr +$float,$member; zincrby $z $float $member
    zrem|zmscore $z +$member; zscore|zrank|zrevrank $z $member; zcard $z; zcount|zremrangebyscore $z $score $score
    zrange|zrevrange $z $int $int ?rev ?withscores; zrange $z $score $score byscore ?rev ?limit,$int,$int ?withscores
    zrangebyscore|zrevrangebyscore $z $score $score ?withscores ?limit,$int,$int; zremrangebyrank $z $int $int
    zrangestore $z $z $int,$int|$score,$score,byscore ?rev; zpopmin|zpopmax $z ?$count; bzpopmin|bzpopmax +$z $timeout
    zmpop|bzmpop,$timeout 1,$z|2,$z,$z min|max ?count,$count; zrandmember $z ?$int ?withscores; zscan $z 0 ?match,$glob
    zunion|zinter|zdiff|zunionstore,$z|zinterstore,$z|zdiffstore,$z 2 $z $z|$t ?weights,2,0.1 ?aggregate,min ?withscores
    zintercard 2 $z $z ?limit,$count; zadd lex +0,$member; zlexcount|zremrangebylex lex $lex $lex
    zrangebylex|zrevrangebylex lex $lex $lex ?limit,$int,$int; zrange lex $lex $lex bylex ?rev`,
  streams: `
    xadd $x $id|5-*|9-* +$member,$value; xadd x1 9-* $member $value; xadd x1 9-* a b; xgroup create x1 g 0 mkstream
    xadd $x ?nomkstream maxlen,$count|minid,=,$id $id|9-* $member $value; xtrim $x maxlen,$count|minid,$id|maxlen,~,50
    xlen $x; xrange $x -|$id|(2 +|$id|(5 ?count,$int; xrevrange $x +|$id -|$id ?count,$count; xdel $x +$id|9-1
    xread ?count,$count ?block,0 streams $x,$id|$x,$|x1,x2,$id,$id; xgroup create $x $group $id|$ ?mkstream
    xreadgroup group $group $name ?count,$count ?block,0 ?noack streams $x,>|$x,$id|x1,x2,>,>
    xreadgroup group g $name ?count,1 streams x1 >; xack $x $group +$id|9-0|9-1; xgroup setid $x $group $id|$
    xgroup destroy,$x,$group|createconsumer,$x,$group,$name|delconsumer,$x,$group,$name; xpending $x $group
    xpending $x $group ?idle,900000 -|$id + $count ?$name; xinfo groups,$x|stream,$x|consumers,$x,$group
    xclaim $x $group $name 0|900000 +$id|9-0|9-1 ?idle,5000000 ?retrycount,$count ?force ?justid
    xautoclaim $x $group $name 0|900000 0|$id ?count,$count ?justid`,
  transactions: `
    multi; multi; exec; exec; exec; discard; watch +$s|$l; unwatch; set $s $value; incr|get|del $s; rpush $l +$member
    blpop +$l 0; blmove $l $l left left 0; lpop $l; pexpireat $s $at; flushall; nonsense $value; select 0|1`,
  'pub/sub': `
    subscribe|ssubscribe +$channel; psubscribe +$pattern; unsubscribe|sunsubscribe ?$channel; punsubscribe ?$pattern
    publish $channel $value; publish|spublish $channel $value; pubsub numpat|channels|numsub,$channel|shardchannels
    ping ?$value; echo $value; reset; hello 2|3|4; get $s; client getname|setname,$value|nonsense
    auth ?default $value`,
};

export const INITIAL_DATA = `set s1 10; rpush l1 a b 1 a c a 2; hset h1 a 1 b x 1 2.5; sadd t1 a b 1 2; sadd t2 1 10;
  zadd z1 0 a 1 b 1 c 2.5 d 3 1; zadd z2 2 a -1 2; zadd lex 0 a 0 b 0 c 0 d; xadd x1 1-1 a 1; xadd x1 2-1 a 2;
  xadd x1 3 a 3; xadd x1 4 a 4; xgroup create x1 g 0; xreadgroup group g ann count 2 streams x1 >`;

/** Wraps a command in a script, which tests the conversions of its arguments and replies in both directions. */
const SCRIPTS = [
  'return redis.call(unpack(ARGV))',
  'local reply = redis.pcall(unpack(ARGV)) return { type(reply), reply }',
  'redis.setresp(3) return redis.pcall(unpack(ARGV))',
];
/** The commands whose replies are fully determined, also after a trip through a Lua table. */
const SCRIPTABLE =
  /^(get|set|incr|del|exists|[lr]p|lr|hset|hget$|hmget|sadd|srem|zadd|zrange|zscore|zpop|xadd|xrange|multi)/;

function wordsOf(token: string): fc.Arbitrary<string[]> {
  const flat = (parts: fc.Arbitrary<string[][]>) => parts.map((lists) => lists.flat());
  if (token.startsWith('?')) return fc.oneof(fc.constant([]), fc.constant([]), wordsOf(token.slice(1)));
  if (/^\+[^|]/.test(token)) return flat(fc.array(wordsOf(token.slice(1)), { minLength: 1, maxLength: 3 }));
  if (token.includes('|')) return fc.oneof(...token.split('|').map(wordsOf));
  if (token.includes(',')) return flat(fc.tuple(...token.split(',').map(wordsOf)));
  const pool = token.startsWith('$') ? POOLS[token.slice(1)] : undefined;
  return fc.noBias(fc.constantFrom(...(pool ?? token).split(' '))).map((word) => [word]);
}

function commandOf(templates: string): fc.Arbitrary<string[]> {
  const choices = templates.trim().split(/\s*[;\n]\s*/);
  const valid = fc.oneof(
    ...choices.map((template) => fc.tuple(...template.split(' ').map(wordsOf)).map((parts) => parts.flat())),
  );
  const junk = fc.array(fc.constantFrom(...JUNK), { maxLength: 1 });
  const invalid = fc
    .tuple(valid, fc.nat(20), fc.nat(1), junk)
    // Without its count, SPOP would remove a random member.
    .filter(([[name]]) => name !== 'spop')
    .map(([words, at, removed, added]) => words.toSpliced(1 + (at % words.length), removed, ...added))
    // The page at a cursor that the server never returned is unspecified.
    .filter((words) => !(words[0]!.endsWith('scan') && words.includes('-1')));
  const scripted = fc
    .tuple(valid, fc.constantFrom(...SCRIPTS))
    .map(([words, script]) => (SCRIPTABLE.test(words[0]!) ? ['eval', script, '0', ...words] : words));
  return fc.oneof({ weight: 15, arbitrary: valid }, { weight: 4, arbitrary: invalid }, scripted);
}

/** Generates command sequences. Connection 1 speaks RESP3. Connection 0 never blocks, and reads all keys last. */
export function sequencesOf(templates: string): fc.Arbitrary<Step[]> {
  const step = fc
    .tuple(fc.noBias(fc.nat(CONNECTIONS - 1)), commandOf(templates))
    .map(([at, words]): Step => [at || Number(mayBlock(words)), words]);
  const opening = INITIAL_DATA.split(/;\s*/).map((command): Step => [0, command.split(' ')]);
  const reads = Object.entries({
    s: 'get',
    l: 'lrange 0 -1',
    h: 'hgetall',
    t: 'smembers',
    z: 'zscan 0',
    x: 'xrange - +',
  });
  const ending = reads.flatMap(([prefix, read]) =>
    [1, 2].map((number): Step => [0, read.split(' ').toSpliced(1, 0, `${prefix}${number}`)]),
  );
  return fc
    .noBias(fc.array(step, { maxLength: 120, size: 'max' }))
    .map((steps): Step[] => [[1, ['hello', '3']], ...opening, ...steps, ...ending]);
}
