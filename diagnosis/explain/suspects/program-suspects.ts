import { groupBy } from '../../../collections/maps.js';
import type { StackFrame, TraceEvent, TraceLog } from '../../../engine/index.js';
import { TESTS_END, TESTS_PASS } from '../../../engine/programs/test-properties.js';
import { isInPackage, type CodeUse } from '../../../engine/stack-frames.js';
import type { ScenarioRun } from '../../../harness/index.js';
import { runRepro } from '../../repro/run-repro.js';
import { positionOf } from '../data-flow/call-site.js';
import type { SourcePosition } from '../data-flow/source-position.js';
import type { ChainLink } from '../narrator.js';
import type { CodePositions } from '../programs/code-positions.js';
import { throwingStep } from '../programs/exception-source.js';
import type { Statements } from '../programs/statements.js';
import { stuckStep } from '../programs/stuck-step.js';
import { SUSPECTS_MAX, type FailingRepro, type Suspect } from './suspect.js';

/** The evidence from the story of a failure of programs. */
export interface TracedPrograms {
  /** The steps of the story, with the most relevant first. */
  readonly ranked: readonly ChainLink[];
  readonly statements: Statements;
  readonly code: CodePositions;
  /** The id of the event in which the failure showed. */
  readonly last: number;
  /** The suspects in a protocol library, which replace the lines of its adapter. */
  readonly ofLibrary?: readonly Suspect[] | undefined;
}

const USES: Readonly<Record<CodeUse | 'other', string>> = {
  query: 'sends a query',
  file: 'uses a file',
  mark: 'records a mark',
  other: 'runs',
};

/** The verbs for the violations that have a stack although nothing was thrown. */
const VERBS_OF_TESTS = new Map([
  [TESTS_PASS, 'fails the test'],
  [TESTS_END, 'never returns'],
]);

/** The order of weak suspects. A client's line and a mark only observe the failure. */
const RANK = { usesData: 0, runs: 1, observes: 2 } as const;

/**
 * Returns the suspect lines of a failure of programs. Their state is opaque, so the evidence is in what they did:
 * exceptions, endless waits, races and interrupted changes of files. Lines of the most relevant steps fill the list.
 */
export function programSuspects(traced: TracedPrograms, failing: FailingRepro): Suspect[] {
  const trace = failing.failed.result.trace!;
  const all = [
    ...ofException(failing),
    ...ofHang(failing),
    ...ofRaces(traced, trace),
    ...(traced.ofLibrary ?? [
      ...ofCrash(traced, failing.failed),
      ...ofPreemptions(traced, trace),
      ...ofSteps(traced, trace),
    ]),
  ];
  return firstOfEachLine(all).slice(0, SUSPECTS_MAX);
}

function firstOfEachLine<Line extends SourcePosition>(lines: readonly Line[]): Line[] {
  return Array.from(groupBy(lines, ({ file, line }) => `${file}:${line}`).values(), ([first]) => first!);
}

function ofException(failing: FailingRepro): Suspect[] {
  const event = throwingStep(failing.failed);
  const { stack = [], node, property } = failing.failed.violations[0]!;
  const frames = stack.length > 0 || event === undefined ? stack : throwSite(event, failing);
  if (frames.length === 0 || stuckStep(failing.failed).length > 0) return [];
  const own = frames.find((frame) => !isInPackage(frame));
  const step = event === undefined ? {} : { event };
  const verb = VERBS_OF_TESTS.get(property) ?? 'throws';
  return [
    { ...positionOf(frames[0]!), says: `${verb}${node === undefined ? '' : ` at ${node}`}`, ...step },
    ...(own === undefined ? [] : [{ ...positionOf(own), says: `calls the code that ${verb}`, ...step }]),
  ];
}

/**
 * Repeats the run to find the `throw` of an error that has no program code in its stack. That needs V8's debugger, which
 * aborts a process of vitest on Node 24, so it is done only in our own workers. Only they have `progress`.
 */
function throwSite(event: number, { scenario, repro, options }: FailingRepro): readonly StackFrame[] {
  if (options.host?.progress === undefined) return [];
  let site: readonly StackFrame[] = [];
  const report = (frames: readonly StackFrame[]): void => void (site = frames.length > 0 ? frames : site);
  const host = { ...options.host, throwReporter: (id: number) => (id === event ? report : undefined) };
  runRepro(scenario, repro, { host, trace: 'events', evidence: false });
  return site;
}

function ofHang({ failed }: FailingRepro): Suspect[] {
  return stuckStep(failed).flatMap(({ source, at }) =>
    source === undefined ? [] : { ...positionOf(source), says: `waits for ever at ${at.join()}` },
  );
}

function ofRaces({ statements, code }: TracedPrograms, trace: TraceLog): Suspect[] {
  return statements.races.flatMap(([first, { read, write }]) => {
    const subject = write.tables[0];
    const accesses = [
      { event: read.event, says: `reads ${subject} without seeing the concurrent ${first.write.command}` },
      { event: write.event, says: `writes ${subject} after that outdated read` },
    ];
    return accesses.flatMap(({ event, says }) => {
      const sender = code.positions.get(trace.event(trace.event(event).cause).cause);
      return sender === undefined ? [] : { ...positionOf(sender.statement ?? sender), says, event };
    });
  });
}

/** Returns the last two lines that changed a node's files before a crash that interrupted or undid a change. */
function ofCrash({ code, last }: TracedPrograms, failed: ScenarioRun): Suspect[] {
  const trace = failed.result.trace!;
  const thrower = throwingStep(failed) === undefined ? undefined : failed.violations[0]!.node;
  const crashes = [...trace.events(['crash'])].filter(({ id, node }) => id <= last && (thrower ?? node) === node);
  return crashes.toReversed().flatMap((crash) => {
    // The uses include those of the run's continuation, whose events are not in the trace.
    const changing = [...code.uses.keys()]
      .filter((id) => id < crash.id)
      .map((id) => trace.event(id))
      .filter(({ node, files }) => node === crash.node && files !== undefined);
    const isInterrupted = changing.at(-1)?.time === crash.time;
    if (!isInterrupted && crash.files === undefined) return [];
    const says = `changes a file ${isInterrupted ? 'while' : 'before'} ${crash.node} crashes`;
    const lines = changing.flatMap(({ id }) =>
      code.uses.get(id)!.flatMap(({ use, ...position }) => (use === 'file' ? { ...position, says, event: id } : [])),
    );
    return firstOfEachLine(lines.toReversed()).slice(0, 2);
  });
}

/** A minimized run keeps only the preemptions of goroutines that the failure needs. */
function ofPreemptions({ code, last }: TracedPrograms, trace: TraceLog): Suspect[] {
  const resumed = [...trace.events(['timer'])].filter(({ id, name }) => id <= last && name === 'preempted');
  return resumed.toReversed().flatMap(({ id, node }) => {
    const source = code.positions.get(id);
    const says = `other goroutines of ${node} run while one is at this line`;
    return source === undefined
      ? []
      : { ...positionOf(source), says, event: id, isWeak: resumed.length > SUSPECTS_MAX };
  });
}

function ofSteps({ ranked, statements, code }: TracedPrograms, trace: TraceLog): Suspect[] {
  const lines = ranked.flatMap(({ event, source }) => {
    if (source === undefined) return [];
    const position = positionOf(source.statement ?? source);
    const sent = statements.has(event) ? trace.event(trace.event(event).cause) : undefined;
    const step = trace.event(sent?.cause ?? event);
    const use = code.uses.get(step.id)?.find(({ file, line }) => file === position.file && line === position.line)?.use;
    const [table] = sent?.decoded?.flatMap(({ tables = [] }) => tables) ?? [];
    const action =
      table === undefined
        ? `${USES[use ?? 'other']} when ${step.node} ${occasionOf(step)}`
        : `queries ${table} from ${step.node}`;
    const usesData = table !== undefined || step.files !== undefined || step.statements !== undefined;
    const rank = use === 'mark' || isClient(step) ? RANK.observes : usesData ? RANK.usesData : RANK.runs;
    return { suspect: { ...position, says: action, event, isWeak: true }, rank };
  });
  return lines.sort((a, b) => a.rank - b.rank).map(({ suspect }) => suspect);
}

function isClient({ node }: TraceEvent): boolean {
  return /^c\d+$/.test(node ?? '');
}

export function occasionOf({ kind, name, peer }: TraceEvent): string {
  if (kind === 'deliver') return `gets ${name} from ${peer}`;
  if (kind === 'invoke') return `begins ${name}`;
  return kind === 'start' ? 'starts' : `continues after ${name === 'io' ? 'I/O' : 'a timer'}`;
}
