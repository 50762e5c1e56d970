import { describe, expect, it } from 'vitest';
import { falseClaimsIn } from '../../../bench/explanations/claims.js';
import { keyFindingsOf } from '../../../analysis/diagnosis/explain/chain.js';
import { withoutGuesses } from '../../../analysis/diagnosis/explain/suspect.js';
import { makeRepro } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, ms } from '../../../engine/index.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import { briefStoryLines } from '../../../analysis/report/text/explain-screen.js';
import { silentTerminal } from '../../../analysis/report/text/terminal.js';
import { loadScenario } from '../../../host/input/loading/load.js';
import { locatedFindings } from '../../../host/workers/jobs/step-sources.js';
import { inMacrotask } from '../../../programs/index.js';
import { restartOf, scenarioOf } from '../../harness/liveness/systems.js';
import { scenarioOf as programScenario } from '../../programs/programs.js';
import { NIGHTLY } from '../../optional.js';

function explained(scenario) {
  return inMacrotask(() => {
    const repro = makeRepro(runScenario(scenario, { seed: '1', failsIfStuck: true }), {});
    const report = keyFindingsOf(scenario, repro, {});
    const failure = { scenario, repro };
    expect(falseClaimsIn(report, failure)).toEqual([]);
    const located = locatedFindings(report);
    const text = located.steadyState.facts.map(({ aspect, says }) => `${aspect}: ${says}`).join('\n');
    return { report, located, failure, text };
  });
}

function refutationsOf({ steadyState }, failure, right: RegExp, wrong: string): string[] {
  const facts = steadyState.facts.map((fact) => ({ ...fact, says: fact.says.replace(right, wrong) }));
  return falseClaimsIn({ steadyState: { ...steadyState, facts }, keySteps: [], suspects: [] }, failure);
}

const witnesses = new Map();
async function witness(draft: string, bug: string) {
  if (!witnesses.has(bug)) {
    const scenario = await loadScenario(`bench/first-drafts/${draft}/witnesses/${bug}.yaml`);
    witnesses.set(bug, await explained(withSettings(scenario, { until: '5s' })));
  }
  return witnesses.get(bug);
}

/** Answers its requests in batches, but sets the timer for that only at its first start. */
const batcher = {
  name: 'batcher',
  durable: () => ({ starts: 0 }),
  volatile: () => ({ queue: [] }),
  onStart(node) {
    if (node.durable.starts++ === 0) node.setTimer('flush', ms(20));
  },
  onTimer: {
    flush(node) {
      for (const ref of node.volatile.queue.splice(0)) node.reply(ref, null);
      node.setTimer('flush', ms(20));
    },
  },
  onRequest: { write: (node, { ref }) => void node.volatile.queue.push(ref) },
};

describe('the steady state of handlers', () => {
  it('names the field that keeps a replica behind, a healthy peer, and the lost message', NIGHTLY, async () => {
    const { text, located } = await witness('small-raft', 'waits-for-snapshot');
    expect(text).toMatch(/repeats: n1 → n3 Heartbeat .* every \d+ ms, answered by HeartbeatReply/);
    expect(text).toContain(
      'sends no Snapshot to n3 while followers.n3.sendingSnapshot is true, whereas followers.n2.sendingSnapshot is false',
    );
    expect(text).toMatch(/since: 1.157 s, .* n1 → n3 Snapshot is lost \(receiver is down\)/);
    expect(text).not.toContain('n1 → n2');
    const since = located.steadyState.facts.find(({ aspect }) => aspect === 'since');
    expect(since.position.code).toContain('sendingSnapshot = true');
  });

  it('shows repeated refusals, and does not blame the compaction of a log', async () => {
    const { text, located } = await witness('small-raft', 'remembers-leader');
    expect(text).toMatch(/repeats: n\d → n\d PreVote .* answered by PreVoteReply \(.*granted false/);
    expect(text).toMatch(
      /answers PreVoteReply \(granted false\) while leader is n1 \(likewise at n3\)\nsince: .* n1 crashes/,
    );
    expect(located.suspects[0].says).toMatch(/reads leader, and would act differently if it were null/);
    expect(located.suspects.filter(({ says }) => says.includes('loses'))).toEqual([]);
  });

  it('shows the content of a repeated message rather than its header', async () => {
    const send = (node, type, more) => node.broadcast({ type, protocolVersion: 3, senderAddress: node.id, ...more });
    const protocol = defineProtocol({
      ...batcher,
      onStart(node) {
        batcher.onStart(node);
        for (const type of ['Hello', 'Ready']) send(node, type, {});
        if (node.durable.starts > 1) node.setTimer('retry', ms(50));
      },
      onTimer: {
        ...batcher.onTimer,
        retry(node) {
          send(node, 'Fetch', { previousIndex: 98 });
          node.setTimer('retry', ms(50));
        },
      },
      onMessage: { Hello() {}, Ready() {}, Fetch() {} },
    });
    const clients = { operations: [{ request: 'write' }] };
    const { text } = await explained(scenarioOf(protocol, { clients, faults: [restartOf('all')] }));
    expect(text).toMatch(/repeats: .* Fetch \(.*previousIndex 98/);
  });

  it('comes first in the report', async () => {
    const { located } = await witness('small-raft', 'remembers-leader');
    const screen = briefStoryLines(located, silentTerminal(120)).join('\n');
    expect(screen).toMatch(/^ {2}steady state {3}from [^]* because {2}n[^]*\.ts:\d+\n[^]* {2}key steps/);
  });

  it('compares a stuck key with one that is served', async () => {
    const { text } = await witness('xa', 'forgets-transactions');
    expect(text).toMatch(/request: c\d's \w+ x/);
    expect(text).toContain('while prepared.x is {xid 1, value 1001}, whereas prepared.y is unset');
    expect(text).not.toContain('key y');
  });

  it('follows a request to its queue, and names a node without a timer', async () => {
    const clients = { operations: [{ request: 'write' }] };
    const { text } = await explained(
      scenarioOf(defineProtocol(batcher), { nodes: 1, clients, faults: [restartOf('n1')] }),
    );
    expect(text).toMatch(/request: c\d's write .* reaches n1, which stores it in queue\[\d+\] and sends nothing/);
    expect(text).toContain('no timer: n1 has had no timer since 1.300 s, when n1 restarts');
  });

  it('follows a request that lacks a quorum to the peer that gets nothing', NIGHTLY, async () => {
    const scenario = await loadScenario('bench/first-drafts/small-raft/witnesses/leaks-window.yaml');
    const faults = [...scenario.faults, { do: 'crash', target: 'n2', at: ms(2100) }];
    const { text, report, failure } = await explained({ ...scenario, faults, strict: [], until: ms(5000) });
    expect(text).toMatch(/request: .* reaches n1, .*; n3 is up, but gets no Append from n1\n/);
    expect(text).toContain('to n3 while followers.n3.inflight is 8');
    expect(refutationsOf(report, failure, /no Append from/, 'no Heartbeat from')).not.toEqual([]);
  });

  it('names the line that calls a getter, and only as a guess', NIGHTLY, async () => {
    const { located } = await witness('changing-raft', 'removed-never-campaigns');
    const refusal = located.steadyState.facts.find(({ says }) => says.includes('sends no Vote'));
    expect(refusal.position.code).toBe('const own = last(durable);');
    expect(withoutGuesses(located.suspects)).toEqual([]);
  });

  it('shows the queue that drains if service is only late', async () => {
    const onStart = (node) => {
      if (node.durable.starts++ > 0) node.volatile.queue = Array.from({ length: 150 }, () => null);
      node.setTimer('flush', ms(20));
    };
    const flush = (node) => {
      for (const ref of node.volatile.queue.splice(0, 1)) if (ref !== null) node.reply(ref, null);
      node.setTimer('flush', ms(20));
    };
    const setup = { nodes: 1, clients: { count: 1, operations: [{ request: 'write' }] }, faults: [restartOf('n1')] };
    const protocol = defineProtocol({ ...batcher, onStart, onTimer: { flush } });
    const { text, report, failure } = await explained(scenarioOf(protocol, setup));
    expect(text).toMatch(
      /because: queue drains from \d+ to \d+ items, one per 2[\d.]+ ms; .* n1 runs the timer flush$/,
    );
    expect(refutationsOf(report, failure, /from \d+ to/, 'from 999 to')).not.toEqual([]);
  });

  it('does not blame an outbox that is usually empty', NIGHTLY, async () => {
    const protocol = defineProtocol({
      name: 'outbox',
      durable: () => ({ starts: 0, outbox: [] }),
      onStart(node) {
        node.durable.starts++;
        node.setTimer('retry', ms(5));
      },
      onTimer: {
        retry(node) {
          for (const ref of node.durable.outbox) node.broadcast({ type: 'Store', ref });
          node.setTimer('retry', ms(5));
        },
      },
      onRequest: { write: (node, { ref }) => void (node.durable.starts === 1 && node.durable.outbox.push(ref)) },
      onMessage: {
        Store: (node, _, from) => node.send(from, { type: 'Stored' }),
        Stored: (node) => node.durable.outbox.splice(0).forEach((ref) => node.reply(ref, null)),
      },
    });
    const clients = { count: 1, think: '100ms', target: 'random', operations: [{ request: 'write' }] };
    const { text } = await explained(scenarioOf(protocol, { nodes: 2, clients, faults: [restartOf('all')] }));
    expect(text).toContain('which drops it');
    expect(text).not.toContain('outbox');
  });

  it('names the other nodes that are stuck in the same way', async () => {
    const protocol = defineProtocol({
      name: 'gate',
      durable: () => ({ starts: 0 }),
      volatile: () => ({ isOpen: false }),
      onStart(node) {
        if (node.durable.starts++ > 0) return;
        node.volatile.isOpen = true;
        node.setTimer('tick', ms(50));
      },
      onTimer: { tick: (node) => node.setTimer('tick', ms(50)) },
      onRequest: { write: (node, { ref }) => void (node.volatile.isOpen && node.reply(ref, null)) },
    });
    const clients = { count: 3, target: 'random', timeout: '50ms', operations: [{ request: 'write' }] };
    const { text, report, failure } = await explained(
      scenarioOf(protocol, { nodes: 3, clients, faults: [restartOf('all')] }),
    );
    for (const aspect of ['request', 'no timer', 'because'])
      expect(text).toMatch(new RegExp(`^${aspect}: .* \\(likewise at n\\d and n\\d\\)`, 'm'));
    expect(refutationsOf(report, failure, /likewise at n\d/, 'likewise at c1')).toHaveLength(3);
  });

  it('names a timer that a crash has ended, although another one still runs', async () => {
    const onTimer = { ...batcher.onTimer, tick: (node) => node.setTimer('tick', ms(50)) };
    const onStart = (node) => {
      batcher.onStart(node);
      onTimer.tick(node);
    };
    const setup = { nodes: 1, clients: { operations: [{ request: 'write' }] }, faults: [restartOf('n1')] };
    const { text } = await explained(scenarioOf(defineProtocol({ ...batcher, onStart, onTimer }), setup));
    expect(text).toContain('n1 has had no timer flush since 1.300 s');
  });

  it.each([
    [/every \d+ ms/, 'every 3 ms'],
    [/answered by PreVoteReply/, 'answered by Vote'],
    [/changes nothing at n\d/, 'changes nothing at n1'],
    [/redirects it to n1/, 'redirects it to n9'],
    [/answers PreVoteReply \(granted false\)/, 'answers PreVoteReply (granted true)'],
    [/leader is n1/, 'leader is n2'],
    [/sets leader/, 'sets role'],
    [/n1 crashes/, 'n2 crashes'],
    [/role is pre-candidate/, 'role is leader'],
  ])('is refuted if %s is altered', async (right, wrong) => {
    const { report, failure } = await witness('small-raft', 'remembers-leader');
    expect(refutationsOf(report, failure, right, wrong)).not.toEqual([]);
  });
});

describe('the steady state of a library', () => {
  const clients = { count: 1, target: 'pinned', timeout: '200ms', operations: [{ request: 'write' }] };
  const define = { library: true, requests: ['write'] };
  const setup = { nodes: 2, define, clients, faults: [restartOf('n2')], until: '3s', progress: '1s' };

  it('quotes the part of a condition that blocks, and its last assignment', async () => {
    const node = `const link = { isBusy: false, queue: [] };
      setInterval(() => {
        if (link.queue.length === 0 || link.isBusy) return;
        link.isBusy = true;
        splitbrain.send('n2', { type: 'Store' });
      }, 50);
      splitbrain.onMessage(({ type }, from) => {
        if (type === 'Store') return splitbrain.send(from, { type: 'Stored' });
        link.isBusy = false;
        link.queue.shift()(null);
      });
      splitbrain.serve({ write: () => new Promise((done) => link.queue.push(done)) });`;
    const { text, report } = await explained(programScenario({ 'node.js': node }, setup));
    expect(text).toMatch(/because: n1 .* finds `link.isBusy` true, and sends nothing/);
    expect(text).toMatch(/since: 1.0\d+ s, .* executes `link.isBusy = true`; .* n1 → n2 Store is lost/);
    expect(report.suspects.map(({ line }) => line)).toContain(3);
  });

  it('decodes base64 in a message that repeats', async () => {
    const node = `const Leader = Buffer.from(splitbrain.id).toString('base64');
      let hasSession = false;
      let finish;
      if (splitbrain.id === 'n1') splitbrain.send('n2', { type: 'Open' });
      splitbrain.onMessage(({ type }, from) => {
        if (type === 'Open') hasSession = true;
        if (type === 'Store') splitbrain.send(from, { type: hasSession ? 'Stored' : 'Refused' });
        if (type === 'Stored') finish(null);
      });
      splitbrain.serve({
        write() {
          splitbrain.send('n2', { type: 'Store', Leader });
          return new Promise((done) => (finish = done));
        },
      });`;
    const { text } = await explained(programScenario({ 'node.js': node }, setup));
    expect(text).toContain('repeats: n1 → n2 Store (Leader n1)');
  });
});
