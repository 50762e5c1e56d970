import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import type { ProbedLine } from '../../../base/stack-frames.js';
import { defineScenario, runScenario, type RunOptions, type ScenarioInput } from '../../../harness/index.js';
import { definePrograms, inMacrotask } from '../../../host/api/runtime.js';
import { sourceLineAt } from '../../../programs/wasm/go/library/source-lines.js';
import { printed } from '../programs.js';
import { BUILD_MS, lacksGo, lineThat } from './probes.js';

const FOLDER = fileURLToPath(new URL('go-library/', import.meta.url));
const MAIN = join(FOLDER, 'main.go');
const VOTER = join(FOLDER, 'voter.go');

describe.skipIf(lacksGo)("Go's hooks for libraries", { timeout: BUILD_MS }, () => {
  const library = { base: FOLDER, programs: './', library: true, env: { PROBE: '' } };
  let plain: ReturnType<typeof definePrograms>;
  let checked: typeof plain;
  beforeAll(() => {
    plain = definePrograms(library);
    checked = definePrograms({ ...library, consensus: true, requests: ['write'] });
  }, BUILD_MS);

  const run = (PROBE: string, input: Partial<ScenarioInput> = {}, how: Partial<RunOptions> = {}) => {
    const defaults = { name: 'test', summary: 'A test.', nodes: 3, until: '2s', protocol: plain };
    const scenario = defineScenario({ ...defaults, options: { PROBE }, ...input });
    return inMacrotask(() => runScenario(scenario, { seed: '1', trace: 'events', warnings: false, ...how }));
  };
  const sent = ({ result }) => [...result.trace.events(['send'])];

  it('names the node and its peers', async () =>
    expect(printed(await run('members'), 'n2')).toEqual(['n2 [n1 n2 n3] [n1 n3]']));

  it('delivers each form of message exactly and in order, even before there is a handler', async () => {
    const forms = await run('forms', { network: { transport: 'connection' } });
    expect(printed(forms, 'n2')).toEqual([
      'n1 Struct {"type":"own","Large":18446744073709551615,"Text":"\\"12345678901234567890\\""}',
      'n1 Plain raw',
      'n1 Described abc',
      'n1 Large 100000',
      'n1 Nil null',
    ]);
    expect(sent(forms)[2]).toMatchObject({ name: 'Described', body: { term: 3 } });
  });

  it('blocks a request until its timeout, error or first reply', async () =>
    expect(printed(await run('requests'), 'n1')).toEqual([
      ' the request has timed out true 300ms',
      ' no thanks false 0s',
      '"first" <nil> false 0s',
    ]));

  it('keeps values and records through a power failure', async () => {
    const faults = [{ do: 'crash', target: 'n1', scope: 'machine', at: '1s', for: '100ms' }] as const;
    expect(printed(await run('storage', { faults }), 'n1')).toEqual([
      ' true []',
      '<nil>',
      '{"Value":1} true [3 four five]',
      '<nil>',
    ]);
  });

  it('lets a program use its storage before its first file', async () =>
    expect(printed(await run('storage-then-file'), 'n1')).toEqual(['<nil>', 'state [1 2]']));

  it("carries a course's RPC layer, whose calls keep their types and show their fields", async () => {
    const rpc = await run('rpc');
    expect(printed(rpc, 'n1')).toEqual(['true true int', 'true false <nil>']);
    expect(sent(rpc).slice(0, 2)).toMatchObject([
      { name: 'Voter.RequestVote', body: { Term: 1 } },
      { name: 'Voter.RequestVoteReply', body: { Granted: true } },
    ]);
  });

  it("fails a course's call if a crash loses the pending write, and names the library's line", async () => {
    const files: unknown[] = [];
    const codeReporter = () => (frame, use) => void (use === 'file' && files.push(frame));
    const faults = [{ do: 'crash', target: 'n2', at: '100ms' }] as const;
    const crashed = await run('rpc', { faults, disk: { syncLatency: '500ms' } }, { host: { codeReporter } });
    expect(printed(crashed, 'n1')[0]).toBe('false false <nil>');
    expect(JSON.stringify([...crashed.result.trace!.events(['crash'])])).toMatch(
      new RegExp(`loses the pending storage.set.* of .*main.go:${lineThat('calls the hook', MAIN).line}`),
    );
    expect(files).toContainEqual(expect.objectContaining(lineThat('saves the term', VOTER)));
  });

  it('reports the outcomes of conditions without changing the run', async () => {
    const lines: ProbedLine[] = [];
    const probed = await run('rpc', {}, { host: { onLine: (_, line) => void lines.push(line) } });
    expect(probed.result.digest).toBe((await run('rpc')).result.digest);
    const comparison = {
      ...lineThat('compares the terms', VOTER),
      comparisons: 1,
      isOrdering: true,
      code: 'args.Term > v.term',
    };
    expect(lines.filter(({ isAdapter, outcome }) => !isAdapter && outcome !== 'write')).toMatchObject([
      { ...comparison, outcome: true },
      { ...comparison, outcome: false },
    ]);
  });

  it.each([
    ['two-leaders', ['Election Safety']],
    ['disagree', ['State Machine Safety']],
    ['skip', ['State Machine Safety']],
    ['snapshot', []],
  ])('checks consensus in %s', async (probe, properties) => {
    const { violations } = await run(probe, { protocol: checked });
    expect(violations.map(({ property }) => property)).toEqual(properties);
  });

  it('fails for a falling term and of a second vote', async () => {
    const firstVote = `term 18446744073709551615: for n1 at 0.000 s (main.go:${lineThat('votes first', MAIN).line})`;
    expect((await run('break-rules', { protocol: checked })).violations).toMatchObject([
      { property: 'strict/term', message: expect.stringMatching(/reached term 3 .* fell back to term 2/) },
      { property: 'strict/vote', message: expect.stringContaining(`${firstVote}, and for n2`) },
    ]);
  });

  it('redirects a client, and notices a lost write', async () => {
    const lost = await run('lose-write', {
      protocol: checked,
      clients: { count: 1, operations: [{ request: 'write' }] },
    });
    expect(sent(lost).map(({ name }) => name)).toContain('reply:redirect');
    expect(lost.violations).toMatchObject([
      { property: 'Acknowledged Writes', message: expect.stringContaining('n3 acknowledged') },
    ]);
  });

  it('checks for an agreed leader', async () => {
    const protocol = definePrograms({ ...library, agreedLeader: { withinMs: 1000 } });
    const { verdict, coverage } = await run('one-leader', { protocol });
    expect(verdict).toBe('ok');
    expect(coverage).toContainEqual(expect.objectContaining({ check: 'Agreed Leader', reason: null }));
    expect((await run('own-leaders', { protocol })).violations).toMatchObject([{ property: 'Agreed Leader' }]);
  });

  const withMembership = (): Partial<ScenarioInput> => ({
    protocol: definePrograms({ ...library, requests: ['read', 'remove'] }),
    clients: { count: 1, operations: [{ request: 'read' }] },
    membership: { remove: { request: 'remove', args: { server: '$node' } } },
  });

  it('reads every field of a configuration after each step', async () => {
    const message = /commits entry 7 of term 3.* the voters \{n1 n2\} and \{n1\} with the learners \{n3\}/;
    expect((await run('joint', withMembership())).violations).toMatchObject([
      { property: 'Commit Quorum', message: expect.stringMatching(message) },
    ]);
  });

  it("fails for a client's unanswered request, but not of the operator's", async () => {
    const warningsWith = async (input: Partial<ScenarioInput>): Promise<string[]> => {
      const { violations, warnings } = await run('unanswered', { ...withMembership(), ...input }, { warnings: true });
      return [...violations.map(({ property }) => property), ...warnings.map(({ kind }) => kind)];
    };
    const faults = (['300ms', '600ms', '900ms', '1200ms'] as const).map((at) => ({ do: 'reconfigure', at }) as const);
    expect(await warningsWith({ faults })).toEqual([]);
    expect(await warningsWith({ script: [{ at: '1s', client: 'c1', request: 'remove', args: {} }] })).toContain(
      'strict/hang',
    );
  });

  it.each([
    ['address', 'splitbrain.exposeConfiguration: expected some of n1, n2, n3 as members, got "n1:80"'],
    ['stranger', 'splitbrain.send: expected the name of a node, got "n9"'],
    ['label', 'splitbrain.send: type: expected a name such as RequestVote, got "two words"'],
    ['channel', 'cannot convert chan int'],
    ['decode', 'cannot decode "raw" into *main.write'],
    ['length', 'splitbrain.storage: expected an integer ≥ 0 as the length, got -1'],
    ['roles', 'splitbrain.ExposeRole is called twice'],
    ['reply', 'cannot reply to Ping, because'],
  ])('names the line of the mistake %s', (probe, message) =>
    expect(run(probe)).rejects.toThrow(`main.go:${lineThat(`makes the mistake ${probe}`, MAIN).line}: ${message}`),
  );
});

it.each([
  ['if a.Term > r.term || len(r.log) == next {', { comparisons: 2, isOrdering: true, bodyEnd: 2 }],
  ['} else if err != nil && role == "a < b" {', { comparisons: 0, bodyEnd: 2 }],
  ['case m.Term < r.Term:', { comparisons: 1, bodyEnd: 2 }],
  ['isStale := term != r.term', { comparisons: 1, isOrdering: false, isWrite: false }],
  ['r.match[peer], r.next = index, 1', { comparisons: 0, isWrite: true }],
  ['r.term++', { isWrite: true }],
  ['for i := 0; i < len(r.log); i++ {', undefined],
  ['r.send(<-out) // a < b', undefined],
])('classifies the line %s', (line, expected) =>
  expect(sourceLineAt([`\t${line}`, '\t\tbody()', '\t}'], 1)).toEqual(expected && expect.objectContaining(expected)),
);
