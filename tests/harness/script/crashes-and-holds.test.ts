import { describe, expect, it } from 'vitest';
import { runScript, runScenario, type Scenario } from '../../../harness/index.js';
import { readScript } from '../../../harness/script/read-script.js';
import { prefixOf } from '../../../harness/script/script-prefix.js';
import { protocolNamed } from '../../../harness/built-in-protocols.js';

const SEEDS = Array.from({ length: 8 }, (_, i) => i + 1);

/** Returns the output of a script's last action. */
function lastOutput(script: string): string[] {
  const lines = runScript(script).text.trimEnd().split('\n');
  return lines.slice(lines.findLastIndex((line) => !line.startsWith(' ')) + 1).map((line) => line.trim());
}

describe('a crash', () => {
  /** n1 begins two elections, so it has two unsynced writes. */
  function termAfter(crash: string, seed: number | string, disk = ''): string {
    const elections = 'tick n1 until candidate\ntick n1 until candidate';
    const header = `protocol: raft\nseed: ${seed}\ndisk: { syncLatency: 10ms, ${disk} }`;
    return lastOutput(`${header}\n\n${elections}\n${crash}\nshow n1.currentTerm`)[0]!;
  }
  const termsAfter = (crash: string, disk?: string): string[] =>
    [...new Set(SEEDS.map((seed) => termAfter(crash, seed, disk).at(-1)!))].sort();

  it('leaves the unsynced writes to the seed by default', () => {
    expect(termsAfter('crash n1').length).toBeGreaterThan(1);
  });

  it.each(['', 'torn: 1', 'loseUnsynced: false'])('loses or keeps all of them if it says so (%s)', (disk) => {
    expect(termsAfter('crash n1 unsynced: lost', disk)).toEqual(['0']);
    expect(termsAfter('crash n2 n1 unsynced: kept', disk)).toEqual(['2']);
  });

  it('never loses a synced write', () => {
    expect(termsAfter('wait 10ms\ncrash n1 unsynced: lost')).toEqual(['1']);
  });

  it('reports the nodes that had no unsynced write, without changing the output or the verdict', () => {
    const notes = (crash: string, disk = 'disk: { syncLatency: 10ms }') => {
      const { text } = runScript(`protocol: raft\n${disk}\nquietly tick n1 until candidate\n${crash}`);
      return runScript(text).notChecked.map(({ check, reason }) => `${check}: ${reason}`);
    };
    expect(notes('crash n1 unsynced: lost')).toEqual([]);
    expect(notes('crash n1 unsynced: kept')).toEqual([]);
    expect(notes('crash n1 n2 unsynced: lost')).toEqual([
      'line 5, crash n1 n2 unsynced: lost: n2 had no unsynced write',
    ]);
    expect(notes('crash n1 unsynced: kept', '')).toEqual(['line 5, crash n1 unsynced: kept: n1 had no unsynced write']);
    expect(notes('wait 10ms\ncrash n1 unsynced: lost', 'disk: { syncLatency: 10ms, lyingSync: 1 }')).toEqual([]);
    const onlyCrash = runScript('protocol: raft\n\ncrash n1 unsynced: kept\n    n1 crashes');
    expect(onlyCrash).toMatchObject({ difference: null, undecided: null });
  });

  it('loses 1 write, and still matches the 1 writes of a stored script', () => {
    const script = 'protocol: raft\ndisk: { syncLatency: 10ms }\n\ntick n1 until candidate\ncrash n1 unsynced: lost';
    const { text } = runScript(script);
    expect(text).toMatch(/its disk loses 1 write$/);
    expect(runScript(text.replace(/1 write$/, '1 writes')).difference).toBeNull();
    expect(runScript(text.replace(/1 write$/, '11 writes')).difference).not.toBeNull();
  });

  it('states the location of an error once', () => {
    expect(() => runScript('protocol: raft\n\ncrash n1 unsynced: lost')).toThrow(/^script:3:20: no write is ever/);
  });

  it('depends on the quotes of a seed, as it does in stored scripts', () => {
    const termsWith = (quote: string): string[] =>
      SEEDS.slice(0, 6).map((seed) => termAfter('crash n1', `${quote}${seed}${quote}`).at(-1)!);
    expect({ plain: termsWith(''), quoted: termsWith('"') }).toEqual({
      plain: ['1', '0', '1', '0', '1', '0'],
      quoted: ['0', '2', '0', '1', '2', '1'],
    });
  });

  it.each([
    ['crash n1 unsynced: gone', 'script:3:20: unknown value of unsynced gone'],
    ['crash n1 unsynced lost', 'script:3:10: expected unsynced: lost or unsynced: kept, got unsynced'],
    ['crash n1 unsynced:', 'script:3:19: expected a value of unsynced, but the line ends here'],
    ['crash unsynced: lost', 'script:3:7: unknown node unsynced:'],
    ['crash n1 unsynced: lost n2', 'script:3:25: expected the end of the line, got n2'],
    ['crash n1 unsynced: lost', 'no write is ever unsynced without a disk'],
    ['hold n9', 'script:3:6: unknown node n9'],
  ])('is refused in the form %s', (action, message) => {
    expect(() => runScript(`protocol: raft\n\n${action}`)).toThrow(message);
  });
});

describe("a node's messages to itself", () => {
  const PROPOSAL = 'protocol: paxos\nleave-out: bal\n\nhold n1\nask n1 propose value: A';
  const promiseAfter = (actions: string): string[] =>
    lastOutput(`${PROPOSAL}\n${actions}\nshow n1.acceptor.maxBal.number`);
  const ownMessages = (script: string): string[] =>
    runScript(script)
      .run.messages()
      .flatMap(({ name, from, to }) => (from === to ? name : []));

  it('stay in flight after hold, but only at the chosen nodes', () => {
    expect(ownMessages(`${PROPOSAL}\nask n2 propose value: B\nwait 1s`)).toEqual(['n1>n1 Phase1a#1']);
    expect(ownMessages(`${PROPOSAL}\nhold\nask n2 propose value: B`)).toEqual(['n1>n1 Phase1a#1', 'n2>n2 Phase1a#1']);
  });

  it('can be delivered, lost and duplicated', () => {
    expect(ownMessages(`${PROPOSAL}\ndeliver n1>n1`)).toEqual(['n1>n1 Phase1b#1']);
    expect(ownMessages(`${PROPOSAL}\nlose n1>n1`)).toEqual([]);
    expect(ownMessages(`${PROPOSAL}\ndouble n1>n1\ndeliver n1>n1`)).toEqual(['n1>n1 Phase1b#1', 'n1>n1 Phase1b#2']);
  });

  it('are lost in a crash, and held again after the restart', () => {
    expect(ownMessages(`${PROPOSAL}\ncrash n1\nrestart n1`)).toEqual([]);
    expect(ownMessages(`${PROPOSAL}\ncrash n1\nrestart n1\nask n1 propose value: B`)).toEqual(['n1>n1 Phase1a#2']);
  });

  it('arrive at release, and at once from then on', () => {
    expect(promiseAfter('')).toEqual(['n1 acceptor.maxBal.number: null']);
    expect(promiseAfter('release')).toEqual(['n1 acceptor.maxBal.number: 1']);
    expect(promiseAfter('release n1\ntick n1 until retry')).toEqual(['n1 acceptor.maxBal.number: 2']);
  });

  it('do not hold up the syncs of a protocol that requests them', () => {
    const election = 'settle\ntick 20ms\nsettle\nshow n3.role';
    expect(lastOutput(`protocol: zab\n\nhold\n${election}`)).toEqual(['n3 role: leader']);
  });

  it('are released before a search continues the script', () => {
    const { scenario } = readScript(PROPOSAL, 'script', protocolNamed);
    const prefix = { text: PROPOSAL, protocolNamed, omitted: [] };
    const { interventions } = prefixOf({ ...scenario, file: 'script', prefix } as unknown as Scenario, {});
    const delivered = interventions.flatMap((action) => (action.do === 'deliver' ? action.message : []));
    expect(delivered).toEqual(['n1>n1 Phase1a#1', 'n1>n1 Phase1b#1']);
  });

  it('are held in the same way when the interventions are replayed', () => {
    const { run } = runScript(`${PROPOSAL}\ndeliver n1>n2\nlose n1>n1`);
    const { scenario, interventions } = run.recorded();
    const replayed = runScenario(scenario, { seed: '1', interventions, trace: 'events' });
    const drops = [...replayed.result.trace!.events()].filter(({ kind }) => kind === 'drop');
    expect(drops).toMatchObject([{ node: 'n1', peer: 'n1', name: 'Phase1a' }]);
    expect(replayed.result.events).toBe(run.simulation.trace!.length);
  });
});

it.each(['"forgets-vote"', "'forgets-vote'", '"forgets-vote"  # a comment'])('reads the bug %s', (bug) => {
  expect(runScript(`protocol: "raft"\nbug: ${bug}\n\nshow role`).bug).toBe('forgets-vote');
});
