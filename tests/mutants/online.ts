import { mutantsIn, type Mutant } from './harness/mutant.js';

const mutant = mutantsIn(
  'checkers/linearizability',
  'tests/checkers/linearizability/linearizability-online.slow.test.ts',
);
const byKey = mutantsIn('checkers/history', 'tests/checkers/linearizability/linearizability-online.slow.test.ts');
const running = mutantsIn(
  'harness/check',
  'tests/analysis/search/online.slow.test.ts',
  'tests/harness/check/properties.test.ts',
);

export const mutants: readonly Mutant[] = [
  mutant('no-order-left', 'online', "return done.size === 0 ? 'violation' : 'ok';", "return 'ok';"),
  byKey('keys-apart', 'online-by-key', 'getOrInsert(this.checks, event.key,', 'getOrInsert(this.checks, undefined,'),
  byKey('a-violation-stays', 'online-by-key', " || this.answer === 'violation') return", ') return'),
  byKey('nemesis-is-no-client', 'online-by-key', "event.process === 'nemesis' || ", ''),
  mutant(
    'others-may-go-before',
    'online',
    'if (!isPlaced(configuration, next)) keep(work, this.extended(configuration, next));',
    '',
  ),
  mutant(
    'a-failure-did-not-happen',
    'online',
    "pending.phase === 'returned' && counts(this.model, operation)",
    "pending.phase === 'returned'",
  ),
  mutant(
    'a-failure-leaves-the-order',
    'online',
    "pending.phase === 'returned' && !happened ? others(order) : order",
    'order',
  ),
  mutant('answers-worked-out-anew', 'online', 'this.ordered(base, kept, used));', 'configuration);'),
  mutant('reads-go-earlier', 'online', 'if (isRead && happened) for', 'if (false) for'),
  mutant('reads-not-before-their-call', 'online', 'index >= 0 && respectsRealTimeAt(read, order, index)', 'index >= 0'),
  mutant('reads-see-the-lost', 'online', "if (lost.phase !== 'lost' ||", "if (true || lost.phase !== 'lost' ||"),
  mutant(
    'the-lost-not-before-their-call',
    'online',
    'isPlaced(configuration, lost) || !respectsRealTimeAt(lost, order, index)',
    'isPlaced(configuration, lost)',
  ),
  mutant(
    'the-lost-once',
    'online',
    "lost.phase !== 'lost' || isPlaced(configuration, lost) ||",
    "lost.phase !== 'lost' ||",
  ),
  mutant(
    'used-once',
    'online',
    'return order.includes(pending) || used.includes(pending);',
    'return order.includes(pending);',
  ),
  mutant('lost-changes-wait', 'online', "if (pending.phase === 'returned' || isPure", 'if (true || isPure'),
  mutant(
    'open-may-change-nothing',
    'online',
    "phase === 'open' ? new Map(states) : new Map<unknown, unknown>()",
    'new Map<unknown, unknown>()',
  ),
  mutant(
    'returned-surely-happened',
    'online',
    "phase === 'open' ? new Map(states) : new Map<unknown, unknown>()",
    'new Map(states)',
  ),
  mutant('base-behind-open-reads', 'online', 'firstCall === Infinity ? order.length', 'true ? order.length'),
  mutant('base-holds-what-is-known', 'online', "known < free && order[known]?.phase !== 'open'", 'known < free'),
  mutant('bases-of-both', 'online', 'base: new Map([...known.base, ...base])', 'base: known.base'),
  running('property-always', 'properties/online-properties', '!truth.at(event) || !truth.now', 'false'),
  running(
    'property-mutual-exclusion',
    'properties/online-properties',
    'insiders.see(event).some((step) => online.feed(step) !== undefined)',
    'false',
  ),
  running(
    'property-by-its-events',
    'properties/online-properties',
    'return entry !== undefined && online.feed(entry) !== undefined;',
    'return false;',
  ),
  running(
    'property-of-broadcasts',
    'properties/online-properties',
    'return online && fed(online, (event) => broadcastIn(property, event));',
    'return undefined;',
  ),
  running('cut-short-is-no-loss', 'properties/properties', 'complete === true && finished', 'complete === true'),
  running('a-crash-ends-being-inside', 'properties/property-events', 'if (isDown(event)) {', 'if (false) {'),
  running(
    'a-crash-ends-what-counts-who-is-inside',
    'properties/property-events',
    '(isDown(event) || matches(leave, event))',
    'matches(leave, event)',
  ),
  mutant(
    'memory-bounded',
    'online',
    'return { base, order: order.slice(known), used, loose: false, states };',
    'return { base: configuration.base, order, used: configuration.used, loose: false, states };',
  ),
  mutant('gives-up', 'online', 'if (this.tried > this.configurationsMax) this.giveUp();', ''),
  mutant(
    'gives-up-on-the-unheard-of',
    'online',
    'if (rule === undefined || rule.begin',
    'if (rule !== undefined && rule.begin',
  ),
];
