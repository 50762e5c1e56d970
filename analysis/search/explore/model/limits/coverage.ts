import { compareText } from '../../../../../checkers/values.js';
import type { NotChecked } from '../../../../../engine/index.js';
import {
  DEADLOCK,
  disabledBug,
  openToDos,
  unknownOptionNodes,
  type Scenario,
} from '../../../../../harness/search-entry.js';
import type { ExploredModel } from '../model.js';
import { assumptionsOf, caveatsOf, goalsIn, needsClock, obstaclesOf } from './caveats.js';
import type { Reached, Unreached } from './reached.js';
import { timedPropertiesOf } from './timing-checks.js';

/** The properties that a search has checked so far, and its assumptions. */
export interface ModelCoverage {
  /** The names of the safety properties that were checked. */
  readonly checked: readonly string[];
  /** The names of the properties that had nothing to check in any state. They are also in `notChecked`. */
  readonly vacuous: readonly string[];
  /** The names of the liveness goals. */
  readonly goals: readonly string[];
  /** The goals that are unmet in some state, and that no step reaches. */
  readonly goalsNeverRegained: readonly string[];
  readonly notChecked: readonly NotChecked[];
  /** The protocol's own restrictions on the model, one phrase each. */
  readonly assumptions: readonly string[];
  /** The marks that handlers recorded in steps within the bounds. */
  readonly marks: readonly string[];
  readonly unreached: Unreached;
  /** True if a request completed successfully in a step within the bounds. */
  readonly hasCompletedRequest: boolean;
  /** True if handlers may be waiting for a clock that stands still. */
  readonly needsClock: boolean;
  /** True if the scenario has a safety check that only runs on the engine can test. */
  readonly skipsSafetyCheck: boolean;
  /** See `timedPropertiesOf`. */
  readonly timedProperties: readonly string[];
  /** The random choices of which only some values were tried. */
  readonly sampled: readonly string[];
  /** Short phrases on what was sampled or held fixed. They appear next to the verdict. */
  readonly caveats: readonly string[];
  /** The reasons why the model cannot represent the protocol. Any of them makes a clean result undecided. */
  readonly obstacles: readonly string[];
  /** Set if one of the obstacles is code that gave different results for the same input. */
  readonly isUnrepeatable?: true;
}

/** Returns the reason why a client that waits forever is not reported, or null. */
export function whyNoDeadlockCheck({ setup, workload }: ExploredModel): string | null {
  if (setup.origin !== null) return 'earlier faults of the run may have left a request unanswered';
  if (!workload.hasRequests) return 'no client makes a request';
  return setup.declared.unchecked?.[DEADLOCK] ?? null;
}

export function modelCoverageOf(model: ExploredModel, scenario: Scenario, reached: Reached): ModelCoverage {
  const invariants = model.invariants.coverage();
  const { check } = model.history;
  const timedProperties = timedPropertiesOf(scenario);
  const others: [name: string, skipped: string | null][] = [[DEADLOCK, whyNoDeadlockCheck(model)]];
  if (check !== null)
    others.unshift([
      check.name,
      check.skipped ?? (check.hasInput ? null : 'no run has a successful operation and another on the same key'),
    ]);
  for (const name of ['properties', 'progress', 'availability', 'recovery'] as const)
    if (scenario[name] !== undefined) others.push([`the scenario's ${name}`, 'these checks need a run with times']);
  return {
    checked: [...invariants.checked, ...others.flatMap(([name, why]) => (why === null ? name : []))],
    vacuous: [...invariants.vacuous, ...(check?.skipped === null && !check.hasInput ? [check.name] : [])],
    goals: (model.setup.declared.eventually ?? []).map(({ name }) => name),
    goalsNeverRegained: goalsIn(model.setup, reached.goals.neverRegained),
    notChecked: [
      ...disabledBug({ ...model.setup.config, faults: [] }, model.setup.config.bug),
      ...unknownOptionNodes(scenario),
      ...openToDos(scenario),
      ...invariants.notChecked,
      ...(scenario.prefix?.omitted ?? []),
      ...others.flatMap(([name, reason]) => (reason === null ? [] : { check: name, reason })),
    ],
    assumptions: assumptionsOf(model),
    marks: [...model.nodes.marks].sort(compareText),
    unreached: reached.unreached(),
    hasCompletedRequest: reached.hasCompletedRequest,
    needsClock: needsClock(model),
    skipsSafetyCheck:
      (check !== null && check.skipped !== null) || (scenario.properties ?? []).length > timedProperties.length,
    timedProperties,
    sampled: [...model.nodes.runner.choiceTree.sampled.keys(), ...model.workload.sessions.tree.sampled.keys()],
    caveats: caveatsOf(model, scenario, reached),
    obstacles: obstaclesOf(model, reached),
    ...(model.parts.merges.unrepeatable !== undefined && { isUnrepeatable: true }),
  };
}

/** Combines the coverage of the parts of one search: its threads, and the part before a checkpoint. */
export function mergedCoverage(all: readonly ModelCoverage[]): ModelCoverage {
  const union = (field: 'checked' | 'assumptions' | 'marks' | 'sampled' | 'caveats' | 'obstacles'): string[] => [
    ...new Set(all.flatMap((one) => one[field])),
  ];
  const [checked, first] = [union('checked'), all[0]!];
  const isUnchecked = ({ check }: NotChecked): boolean =>
    all.every(({ notChecked }) => notChecked.some((other) => other.check === check));
  const missedByAll = (kind: keyof Unreached): string[] =>
    first.unreached[kind].filter((name) => all.every(({ unreached }) => unreached[kind].includes(name)));
  return {
    checked,
    vacuous: first.vacuous.filter((name) => !checked.includes(name)),
    goals: first.goals,
    goalsNeverRegained: first.goalsNeverRegained,
    notChecked: first.notChecked.filter(isUnchecked),
    assumptions: union('assumptions'),
    marks: union('marks').sort(compareText),
    unreached: {
      handlers: missedByAll('handlers'),
      messages: missedByAll('messages'),
      timers: missedByAll('timers'),
      goals: missedByAll('goals'),
    },
    hasCompletedRequest: all.some((one) => one.hasCompletedRequest),
    needsClock: all.some((part) => part.needsClock),
    skipsSafetyCheck: all.some((part) => part.skipsSafetyCheck),
    timedProperties: first.timedProperties,
    sampled: union('sampled'),
    caveats: union('caveats'),
    obstacles: union('obstacles'),
    ...(all.some((part) => part.isUnrepeatable) && { isUnrepeatable: true }),
  };
}
