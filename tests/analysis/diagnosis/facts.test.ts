import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { falseClaimsIn } from '../../../bench/explanations/claims.js';
import { TEMPLATE_EDITS } from '../../../bench/explanations/library-edits.js';
import { plantedBugsIn } from '../../../bench/explanations/planted-bugs.js';
import { witnessRepro } from '../../../bench/explanations/witness-repro.js';
import { newLibraryFiles } from '../../../host/cli/templates/new-library.js';
import { keyFindingsOf } from '../../../analysis/diagnosis/explain/chain.js';
import { CodePositions } from '../../../analysis/diagnosis/explain/programs/code-positions.js';
import { withoutGuesses } from '../../../analysis/diagnosis/explain/suspect.js';
import { makeRepro, readRepro, type Repro } from '../../../analysis/diagnosis/index.js';
import { invariant } from '../../../engine/index.js';
import { runScenario, type Scenario } from '../../../harness/index.js';
import { briefStoryLines, explanationLines } from '../../../analysis/report/text/explain-screen.js';
import { silentTerminal } from '../../../analysis/report/text/terminal.js';
import { locatedSuspects, withSourceFiles } from '../../../host/workers/jobs/step-sources.js';
import { inMacrotask } from '../../../programs/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { runPrograms, scenarioOf } from '../../programs/programs.js';
import { NIGHTLY, sampled } from '../../optional.js';

function storedRepro(file: string): Repro {
  return readRepro(readFileSync(new URL(file, import.meta.url), 'utf8'), file);
}

/** Explains a repro, and checks the report's claims against the trace. */
function checkedReport(scenario: Scenario, repro: Repro) {
  return inMacrotask(() => {
    const report = keyFindingsOf(scenario, repro, {});
    const failure = { scenario, repro };
    expect(falseClaimsIn(report, failure)).toEqual([]);
    const story = report.keySteps.map(({ says }) => says).join('\n');
    const steady = report.steadyState?.facts.map(({ says }) => says).join('\n');
    return { report, failure, story, steady, suspects: locatedSuspects(withoutGuesses(report.suspects)) };
  });
}

function reportOfMinimum(file: string) {
  const repro = storedRepro(`minima/${file}`);
  return checkedReport(scenarioNamed(repro.scenario) as Scenario, repro);
}

async function reportOfDraft(protocol: string, name: string) {
  const planted = (await plantedBugsIn(`bench/first-drafts/${protocol}`)).find(({ bug }) => bug === name)!;
  return checkedReport(planted.scenarios[0]!, (await witnessRepro(planted))!);
}

describe('the claims of a report', () => {
  it.each(sampled(readdirSync(new URL('minima', import.meta.url)), { every: 3 }))('are true for %s', async (file) => {
    expect((await reportOfMinimum(file)).story).not.toBe('');
  });

  it.each([
    [/written by n\d/, 'written by n9'],
    [/loses registers\.x/, 'loses registers.z'],
    [/stored by/, 'acknowledged by'],
  ])('are refuted if %s is altered', async (right, wrong) => {
    const { report, failure } = await reportOfMinimum('abd-forgets-registers.yaml');
    const suspects = report.suspects.map((suspect) => ({ ...suspect, says: suspect.says.replace(right, wrong) }));
    expect(falseClaimsIn({ keySteps: [], suspects }, failure)).not.toEqual([]);
  });
});

describe('the report of handlers', () => {
  it('follows a lost entry to the line that truncates it, and does not suspect a removal', async () => {
    const { report, suspects } = await reportOfDraft('isr', 'truncates-to-watermark');
    const lines = withSourceFiles(report.keySteps).map(({ source }) => source?.statement?.code);
    expect(lines).toContainEqual(expect.stringContaining('log.length ='));
    expect(suspects).toEqual([]);
  });

  it('names the field behind a stall, and the step that set it', NIGHTLY, async () => {
    const { story, steady } = await reportOfDraft('hermes', 'view-of-only-shadows');
    expect(story).toContain('shadow: false → true');
    expect(steady).toMatch(/gets Copy .* while shadow is true/);
    expect(steady).toMatch(/which redirects it/);
  });

  it('names an answer to an earlier incarnation, as the first guess', async () => {
    const { report, suspects } = await reportOfDraft('chain', 'lease-from-earlier-boot');
    const [guess] = report.suspects;
    expect(guess!.says).toMatch(/changes leaseUntil, although it answers a message from before the restart/);
    expect(suspects).toEqual([]);
  });

  it('prints guesses only in full', async () => {
    const { report } = await reportOfMinimum('raft-reads-local.yaml');
    const needed = { faults: [], operations: [], settings: [] };
    const empty = {
      file: '',
      property: null,
      message: '',
      needed,
      turning: null,
      turned: null,
      chain: [],
      mistake: null,
    };
    const terminal = silentTerminal(120);
    expect(briefStoryLines(report, terminal).join()).not.toMatch(/suspects|runs when/);
    expect(explanationLines({ ...empty, ...report }, terminal).join()).not.toMatch(/suspects|runs when/);
    expect(explanationLines({ ...empty, ...report }, terminal, true).join()).toMatch(/guesses.*runs when/);
  });
});

describe('the report of a library', () => {
  const define = { library: true, requests: ['read', 'write'] };
  const check = { consistency: 'linearizable', model: 'kv' } as const;
  const write = { at: '400ms', client: 'c1', target: 'n1', request: 'write', args: { key: 'x', value: 1 } };
  const read = { at: '1s', client: 'c1', target: 'n2', request: 'read', args: { key: 'x' } };
  const COPIES = `const data = {};
    splitbrain.onMessage(({ value }) => { data.x = value; });
    splitbrain.serve({
      read: () => data.x ?? null,
      write({ value }) { data.x = value.valueOf(); splitbrain.send('n2', { type: 'Copy', value }); },
    });`;

  it('counts the confirmation that arrives while the leader waits for its disk, and shows the wrong reply', async () => {
    const { 'adapter.ts': adapter, 'raft.ts': raft, 'package.json': manifest } = newLibraryFiles('test');
    const { right, wrong } = TEMPLATE_EDITS['acknowledges-before-storing']!;
    const keepsWaiters = raft!.replace(wrong, right).replace(/for \(const \{ reject[^]*?clear\(\);/, '');
    const files = { 'adapter.ts': adapter!, 'raft.ts': keepsWaiters, 'package.json': manifest! };
    const scenario = scenarioOf(files, { nodes: 3, define: { ...define, consensus: true } });
    const { suspects, story } = await checkedReport(scenario, storedRepro('keeps-waiters.json'));
    expect(suspects.map(({ says }) => says)).toEqual([
      'n2 gets Append from n3 and acknowledges write x 1, which no node has reported as applied',
    ]);
    expect(story).toMatch(/c3 → n2 {2}write x 1[^]*n2: role = follower[^]*write x 3\) at 0.504 s/);
  });

  it.each([
    ['connection', 'not connected'],
    ['datagram', 'receiver is down'],
  ] as const)('shows the message that a %s has dropped', async (transport, reason) => {
    const faults = [{ do: 'crash', target: 'n2', at: '300ms', for: '300ms' }] as const;
    const setup = { nodes: 2, define, check, faults, script: [write, read], network: { transport } };
    const scenario = scenarioOf({ 'node.js': COPIES }, setup);
    const repro = await inMacrotask(() => makeRepro(runScenario(scenario, { seed: '1' }), {}));
    expect((await checkedReport(scenario, repro)).story).toContain(`n1 → n2  Copy (value 1), lost (${reason})`);
  });

  it('names the condition behind a stall, and the last change before it', async () => {
    const node = `let isOpen = true;
      setTimeout(() => { isOpen = false; }, 100);
      splitbrain.expose(() => ({ isOpen }));
      const waiting = [];
      splitbrain.onMessage(({ type }, from) => {
        if (type === 'Stored') return waiting.shift()?.(null);
        if (!isOpen) return;
        splitbrain.send(from, { type: 'Stored' });
      });
      splitbrain.serve({ write: () => new Promise((done) => {
        waiting.push(done);
        splitbrain.send(splitbrain.peers[0], { type: 'Store' });
      }) });`;
    const clients = { count: 1, timeout: '50ms', operations: [{ request: 'write' }] } as const;
    const setup = { nodes: 2, define: { library: true, requests: ['write'] }, clients, until: '1s', progress: '500ms' };
    const scenario = scenarioOf({ 'node.js': node }, setup);
    const repro = await inMacrotask(() => makeRepro(runScenario(scenario, { seed: '1' }), {}));
    const { report, steady } = await checkedReport(scenario, repro);
    expect(steady).toMatch(
      /gets Store from n\d, finds `!isOpen` true, and sends nothing[^]*0.100 s, when .* sets isOpen/,
    );
    expect(report.suspects.find(({ says }) => says.includes('tests this condition'))?.line).toBe(7);
  });

  it('names a duplicate that changes exposed state again', async () => {
    const node = `let count = 0;
      splitbrain.expose(() => ({ count }));
      if (splitbrain.id === 'n1') setTimeout(() => splitbrain.send('n2', { type: 'Add' }), 10);
      splitbrain.onMessage(() => { if (count >= 0) count++; });`;
    const once = invariant({
      name: 'Once',
      says: 'A node counts the message once.',
      memory: () => null,
      afterStep: (_, { volatile }) => ((volatile as { count: number }).count > 1 ? 'counted twice' : null),
    });
    const network = { transport: 'datagram', duplicate: 1 } as const;
    const scenario = scenarioOf(
      { 'node.js': node },
      { nodes: 2, define: { library: true, invariants: [once as never] }, network },
    );
    const repro = await inMacrotask(() => makeRepro(runScenario(scenario, { seed: '1' }), {}));
    const { report } = await checkedReport(scenario, repro);
    expect(report.suspects.map(({ says }) => says).join()).toMatch(/changes count, as it did for the same message/);
  });

  it('has the line of an exception in serve', async () => {
    const script = [{ ...write, args: { key: 'x', value: null } }];
    const { warnings } = await runPrograms({ 'node.js': COPIES }, { nodes: 2, define, script });
    expect(warnings.find(({ kind }) => kind === 'error')!.message).toMatch(
      /node\.js:5.*Cannot read properties of null/,
    );
  });
});

it('a step that a test harness both starts and ends has the lines of the code under test', () => {
  const code = new CodePositions();
  const report = code.host.codeReporter!(1)!;
  for (const file of ['raft/raft_test.go', 'raft/raft.go', 'labrpc/labrpc.go']) report({ file, line: 1, column: 1 });
  expect(code.positions.get(1)).toMatchObject({ file: 'raft/raft.go', statement: { file: 'raft/raft.go' } });
  expect(code.firstLines.get(1)).toMatchObject({ file: 'raft/raft_test.go' });
});
