import { afterAll, expect, it } from 'vitest';
import { generateTrace, machineOf } from '../tasks/model-studies.js';
import { hoursWithoutQuorum, randomQuorumSystem } from '../tasks/random-quorums.js';
import { meansOf, StudyPlace, type StudyJson } from './study-place.js';

const place = new StudyPlace();
afterAll(() => place.remove());
const SYSTEMS = 2 * Number(process.env['SOAK'] ?? 1);

/** Two of eight machines are down for half of the time, so each ordered pair of members is with a probability of 1/56. */
const PAIR = 'node,start_s,end_s\nm3,0,0\nm1,1000,6000\nm2,1000,6000\nm3,10000,10000';
const uptimeIfLostBy = (pairs: number): number => 100 - (50 * 2 * pairs) / 56;

/** Two rows of two nodes. A read needs a whole row, and a write one node of each row. */
const GRID = `(up, kind) => kind === 'read' ? (up(0) && up(1)) || (up(2) && up(3)) : (up(0) || up(1)) && (up(2) || up(3))`;
const DECLARED = `{ isQuorum: (running, { members, request }) => serves((i) => running.includes(members[i]), request.name) }`;

let stores = 0;

/** Writes a store that answers once `serves(up, kind, node)` holds for the members that have replied. */
function storeWith(serves: string, faultModel: string): string {
  return place.write(
    `store-${++stores}.js`,
    `import { defineProtocol } from 'splitbrain';
    const serves = ${serves};
    const begin = (kind) => (node, { ref }) => {
      const id = node.wall() + '/' + node.volatile.next++;
      node.volatile.open[id] = { ref, kind, heard: [] };
      node.setTimer('forget', 500_000, id, id);
      for (const to of node.members) node.send(to, { type: 'Ask', id });
    };
    export const store = defineProtocol({
      name: 'store',
      summary: 'Waits for a quorum.',
      faultModel: ${faultModel},
      durable: () => ({ starts: 0 }),
      onStart: (node) => void node.durable.starts++,
      volatile: () => ({ next: 0, open: {} }),
      onRequest: { read: begin('read'), write: begin('write') },
      onTimer: { forget: (node, id) => void delete node.volatile.open[id] },
      onMessage: {
        Ask: (node, { id }, from) => node.send(from, { type: 'Answer', id }),
        Answer(node, { id }, from) {
          const open = node.volatile.open[id];
          open?.heard.push(from);
          if (!open || !serves((i) => open.heard.includes(node.members[i]), open.kind, node)) return;
          node.reply(open.ref, null);
          delete node.volatile.open[id];
        },
      },
    });`,
  );
}

function studyOf(protocol: string, nodes: number, trace = PAIR, keys = 'fleetSize: 8'): Promise<StudyJson> {
  place.write('t.csv', trace);
  return place.study(
    `trace: { file: t.csv, nodes: ${nodes}, ${keys} }\nprotocols: [${protocol}]\nplacement: { count: 5000 }\nseeds: 3`,
  );
}

function expectInterval({ scenarios }: StudyJson, metric: string, truth: number, widthMax: number): void {
  const { low, high } = scenarios[0]!.estimates[metric]!;
  expect(low, metric).toBeLessThanOrEqual(truth);
  expect(high, metric).toBeGreaterThanOrEqual(truth - 0.01);
  expect(high! - low!, metric).toBeLessThan(widthMax);
}

const textOf = ({ trace, warnings }: StudyJson): string =>
  [...trace!.notes, ...warnings.map(({ message }) => message)].join('\n');

it.each([
  { faultModel: DECLARED, keys: '', says: 'declares held in a test of 14 sets' },
  { faultModel: DECLARED, keys: ', means: partition', says: 'declares held in a test of 14 sets' },
  { faultModel: '{ quorum: () => 2 }', keys: '', says: 'a declared quorum was not enough in 6 of 14 sets' },
  { faultModel: '{ isQuorum: () => false }', keys: '', says: 'requests were served without the declared quorum' },
  {
    faultModel: '{}',
    keys: ', means: pause',
    says: 'declares no quorum, so the calculated uptime uses the service seen',
  },
])('a grid gets its exact uptime, and the study says: $says ($keys)', async ({ faultModel, keys, says }) => {
  const result = await studyOf(storeWith(GRID, faultModel), 4, PAIR, `fleetSize: 8${keys}`);
  expectInterval(result, 'uptime', uptimeIfLostBy(6), 2);
  expectInterval(result, 'uptime of read', uptimeIfLostBy(4), 2);
  expectInterval(result, 'uptime of write', uptimeIfLostBy(2), 2);
  expect(meansOf(result)[0]!['unmeasured']).toBe(0);
  expect(textOf(result)).toContain(says);
});

it(
  'real protocols with random quorum systems get their exact uptime, although they declare a majority',
  async () => {
    for (let seed = 1; seed <= SYSTEMS; seed++) {
      const system = randomQuorumSystem(4, seed);
      const trace = generateTrace({ machines: 9, failureRate: 0.01 }, seed);
      const rows = trace
        .map(machineOf)
        .flatMap(({ name, outages }) => outages.map(({ from, to }) => `${name},${from / 1e6},${to / 1e6}`));
      const { votes, needed, teams } = system;
      const serves = `(up) => [${votes.join()}].reduce((sum, own, i) => sum + own * up(i), 0) >= ${needed} || ${JSON.stringify(teams)}.some((team) => team.every(up))`;
      const log = ['node,start_s,end_s', 'm0,0,0', ...rows, 'm0,172800,172800'].join('\n');
      const result = await studyOf(storeWith(serves, "{ quorum: 'majority' }"), 4, log, 'fleetSize: 9');
      expectInterval(result, 'uptime', 100 * (1 - hoursWithoutQuorum(system, trace) / 48), 3);
    }
  },
  30_000 * SYSTEMS,
);

it('finds the quorum of an election that a protocol does not declare', async () => {
  place.write(
    'flexible.ts',
    "import { multiPaxos } from 'splitbrain/protocols/multi-paxos';\nexport const mine = { ...multiPaxos, faultModel: { quorum: () => 2 } };",
  );
  const result = await studyOf('{ protocol: flexible.ts, options: { q1: 4, q2: 2 } }', 5);
  // Four of the ten pairs include the leader.
  expectInterval(result, 'uptime', uptimeIfLostBy(4), 30);
  expect(meansOf(result)[0]!['uptime']).toBeCloseTo(uptimeIfLostBy(4), -0.5);
});

it.each([
  { delay: 'a slow failover', serves: '(up, _, node) => [0, 1, 2].filter(up).length >= (node.wall() < 60e6 ? 3 : 2)' },
  { delay: 'a long lease', serves: '(up, _, node) => [0, 1, 2].filter(up).length >= (node.wall() < 60e6 ? 1 : 2)' },
])('$delay does not refute a declaration', async ({ serves }) => {
  const result = await studyOf(storeWith(serves, "{ quorum: 'majority' }"), 3);
  expect(textOf(result)).toContain('declares held in a test');
});

it('the interval allows for a protocol that needs every node to start', async () => {
  const serves = `(up, _, { volatile }) => {
    const heard = [0, 1, 2].filter(up).length;
    return (volatile.hasStarted ||= heard === 3) && heard >= 2;
  }`;
  // m1 is in three of eight placements, and the others also have an outage.
  const brief = Array.from({ length: 7 }, (_, i) => `m${i + 2},${9_990 - 100 * i},${10_000 - 100 * i}`);
  const trace = ['node,start_s,end_s', 'm1,0,5000', ...brief].join('\n');
  const result = await studyOf(storeWith(serves, "{ quorum: 'majority' }"), 3, trace);
  expect(textOf(result)).toContain('but does not start');
  expectInterval(result, 'quorum', 100 - (50 * 3) / 8, 25);
  expectInterval(result, 'uptime', 100 - (50 * 3) / 8, 100);
});

it('a run that serves without the tested quorum still refutes the count', async () => {
  // No trial restarts a node, so none sees this store serve alone.
  const serves = '(up, _, node) => node.durable.starts > 1 || [0, 1, 2].filter(up).length >= 2';
  place.write('t.csv', 'node,start_s,end_s\na,0,0\nc,10,20\na,100,600\nb,100,600\nc,1000,1000');
  const protocol = storeWith(serves, "{ quorum: 'majority' }");
  const result = await place.study(
    `trace: { file: t.csv, nodes: [a, b, c] }\nprotocols: [${protocol}]\nclients: { target: nearest }\nseeds: 2`,
  );
  expect(meansOf(result)[0]).toMatchObject({ 'counted quorum': 50, uptime: expect.closeTo(100, 0) });
  expect(textOf(result)).toContain('the uptime rests on the runs alone');
});

it.each([
  { primary: 'the isolated site', nodes: '[a, b, c]', quorum: 50 },
  { primary: 'another site', nodes: '[b, c, a]', quorum: 100 },
  { primary: 'each site in turn', nodes: '3', quorum: 100 - 50 / 3 },
])('a log of cuts is counted with the predicate, if the primary is at $primary', async ({ nodes, quorum }) => {
  place.write('t.csv', 'source,target,start_s,end_s\nb,c,0,1\na,b,100,600\na,c,100,600\nb,c,999,1000');
  const protocol = storeWith('(up) => up(0) && (up(1) || up(2))', DECLARED);
  const result = await place.study(`trace: { file: t.csv, nodes: ${nodes} }\nprotocols: [${protocol}]\nseeds: 3`);
  expect(meansOf(result)[0]!['counted quorum']).toBeCloseTo(quorum, 0);
  expect(textOf(result)).toContain('declares held in a test');
});

it('without a count, the interval allows for an outage whenever a member is down', async () => {
  const brief = Array.from({ length: 19 }, (_, i) => `m${i + 2},${99_990 - 100 * i},${100_000 - 100 * i}`);
  place.write('t.csv', ['node,start_s,end_s', 'm1,0,0', 'm1,1000,51000', ...brief].join('\n'));
  const result = await place.study(
    'trace: { file: t.csv, nodes: 3 }\nplacement: random\nprotocols: [{ protocol: quorum, options: { r: 1, w: 3 } }]\n' +
      'clients: { operations: [{ request: write, args: { key: x, value: $unique } }] }\nseeds: 2',
  );
  expect(textOf(result)).toContain('has no uptime calculated from the trace');
  expectInterval(result, 'uptime', 100 - (3 / 20) * 50, 10);
});

it.each([
  ['() => 1', 'got the result 1 for the nodes ['],
  ['true', 'got true'],
  ['(running) => running.has(1)', 'got TypeError: running.has is not a function for the nodes ['],
])('refuses the predicate %s', async (predicate, problem) => {
  place.write('t.csv', PAIR);
  const protocol = storeWith(GRID, `{ isQuorum: ${predicate} }`);
  place.write('x.yaml', `name: x\ntrace: { file: t.csv, fleetSize: 4, nodes: 4 }\nprotocols: [${protocol}]\nseeds: 2`);
  expect(await place.refusal(['study', 'x.yaml'])).toContain(
    `faultModel.isQuorum: expected a function that returns true or false, ${problem}`,
  );
});
