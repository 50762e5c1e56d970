import type { History } from '../../engine/history.js';
import { CheckError } from '../check-error.js';
import { bank } from './bank.js';
import { counterBounds } from './counter-bounds.js';
import { echo } from './echo.js';
import { kafka } from './kafka.js';
import { longFork } from './long-fork.js';
import { pipeline } from './pipeline.js';
import { pnCounter } from './pn-counter.js';
import { setFull } from './set-full.js';
import { totalQueue } from './total-queue.js';
import { watch } from './watch.js';
import type { Workload } from './workload.js';

/** The built-in workloads. */
export const workloads: readonly Workload[] = Object.freeze([
  bank,
  longFork,
  setFull,
  counterBounds,
  pnCounter,
  totalQueue,
  kafka,
  echo,
  pipeline,
  watch,
]);

/** Thrown when a workload is given a parameter that it does not support. */
export class WorkloadParameterError extends CheckError {
  override readonly name = 'WorkloadParameterError';
  readonly code = 'unknown-parameter';
  readonly hint =
    'The supported parameters are bank:100 (the total balance), bank:overdraft, set-full:linearizable, ' +
    'pipeline:at-least-once, pipeline:at-most-once and pipeline:500ms (the longest lag).';

  constructor(workload: string, given: string) {
    super(`${workload} has no parameter ${JSON.stringify(given)}`);
  }
}

/**
 * Returns the workload with this name, or undefined. Parameters follow a colon, as in `bank:100,overdraft`.
 *
 * @throws WorkloadParameterError if a parameter is not supported.
 */
export function workloadNamed(text: string): Workload | undefined {
  const [name = '', ...behind] = text.split(':');
  const workload = workloads.find((one) => one.name === name || one.also?.includes(name) === true);
  if (workload === undefined || behind.length === 0) return workload;
  const set = behind
    .join(':')
    .split(',')
    .map((given) => {
      const options = workload.parameter?.(given);
      if (options === undefined) throw new WorkloadParameterError(name, given);
      return options;
    });
  return {
    ...workload,
    judge: (history, options) => workload.judge(history, Object.assign({}, ...set, options) as object),
  };
}

/** Detects a history's workload from operations that are unique to it. Returns undefined if there are none. */
export function workloadOf(history: History): Workload | undefined {
  return workloads.find(({ knows }) => history.some((event) => event.type === 'invoke' && knows?.(event) === true));
}
