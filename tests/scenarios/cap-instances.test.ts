import { describe, expect, it } from 'vitest';
import { defineModel } from '../../checkers/index.js';
import { agreedLeader, defineProtocol, invariant, ms } from '../../engine/index.js';
import { defineScenario } from '../../harness/index.js';
import { classifyScenario } from '../../scenarios/cap/classify-scenario.js';

/* Protocols of a user's own, which declare nothing for `cap` unless a test says so. */

function classify(fields, canFail = () => true) {
  const scenario = defineScenario({ name: 'own', summary: 'A protocol.', nodes: 3, until: '1s', ...fields });
  return classifyScenario(scenario, ['1'], {}, canFail);
}

const servedOf = ({ cuts }) => cuts[0].bySide.map(({ writes }) => writes.ok);
const sending = (...operations) => ({ clients: { count: 1, operations } });
const PROPOSALS = sending({ request: 'propose', args: { value: '$unique' } });
const CONSENSUS = { check: { consistency: 'linearizable', model: 'write-once' } };

/** The last node keeps the first proposal. With `givesUp`, another node that gets no answer chooses its own. */
function chooser({ givesUp = false, patienceMs = 100, refuses = false, ...more } = {}) {
  const answer = (node, ref, value) => node.reply(ref, (node.durable.chosen ??= value));
  return defineProtocol({
    name: 'chooser',
    durable: () => ({ chosen: null }),
    onRequest: {
      learn: (node, { ref }) => (node.id === 'n3' ? node.reply(ref, node.durable.chosen) : node.redirect(ref, 'n3')),
      propose(node, { ref, args: { value } }) {
        if (refuses && node.id !== 'n3') return node.redirect(ref, 'n3');
        if (refuses && node.durable.chosen !== null) return node.fail(ref, 'taken');
        if (node.id === 'n3' || node.durable.chosen !== null) return answer(node, ref, value);
        node.send('n3', { type: 'Propose', ref, value });
        if (givesUp) node.setTimer('giveUp', ms(patienceMs), { ref, value }, ref);
      },
    },
    onMessage: {
      Propose: (node, { ref, value }, from) =>
        node.send(from, { type: 'Chosen', ref, value: (node.durable.chosen ??= value) }),
      Chosen: (node, { ref, value }) => answer(node, ref, value),
    },
    onTimer: { giveUp: (node, { ref, value }) => answer(node, ref, value) },
    ...more,
  });
}

const agreement = invariant({
  name: 'Agreement',
  says: 'All nodes choose the same value.',
  memory: () => new Set(),
  afterStep: (chosen, { durable }) =>
    durable.chosen !== null && chosen.add(durable.chosen).size > 1 ? 'two values' : null,
});

describe('a one-shot protocol', () => {
  it.each([
    ['CP', false, [1, 0]],
    ['AP', true, [1, 1]],
  ])('is %s with givesUp %s, by its model or by its invariant', (name, givesUp, served) => {
    const byModel = classify({ protocol: chooser({ givesUp }), ...PROPOSALS, ...CONSENSUS });
    expect(byModel).toMatchObject({ class: name, kind: 'one-shot', safety: 'linearizable', losses: null });
    expect(servedOf(byModel)).toEqual(served);
    const byInvariant = classify({ protocol: chooser({ givesUp, invariants: [agreement] }), ...PROPOSALS });
    expect(byInvariant).toMatchObject({ class: name, kind: 'no model', safety: 'Agreement' });
  });

  it('is refuted if it gives up late in a partition that is as long as that of a store', () => {
    const classAfter = (patienceMs) =>
      classify({ protocol: chooser({ givesUp: true, patienceMs }), ...PROPOSALS, ...CONSENSUS }).class;
    expect([classAfter(8_000), classAfter(24_000)]).toEqual(['neither', 'neither']);
  });

  it('has a note with the class for each bound, if they differ', () => {
    const report = classify({ protocol: chooser({ givesUp: true, patienceMs: 1_500 }), ...PROPOSALS, ...CONSENSUS });
    expect([report.class, report.notes]).toEqual([
      'depends on the bound',
      ['The class is "neither" if an answer must come within 1 s, "AP" within 2 s and "AP" within 4 s.'],
    ]);
  });

  it('has a note if its property is also violated without faults', () => {
    const onRequest = { propose: (node, { ref, args }) => node.reply(ref, args.value) };
    const notesOf = (protocol) => classify({ protocol, ...PROPOSALS, ...CONSENSUS }).notes;
    expect(notesOf(chooser({ onRequest }))).toEqual(['The property is also violated without any fault.']);
    expect(notesOf(chooser({ givesUp: true }))).toEqual([]);
  });

  it('is measured with its script if it has no operations', () => {
    const script = [1, 2, 3].map((i) => ({
      at: '1s',
      client: `c${i}`,
      request: 'propose',
      args: { value: i },
      target: `n${i}`,
    }));
    expect(classify({ protocol: chooser({ givesUp: true }), script, until: '2s', ...CONSENSUS }).class).toBe('AP');
  });

  it('is no store although it has reads, and a refusal that its model requires is an answer', () => {
    const model = defineModel({
      name: 'first',
      summary: 'keeps the first proposal, and refuses the others',
      init: () => null,
      operations: {
        learn: { pure: true, step: (state, { output }) => (output === undefined || output === state ? [state] : []) },
        propose: {
          observed: ({ error }) => error === 'taken',
          step: (state, { input, outcome }) => ((state === null) === (outcome === 'failed') ? [] : [state ?? input]),
        },
      },
    });
    const workload = sending({ request: 'learn' }, ...PROPOSALS.clients.operations);
    const report = classify({
      protocol: chooser({ refuses: true }),
      ...workload,
      check: { ...CONSENSUS.check, model },
    });
    expect([report.class, report.kind, servedOf(report)]).toEqual(['CP', 'one-shot', [1, 0]]);
  });

  it('is undecided if its model accepts every reply', () => {
    const model = defineModel({
      name: 'any',
      summary: 'anything',
      init: () => 0,
      operations: { propose: { step: () => [0] } },
    });
    const report = classify({ protocol: chooser(), ...PROPOSALS, check: { ...CONSENSUS.check, model } });
    expect([report.class, report.notes]).toEqual([
      'undecided',
      ['Undecided: the check would not notice a wrong reply.'],
    ]);
  });

  it('is undecided if its invariant cannot fail', () => {
    const report = classify({ protocol: chooser({ invariants: [agreement] }), ...PROPOSALS }, () => false);
    expect([report.class, report.notes![0]]).toEqual(['undecided', expect.stringContaining('could not have failed')]);
  });
});

describe('an abort after a timeout', () => {
  const protocol = (more = {}) =>
    defineProtocol({
      name: 'votes',
      volatile: () => ({ votes: {} }),
      onRequest: {
        begin(node, { ref }) {
          node.volatile.votes[ref] = 0;
          node.broadcast({ type: 'Prepare', ref });
          node.setTimer('timeout', ms(100), ref, ref);
        },
      },
      onMessage: {
        Prepare: (node, { ref }, from) => node.send(from, { type: 'Yes', ref }),
        Yes: (node, { ref }) => void (++node.volatile.votes[ref] === node.peers.length && node.reply(ref, 'commit')),
      },
      onTimer: { timeout: (node, ref) => node.reply(ref, 'abort') },
      invariants: [invariant({ name: 'Atomicity', says: 'It holds.', memory: () => null, afterStep: () => null })],
      ...more,
    });

  it('is no answer, because no run without faults has it', () => {
    const report = classify({ protocol: protocol(), ...sending({ request: 'begin' }) });
    expect([report.class, servedOf(report)]).toEqual(['CP', [0, 0]]);
  });

  it('is an answer if the protocol says so', () => {
    const service = { says: 'decides', answers: { begin: () => true } };
    const report = classify({ protocol: protocol({ service }), ...sending({ request: 'begin' }) });
    expect([report.class, report.service, servedOf(report)]).toEqual(['inadequate', 'decides', [1, 1]]);
  });
});

describe('an election', () => {
  const never = invariant({ name: 'One Leader', says: 'It holds.', memory: () => null, afterStep: () => null });
  const appointed = (leaderOf, invariants = [never]) =>
    defineProtocol({ name: 'appointed', invariants: [...invariants, agreedLeader(leaderOf)] });

  it('does not serve a node that cannot reach its leader', () => {
    const report = classify({ protocol: appointed(() => 'n3') });
    expect([report.class, report.kind, servedOf(report)]).toEqual(['CP', 'no data', [1, 0]]);
  });

  it('is checked for one leader if it has no invariant of its own', () => {
    const protocol = defineProtocol({
      name: 'highest',
      volatile: () => ({ leader: null, heard: [] }),
      onStart: (node) => node.setTimer('round', ms(100)),
      onTimer: {
        round(node) {
          node.volatile.leader = [node.id, ...node.volatile.heard].sort().at(-1);
          node.volatile.heard = [];
          node.broadcast({ type: 'Alive' });
          node.setTimer('round', ms(100));
        },
      },
      onMessage: { Alive: (node, _, from) => void node.volatile.heard.push(from) },
      invariants: [agreedLeader(({ volatile }) => volatile.leader)],
    });
    expect(classify({ protocol })).toMatchObject({ class: 'AP', safety: 'one leader' });
    expect(classify({ protocol: appointed(() => 'n3', []) })).toMatchObject({ class: 'CP', safety: 'one leader' });
  });

  it.each([
    ['even without faults, no node follows a leader', appointed(({ id }) => (id === 'n1' ? 'n2' : 'n1'))],
    [
      'cap needs a safety property',
      defineProtocol({ name: 'idle', service: { says: 'runs', provider: ({ id }) => id } }),
    ],
    ['cannot tell when a node is served', defineProtocol({ name: 'silent', invariants: [never] })],
  ])('is refused: %s', (message, protocol) => expect(() => classify({ protocol })).toThrow(message));
});
