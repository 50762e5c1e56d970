/*
 * Checks an ending sentence by sentence. The visualizer derives endings from the recorded changes of state, so the
 * checks here read the engine's own nodes and links instead, and share no code with the narrations.
 */
import type { NodeView, Plain } from '../../../engine/index.js';
import { statusOf, type PlayedRun } from './played-run.js';

/** The final state of a run, as the engine holds it. */
export interface Truth<P> extends Pick<PlayedRun, 'run'> {
  readonly nodes: readonly NodeView<P>[];
  readonly node: (id: string) => NodeView<P>;
  readonly status: (id: string) => string;
  readonly isHonest: (id: string) => boolean;
  /** True if both nodes are running, and messages pass in both directions. */
  readonly talk: (a: string, b: string) => boolean;
  readonly events: (name: string) => readonly { readonly node: string; readonly body: Record<string, Plain> }[];
  /** The nodes at the end, and as they were just before each crash. The engine no longer holds those, so they come from the trace. */
  readonly moments: readonly (readonly NodeView<P>[])[];
  readonly count: (holds: (node: NodeView<P>) => boolean) => number;
  readonly isMajority: (holds: (node: NodeView<P>) => boolean) => boolean;
  /** True if a list such as `n1 and n2` names exactly the nodes for which `holds` is true. */
  readonly areExactly: (list: string, holds: (node: NodeView<P>) => boolean) => boolean;
}

/** For each form of sentence, as a regular expression, the condition under which it is true. */
export type Meanings<P> = Readonly<Record<string, (truth: Truth<P>, ...groups: string[]) => boolean>>;

const COMMON: Meanings<object> = {
  '(.+) (?:is|are) (down|paused)': (t, list, status) => t.areExactly(list, ({ id }) => t.status(id) === status),
  'No majority can communicate, (?:so no new write can be committed|and a minority must never choose)': (t) =>
    t.nodes.every((hub) => !t.isMajority(({ id }) => t.talk(hub.id, id))),
  '(.+) (?:is|are) Byzantine': (t, list) => t.areExactly(list, ({ id }) => !t.isHonest(id)),
  'This protocol guarantees nothing unless all nodes are honest': ({ run }) =>
    run.result.byzantine !== undefined && run.scenario.protocol.faultModel?.byzantine === undefined,
  'The run ends (undecided|with no violation found)': ({ run }, how) =>
    run.result.byzantine !== undefined && run.verdict === (how === 'undecided' ? how : 'ok'),
  'c\\d+(?:’s request “.+” (?:succeeds|returns .+)| reads .+)': ({ run }) => run.result.history.at(-1)?.type === 'ok',
  'c\\d+’s request “.+” fails.*': ({ run }) => run.result.history.at(-1)?.type === 'fail',
  'c\\d+ gives up on .+': ({ run }) => run.result.history.at(-1)?.type === 'info',
  'The checks are undecided': (t) => t.run.verdict === 'undecided',
  'No request succeeds in time, which violates “progress”': (t) => t.run.violations[0]?.property === 'progress',
  'The property “(.+)” is violated:.*': (t, name) => t.run.violations.some(({ property }) => property === name),
  'The history is (not \\w+).*': (t, verdict) => t.run.violations.some(({ message }) => message.startsWith(verdict)),
};

/** Returns the sentences of an ending that are false, or that have no known meaning. */
export function falseSentences<P>(played: PlayedRun, own: Meanings<P>): string[] {
  if (played.run.warnings.some(({ message }) => played.ending === `The run ends with no violation, but ${message}.`))
    return [];
  const truth = truthOf<P>(played);
  const meanings = Object.entries({ ...(COMMON as unknown as Meanings<P>), ...own });
  // The messages of checks are quoted, and have their own tests.
  const text = played.run.violations.reduce((rest, { message }) => rest.replace(`: ${message}`, ':'), played.ending);
  return text
    .replace(/\.$/, '')
    .split(/[.;] /)
    .filter(
      (sentence) =>
        !meanings.some(([form, holds]) => {
          const match = new RegExp(`^${form}$`).exec(sentence);
          return match !== null && holds(truth, ...match.slice(1));
        }),
    );
}

function recordedNodes<P>({ states }: PlayedRun['model'], at: number): NodeView<P>[] {
  return [...states.at(at)]
    .filter(([id, { state }]) => state !== undefined && !id.endsWith("'"))
    .map(([id, { status, state }]) => ({ id, up: status !== 'down', ...(state as object) }) as NodeView<P>);
}

function truthOf<P>({ simulation, run, model }: PlayedRun): Truth<P> {
  const table = simulation.system.nodes;
  const nodes = Array.from({ length: table.originals }, (_, i) => table.view(i) as unknown as NodeView<P>);
  const earlier = model.events.flatMap(({ kind }, at) => (kind === 'crash' ? [recordedNodes<P>(model, at - 1)] : []));
  const status = (id: string): string => statusOf(simulation, id);
  const sends = (a: string, b: string): boolean =>
    status(a) === 'up' && (a === b || simulation.link(a, b).cut === null);
  return {
    run,
    nodes,
    status,
    moments: [nodes, ...earlier],
    isHonest: (id) => table.byzantine[table.index(id)] === 0,
    node: (name) => nodes.find(({ id }) => id === name)!,
    talk: (a, b) => sends(a, b) && sends(b, a),
    events: (name) => [...run.result.trace!.events(['mark', 'disk'])].filter((one) => one.name === name) as never,
    count: (holds) => nodes.filter(holds).length,
    isMajority: (holds) => nodes.filter(holds).length > nodes.length / 2,
    areExactly(list, holds) {
      const [, names, others = 0] = /^(.+?)(?: and (\d+) others)?$/.exec(list)!;
      const ids = nodes.filter(holds).map(({ id }) => id);
      return names!.split(/, | and /).join() === ids.slice(0, ids.length - Number(others)).join();
    },
  };
}
