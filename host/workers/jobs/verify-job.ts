import { isBytes } from '../../../engine/content/bytes.js';
import { formatPlain } from '../../../engine/content/format-plain.js';
import {
  formatDuration,
  formatPath,
  UsageError,
  type HostServices,
  type Plain,
  type TraceEvent,
  type Violation,
} from '../../../engine/index.js';
import { formatFrame } from '../../../base/stack-frames.js';
import { changesBetween, valueAt } from '../../../engine/trace/changes.js';
import { inMacrotask } from '../../../base/node/macrotask.js';
import { applySettings } from '../../input/loading/apply-settings.js';
import { ambientWatch } from '../../../base/ambient-watch.js';
import { DETERMINISM } from '../../../harness/verdict/unrepeated.js';
import {
  verifyInstances,
  verifyScenario,
  type Difference,
  type Poison,
  type VerifyResult,
} from '../../../analysis/search/fuzz/verify.js';
import type { LoadScenario } from '../../input/loading/load.js';
import { locateFrame } from '../../input/loading/user-sources.js';
import type { Job, JobResults } from '../pool/jobs.js';
import { withPoisonedGlobals } from './poison.js';
import { PowerWatch, type InexactPower } from './power-watch.js';
import { shown } from '../../input/files/files.js';
import { reloadModules } from '../../input/loading/reload-modules.js';
import { fieldSettings } from '../../../harness/instances/modules-setting.js';
import { totalsOfRun } from '../../../harness/verdict/check-totals.js';

/** The number of characters that are shown on each side of a difference. */
const CONTEXT = 30;

export async function executeVerify(
  job: Extract<Job, { kind: 'verify' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<JobResults['verify']> {
  const loaded = await load(job.target, job.source);
  if (loaded.kind === 'experiment')
    throw new UsageError('verify', `${job.target} is an experiment, but verify needs a scenario`);
  const scenario = await applySettings(loaded, fieldSettings(job.settings));
  // Locating a frame reads the working directory, which is not possible while `process` is disabled.
  const { locate: _, ...services } = host;
  const options = { host: services, ...(job.bug === undefined ? {} : { bug: job.bug }) };
  const verify = (poison: Poison): VerifyResult => verifyScenario(scenario, job.seed, poison, options);
  const { digest, events, difference, findings, violation, setupFailure, exhausted, coverage } = await inMacrotask(() =>
    job.isStrict === true ? verify(withPoisonedGlobals) : withHarmlessReadings(verify),
  );
  const finding = findings[0];
  const undecided = setupFailure ?? exhausted;
  const report = {
    scenario: scenario.name,
    seed: job.seed,
    digest,
    events,
    same: difference === null && finding === undefined,
    ...(finding === undefined ? {} : { rule: finding.property }),
    ...(violation && { violation: `${violation.property} is violated: ${violation.message}` }),
    ...(undecided !== undefined && { undecided }),
    difference: finding === undefined ? describeDifference(difference) : describeFinding(finding),
    checks: totalsOfRun(coverage),
  };
  if (!report.same) return report;
  const powers = new PowerWatch();
  const { reloaded, notChecked } = await reloadModules(scenario, powers);
  const passed = { ...report, ...(notChecked !== undefined && { notChecked }) };
  if (reloaded === undefined) return passed;
  const { protocol } = reloaded.protocols.perNode();
  const outside = describeDifference(await inMacrotask(() => verifyInstances(scenario, protocol, job.seed, options)));
  if (powers.first !== undefined)
    return { ...report, same: false, rule: 'determinism', difference: describePower(powers.first) };
  return outside === null
    ? passed
    : { ...report, same: false, difference: `state is kept outside the nodes: ${outside}` };
}

/** A real clock or random number breaks the rules only if it changes the run, which one that is only logged does not. */
function withHarmlessReadings(verify: (poison: Poison) => VerifyResult): VerifyResult {
  const strict = verify(withPoisonedGlobals);
  const watch = ambientWatch();
  if (watch === undefined || strict.findings[0]?.property !== DETERMINISM) return strict;
  const calls = watch.callsThatChange(() => verify((body) => body()).digest);
  if (calls.length === 0) return verify((body) => withPoisonedGlobals(body, true));
  const message = `the run is not deterministic: it changes with the result of ${calls.join(', and of ')}`;
  return { ...strict, findings: [{ kind: 'determinism', property: DETERMINISM, message }] };
}

function describeFinding({ message, time, stack: [frame] = [] }: Violation): string {
  if (time === undefined) return message;
  const where = frame === undefined ? '' : `, ${formatFrame(locateFrame(frame))}`;
  return `${message} (at ${formatDuration(time)})${where}`;
}

function describePower({ base, exponent, frame }: InexactPower): string {
  const where = frame === undefined ? '' : `, at ${shown(frame.file)}:${frame.line}`;
  return `** is not deterministic: the last digits of ${base} ** ${exponent} depend on the JavaScript engine, so use pow from splitbrain${where}`;
}

function describeDifference(difference: Difference | null): string | null {
  if (difference === null) return null;
  const { between, event, left, right, state, digests } = difference;
  if (state !== null) {
    const ends = `${state.node} ends with ${formatPath(state.path)}`;
    return `${between}: the events are identical, but ${ends} = ${excerpt(state.left)} versus ${excerpt(state.right)}`;
  }
  if (event === null) return `${between}: the events are identical, but the digests differ (${digests.join(' and ')})`;
  const hidden = show(left) === show(right) ? hiddenDifference(left?.body, right?.body) : undefined;
  if (hidden !== undefined) return `${between} diverge at event ${event}, ${show(left)}: ${hidden}`;
  return `${between} diverge at event ${event}: ${show(left)} versus ${show(right)}`;
}

/** Describes a difference that the excerpts omit, such as one in the middle of a long packet. */
function hiddenDifference(left: Plain, right: Plain): string | undefined {
  const [change] = changesBetween(left, right);
  if (change === undefined) return undefined;
  const where = formatPath(['content', ...change.path]);
  const values = [valueAt(left, change.path), change.to];
  const [a, b] = values.map((value) => (isBytes(value) ? Buffer.from(value).toString('latin1') : value));
  if (typeof a !== 'string' || typeof b !== 'string') return `${where} is ${excerpt(a)} versus ${excerpt(b)}`;
  let offset = 0;
  while (offset < a.length && a[offset] === b[offset]) offset++;
  const around = (text: string): string => JSON.stringify(text.slice(Math.max(0, offset - CONTEXT), offset + CONTEXT));
  return `${where} differs at offset ${offset}, ${around(a)} versus ${around(b)}`;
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
