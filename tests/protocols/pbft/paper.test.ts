import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { openRun, runScenario, runScript, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { falsifiableValues } from '../../../engine/byzantine/falsify.js';
import { PlanRandom } from '../../../harness/swarm/plan-random.js';
import { SOAK } from '../../checkers/soak.js';

const WRITE = 'ask n1 write key: x, value: 1';
/** The write prepares everywhere and commits nowhere. Then two backups time out. */
const STALLED = [WRITE, 'deliver PrePrepare', 'deliver Prepare', 'lose all', 'tick n3 n4 until view'];

function outputOf(...actions: string[]): string {
  return runScript(
    ['protocol: pbft', 'nodes: 4', 'options: { checkpointEvery: 2, statusMs: 1000 }', ...actions].join('\n'),
  ).text;
}

describe('PBFT', () => {
  it.each([
    [['n1'], 'ok'],
    [['n1', 'n2'], 'violation'],
  ])('needs f + 1 matching replies: %j lie', (liars, verdict) => {
    const network = { latency: { constant: ms(10) } };
    const run = openRun(scenarioNamed('pbft/intro') as Scenario, { seed: '1', network });
    run.simulation.goTo({ time: ms(125) });
    for (const message of liars.map((liar) => `${liar}>c1 reply:ok#2`)) {
      run.simulation.intervene({ do: 'lie', message, set: { result: 7 } });
      run.simulation.intervene({ do: 'double', message });
      for (const _ of ['original', 'copy']) run.simulation.intervene({ do: 'deliver', message });
    }
    expect(run.finish().verdict).toBe(verdict);
  });

  it.each(['request.value.args.value: 2', 'vote.value.digest: other', 'vote.signer: n3', 'vote.value.sequence: 1.5'])(
    'rejects a pre-prepare with %s',
    (lie) => expect(outputOf(WRITE, `lie n1>n2 ${lie}`, 'deliver n1>n2')).toContain('n2 rejected'),
  );

  it('discards its log at a stable checkpoint, and accepts only the state that a quorum has signed', () => {
    const behind = [
      WRITE,
      WRITE,
      'settle n1 n2 n3',
      'lose all',
      'crash n4',
      'restart n4',
      'tick n4 until status',
      'deliver Status',
    ];
    const output = outputOf(
      ...behind,
      'lie n1>n4 snapshot.data.x: 7',
      'settle',
      'show machine.data.x log.* lastExecuted',
    );
    for (const node of ['n2', 'n4']) expect(output).toContain(`${node} machine.data.x: 1, log.*: [], lastExecuted: 2`);
  });

  it('joins a view change of f + 1 others, and carries a prepared request over', () => {
    expect(outputOf(...STALLED, 'deliver n3>n2')).not.toContain('n2 view-change');
    expect(outputOf(...STALLED, 'settle', 'show view lastExecuted')).toContain('n1 view: 1, lastExecuted: 1');
  });

  it.each([
    'proposals: []',
    'viewChanges: []',
    'viewChanges.0.value.prepared: []',
    'proposals.0.vote.value.sequence: 2',
  ])('rejects a new view with %s', (lie) => {
    const output = outputOf(...STALLED, 'deliver >n2', `lie n2>n3 NewView signed.value.${lie}`, 'deliver NewView');
    expect(output).toContain('n3 rejected');
    expect(output).toContain('n4 new-view');
  });

  it.each(Array.from({ length: 2 * SOAK }, (_, i) => i))('withstands a replica that tells random lies (%d)', (i) => {
    const random = new PlanRandom(`${i}`);
    const scenario = { ...(scenarioNamed('pbft/view-change') as Scenario), until: ms(900) };
    const faults = scenario.faults!.filter((fault) => fault.do !== 'crash');
    const run = openRun({ ...scenario, faults }, { seed: `${i}`, options: { checkpointEvery: 2 } });
    const { simulation } = run;
    for (let time = 0; simulation.goTo({ time }); time += ms(8))
      for (const { what: message, body } of simulation.pendingEvents()) {
        if (!message.startsWith(`n${(i % 4) + 1}>`) || random.chance(0.5)) continue;
        const [path, truth] = random.pick(falsifiableValues(body));
        const others = [null, 0, 1, 2, 0.5, -1, 1e9, 'n1', 'n2', 'c1', 'commit', 'prepare', true, false];
        const fitting = others.filter(
          (one) => one !== truth && (truth === null || one === null || typeof one === typeof truth),
        );
        simulation.intervene({ do: 'lie', message, set: { [path]: random.pick(fitting) } });
      }
    expect(run.finish().violations).toEqual([]);
  });

  it('is not linearizable with f + 1 Byzantine replicas', () => {
    const scenario = scenarioNamed('pbft/two-traitors') as Scenario;
    const { violations } = runScenario(
      { ...scenario, protocol: { ...scenario.protocol, invariants: [] } },
      { seed: '1' },
    );
    expect(violations.map(({ property }) => property)).toEqual(['linearizable']);
  });
});
