import type { StackFrame } from '../../../../engine/index.js';
import { TESTS_END, TESTS_PASS } from '../../../../engine/programs/test-properties.js';
import { isInPackage } from '../../../../base/stack-frames.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import { PURPOSE } from '../../../../harness/run/purpose.js';
import { isStallProperty } from '../../../../harness/wording/warning.js';
import { executeRepro } from '../../repro/run-repro.js';
import { positionOf } from '../data-flow/call-site.js';
import { throwingStep } from '../programs/exception-source.js';
import { stuckStep } from '../programs/stuck-step.js';
import type { FailingRepro, Suspect } from '../suspect.js';
import { factOfLine, type ProvenFact } from './proven-fact.js';

/** The verbs for the violations that have a stack although nothing was thrown. */
const VERBS_OF_TESTS = new Map([
  [TESTS_PASS, 'fails the test'],
  [TESTS_END, 'never returns'],
]);

/** Finds the line that threw, and the line of the user's own code that called it. */
export function exceptions(failing: FailingRepro): ProvenFact[] {
  return [...throwingLines(failing), ...failedRequests(failing)].map(factOfLine);
}

/** An exception in a request does not end the process, so it shows as a stall, with a warning that has its stack. */
function failedRequests({ failed: { violations, warnings } }: FailingRepro): Suspect[] {
  const { property } = violations[0]!;
  if (!isStallProperty(property)) return [];
  return warnings.flatMap(({ kind, stack = [] }) => {
    const own =
      kind === 'error' || kind === 'crash' || kind === 'late-violation'
        ? stack.find((frame) => !isInPackage(frame))
        : undefined;
    return own === undefined ? [] : { ...positionOf(own), says: 'is in the stack of an error that no fault explains' };
  });
}

function throwingLines(failing: FailingRepro): Suspect[] {
  const event = throwingStep(failing.failed);
  const { stack = [], node, property } = failing.failed.violations[0]!;
  const frames = stack.length > 0 || event === undefined ? stack : throwSite(event, failing);
  if (frames.length === 0 || stuckStep(failing.failed).length > 0) return [];
  const own = frames.find((frame) => !isInPackage(frame));
  const step = event === undefined ? {} : { event };
  const verb = VERBS_OF_TESTS.get(property) ?? verbOf(failing);
  return [
    { ...positionOf(frames[0]!), says: `${verb}${node === undefined ? '' : ` at ${node}`}`, ...step },
    ...(own === undefined ? [] : [{ ...positionOf(own), says: `calls the code that ${verb}`, ...step }]),
  ];
}

/** An exit, a panic and a broken rule of the engine have a stack, but no exception. */
function verbOf({ failed: { violations, result } }: FailingRepro): string {
  const { event } = violations[0]!;
  const failure = event === undefined ? undefined : valueAt(result.trace!.event(event).body, ['failure']);
  return failure === undefined ? 'throws' : 'fails';
}

/**
 * Repeats the run to find the `throw` of an error that has no program code in its stack. That needs V8's debugger, which
 * can abort a process of vitest, so it is done only in our own workers. Only they have `progress`.
 */
function throwSite(event: number, { scenario, repro, options }: FailingRepro): readonly StackFrame[] {
  if (options.host?.progress === undefined) return [];
  let site: readonly StackFrame[] = [];
  const report = (frames: readonly StackFrame[]): void => void (site = frames.length > 0 ? frames : site);
  const host = { ...options.host, throwReporter: (id: number) => (id === event ? report : undefined) };
  executeRepro(scenario, repro, { host, trace: 'events', ...PURPOSE.recurrence });
  return site;
}
