import { expect, it } from 'vitest';
import { formatSeconds } from '../../../base/format-time.js';
import { falseClaimsIn } from '../../../bench/explanations/claims.js';
import { keyFindingsOf } from '../../../analysis/diagnosis/explain/chain.js';
import { mergeParallel, withFirstTime } from '../../../analysis/diagnosis/explain/fewer-links.js';
import { linkOf } from '../../../analysis/diagnosis/explain/narrator.js';
import { makeRepro, runRepro, type Suspect } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, invariant, type Node } from '../../../engine/index.js';
import { defineScenario, runScenario, type ScenarioInput } from '../../../harness/index.js';

interface Pings {
  durable: object;
  volatile: { latest: number };
  messages: { Ping: { number: number; epoch: number } };
  timers: { ping: number };
}

const ping = (node: Node<Pings>, number: number): void => {
  if (node.id !== 'n1') node.broadcast({ type: 'Ping', number, epoch: 7 });
  node.setTimer('ping', 10_000, number + 1);
};

/** n2 and n3 send numbered pings to all others. `onPing` decides what a receiver does with one. */
function failureOf(
  onPing: (node: Node<Pings>, number: number) => void,
  check: Pick<Parameters<typeof invariant<Pings, null>>[0], 'afterStep' | 'atEnd'>,
  input: Partial<ScenarioInput> = {},
) {
  const protocol = defineProtocol<Pings>({
    name: 'pings',
    durable: () => ({}),
    volatile: () => ({ latest: 0 }),
    onStart: (node) => node.setTimer('ping', 10_000, 1),
    onTimer: { ping },
    onMessage: { Ping: (node, { number }) => onPing(node, number) },
    invariants: [invariant<Pings, null>({ name: 'Rule', says: 'A rule.', memory: () => null, ...check })],
  });
  const scenario = defineScenario({ name: 'pings', summary: 'Pings.', nodes: 3, until: '200ms', ...input, protocol });
  const failure = { scenario, repro: makeRepro(runScenario(scenario, { seed: '1' }), {}) };
  const report = keyFindingsOf(scenario, failure.repro, {});
  expect(falseClaimsIn(report, failure)).toEqual([]);
  return { failure, report };
}

/** n1 fails when it stores the third ping. */
const storing = () =>
  failureOf((node, number) => void (node.id === 'n1' && (node.volatile.latest = number)), {
    afterStep: (_, { volatile }) => (volatile.latest < 3 ? null : 'too many'),
  });

it('names the field that a handler never reads, as a guess', () => {
  const { report, failure } = storing();
  const [suspect] = report.suspects;
  expect(suspect!.says).toMatch(/^n1 gets Ping from n\d and changes latest without reading the message's epoch$/);
  expect(suspect!.isWeak).toBe(true);
  const altered = { ...suspect!, says: suspect!.says.replace('epoch', 'number') };
  expect(falseClaimsIn({ keySteps: [], suspects: [altered] }, failure)).toEqual([expect.stringMatching(/^the fields/)]);
});

it('counts the repeated messages of one sender, and a duplicate once', () => {
  const input = { network: { duplicate: 1 } };
  const { report } = failureOf(() => {}, { afterStep: () => null, atEnd: () => 'nothing happens' }, input);
  const counts = report.keySteps.flatMap(({ says }) => /Ping.*\(×(\d+) since/.exec(says)?.[1] ?? []).map(Number);
  expect(counts).not.toEqual([]);
  expect(Math.max(...counts)).toBeLessThanOrEqual(20);
});

it('does not count the first start among the restarts', () => {
  const faults = ['50ms', '80ms', '110ms'].map((at) => ({ at, do: 'crash', target: 'n1', for: '5ms' }) as const);
  const { report } = failureOf(() => {}, { afterStep: () => null, atEnd: () => 'nothing happens' }, { faults });
  expect(report.keySteps.map(({ says }) => says)).toContainEqual(
    expect.stringMatching(/restarts.*\(×3 since 0.055 s\)/),
  );
});

it('gives a merged step the time of its first node', () => {
  const { failure } = storing();
  const trace = runRepro(failure.scenario, failure.repro, { trace: 'events' }).result.trace!;
  const deliveries = [...trace.events(['deliver'])].filter(({ peer }) => peer === 'n2');
  const [first, last] = [deliveries[0]!, deliveries.findLast(({ node }) => node !== deliveries[0]!.node)!];
  const message = { from: ['n2'], says: 'Ping' };
  const links = [first, last].map(({ id, time, node }) => linkOf({ event: id, time, at: [node!], message, did: '' }));
  expect(mergeParallel(links).map((link) => withFirstTime(link, trace).says)).toEqual([
    `n2 → ${first.node}, ${last.node}  Ping (${first.node} first, at ${formatSeconds(first.time)})`,
  ]);
});

it.each([
  'n2 → n1  Ping (×114)',
  'n2 → n1  Ping; n1: changes latest (×2 since 0.900 s)',
  'n1: timer ping fires (×114 since 0.010 s)',
  'n1: timer beat fires',
  'n1: timer ping fires; after 9 routine messages, became leader',
  'n2 → n1  Ping, retry of 0.900 s',
  'n2 → n1  Ping, still in flight when n1 uses its old config at 9.900 s',
  'n2 → n1  Ping, 9 s in flight',
  'n2 → n1  Ping, arrives 9 s later',
  'n2 → n1  Ping, duplicate',
  'n2 → n1  Ping, one read returns 9 packets',
  'n2 → n1  Ping, the last message with 4711',
  'n2 → n1  RST, attempt 3 to connect is refused, and causes no further attempt',
  'n1: restarts',
  'n1: halts: no reason',
  'crash n1; loses 1 unsynced write',
  'crash n1 until 0.900 s',
  'crash n1; n1 loses 1 unsynced write to log',
  'crash n1; tears log[0]',
  'upgrade n1 with version = 2',
  'n1: acts; stores x = 1 in log[0]',
  'n1: acts; acknowledges x = 1',
  'n1: acts; misses x = 9, which is stored at n2',
  'n1: acts; removes the last stored copy of x = 1 (log[0])',
  'n1: prints "hello"',
  'n1: prints the new line "hello"',
  'n1: greets, but before its restart "hello"',
  'n1: runs SELECT 7 → (7)',
  'n1: returns (7)',
  'n1: races with the UPDATE of c1',
  'n1: throws TypeError',
  'n1: crashes (process killed)',
  'c1: completes read → 0',
  'c1: invokes read',
  'c1: no response to read',
  'n1: setTimeout fires after 5 ms',
  'n1: latest = 9',
  'n1: stores; sends Vote before that is durable',
  'n1: of 7 nodes, it has heard from n2, n7',
  'c1: read x, sent to n2 at 0.900 s, returns null',
])('refutes the key step %s', (says) => {
  const { report, failure } = storing();
  const step = report.keySteps.at(-1);
  expect(falseClaimsIn({ keySteps: [{ ...step!, says }], suspects: [] }, failure)).not.toEqual([]);
});

it('refutes the last message of a type if more follow', () => {
  const { report, failure } = storing();
  const early = { ...report.keySteps.at(-1)!, at: [], event: 1, says: 'Ping, the last Ping that n2 sends' };
  const { message: _, ...step } = early;
  expect(falseClaimsIn({ keySteps: [step], suspects: [] }, failure)).toEqual([expect.stringMatching(/^", the last/)]);
});

it('refutes a merged step that has one time for two nodes', () => {
  const { report, failure } = storing();
  const last = report.keySteps.at(-1)!;
  const merged = { ...last, at: ['n3', 'n1'], events: [1, last.event] };
  expect(falseClaimsIn({ keySteps: [merged], suspects: [] }, failure)).toEqual([expect.stringMatching(/^the time/)]);
});

it.each([
  'reads accounts without seeing the concurrent UPDATE',
  'writes accounts after that outdated read',
  'changes a file before n1 crashes',
  'begins a write that n1 loses in a crash',
  'other goroutines of n1 run while one is at this line',
  'throws at n2',
  'n1 acts, and drops write x 1, which n2 has reported',
  'n1 acts, which then replaces its write x 1',
  'runs when n1 runs the timer ping',
  'runs when n1 runs a timer',
  'n1 acts and acknowledges x = 1 before log[0] is on disk, and the crash at 0.100 s loses that copy',
  'n1 acts and acknowledges x = 1, which is only in its memory, and the crash at 0.100 s loses it',
  'n1 acts and removes x = 1 from log[0] before table is on disk, and the crash at 0.100 s loses that copy',
  'runs when n1 completes a disk sync',
  'n1 acts and changes latest, so that the restart at 0.100 s does not load x = 1 from log[0]',
  'a sentence for which there is no check',
])('refutes the suspect that %s', (says) => {
  const { report, failure } = storing();
  const suspect: Suspect = { ...report.suspects[0]!, says, isWeak: false };
  expect(falseClaimsIn({ keySteps: [], suspects: [suspect] }, failure)).not.toEqual([]);
});

it('refutes a line that is in no stack', () => {
  const suspect = { file: 'main.js', line: 1, says: 'waits for ever at n1' };
  expect(falseClaimsIn({ keySteps: [], suspects: [suspect] }, storing().failure)).not.toEqual([]);
});
