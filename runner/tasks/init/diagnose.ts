import { shorten } from '../../../engine/content/format-plain.js';
import type { Obstacle } from '../../../report/json/init-report.js';
import { backendAt, backendNamed, POSTGRES, unsupportedRemedy, type Backend } from './backends.js';
import { addressText, isLocal, stubAddress, stubName } from './draft.js';
import type { TrialStart } from './trial-start.js';

const OUTPUT_LINES_MAX = 12;
const LINE_CHARS_MAX = 300;
const CHILD_FAILURES_MAX = 3;
const NO_SCHEMA = /relation .* does not exist|(\bno|not|n't|missing) .*\btables?\b/i;
const FRAME = /^\s+at /;
const COMPLAINT =
  /missing|required|must|not (set|defined|exist|provided)|undefined|empty|invalid|please|\bset\b|failed/i;

/** An address that the application could not reach. */
export interface Unreachable {
  readonly host: string;
  readonly port: number | undefined;
  readonly backend: Backend | undefined;
  /** True for a host that is neither the application's own nor a known kind of server. */
  readonly needsStub: boolean;
}

export function hasFailed({ crash, listening }: TrialStart): boolean {
  return crash !== null || listening.length === 0;
}

function hasServed(trial: TrialStart): boolean {
  return !hasFailed(trial) && trial.stopped === null && [...trial.requests.values()].every((error) => error === null);
}

/** Describes the missing executables and the failed child processes that the application has done without. */
export function toleratedNotes(trial: TrialStart): string[] {
  const names = hasServed(trial) ? [...trial.missing.executable] : [];
  const failures = [...(trial.crash === null ? trial.childFailures : [])].slice(0, CHILD_FAILURES_MAX);
  return [
    ...names.map(
      (name) => `The application runs the executable ${name}, which a simulated host lacks, and continues without it.`,
    ),
    ...failures.map(
      (text) =>
        `A child process fails, and the application continues: ${shorten(text.split('\n')[0]!, LINE_CHARS_MAX)}`,
    ),
  ];
}

export function unreachable(trial: TrialStart): Unreachable[] {
  const { connections, listening } = trial;
  return (
    connections
      .filter(
        ({ host, port, error }) => error !== null && !(isLocal(host) && listening.some((one) => one.port === port)),
      )
      .map(({ host, port, error }) => {
        const backend = port === undefined ? backendNamed(host.split('.')[0]!) : backendAt(port);
        const isOutside = error !== 'ECONNREFUSED' && !isLocal(host) && /^[\w.-]+$/.test(host);
        return { host, port, backend, needsStub: backend === undefined && isOutside };
      })
      // A name that is only looked up, as when a URL is validated, need not exist.
      .filter(({ port, backend }) => (port ?? backend) !== undefined || !hasServed(trial))
  );
}

/** Lists the variables without a value that a failed application has named. */
export function missingVariables(trial: TrialStart): string[] {
  if (!hasFailed(trial)) return [];
  // Validators often work on a copy of `process.env`, whose reads cannot be seen.
  const isVariable = (name: string, line: string): boolean =>
    (trial.missing.variable.has(name) && !/^(DEBUG|TRACE|INFO)$/.test(name)) ||
    (name.includes('_') && COMPLAINT.test(line) && !/^ERR?_|_NOT_|^SQLITE_|_ERROR$/.test(name));
  const names = complaints(trial).flatMap((line) =>
    (line.match(/\b[A-Z][A-Z\d_]{2,}\b/g) ?? []).filter((name) => isVariable(name, line)),
  );
  return [...new Set(names)].filter((name) => !trial.defined.includes(name) && name !== 'NODE_ENV');
}

/** Lists the missing modules and executables that the application could not do without. */
export function missingCode(trial: TrialStart): string[] {
  const text = hasFailed(trial) ? complaints(trial).join('\n') : '';
  return [
    ...trial.errors.flatMap(({ module }) => module ?? []),
    ...[...trial.missing.module].filter((name) => text.includes(`'${name}'`)),
    ...(hasFailed(trial) ? trial.missing.executable : []),
  ];
}

function complaints({ output, crash }: TrialStart): string[] {
  return `${output}\n${crash ?? ''}`.split('\n').filter((line) => !FRAME.test(line));
}

/**
 * Explains a trial.
 * @param nodes the scenario's nodes
 * @param isPatched true if parts of the application were left out, which may cause failures of its own
 */
export function diagnose(trial: TrialStart, nodes: readonly string[], isPatched: boolean): Obstacle[] {
  const causes = [
    ...trial.errors.map((error) => errorObstacle(trial, error)),
    ...unreachable(trial).map((address) => addressObstacle(address, nodes)),
    ...missingVariables(trial).map((name): Obstacle => ({
      kind: 'variable',
      message: `the application asks for the variable ${name}, which has no value`,
      remedy: `add ${name} to the scenario's env`,
    })),
    ...[...(hasServed(trial) ? [] : trial.missing.executable)].map((name): Obstacle => ({
      kind: 'refusal',
      message: `the application runs ${name}, but a simulated host has no executables other than node`,
      remedy:
        'switch the feature off in env, or substitute the package that runs it: replace: { NAME: ./substitute.cjs }',
    })),
  ];
  if (trial.stage !== 'run') return causes;
  const output = lastLines(trial.output);
  if (trial.crash === null)
    return isPatched || trial.errors.length > 0 ? causes : [...causes, ...symptoms(trial, output)];
  const remedy =
    isPatched || causes.length > 0
      ? 'remove the obstacles above first, since this may follow from them'
      : NO_SCHEMA.test(`${output.join('\n')}\n${trial.crash}`) &&
          trial.connections.some(({ port }) => backendAt(port) === POSTGRES)
        ? 'name the command or the SQL file that creates the tables: { postgres: { init: [COMMAND] } }'
        : 'correct the command or the variables in the scenario; splitbrain run with --logs shows all of the output';
  const [message, ...details] = trial.crash.split('\n');
  const cause = causes.at(-1);
  // The next start avoids these causes, and shows whether the crash has another.
  if (cause !== undefined && missingVariables(trial).length + trial.missing.executable.size > 0)
    return [...causes.slice(0, -1), { ...cause, output: lastLines(`${trial.output}\n${trial.crash}`) }];
  return [
    ...causes,
    { kind: 'crash', message: message!, remedy, output: [...output, ...lastLines(details.join('\n'))] },
  ];
}

function lastLines(output: string): string[] {
  // One frame of each stack is enough.
  const lines = output
    .split(/\r?\n/)
    .filter((line, i, all) => line.trim() !== '' && !(FRAME.test(line) && FRAME.test(all[i - 1] ?? '')));
  const start = Math.max(0, lines.length - OUTPUT_LINES_MAX);
  // The fields of an error can fill the excerpt, so keep the message that they are indented under.
  const heading = lines.findLastIndex((line, i) => i <= start && /^\S/.test(line));
  return lines.filter((_, i) => i === heading || i >= start).map((line) => shorten(line, LINE_CHARS_MAX));
}

function errorObstacle({ stage, output }: TrialStart, { code, message, hint }: TrialStart['errors'][0]): Obstacle {
  if (code === 'build') {
    const [first, ...errors] = message.split('\n');
    return {
      kind: 'build',
      message: first!,
      remedy: hint ?? 'correct the source',
      output: lastLines(errors.join('\n')),
    };
  }
  if (stage === 'prepare') {
    const remedy =
      "correct this step of the database's init, or replace it with a SQL file such as the output of pg_dump";
    return {
      kind: 'migration',
      message,
      remedy: hint === undefined || hint.includes('\n') ? remedy : hint,
      output: lastLines(output),
    };
  }
  const kind = code === 'program-code' ? 'module' : code === 'not-simulated' ? 'refusal' : 'scenario';
  return { kind, message, remedy: hint ?? 'correct the scenario' };
}

function addressObstacle({ host, port, backend, needsStub }: Unreachable, nodes: readonly string[]): Obstacle {
  const address = port === undefined ? host : addressText(host, port);
  if (backend !== undefined && backend.service === undefined) {
    const message = `${backend.title} is not supported, but the application connects to ${address}`;
    return { kind: 'unsupported', message, remedy: unsupportedRemedy(backend) };
  }
  if (needsStub) {
    const node = stubName(host, nodes);
    const [from, to] = stubAddress(host, port, node);
    const remedy = `add ${node} to nodes, "${node}: { http: { handler: ./${node}.mjs } }" to programs, and "${from}: ${to}" to addresses`;
    return { kind: 'host', message: `the application calls the outside host ${host}`, remedy };
  }
  const program = backend?.service
    ? `{ ${backend.service.name}: {} }`
    : 'that server, or a stand-in such as { http: {} }';
  const remedy = `add "${address}: NODE${backend ? '' : ':PORT'}" to addresses, where NODE runs ${program}`;
  return { kind: 'connection', message: `the application connects to ${address}, where nothing listens`, remedy };
}

function symptoms({ listening, stopped, requests }: TrialStart, output: string[]): Obstacle[] {
  if (listening.length === 0) {
    const remedy =
      "check that the scenario's command starts the server; if it needs more time, raise clients.start and until";
    return [{ kind: 'listen', message: 'the application never listens on a port', remedy, output }];
  }
  const failures = [...requests].flatMap(([name, error]) =>
    error === null ? [] : `the request ${name} never succeeds: ${error}`,
  );
  const remedy = "correct the client's function, or the cause that the application's output shows";
  return (stopped === null ? failures : [stopped]).map((message, i) => ({
    kind: 'request',
    message,
    remedy,
    ...(i === 0 && { output }),
  }));
}
