import type { Micros, RunResult, UsageError } from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import type { Scenario } from '../../../harness/index.js';
import { nodesOf } from '../../../harness/schema/nodes-of.js';
import type { Host } from '../../../programs/system/host.js';
import { RefusedFeature } from '../../../programs/system/refused-feature.js';
import { survey, type Sighting, type Survey } from '../../../programs/system/survey.js';
import { emptyTrialStart } from './trial-start.js';

const OUTPUT_CHARS_MAX = 20_000;
const REFUSALS_MAX = 1000;

/** Records what the programs of a trial do, and what they look for in vain. */
export class TrialRecorder implements Survey {
  readonly trial = emptyTrialStart();
  private refusals = 0;
  private readonly refusedFeatures = new Set<string>();
  private lastMissing: string | undefined;

  constructor(private readonly excused: readonly string[]) {}

  /** Becomes the survey of this thread, until the caller resets that. */
  watch(scenario: Scenario): void {
    const { trial } = this;
    trial.stage = 'prepare';
    trial.programs = nodesOf(scenario).filter((node) => nodeKindOf(scenario.protocol).isService?.(node) !== true);
    trial.defined = Object.entries(scenario.protocol.options as object).flatMap(([name, value]) =>
      value === '' ? [] : [name],
    );
    survey.current = this;
  }

  noteResult(result: RunResult): void {
    const { trial } = this;
    trial.crash = result.violations[0]?.message ?? null;
    trial.stopped = result.ending === 'stopped' ? result.endingMessage : null;
    for (const { type, f, error = 'no answer' } of result.history)
      if (type === 'ok') trial.requests.set(f, null);
      else if (trial.requests.get(f) !== null && (type !== 'invoke' || !trial.requests.has(f)))
        trial.requests.set(f, error);
  }

  note(host: Host, sighting: Sighting): void {
    const { trial } = this;
    const isProgram = trial.programs.includes(host.name);
    if (host.machine.isClient) return;
    if (isProgram && trial.stage !== 'run') Object.assign(trial, { stage: 'run', output: '' });
    if (sighting.kind === 'output') trial.output = (trial.output + sighting.text).slice(-OUTPUT_CHARS_MAX);
    else if (sighting.kind === 'listen' && isProgram) this.noteListener(host.name, sighting, host.cluster.now());
    else if (sighting.kind === 'bind' && isProgram) trial.udpPorts.add(sighting.port);
    else if (sighting.kind === 'child-failure' && isProgram) trial.childFailures.add(sighting.text);
    else if (sighting.kind === 'connect') this.noteConnection(sighting);
    else if (sighting.kind === 'database') this.noteDatabase(host.name, sighting);
    else if ('name' in sighting) trial.missing[sighting.kind].add(sighting.name);
  }

  /** A migration gets no such help, because its result would be cached. */
  tolerates({ name }: Host, error: UsageError): boolean {
    if (!this.trial.programs.includes(name) || ++this.refusals > REFUSALS_MAX) return false;
    this.noteError(error);
    return true;
  }

  excuses(host: Host, kind: 'module' | 'executable', name: string): boolean {
    const { trial } = this;
    if (this.excused.some((one) => `${name}/`.startsWith(`${one}/`))) {
      trial.substitutes.add(name);
      return trial.programs.includes(host.name);
    }
    if (kind === 'module') this.lastMissing = name;
    else if (trial.listening.length > 0) trial.executablesWhileListening.add(name);
    this.note(host, { kind, name });
    return false;
  }

  noteError(error: UsageError): void {
    const { code, message, hint } = error;
    // All uses of a feature have the same remedy, so only the first is an obstacle.
    if (error instanceof RefusedFeature) {
      if (this.refusedFeatures.has(error.feature)) return;
      this.refusedFeatures.add(error.feature);
    }
    // The message may name the module in another form, such as `../lib/db` for `./db`.
    const firstWord = this.lastMissing?.match(/\w+/)?.[0] ?? '';
    const module = code === 'program-code' && message.includes(firstWord) ? this.lastMissing : undefined;
    if (!this.trial.errors.some((one) => one.message === message))
      this.trial.errors.push({ code, message, hint, module });
  }

  private noteListener(
    node: string,
    { port, isLoopback }: Extract<Sighting, { isLoopback: boolean }>,
    time: Micros,
  ): void {
    const { listening } = this.trial;
    if (!listening.some((one) => one.node === node && one.port === port))
      listening.push({ node, port, isLoopback, time });
  }

  private noteDatabase(node: string, { name, exists }: Extract<Sighting, { kind: 'database' }>): void {
    const { databases } = this.trial;
    const known = databases.find((one) => one.node === node && one.name === name);
    if (known === undefined) databases.push({ node, name, exists });
    else known.exists ||= exists;
  }

  private noteConnection({ host, port, error }: Extract<Sighting, { kind: 'connect' }>): void {
    const { connections } = this.trial;
    // A failed lookup has no port, and precedes the failure of its connection.
    const known = connections.find((one) => one.host === host && (one.port ?? port) === (port ?? one.port));
    if (known === undefined) connections.push({ host, port, error });
    else Object.assign(known, { port: known.port ?? port, error: known.error && error });
  }
}
