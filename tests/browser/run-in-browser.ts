import { openRun, runScenario, type Scenario } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';

/**
 * The first `INTERVENTION_RUNS` runs are repeated with an intervention. The first `ALL_MODES_RUNS` runs are repeated in
 * recorded mode and in a worker.
 */
export const INTERVENTION_RUNS = 2;
export const ALL_MODES_RUNS = 4;

export type Mode = 'direct' | 'recorded' | 'live';
export type Run = readonly [name: string, seed: string, executionMode: Mode];

/** Returns the verdict, digest and event count of a run. Node and the browser both call this function. */
export function digestOf(...[name, seed, executionMode]: Run): string {
  const scenario = scenarioNamed(name);
  if (scenario.kind === 'experiment') throw new Error(`${name} is an experiment`);
  if (executionMode === 'live') return digestAfterChange(scenario, seed);
  const { verdict, result } = runScenario(scenario, { seed, executionMode });
  return `${verdict} ${result.digest} ${result.events}`;
}

/** Rewinds a run to its midpoint, crashes a node there, and runs to the end. */
function digestAfterChange(scenario: Scenario, seed: string): string {
  const { simulation, finish } = openRun(scenario, { seed });
  const { events } = simulation.run();
  simulation.goTo({ event: Math.floor(events / 2) });
  simulation.intervene({ do: 'crash', target: simulation.world.nodes[0]!.id });
  const { verdict, result } = finish();
  return `${verdict} ${result.digest} ${result.events}`;
}

// The same bundle serves as both the page script and the worker. DOM types are not available here, so the required
// types are declared below.
interface WorkerLike {
  onmessage: ((event: { data: string }) => void) | null;
  onerror: ((error: { message: string }) => void) | null;
  postMessage(run: Run): void;
}
interface Scope {
  document?: unknown;
  onmessage: ((event: { data: Run }) => void) | null;
  postMessage(digest: string): void;
  fetch(url: string, request: { method: string; body: string }): Promise<unknown>;
  Worker: new (url: string, options: { type: 'module' }) => WorkerLike;
  /** The runs to execute, set by the test page. */
  RUNS?: readonly (readonly [name: string, seed: string])[];
}

const scope = globalThis as unknown as Scope;

let sharedWorker: WorkerLike | undefined;

function inWorker(run: Run): Promise<string> {
  return new Promise((resolve, reject) => {
    const worker = (sharedWorker ??= new scope.Worker('/run.js', { type: 'module' }));
    worker.onmessage = ({ data }) => resolve(data);
    worker.onerror = (error) => reject(new Error(error.message));
    worker.postMessage(run);
  });
}

async function report(runs: NonNullable<Scope['RUNS']>): Promise<void> {
  let body: string;
  try {
    const digests: string[][] = [];
    for (const [i, [name, seed]] of runs.entries()) {
      digests.push([
        digestOf(name, seed, 'direct'),
        ...(i < ALL_MODES_RUNS ? [digestOf(name, seed, 'recorded'), await inWorker([name, seed, 'direct'])] : []),
        ...(i < INTERVENTION_RUNS ? [await inWorker([name, seed, 'live'])] : []),
      ]);
    }
    body = JSON.stringify({ digests });
  } catch (error) {
    body = JSON.stringify({ error: String(error) });
  }
  await scope.fetch('/report', { method: 'POST', body });
}

if (scope.RUNS !== undefined) void report(scope.RUNS);
else if ('WorkerGlobalScope' in globalThis) scope.onmessage = ({ data }) => scope.postMessage(digestOf(...data));
