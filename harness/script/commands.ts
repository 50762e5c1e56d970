import type { UnsyncedWrites } from '../../engine/nodes/disk.js';
import type { Action, AnyProtocol, Fault, PartitionShape } from '../../engine/index.js';
import { partNamed } from '../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { splitQualified } from '../../engine/protocol/system-layout.js';
import { fault } from '../schema/fault-schema.js';
import { parseWith } from '../fields/problems.js';
import { argumentProblems } from '../schema/request-arguments.js';
import type { ActionLine } from './action-line.js';
import { ACTIONS, type ActionName, type Result } from './actions.js';
import { selection as oneSelection, selections } from './selection-words.js';
import { readShow } from './show.js';
import type { Selection, StillRun } from './scripted-run.js';
import { startsTwins } from '../../engine/layout/twin-names.js';
import { isPlainRecord } from '../../engine/operations/operation-value.js';
import { SchemaField } from '../fields/schema-field.js';

/** Executes one line of a script. */
export type Command = (run: StillRun) => Result;

/** One parser per action. Each reads the rest of the line after the action's name. */
const READERS: Readonly<Record<ActionName, (line: ActionLine) => Command>> = {
  tick: readTick,
  deliver: (line) => withMessages(line, (run, selection) => run.deliver(selection)),
  lose: (line) => withMessages(line, (run, selection) => run.lose(selection)),
  double: (line) => withMessages(line, (run, selection) => run.double(selection)),
  hold: (line) => withNodes(line, (run, node) => run.hold(node)),
  release: (line) => withNodes(line, (run, node) => run.release(node)),
  lie(line) {
    const wanted = oneSelection(line);
    const set = line.rest();
    if (!isPlainRecord(set)) throw line.problem('expected the false values, as in: lie n1>n2 Vote granted: true');
    return withMessages(line, (run, selection) => run.lie(selection, set), [wanted]);
  },
  twin(line) {
    const target = line.node();
    const peers = line.takes('with') && { peers: line.someNodes() };
    line.cast.hasTwins = true;
    return injecting({ do: 'twin', target, ...peers });
  },
  settle(line) {
    const nodes = line.isAtEnd ? [] : line.someNodes();
    return (run) => ({ lines: run.settle(selected(run, nodes)) ? [] : ['they never fall silent'] });
  },
  ask(line) {
    const node = line.node();
    const protocol = protocolOfSelector(line.cast.protocol, node);
    const { client } = nodeKindOf(protocol);
    // The functions of a client program are known only once it runs.
    const request =
      client === undefined ? line.name('request', Object.keys(protocol.onRequest)) : line.word('a request');
    const args = line.rest();
    const [problem] = argumentProblems({ request, args }, [], protocol);
    if (problem !== undefined) throw line.problem(problem.message, 1);
    return silent((run) => run.ask(run.select(node)[0]!, request, args));
  },
  crash: readCrash,
  wipe: (line) => injecting({ do: 'crash', target: line.someNodes(), disk: 'wiped' }),
  restart: (line) => injecting({ do: 'restart', target: line.someNodes() }),
  pause: (line) => injecting({ do: 'pause', target: line.someNodes() }),
  resume: (line) => injecting({ do: 'resume', target: line.someNodes() }),
  start: (line) => injecting({ do: 'start', target: line.someNodes() }),
  stop: (line) => injecting({ do: 'stop', target: line.someNodes() }),
  cut: (line) => injecting({ do: 'partition', ...readCut(line) }),
  heal: (line) => injecting(line.isAtEnd ? { do: 'heal' } : { do: 'heal', name: readCut(line).name }),
  fault(line) {
    const written = line.rest() ?? {};
    const bare = new SchemaField(fault).bareDurations(written);
    const parsed = bare.length > 0 ? { problems: bare } : parseWith(fault, written);
    if ('problems' in parsed)
      throw line.before(parsed.problems.map(({ path, message }) => `${path.join('.')}: ${message}`).join('; '));
    line.cast.hasTwins ||= startsTwins([parsed.data]);
    return injecting(parsed.data as Fault);
  },
  wait(line) {
    const time = line.duration();
    return silent((run) => run.wait(time));
  },
  show: readShow,
  judge: () => (run) => ({ lines: run.judge() }),
};

/** @throws ScenarioFileError if the line is not a valid action */
export function readCommand(line: ActionLine): Command {
  const name = line.name('action', Object.keys(ACTIONS)) as ActionName;
  const command = READERS[name](line);
  line.end();
  return command;
}

function readTick(line: ActionLine): Command {
  const isTimeNext = (): boolean => line.isAtEnd || line.next === 'until' || /^\d/.test(line.next);
  const nodes: string[] = [];
  while (!isTimeNext()) nodes.push(line.node());
  if (!line.takes('until')) {
    const time = line.duration();
    return silent((run) => selected(run, nodes).forEach((node) => run.tick(node, time)));
  }
  const { role, roles, onTimer } = line.cast.protocol;
  const acceptsAnyRole = role !== undefined && roles === undefined;
  const known = [...(roles ?? []), ...Object.keys(onTimer)];
  const goal = acceptsAnyRole ? line.word('a role or timer') : line.name('role or timer', known);
  return (run) => {
    const inVain = selected(run, nodes)
      .filter((node) => !run.tickUntil(node, goal))
      .map((node) => `${node} never comes to ${goal}`);
    return { lines: inVain, inVain: inVain.length > 0 };
  };
}

function readCrash(line: ActionLine): Command {
  const isFieldNext = (): boolean => line.next.startsWith('unsynced') && !line.selectors.includes(line.next);
  const target = [line.node()];
  while (!line.isAtEnd && !isFieldNext()) target.push(line.node());
  if (line.isAtEnd) return injecting({ do: 'crash', target });
  if (!line.takes('unsynced:')) throw line.problem(`expected unsynced: lost or unsynced: kept, got ${line.next}`);
  const unsynced = line.name('value of unsynced', ['lost', 'kept']) as UnsyncedWrites;
  return (run) => {
    // Programs always have files, whose writes are unsynced until they call fsync.
    const syncsAtOnce = run.scenario.disk === undefined && run.simulation.system.os === null;
    if (unsynced === 'lost' && syncsAtOnce)
      throw line.before('no write is ever unsynced without a disk; add a setting such as disk: { syncLatency: 10ms }');
    const synced = selected(run, target).filter((node) => isKnownToBeSynced(run, node));
    run.do({ do: 'crash', target, unsynced });
    return { lines: [], ...(synced.length > 0 && { ineffective: `${synced.join(', ')} had no unsynced write` }) };
  };
}

/** A disk's count of unsynced writes omits the files of a program, and the writes that the disk has lied about. */
function isKnownToBeSynced({ scenario, simulation }: StillRun, node: string): boolean {
  const hasFiles = !nodeKindOf(protocolOfSelector(scenario.protocol, node)).declaresMessages;
  const mayLie = (scenario.disk?.lyingSync ?? 0) > 0;
  return !hasFiles && !mayLie && (simulation.disk(node)?.unsynced ?? 0) === 0;
}

function withNodes(line: ActionLine, act: (run: StillRun, node: string) => void): Command {
  const nodes = line.isAtEnd ? [] : line.someNodes();
  return silent((run) => selected(run, nodes).forEach((node) => act(run, node)));
}

function withMessages(
  line: ActionLine,
  act: (run: StillRun, selection: Selection) => number,
  wanted = selections(line),
): Command {
  return (run) => {
    const missing = wanted.filter(({ selection }) => act(run, selection) === 0);
    const lines = missing.map(({ text }) => `no such message is in flight: ${text}`);
    return missing.length < wanted.length ? { lines } : { lines, unmatched: 'it matched no message' };
  };
}

/** Parses a partition. Its name is derived from the arguments, so that `heal` with the same arguments finds it. */
function readCut(line: ActionLine): { readonly name: string; readonly shape: PartitionShape } {
  const nodes = line.selectors;
  if (line.next.includes('>')) {
    const link = line.word('a link');
    const [from = '', to = ''] = link.split('>');
    for (const name of [from, to]) if (!nodes.includes(name)) throw line.unknown('node', name, nodes);
    return { name: `cut ${link}`, shape: { from, to } };
  }
  const groups = [line.someNodes()];
  while (line.takes('|')) groups.push(line.someNodes());
  const name = `cut ${groups.map((group) => group.join(' ')).join(' | ')}`;
  return { name, shape: groups.length === 1 ? { isolate: groups[0]! } : { groups } };
}

/** An empty list selects all nodes. */
function selected(run: StillRun, selectors: readonly string[]): readonly string[] {
  return selectors.length === 0 ? run.nodes : selectors.flatMap((selector) => run.select(selector));
}

/** Returns the protocol of the nodes that a word such as `db-1`, `db` or `db2/leader` selects. */
function protocolOfSelector(protocol: AnyProtocol, selector: string): AnyProtocol {
  return partNamed(protocol, splitQualified(selector)[0] ?? selector)?.protocol ?? protocol;
}

function injecting(action: Action): Command {
  return silent((run) => run.do(action));
}

function silent(act: (run: StillRun) => void): Command {
  return (run) => {
    act(run);
    return { lines: [] };
  };
}
