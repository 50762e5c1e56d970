import { syncBuiltinESMExports } from 'node:module';
import { ambientSourcesOf, type AmbientSource } from '../../../base/ambient-sources.js';
import { ambientWatch, setAmbientWatch, type AmbientWatch } from '../../../base/ambient-watch.js';
import { UsageError } from '../../../base/errors.js';
import { realTimerFault, REMEDIES } from '../../../base/poison-globals.js';
import { formatFrame, framesOf, isInPackage } from '../../../base/stack-frames.js';
import { locateFrame } from '../../input/loading/user-sources.js';
import { PROGRAM_KEYS, SHARED } from '../pool/jobs.js';
import { isSessionRunning } from '../pool/own-code-watch.js';
import { watchConsole } from './console-calls.js';
import { FakeReadings, type Pace } from './fake-readings.js';
import { Interceptor, type Call } from './interceptor.js';

export interface WatchOptions extends Pick<AmbientWatch, 'services'> {
  /** Called at most once for each function that reads a real clock or randomness. */
  readonly warn?: (text: string) => void;
  /** The global objects that protocol code may have. Default: that of this module. */
  readonly realms?: readonly (typeof globalThis)[];
  /** True under a debugger, whose user wants to see each line of `console.log` at once. */
  readonly printsAtOnce?: boolean;
}

/** The most lines that are tried one by one, to find those whose readings change a run. */
const TRIED_LINES_MAX = 8;

/**
 * Detects protocol code that uses a real timer, clock or source of randomness, and passes its console output to its run.
 * Other code is unaffected, including programs, for which these functions are simulated. A step that calls none of them
 * costs nothing extra.
 *
 * A real timer is a violation, because its callback can never run inside the simulation. A reading may only be logged,
 * so `examiningReadings` tries whether it changes the run. A client's session may use none of them, because it must
 * repeat its course whenever it is run again.
 *
 * @param progress the memory in which the engine records which protocol code is running
 * @returns a function that restores the globals
 */
export function watchAmbientCalls(progress: Int32Array, options: WatchOptions = {}): () => void {
  const { realms = [globalThis], printsAtOnce = false } = options;
  const interceptor = new Interceptor(() => progress[SHARED.handler]! > 0 && progress[SHARED.handler]! < PROGRAM_KEYS);
  const watch = new ReadingWatch(options);
  for (const realm of realms) {
    for (const source of ambientSourcesOf(realm, (id) => process.getBuiltinModule(id)))
      interceptor.replace(source.owner, source.key, (call) => watch.answer(source, call));
    watchConsole(realm.console, interceptor, printsAtOnce ? undefined : progress);
  }
  const outer = ambientWatch();
  setAmbientWatch(watch);
  syncBuiltinESMExports();
  return () => {
    interceptor.restore();
    setAmbientWatch(outer);
    syncBuiltinESMExports();
  };
}

class ReadingWatch implements AmbientWatch {
  readings = 0;
  readonly services: AmbientWatch['services'];
  private readonly warned = new Set<string>();
  /** Set while a run is repeated. */
  private fake: ((source: AmbientSource, call: Call) => unknown) | undefined;

  constructor(private readonly options: WatchOptions) {
    this.services = options.services;
  }

  answer(source: AmbientSource, call: Call): unknown {
    const { name, kind } = source;
    // `new Date(0)` only calculates.
    if (call.isConstruction && call.given.length > 0) return call.proceed();
    if (isSessionRunning()) throw sessionError(source, call);
    if (kind === 'timer') throw call.thrownAtCaller(realTimerFault(name));
    if (this.fake !== undefined) return this.fake(source, call);
    this.readings++;
    if (!this.warned.has(name)) {
      this.warned.add(name);
      this.options.warn?.(
        `protocol code calls ${describe(source, call)}, so the same seed may not give the same run; ${REMEDIES[kind]}`,
      );
    }
    return call.proceed();
  }

  callsThatChange(digestOf: () => string): string[] {
    const digestWith = (paceOf: (source: AmbientSource, call: Call) => Pace): string => {
      const fakes = { calm: new FakeReadings('calm'), wild: new FakeReadings('wild') };
      this.fake = (source, call) => {
        // The calm readings always advance, so that a wild line does not shift those of the other lines.
        const calm = fakes.calm.answer(source.name, call);
        return paceOf(source, call) === 'calm' ? calm : fakes.wild.answer(source.name, call);
      };
      try {
        return digestOf();
      } finally {
        this.fake = undefined;
      }
    };
    const calm = digestWith(() => 'calm');
    if (digestWith(() => 'wild') === calm && digestOf() === calm) return [];
    const lines = new Set<string>();
    const calmAgain = digestWith((source, call) => {
      lines.add(withAdvice(source, call));
      return 'calm';
    });
    // The run differs even with equal readings, so the cause is state outside the nodes.
    if (calmAgain !== calm) return [];
    const tried = [...lines].slice(0, TRIED_LINES_MAX);
    if (tried.length < 2) return tried;
    const changing = tried.filter(
      (line) => digestWith((source, call) => (withAdvice(source, call) === line ? 'wild' : 'calm')) !== calm,
    );
    return changing.length > 0 ? changing : tried;
  }
}

function sessionError(source: AmbientSource, call: Call): UsageError {
  return new UsageError(
    'session',
    `a client's session calls ${describe(source, call)}, so it could not be run again`,
    source.kind === 'random' ? 'use client.random' : 'a session has no clock; to wait, use yield* client.sleep(…)',
  );
}

function withAdvice(source: AmbientSource, call: Call): string {
  return `${describe(source, call)}; ${REMEDIES[source.kind === 'random' ? 'random' : 'clock']}`;
}

/** Names a call with its line. If a package has made the call, that is the line which has called the package. */
function describe({ name }: AmbientSource, call: Call): string {
  const called = call.isConstruction ? `new ${name}()` : name;
  const frames = framesOf(call.thrownAtCaller({}));
  const frame = frames.find((candidate) => !isInPackage(candidate)) ?? frames[0];
  return frame === undefined ? called : `${called} ${formatFrame(locateFrame(frame))}`;
}
