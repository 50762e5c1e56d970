import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import type { MaelstromReport } from '../../../../analysis/report/json/maelstrom-report.js';
import type { RunReport } from '../../../../analysis/report/json/reports.js';
import type { ScenarioRun } from '../../../../harness/index.js';
import { clientsOf } from '../../../../harness/run/run.js';
import type { MaelstromSettings } from './options.js';
import { withFinalOutcome } from '../../../../analysis/report/run-outcome.js';
import { evidenceOf } from '../../../../harness/verdict/evidence.js';
import { gapFinding } from '../../../../harness/verdict/finding.js';

const STDERR_LINES_MAX = 12;
/** The errors with which a correct store answers a request that it has carried out. */
const ANSWER = /^(precondition-failed|key-does-not-exist)\b/;

/** Adds Maelstrom's measurements to the report of a traced run. */
export function maelstromReport(report: RunReport, run: ScenarioRun, settings: MaelstromSettings): MaelstromReport {
  const { scenario } = run;
  const unserved = neverServed(run);
  return {
    ...withFinalOutcome(report, evidenceOf(unserved !== undefined && gapFinding('unserved-request', unserved))),
    nodes: settings.nodes.length,
    story: withLessOutput(report),
    maelstrom: {
      workload: settings.workload,
      realTime: nodeKindOf(scenario.protocol).isRealTime === true,
      scenarioFile: scenario.file ?? null,
      messages: messageCounts(run, report.operations.total),
      stableLatencyUs: stableLatencies(run),
    },
  };
}

/** Returns a request that always failed. A node that rejects every `cas` is linearizable, but has not been tested. */
function neverServed({ result: { history } }: ScenarioRun): string | undefined {
  const served = new Set(
    history.filter(({ type, error = '' }) => type === 'ok' || ANSWER.test(error)).map(({ f }) => f),
  );
  return history.find(({ f }) => !served.has(f))?.f;
}

function messageCounts(
  { scenario, result }: ScenarioRun,
  operations: number,
): MaelstromReport['maelstrom']['messages'] {
  const clients = new Set(clientsOf(scenario));
  let servers = 0;
  for (const { node, peer } of result.trace!.events(['send']))
    if (!clients.has(node!) && !clients.has(peer!)) servers++;
  const counted = (count: number) => ({ count, perOperation: operations === 0 ? null : count / operations });
  return { all: counted(result.statistics.sent), servers: counted(servers) };
}

function stableLatencies({ judgement }: ScenarioRun): MaelstromReport['maelstrom']['stableLatencyUs'] {
  const sorted = (judgement?.kind === 'workload' ? judgement.result.stableLatenciesUs : undefined) ?? [];
  if (sorted.length === 0) return null;
  const at = (quantile: number): number => sorted[Math.min(sorted.length - 1, Math.floor(quantile * sorted.length))]!;
  return { min: at(0), p50: at(0.5), p95: at(0.95), p99: at(0.99), max: at(1) };
}

/** Nodes log a lot, so the story keeps only the last output of the node that caused a violation, if one did. */
function withLessOutput({ story, violations }: RunReport): RunReport['story'] {
  const output = story.filter(({ kind, node }) => kind === 'output' && node === violations[0]?.node);
  const kept = new Set(output.slice(-STDERR_LINES_MAX));
  return story.filter((line) => line.kind !== 'output' || kept.has(line));
}
