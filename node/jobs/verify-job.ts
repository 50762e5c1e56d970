import { formatPlain } from '../../engine/content/format-plain.js';
import {
  formatDuration,
  formatPath,
  UsageError,
  type HostServices,
  type Plain,
  type TraceEvent,
  type Violation,
} from '../../engine/index.js';
import { formatFrame } from '../../engine/stack-frames.js';
import type { VerifyReport } from '../../report/json/reports.js';
import { inMacrotask } from '../../runtime/process/macrotask.js';
import { withSettings } from '../../scenarios/index.js';
import { verifyScenario, type Difference } from '../../search/index.js';
import type { LoadScenario } from '../loading/load.js';
import { locateFrame } from '../loading/user-sources.js';
import type { Job } from '../pool/jobs.js';
import { withPoisonedGlobals } from './poison.js';

export async function executeVerify(
  job: Extract<Job, { kind: 'verify' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<VerifyReport> {
  const loaded = await load(job.target, job.source);
  if (loaded.kind === 'experiment')
    throw new UsageError('verify', `${job.target} is an experiment, but verify needs a scenario`);
  const scenario = withSettings(loaded, job.settings);
  // Locating a frame reads the working directory, which is not possible while `process` is disabled.
  const { locate: _, ...services } = host;
  const { digest, events, difference, findings } = await inMacrotask(() =>
    verifyScenario(scenario, job.seed, withPoisonedGlobals, {
      host: services,
      ...(job.bug === undefined ? {} : { bug: job.bug }),
    }),
  );
  const finding = findings[0];
  return {
    scenario: scenario.name,
    seed: job.seed,
    digest,
    events,
    same: difference === null && finding === undefined,
    ...(finding === undefined ? {} : { rule: finding.property }),
    difference: finding === undefined ? describeDifference(difference) : describeFinding(finding),
  };
}

function describeFinding({ message, time = 0, stack: [frame] = [] }: Violation): string {
  const where = frame === undefined ? '' : `, ${formatFrame(locateFrame(frame))}`;
  return `${message} (at ${formatDuration(time)})${where}`;
}

function describeDifference(difference: Difference | null): string | null {
  if (difference === null) return null;
  const { between, event, left, right, state, digests } = difference;
  if (state !== null) {
    const ends = `${state.node} ends with ${formatPath(state.path)}`;
    return `${between}: the events are identical, but ${ends} = ${excerpt(state.left)} versus ${excerpt(state.right)}`;
  }
  if (event === null) return `${between}: the events are identical, but the digests differ (${digests.join(' and ')})`;
  return `${between} diverge at event ${event}: ${show(left)} versus ${show(right)}`;
}

function show(event: TraceEvent | null): string {
  if (event === null) return 'the end of the run';
  const { time, kind, node, name, body, why } = event;
  if (kind === 'violation' && why !== undefined) return `"${why}" at ${formatDuration(time)}`;
  const content = body === undefined ? '' : ` ${excerpt(body)}`;
  return `"${[node, kind, name].filter((part) => part !== undefined && part !== null).join(' ')}${content}" at ${formatDuration(time)}`;
}

function excerpt(value: Plain): string {
  return formatPlain(value, 120);
}
