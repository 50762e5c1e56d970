import type { NotChecked } from '../../engine/index.js';

/** The name of the check in reports. A scenario turns it off by listing this name under `notChecked`. */
export const OUTSIDE_STATE = 'state outside the nodes';

/** A variable that handlers have changed. A property of `node` or of the global object has no declaration. */
export interface ChangedVariable {
  readonly name: string;
  readonly file?: string | undefined;
  readonly line?: number | undefined;
}

/** The evidence that a run changes if each node and restart has its own modules. */
export interface OutsideState {
  readonly message: string;
  readonly variables: readonly ChangedVariable[];
}

/** The result of comparing runs with shared and with separate modules. It is empty if they are the same. */
export interface ModuleComparison {
  readonly outsideState?: OutsideState | undefined;
  /** The variables to name if the search fails. They carry state, even if no compared run has differed. */
  readonly suspected?: OutsideState | undefined;
  /** True if a search with separate modules must follow. */
  readonly needsSearch?: boolean | undefined;
  /** The reason why some handlers were not compared. */
  readonly notChecked?: string | undefined;
}

/** The number of a campaign's first seeds that run again with separate modules, if the comparison asks for that. */
export const SEEDS_PER_NODE = 200;

/** The evidence if even a new instance of the modules does not repeat a run. */
export const UNREPEATABLE: OutsideState = {
  message:
    'the same seed gives different runs, so handlers depend on the real clock, Math.random or the state of a package; ' +
    '`splitbrain verify` finds the first difference',
  variables: [],
};

const VARIABLES_SHOWN_MAX = 6;

function variablesText(variables: readonly ChangedVariable[]): string {
  const names = variables.map(({ name, file, line }) => (file === undefined ? name : `${name} (${file}:${line})`));
  const shown = names.length > VARIABLES_SHOWN_MAX ? [...names.slice(0, VARIABLES_SHOWN_MAX), '…'] : names;
  return shown.join(', ');
}

export function outsideStateIn(variables: readonly ChangedVariable[]): OutsideState {
  const clauses = [
    `${OUTSIDE_STATE}: runs differ if each node and restart has its own modules (--set modules=per-node)`,
    variables.length > 0
      ? `handlers change ${variablesText(variables)}`
      : 'look for a WeakMap, a generator, or an object that is compared by identity',
    'keep state in durable or volatile',
  ];
  return { message: clauses.join('; '), variables };
}

/** Names the variables that carry state as a gap, if neither a compared run nor the search has shown any harm. */
export function withSuspicion({ outsideState, suspected, notChecked }: ModuleComparison): ModuleComparison {
  if (suspected === undefined || outsideState !== undefined) return { outsideState, notChecked };
  const names = variablesText(suspected.variables);
  const reason = `steps depend on ${names}, which nodes share; to separate them in every run, fuzz with --set modules=per-node`;
  return { notChecked: notChecked === undefined ? reason : `${notChecked}; ${reason}` };
}

export function gapsOfComparison({ notChecked }: ModuleComparison): NotChecked[] {
  return notChecked === undefined ? [] : [{ check: OUTSIDE_STATE, reason: notChecked }];
}

/** Adds the result of a comparison to the report of a campaign or of a fix. */
export function withComparison<Report extends { readonly notChecked: readonly NotChecked[] }>(
  report: Report,
  comparison: ModuleComparison = {},
): Report {
  const { outsideState } = comparison;
  const notChecked = [...gapsOfComparison(comparison), ...report.notChecked];
  return { ...report, notChecked, ...(outsideState && { outsideState }) };
}
