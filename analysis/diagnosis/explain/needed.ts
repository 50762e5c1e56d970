import { formatSeconds } from '../../../base/format-time.js';
import { definedFields } from '../../../base/maps.js';
import { isFault } from '../../../engine/control/intervention.js';
import { formatDuration, type Fault, type Intervention, type ScriptedOperation } from '../../../engine/index.js';
import type { RunPlan } from '../../../harness/index.js';
import type { Repro } from '../repro/repro.js';
import { edit } from '../shrink/edit.js';
import { isOnlyInterventions } from '../shrink/interventions.js';
import type { ShrinkHost } from '../shrink/workers.js';
import { clientsInWords } from './clients-in-words.js';
import { spikeInWords } from './load-in-words.js';
import {
  clocksInWords,
  diskInWords,
  faultInWords,
  messageFaultInWords,
  networkInWords,
  operationInWords,
  type MessageFault,
} from './plan-in-words.js';

/**
 * Lists which faults, operations and settings in a repro's plan are necessary for the failure. This is determined by
 * removing each of them in turn and running the repro again.
 */
export interface Needed {
  /** Each fault with its description. `needed` is true if the failure disappears without it. */
  readonly faults: readonly { readonly fault: Fault | MessageFault; readonly needed: boolean; readonly says: string }[];
  /** Each scripted operation, in the same form as `faults`. */
  readonly operations: readonly {
    readonly operation: ScriptedOperation;
    readonly needed: boolean;
    readonly says: string;
  }[];
  /**
   * Descriptions of the client, clock, network and disk settings, load spikes and final reads that the failure needs. An
   * `Explanation` also lists each option that its repro has changed.
   */
  readonly settings: readonly string[];
  /**
   * The number of parts that were not tried, because the host stopped. The settings are tried first, and then the faults
   * and the operations. An untried fault or operation has `needed` set, and an untried setting is not listed.
   */
  readonly untested?: number;
}

/**
 * Determines which parts of a repro's plan are necessary for the failure. This takes one run for each fault, operation
 * and setting, unless the host stops earlier.
 *
 * @param cause the `cause` in the repro's outcome, as returned by `tryRepro`
 */
export function neededParts(repro: Repro, cause: string, host: ShrinkHost): Promise<Needed> {
  return tryParts(repro, cause, host, Infinity);
}

/** Like `neededParts`, but tries only the settings, which are all that a brief report shows. */
export function neededSettings(repro: Repro, cause: string, host: ShrinkHost): Promise<Needed> {
  return tryParts(repro, cause, host, 0);
}

/** @param entriesMax the number of faults and operations to try */
async function tryParts(repro: Repro, cause: string, host: ShrinkHost, entriesMax: number): Promise<Needed> {
  const { plan } = repro;
  // The repro has no plan: the scenario fails on its own, so there is nothing to remove.
  if (plan === undefined) return { faults: [], operations: [], settings: [] };
  const withPlan = (change: Parameters<typeof edit<RunPlan>>[1]): Repro => ({ ...repro, plan: edit(plan, change) });
  const manual = manualParts(repro);
  const faults = [
    ...(plan.faults ?? []).map((fault, i) => ({ fault, without: withPlan((draft) => draft.faults!.splice(i, 1)) })),
    ...manual.faults,
  ];
  const script = [
    ...(plan.script ?? []).map((operation, i) => ({
      operation,
      without: withPlan((draft) => draft.script!.splice(i, 1)),
    })),
    ...manual.operations,
  ];
  // The settings of an explored path only keep messages and timers from arriving by themselves.
  const own = isExploredPath(repro) ? [] : settingsOf(plan);
  const settings = [
    ...own.map(({ says, without }) => ({ says, without: { ...repro, plan: without } })),
    ...manual.settings,
  ];
  const all = [...settings, ...faults, ...script].map(({ without }) => without);
  const needed: boolean[] = [];
  const count = Math.min(all.length, settings.length + entriesMax);
  while (needed.length < count && !host.stopped()) {
    const batch = all.slice(needed.length, Math.min(count, needed.length + (host.workers ?? 1)));
    for (const outcome of await host.run(batch)) needed.push(outcome.cause !== cause);
  }
  const untested = all.length - needed.length;
  return {
    faults: faults.map(({ fault }, i) => ({
      fault,
      needed: needed[settings.length + i] ?? true,
      says: 'message' in fault ? messageFaultInWords(fault) : faultInWords(fault),
    })),
    operations: script.map(({ operation }, i) => ({
      operation,
      needed: needed[settings.length + faults.length + i] ?? true,
      says: operationInWords(operation),
    })),
    settings: settings.filter((_, i) => needed[i]).map(({ says }) => says),
    ...(untested > 0 && { untested }),
  };
}

/** Something that a repro contains, with the repro that lacks it. */
type Removable<T> = T & { readonly without: Repro };

/**
 * Sorts a repro's interventions into faults, operations and the rest. The rest, such as deliveries and timeouts, counts
 * as one setting.
 */
function manualParts(repro: Repro): {
  readonly faults: Removable<{ readonly fault: Fault | MessageFault }>[];
  readonly operations: Removable<{ readonly operation: ScriptedOperation }>[];
  readonly settings: Removable<{ readonly says: string }>[];
} {
  const all = repro.interventions ?? [];
  const lacking = (some: readonly Intervention[]): Repro => ({
    ...repro,
    interventions: all.filter((one) => !some.includes(one)),
  });
  const parts: ReturnType<typeof manualParts> = { faults: [], operations: [], settings: [] };
  const rest: Intervention[] = [];
  for (const one of all.filter(({ do: action }) => action !== 'reseed')) {
    const { afterTime: at, afterEvent: _, ...action } = one;
    if (at !== undefined && action.do === 'request') {
      const { do: __, ...asked } = action;
      parts.operations.push({ operation: { ...asked, at }, without: lacking([one]) });
    } else if (at !== undefined && isFault(action)) {
      parts.faults.push({ fault: { ...action, at } as Fault | MessageFault, without: lacking([one]) });
    } else rest.push(one);
  }
  if (rest.length > 0) parts.settings.push({ says: scheduleInWords(rest, repro), without: lacking(rest) });
  return parts;
}

function isExploredPath(repro: Repro): boolean {
  return repro.explored !== undefined && isOnlyInterventions(repro);
}

function scheduleInWords(interventions: readonly Intervention[], repro: Repro): string {
  const byKind = Map.groupBy(interventions, (intervention) => intervention.do);
  const counts = Array.from(byKind, ([kind, same]) => `${kind} ×${same.length}`).join(', ');
  const others = isExploredPath(repro) ? ', while other messages between nodes stay in flight' : '';
  return `an exact order of events (${counts} in the repro)${others}`;
}

/** A setting's description, with the plan that lacks it. */
interface Setting {
  readonly says: string;
  readonly without: RunPlan;
}

/** The fuzzer varies the clients in an opening phase, and shrinking may extend its settings to the whole run. */
function clientSettingsOf(plan: RunPlan): Setting[] {
  const { clients } = plan;
  if (clients === undefined) return [];
  const fields = (['timeout', 'target', 'calls'] as const).filter((field) => clients[field] !== undefined);
  const lasting = fields.map((field) => ({
    says: `clients: ${clientsInWords(definedFields(clients, [field]))}`,
    without: edit(plan, (draft) => delete draft.clients![field]),
  }));
  const { opening, ...usual } = clients;
  if (opening === undefined) return lasting;
  const says = `clients until ${formatSeconds(opening.until)}: ${clientsInWords(opening)}`;
  return [{ says, without: { ...plan, clients: usual } }, ...lasting];
}

function settingsOf(plan: RunPlan): Setting[] {
  const { clocks, network, disk, finalReads = false, until } = plan;
  return [
    ...(plan.clients?.load?.spikes ?? []).map((spike, i) => ({
      says: spikeInWords(spike),
      without: edit(plan, (draft) => draft.clients!.load!.spikes!.splice(i, 1)),
    })),
    ...clientSettingsOf(plan),
    { says: clocksInWords(clocks), without: { ...plan, clocks: { offsetMax: 0, driftPpmMax: 0 } } },
    {
      says: network === undefined ? '' : networkInWords(network),
      without: edit(plan, (draft) => delete draft.network),
    },
    { says: disk === undefined ? '' : diskInWords(disk), without: edit(plan, (draft) => delete draft.disk) },
    {
      says: finalReads === false ? '' : `final reads after ${formatDuration(until)}`,
      without: { ...plan, finalReads: false },
    },
  ].filter(({ says }) => says !== '');
}
