import { describe, expect, it } from 'vitest';
import { ms, nodeId, seconds, Simulation, type NodeView } from '../../../engine/index.js';
import { addressesOf } from '../../../protocols/parts/membership.js';
import { swim, type Swim } from '../../../protocols/swim/protocol.js';
import type { Belief, Update } from '../../../protocols/swim/shape.js';
import { detectionTime } from '../../../scenarios/swim/experiments/detection-time.js';
import { slowNodes } from '../../../scenarios/swim/experiments/slow-nodes.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import { assertFailsWithoutGuarantee, dropsMessages, replacesHandlers } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { ScriptedCluster, ScriptedNode } from '../scripted-cluster.js';
import { NIGHTLY } from '../../optional.js';

const MEMBERS = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];
const update = (member: string, status: Belief['status'], incarnation: number): Update => ({
  member: nodeId(member),
  status,
  incarnation,
});

function started(options: Partial<Swim['options']> = {}): ScriptedNode<Swim> {
  return new ScriptedNode(swim, { members: MEMBERS, options }).start();
}

/** Pings the node from n6, and returns the updates on its Ack. */
function tell(node: ScriptedNode<Swim>, ...updates: Update[]): readonly Update[] {
  const probe = { prober: nodeId('n6'), target: node.id, sequence: 1 };
  return node.deliver('n6', { type: 'Ping', probe, needsView: false, updates }).takeSent()[0]!.message.updates;
}

const listed = (node: ScriptedNode<Swim>): unknown => node.answerTo(node.request('lookup', {}))!.value;

describe('section 3.1: a probe', () => {
  function unanswered(): ScriptedCluster<Swim> {
    const cluster = new ScriptedCluster(swim, MEMBERS);
    cluster.do('n1', (node) => node.fire('period'));
    return cluster.deliver({ type: 'Ping' });
  }

  it('succeeds through any one of k relays', () => {
    const cluster = unanswered().drop({ type: 'Ack' });
    cluster.do('n1', (node) => node.fire('pingTimeout'));
    const relays = new Set(cluster.pending.map(({ to }) => to));
    expect([relays.size, relays.has(cluster.node('n1').volatile.open!.target)]).toEqual([3, false]);
    cluster.drop().drop().deliverAll();
    expect(cluster.do('n1', (node) => node.fire('period')).marked('suspected')).toBe(0);
  });

  it('is not answered by the Ack of an earlier period', () => {
    const cluster = new ScriptedCluster(swim, ['n1', 'n2']);
    cluster.do('n1', (node) => node.fire('period'));
    cluster.deliver({ type: 'Ping' }).do('n1', (node) => node.fire('period'));
    expect(cluster.deliver({ type: 'Ack' }).node('n1').volatile.open?.target).toBe('n2');
  });

  it('does not accuse an incarnation that began after the probe', () => {
    const node = unanswered().node('n1');
    tell(node, update(node.volatile.open!.target, 'alive', 1));
    expect(node.fire('period').marked('suspected')).toBe(0);
  });
});

it('section 4.1: the least-sent updates go first, and each is sent λ log n times', () => {
  const node = started({ piggybackMax: 1, retransmitMultiplier: 1 });
  const acks = [tell(node, update('n2', 'alive', 1), update('n3', 'alive', 1)), ...[1, 2, 3, 4].map(() => tell(node))];
  expect(acks.map((updates) => updates.map(({ member }) => member).join())).toEqual(['n2', 'n3', 'n2', 'n3', '']);
});

describe('section 4.2', () => {
  it.each([
    ['alive', 1, 'suspect', 1, 'suspect'],
    ['alive', 2, 'suspect', 1, 'alive'],
    ['suspect', 1, 'alive', 1, 'suspect'],
    ['suspect', 1, 'alive', 2, 'alive'],
    ['dead', 1, 'suspect', 1, 'dead'],
    ['dead', 1, 'alive', 2, 'alive'],
  ] as const)('%s %i followed by %s %i gives %s', (first, i, second, j, status) => {
    const node = started();
    tell(node, update('n2', first, i), update('n2', second, j));
    expect(node.volatile.view.get(nodeId('n2'))?.status).toBe(status);
    expect(node.hasTimer('suspicion', 'n2')).toBe(status === 'suspect');
  });

  it('a suspected member stays listed until the timeout', () => {
    const node = started();
    tell(node, update('n2', 'suspect', 0));
    expect([listed(node), node.timers.get('suspicion/n2')?.after]).toEqual([MEMBERS, ms(1_200)]);
    expect(listed(node.fire('suspicion', 'n2'))).not.toContain('n2');
  });

  it('a member refutes each accusation once', () => {
    const node = started();
    for (const _ of [1, 2]) expect(tell(node, update('n1', 'suspect', 0))).toEqual([update('n1', 'alive', 1)]);
  });
});

it('section 4.3: each pass probes every other member once', () => {
  const node = new ScriptedNode(swim, { members: MEMBERS, draws: { stride: [0.3, 0] } }).start();
  for (let i = 0; i < 10; i++) node.fire('period');
  const targets = node.sent.map(({ to }) => to);
  for (const pass of [targets.slice(0, 5), targets.slice(5)]) expect(pass.toSorted()).toEqual(MEMBERS.slice(1));
  expect(targets.slice(0, 5)).not.toEqual(targets.slice(5));
});

it.each([
  ['round-robin', 4],
  ['round-robin', 5],
  ['random', 5],
] as const)('with %s probing and %i of 5 members dead, a period pings only one of the dead', (probing, deaths) => {
  const node = new ScriptedNode(swim, {
    members: MEMBERS,
    options: { probing },
    draws: { target: [0, 0.3, 0.5, 0.7, 0.9] },
  }).start();
  const dead = MEMBERS.slice(1, 1 + deaths);
  tell(node, ...dead.map((member) => update(member, 'dead', 0)));
  const periods = Array.from({ length: 10 }, () => node.fire('period').takeSent());
  const pinged = periods.map((sent) => sent.map(({ to }) => to).filter((to) => dead.includes(to)));
  expect(Math.max(...pinged.map(({ length }) => length))).toBe(1);
  expect(new Set(pinged.flat())).toEqual(new Set(dead));
  if (deaths === 4) expect(periods.filter((sent) => sent.some(({ to }) => to === 'n6')).length).toBeGreaterThan(7);
});

it('the only survivor of 20 members sends one ping per period', () => {
  const faults = [{ do: 'crash', target: { not: 'n1' }, at: 1 }] as const;
  const sent = (until: number) =>
    new Simulation({ protocol: swim, nodes: 20, seed: '1', faults, until }).run().statistics.sent;
  expect(sent(seconds(20)) - sent(seconds(10))).toBe(50);
});

it('a restarted node learns of old deaths from its first Ack', () => {
  const simulation = new Simulation({
    protocol: swim,
    nodes: 20,
    seed: '1',
    faults: [
      { do: 'crash', target: 'n1', at: 1 },
      { do: 'crash', target: 'n2', at: seconds(5), for: ms(10) },
    ],
    until: ms(5_250),
  });
  simulation.run();
  const { view } = (simulation.node('n2') as NodeView<Swim>).volatile;
  expect([...view]).toEqual([['n1', { status: 'dead', incarnation: 0 }]]);
});

describe('service discovery', () => {
  it('lists the instances of the named part on the machines of the members', () => {
    const part = (name: string) => ({
      name,
      part: name,
      requests: [],
      nodes: [1, 2].map((i) => nodeId(`${name}-${i}`)),
    });
    const lookup = (service?: string) => addressesOf(service, [part('app'), part('web')], [nodeId('agent-2')]);
    expect([lookup('web'), lookup('db'), lookup()]).toEqual([['web-2'], [], ['agent-2']]);
  });

  it('rejects a part with more nodes than there are agents', () => {
    expect(() => withSettings(named('swim/discovery'), { 'parts.app.nodes': '5' })).toThrow('app has 5 nodes');
  });
});

it.each([
  ['swim/broken-link', { 'options.indirectProbes': '0' }, 'no member is suspected'],
  ['swim/refuted-suspicion', { 'options.suspicionMultiplier': '0' }, 'no running member is removed'],
  ['swim/discovery', { 'parts.agent.options.suspicionMultiplier': '100' }, 'requests stop timing out'],
])('%s fails with %j', (name, settings, property) => {
  expect(runScenario(withSettings(named(name), settings), { seed: '1' }).violations[0]?.property).toBe(property);
});

describe('swim/stormy fails', () => {
  it('if nodes ignore Acks', () => {
    expect(assertFailsWithoutGuarantee('swim/stormy', dropsMessages('Ack'), ['4', '5'])).toBe('Views Converge');
  });

  it('if a suspicion never expires', () => {
    const storm = withSettings(named('swim/stormy'), { faults: '[{ "do": "stop", "target": "n2", "at": "1s" }]' });
    expect(assertFailsWithoutGuarantee(storm, replacesHandlers({ onTimer: { suspicion: () => {} } }))).toBe(
      'Views Converge',
    );
  });
});

it.each([
  [detectionTime, { nodesMax: 30, crashes: 40, removals: 1 }, 9],
  [slowNodes, { seconds: 10 }, 6],
])('$name matches its expected values', NIGHTLY, (experiment, settings, count) => {
  const { comparisons } = experiment.run({ seed: '1', settings, progress: () => undefined });
  expect(comparisons).toHaveLength(count);
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});
