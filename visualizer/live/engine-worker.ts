import { readYamlScenario } from '../../scenarios/index.js';
import { LiveEngine } from './live-engine.js';
import { scenarioIn, type OwnModule } from './own-scenario.js';
import { scenariosOf } from './student-code.js';

/** The worker of a page: calls the engine's methods one after the other, and answers. */

export interface EngineCall {
  readonly number: number;
  readonly method: keyof LiveEngine;
  readonly given: readonly unknown[];
}

export type EngineAnswer =
  | { readonly number: number; readonly value: unknown }
  /** A sentence for people. */
  | { readonly number: number; readonly problem: string };

/** The types of browsers have a window here, and no worker. */
interface Scope {
  onmessage: ((event: { readonly data: EngineCall }) => void) | null;
  postMessage(answer: EngineAnswer): void;
  /** What the program of a scenario of one's own calls, which follows this one. */
  ownCode(modules: readonly OwnModule[], file: string): void;
  ownText(yaml: string, file: string): void;
  /** A student's protocol. */
  ownProtocol(modules: readonly OwnModule[], exercise: string): void;
  /** A loop of that protocol, at this line, goes round. */
  goesRound(line: number): void;
  /** Texts by name: the build puts them behind this program. */
  lessons?: Readonly<Record<string, string>>;
  /** What the page of a verdict runs; from the build, too. */
  verdictProgram?: string;
}

/** In one run. No election needs a thousandth of it, and a browser's tab dies when its memory is full. */
const ROUNDS_MAX = 10_000_000;
const LOOPS_MS_MAX = 2_000;

const scope = self as unknown as Scope;
let started: LiveEngine | null = null;
/** With the first call, when all that follows this program has run. */
const engineOf = (): LiveEngine => (started ??= new LiveEngine(scope.lessons, scope.verdictProgram));

scope.ownCode = (modules, file) => {
  const scenario = scenarioIn(modules);
  if (scenario !== undefined) engineOf().learn({ ...scenario, file });
};
scope.ownText = (yaml, file) => engineOf().learn(readYamlScenario(yaml, file));
scope.ownProtocol = (modules, exercise) => {
  for (const scenario of scenariosOf(modules, exercise)) engineOf().learn(scenario);
};
let [rounds, began] = [0, Infinity];
scope.goesRound = (line) => {
  rounds += 1;
  if (rounds > ROUNDS_MAX || (rounds % 64 === 0 && performance.now() - began > LOOPS_MS_MAX))
    throw new Error(`the loop in line ${line} does not come to an end`);
};
scope.onmessage = ({ data: { number, method, given } }) => {
  [rounds, began] = [0, performance.now()];
  try {
    const engine = engineOf();
    const call = engine[method] as (...given: readonly unknown[]) => unknown;
    scope.postMessage({ number, value: call.apply(engine, given as unknown[]) });
  } catch (error) {
    const { message, hint } = error as Error & { readonly hint?: string };
    scope.postMessage({ number, problem: hint === undefined ? message : `${message} (${hint})` });
  }
};
