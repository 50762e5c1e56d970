import type { ConsistencyResult, LevelVerdict } from '../consistency/consistency.js';
import { formatConsistency, whyUndecided } from '../report/format-consistency.js';
import { pictureOfLevels } from '../report/pictures.js';
import { counted } from '../values.js';
import type { Breach, Judged } from './judgement.js';
import { ordersOfKeys } from './of-linearizability.js';

/** Wraps the result for one or all consistency levels as a `Judgement`. */
export function ofLevels(result: ConsistencyResult, asked: string): Judged<'levels', ConsistencyResult> {
  const { verdict, model, operations, levels, strongest, staleness, convergence, steps, memoryBytes } = result;
  const { linearizability } = result;
  const broken = levels.filter((one) => one.verdict === 'violation');
  const open = levels.find((one) => one.verdict === 'undecided');
  return {
    kind: 'levels',
    result,
    verdict,
    judged: levels.map(({ level }) => `${level} (${model}, ${counted(operations, 'operation')})`),
    breaches: broken.map(violationOf),
    open:
      verdict !== 'undecided' || open === undefined
        ? null
        : `${open.level} is undecided: ${whyUndecided(open.unjudged ?? 'steps')}`,
    orders: () => (linearizability?.verdict === 'ok' ? ordersOfKeys(linearizability.keys) : []),
    text: (options) => formatConsistency(result, options),
    report: () => ({
      verdict,
      model,
      consistency: asked,
      operations,
      violations: broken.map((one) => ({ ...one, verdict, operations: one.evidence?.operations.length ?? 0 })),
      keys: result.linearizability?.keys.map((key) => ({ ...key })) ?? [],
      steps,
      memoryBytes,
      exhausted: verdict === 'undecided' ? (open?.unjudged ?? null) : null,
      levels: levels.map((one) => ({ ...one })),
      strongest,
      staleness,
      convergence,
    }),
    picture: () => pictureOfLevels(result),
  };
}

function violationOf({ level, evidence }: LevelVerdict): Breach {
  return {
    property: level,
    message: `not ${level}${evidence === undefined ? '' : `: ${evidence.says}`}`,
    at: evidence?.operations.at(-1)?.id,
    evidence: {
      operations: evidence?.operations.map(({ id }) => id) ?? [],
      ...(evidence !== undefined && { explanation: evidence.says }),
    },
  };
}
