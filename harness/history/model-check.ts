import { z } from 'zod';
import {
  modelNamed,
  OnlineLinearizability,
  OnlineReads,
  READ_LEVELS,
  type AnyModel,
  type ConsistencyLevel,
  type Operation,
  type StalenessBound,
} from '../../checkers/index.js';
import { impliesConsistency, LEVEL_NAMES } from '../../checkers/consistency/levels.js';
import { definedFields } from '../../base/maps.js';
import { HistoryView } from '../../checkers/history/history-view.js';
import { invoked, completed } from '../../checkers/history/operation.js';
import { isModel, isPure, signatureOfModel } from '../../checkers/models/model.js';
import { hasSpans } from '../../checkers/models/steps.js';
import { checkSingleOperations } from '../../checkers/verdict/check.js';
import type { HistoryEvent, Plain } from '../../engine/index.js';
import { duration, ownCode } from '../fields/schema-parts.js';
import { selfCheckFields } from '../fields/self-check-schema.js';
import { checkLinearizability } from './run-linearizability.js';
import { commonFields, REMOVALS, type HistoryCheck, type HistoryCheckKind, type Reads } from './history-check.js';
import {
  withInventedReply,
  withMisplacedValue,
  withoutEachRequest,
  withoutUpdates,
  withRepeatedReply,
  withSwappedReplies,
} from './history-corruptions.js';
import { withUnknownStart } from './given-values.js';
import type { History } from '../../engine/history.js';
import { convergence } from './settling.js';

const schema = z.strictObject({
  consistency: z
    .enum(LEVEL_NAMES as readonly [ConsistencyLevel, ...ConsistencyLevel[]])
    .describe('The consistency level to check; `splitbrain list --json` describes each level'),
  model: ownCode<AnyModel>(isModel, 'a model from defineModel').describe(
    'The name of a built-in model, or a model of your own. In YAML, the file that exports it',
  ),
  ...selfCheckFields,
  staleness: z
    .strictObject({ versions: z.int().min(0).optional(), time: duration.optional() })
    .optional()
    .describe('For bounded-staleness: the maximum staleness of a read'),
  settle: duration
    .optional()
    .describe(
      'For eventual consistency: how soon after the last write to a key all reads must agree. For the model self: the time that background work needs',
    ),
  online: z
    .boolean()
    .optional()
    .describe(
      'Stops the run as soon as the history (linearizable, regular, safe, bounded-staleness) or a property is violated. Fuzzing always does this',
    ),
  ...commonFields,
});

/** The operations that read a whole object, best first. The `read` of a log takes an offset, unlike its `length`. */
const READS: readonly string[] = ['length', 'read', 'txn', ...REMOVALS];

/** The steps of a user's model are slow, and the online check does not cache them, so it gives up early. */
const OWN_ONLINE_OPTIONS = { configurationsMax: 20, stateCharsMax: 2_000 };

/** A consistency level for a history of single-key operations. */
export const modelCheck: HistoryCheckKind<typeof schema> = {
  field: 'model',
  schema,

  problems({ model }, path) {
    try {
      if (typeof model === 'string') modelNamed(model);
      return [];
    } catch (error) {
      return [{ path: [...path, 'model'], message: (error as Error).message }];
    }
  },

  create({ consistency: level, model: written, settle, online, staleness: bound }, given) {
    const model = typeof written === 'string' ? modelNamed(written) : written;
    const isOwn = model.definedBy !== undefined;
    const staleness: StalenessBound = definedFields({ versions: bound?.versions, us: bound?.time });
    const isLinearizable = impliesConsistency(level, 'linearizable');
    const isEventual = level.endsWith('eventual');
    const startOf = (history: History): ReturnType<typeof withUnknownStart> =>
      given === undefined ? { history, model } : withUnknownStart(history, model, given);
    return {
      name: level,
      covers: LEVEL_NAMES.filter((other) => impliesConsistency(level, other)),
      specification: model.name,
      model,
      signature: signatureOfModel(model),
      repetition: {
        consistency: level,
        staleness,
        ...(!isOwn && { model: model.name }),
        ...(given && { given: [...given] }),
      },
      // Monitors decide most histories of registers, so recording the fates would only slow their runs down.
      usesFates: level === 'linearizable' && model.initial === undefined,
      isAnswer: (request, args, error) => isSpecifiedRefusal(model, request, args, error),
      quietSince: (_, result) => result.quietSince,
      reads: {
        ...readsOf(model),
        ...(model.name === 'multi-register' && { args: ['$key'] }),
        needsEveryClient: !isLinearizable,
      },
      divergence: isEventual ? level : undefined,
      settle,
      isEventual,
      needsFullRun: isEventual || settle !== undefined,
      isOnline: online === true,
      judge(whole, options) {
        const start = startOf(whole);
        const { evidence, stepsMax, settledAt } = options;
        if (whole.length === 0 && settledAt === undefined) return null;
        if (level === 'linearizable') return checkLinearizability(start.history, start.model, options);
        return checkSingleOperations(start.history, start.model, level, {
          evidence,
          staleness,
          ...(stepsMax !== undefined && { budget: { steps: stepsMax } }),
          ...(isEventual && convergence(settle, options)),
        });
      },
      needsSharedKey: (request) => model.rule(request) !== undefined,
      ...corruptionsFor(model),
      judgeAtomicity(whole, evidence) {
        const start = startOf(whole);
        return checkSingleOperations(start.history, start.model, 'linearizable', { evidence });
      },
      watch() {
        if (given !== undefined) return undefined;
        if (isLinearizable) return new OnlineLinearizability(model, isOwn ? OWN_ONLINE_OPTIONS : {});
        const ofReads = READ_LEVELS.find((one) => one === level);
        return ofReads && new OnlineReads(model, ofReads, staleness);
      },
    };
  },
};

type ModelCorruptions = Pick<HistoryCheck, 'isUpdate' | 'corruptions' | 'lesserCorruptions' | 'updateRemovals'>;

function corruptionsFor(model: AnyModel): ModelCorruptions {
  const isOwn = model.definedBy !== undefined;
  const isUpdate = (operation: Operation): boolean =>
    model.rule(operation.f) !== undefined && !isPure(model, operation);
  const mayUpdate = (request: string): boolean =>
    model.rule(request) !== undefined && model.rule(request)!.pure !== true;
  return {
    isUpdate,
    *corruptions(history) {
      yield* withoutUpdates(history, isUpdate);
      yield* withRepeatedReply(history);
      if (isOwn) yield* withSwappedReplies(history);
    },
    lesserCorruptions: (history) =>
      isOwn || hasSpans(model)
        ? withInventedReply(history)
        : withMisplacedValue(history, (one) => (isUpdate(one) ? model.rule(one.f)!.writes?.(one) : undefined)),
    updateRemovals: (history) =>
      model.keepsFirstUpdate === true ? [] : withoutEachRequest(history, mayUpdate, isUpdate),
  };
}

function isSpecifiedRefusal(model: AnyModel, f: string, args: Plain, error: string): boolean {
  const rule = model.rule(f);
  if (rule?.observed === undefined) return false;
  const event: HistoryEvent = { index: 0, time: 0, type: 'invoke', process: 0, f, value: null, args };
  const operation = invoked(new HistoryView(signatureOfModel(model)).see(event), 0);
  const refusal: HistoryEvent = { index: 0, time: 0, type: 'fail', process: 0, f, value: null, error };
  return rule.observed(completed(operation, refusal, 1));
}

function readsOf({ operations, definedBy }: AnyModel): Reads {
  if (definedBy !== undefined)
    return { names: Object.keys(operations).filter((request) => operations[request]!.pure === true), removals: [] };
  const best = READS.find((one) => Object.hasOwn(operations, one));
  if (best === undefined) return { names: [], removals: [] };
  const names = [best, ...(operations[best]!.also ?? [])];
  return { names, removals: REMOVALS.includes(best) ? names : [] };
}
