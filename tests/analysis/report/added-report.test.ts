import { describe, expect, it } from 'vitest';
import { addedReport } from '../../../analysis/report/json/added-report.js';
import { addedLines } from '../../../analysis/report/text/added-lines.js';
import { uniformPlan } from '../../../analysis/search/strategies/uniform/uniform-plan.js';
import { terminalOf } from '../../../host/cli/terminal.js';
import type { Added } from '../../../harness/index.js';
import { named } from '../../scenarios/catalogue-runs.js';

const silent = { write: () => undefined, columns: 120 };
const terminal = terminalOf({ stdout: silent, stderr: silent, env: {} });
const onScreen = (added: Added): string =>
  addedLines(addedReport(added), terminal)
    .map((line) => line.trim())
    .join(' ');

describe("the summary of a swarm's additions", () => {
  it('lists nodes, options, faults by family, late messages, network and disk settings, and requests', () => {
    const mixture = [
      { weight: 95, of: { constant: 1_000 } },
      { weight: 5, of: { constant: 500_000 } },
    ];
    const added: Added = {
      nodes: 3,
      options: { snapshotAfter: 1, readMode: 'lease' },
      faults: [
        { do: 'crash', target: 'leader', at: 1, for: 1 },
        { do: 'link', rule: { latency: { mixture } }, at: 1 },
        { do: 'restart', target: 'n1', at: 1 },
        { do: 'link', rule: { loss: 0.5 }, at: 1 },
      ],
      script: ['elect', 'elect'].map((request) => ({ at: 1, client: 'c3', request })),
      network: { loss: 0.17, duplicate: 0.03 },
      disk: { syncLatency: { uniform: [0, 10_000] }, torn: 0.3 },
    };
    expect(addedReport(added)).toEqual({
      nodes: 3,
      options: added.options,
      faults: { crash: 2, link: 1 },
      lateMessages: true,
      network: added.network,
      disk: added.disk,
      requests: { elect: 2 },
    });
    expect(onScreen(added)).toBe(
      'added        3 nodes, snapshotAfter 1, readMode "lease", crash ×2, link ×1, late messages, network (17 % lost, 3 % duplicated), disks (syncs up to 10 ms, 30 % torn), request elect ×2',
    );
  });

  it('lists a permanent outage, clock resets and an opening phase', () => {
    const added: Added = {
      faults: [{ do: 'crash', target: 'n1', at: 1 }],
      clocks: { resetOnRestart: true },
      clients: { opening: { until: 500_000, keys: 1 } },
    };
    expect(onScreen(added)).toBe(
      'added        crash ×1, a permanent outage, restarts reset monotonic clocks, other client settings until 500 ms',
    );
  });

  it('is empty if nothing was added', () => {
    expect(addedReport({})).toBeUndefined();
    expect(onScreen({})).toBe('');
  });

  it('includes the late messages of uniform only if the scenario enables them', () => {
    const stormy = named('raft/stormy');
    const late = (swarm: object): number =>
      Array.from({ length: 40 }, (_, seed) => addedReport(uniformPlan({ ...stormy, swarm }, `${seed}`).added)).filter(
        (added) => added?.lateMessages === true,
      ).length;
    expect(late({})).toBe(0);
    expect(late({ late: true })).toBeGreaterThan(10);
  });
});
