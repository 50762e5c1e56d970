import type { Fault, ScriptedOperation } from '../../engine/index.js';
import type { RunPlan } from '../../scenarios/index.js';
import type { Repro } from '../repro/repro.js';
import { edit } from '../shrink/edit.js';
import type { ShrinkHost } from '../shrink/workers.js';
import { clocksInWords, diskInWords, faultInWords, networkInWords, operationInWords } from './plan-in-words.js';

/**
 * Lists which faults, operations and settings in a repro's plan are necessary for the failure. This is determined by
 * removing each of them in turn and running the repro again.
 */
export interface Needed {
  /** Each fault with its description. `needed` is true if the failure disappears without it. */
  readonly faults: readonly { readonly fault: Fault; readonly needed: boolean; readonly says: string }[];
  /** Each scripted operation, in the same form as `faults`. */
  readonly operations: readonly {
    readonly operation: ScriptedOperation;
    readonly needed: boolean;
    readonly says: string;
  }[];
  /** Descriptions of the clock, network and disk settings that the failure needs. */
  readonly settings: readonly string[];
}

/**
 * Determines which parts of a repro's plan are necessary for the failure. This takes one run for each fault, operation
 * and setting.
 *
 * @param cause the `cause` in the repro's outcome, as returned by `tryRepro`
 */
export async function neededParts(repro: Repro, cause: string, host: ShrinkHost): Promise<Needed> {
  const { plan } = repro;
  // The repro has no plan: the scenario fails on its own, so there is nothing to remove.
  if (plan === undefined) return { faults: [], operations: [], settings: [] };
  const { faults = [], script = [] } = plan;
  const settings = settingsOf(plan);
  const candidates = [
    ...faults.map((_, i) => edit(plan, (draft) => draft.faults!.splice(i, 1))),
    ...script.map((_, i) => edit(plan, (draft) => draft.script!.splice(i, 1))),
    ...settings.map(({ without }) => without),
  ].map((without) => ({ ...repro, plan: without }));
  const outcomes = candidates.length === 0 ? [] : await host.run(candidates);
  const needed = outcomes.map((outcome) => outcome.cause !== cause);
  return {
    faults: faults.map((fault, i) => ({ fault, needed: needed[i]!, says: faultInWords(fault) })),
    operations: script.map((operation, i) => ({
      operation,
      needed: needed[faults.length + i]!,
      says: operationInWords(operation),
    })),
    settings: settings.filter((_, i) => needed[faults.length + script.length + i]).map(({ says }) => says),
  };
}

function settingsOf(plan: RunPlan): { readonly says: string; readonly without: RunPlan }[] {
  const { clocks, network, disk } = plan;
  return [
    { says: clocksInWords(clocks), without: { ...plan, clocks: { offsetMax: 0, driftPpmMax: 0 } } },
    {
      says: network === undefined ? '' : networkInWords(network),
      without: edit(plan, (draft) => delete draft.network),
    },
    { says: disk === undefined ? '' : diskInWords(disk), without: edit(plan, (draft) => delete draft.disk) },
  ].filter(({ says }) => says !== '');
}
