import { describe, expect, it } from 'vitest';
import { writtenOut } from '../../../analysis/diagnosis/shrink/explicit-plan.js';
import { runScenario, summaryOf, withSettings, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { notCheckedIn } from '../../../harness/check/coverage.js';

describe('a scenario with history: measured', () => {
  const usual = scenarioNamed('raft/leader-crash') as Scenario;
  const measured = withSettings(usual, { history: 'measured' });
  const run = runScenario(measured, { seed: '42' });

  it('gives the same run, checks only invariants, and lists the other checks as not checked', () => {
    expect(run.result.digest).toBe('c2b90f35ac0075c5');
    expect([run.verdict, run.judgement, run.progress]).toEqual(['ok', null, null]);
    const disabled = notCheckedIn(run.coverage).filter(({ reason }) => reason.startsWith('history is "measured"'));
    expect(disabled.map(({ check }) => check)).toEqual([
      'linearizable',
      'one leader a term',
      'a leader follows',
      'progress',
    ]);
  });

  it('still reports client statistics', () => {
    const { phases: _, latency, ...counts } = summaryOf(runScenario(usual, { seed: '42', trace: 'events' }));
    const summary = summaryOf(run);
    expect(summary).toMatchObject({ ...counts, latency: { max: latency!.max } });
    expect(summary.latency!.p99 / latency!.p99).toBeCloseTo(1, 2);
  });

  it('can be converted to an explicit plan for shrinking', () => {
    const repro = { scenario: usual.name, seed: '42' } as unknown as Parameters<typeof writtenOut>[1];
    expect(writtenOut(measured, repro).plan.script).toEqual(writtenOut(usual, repro).plan.script);
  });
});
