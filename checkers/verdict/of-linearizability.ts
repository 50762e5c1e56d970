import type { LinearizabilityResult } from '../linearizability/verdict.js';
import { formatVerdict } from '../report/format-verdict.js';
import { pictureOfKeys } from '../report/pictures.js';
import { ranOut } from '../report/exhaustion.js';
import { counted, showValue } from '../values.js';
import type { Breach, FoundOrder, Judged } from './judgement.js';

/** Wraps a linearizability result as a `Judgement`. */
export function ofLinearizability(result: LinearizabilityResult): Judged<'linearizability', LinearizabilityResult> {
  const { verdict, model, consistency, operations, keys, steps, memoryBytes, exhausted } = result;
  const broken = keys.filter((key) => key.verdict === 'violation');
  return {
    kind: 'linearizability',
    result,
    verdict,
    judged: [`linearizable (${model}, ${counted(operations, 'operation')})`],
    breaches: broken.map(violationOf),
    open:
      verdict === 'undecided'
        ? `linearizability is undecided: ${ranOut(exhausted ?? 'steps')} after ${steps} steps`
        : null,
    orders: () => (verdict === 'ok' ? ordersOfKeys(keys) : []),
    text: (options) => formatVerdict(result, options),
    report: () => ({
      verdict,
      model,
      consistency,
      operations,
      violations: broken.map((key) => ({ ...key })),
      keys: keys.map((key) => ({ ...key })),
      steps,
      memoryBytes,
      exhausted: exhausted ?? null,
    }),
    picture: () => pictureOfKeys(result),
  };
}

export function ordersOfKeys(keys: LinearizabilityResult['keys']): readonly FoundOrder[] {
  return keys.map(({ key, linearisation = [] }) => ({
    of: key === undefined ? '' : showValue(key),
    operations: linearisation,
  }));
}

function violationOf({ key, evidence }: LinearizabilityResult['keys'][number]): Breach {
  const which = key === undefined ? '' : ` (key ${showValue(key)})`;
  const shown = evidence?.part.find(({ id }) => id === evidence.fitsNowhere);
  return {
    property: 'linearizable',
    message: `not linearizable${which}${evidence === undefined ? '' : `: ${shown?.text ?? ''} ${evidence.why}`}`,
    at: evidence?.fitsNowhere,
    evidence: {
      ...(key !== undefined && { key }),
      operations: evidence === undefined ? [] : [evidence.fitsNowhere],
      ...(evidence !== undefined && {
        others: evidence.part.flatMap((one) => (one === shown ? [] : one.id)),
        explanation: evidence.why,
      }),
    },
  };
}
