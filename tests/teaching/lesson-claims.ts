import { protocolOfNode } from '../../engine/parts/parts-of.js';
import { figures } from '../../protocols/figures.js';
import type { PicturedNode } from '../../protocols/parts/figure.js';
import type { RunModel } from '../../report/model/run-model.js';
import { describeEvent } from '../../report/model/sentences.js';
import type { Scenario } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';

/** The facts that a step's text states about the run at the step's position. */
interface Claim {
  /** Parts of the descriptions of events that have happened, in this order. */
  readonly after?: readonly string[];
  /** Messages in flight, as `n1 sends Phase2a to n2`. */
  readonly flying?: readonly string[];
  /** The role of each of these nodes, or `down`. */
  readonly roles?: Readonly<Record<string, string>>;
  /** The cells in the first row of each of these nodes' figures, such as a log. `!` marks a committed entry. */
  readonly cells?: Readonly<Record<string, string>>;
}

/** The claims of the built-in lessons, by lesson name and step number. */
export const CLAIMS: Readonly<Record<string, Readonly<Record<number, Claim>>>> = {
  'two-generals': { 1: { flying: ['a sends Messenger to b'] }, 3: { flying: ['b sends Messenger to a'] } },
  bully: {
    1: { roles: { n1: 'follower', n5: 'leader' } },
    2: { roles: { n5: 'down' }, flying: ['n2 sends Election to n3', 'n2 sends Election to n5'] },
    3: { flying: ['n3 sends Answer to n2', 'n4 sends Answer to n2', 'n4 sends Election to n5'] },
    4: { roles: { n1: 'follower', n3: 'follower', n4: 'leader', n5: 'down' } },
    5: { roles: { n4: 'leader', n5: 'leader' } },
    6: { roles: { n4: 'follower', n5: 'leader' } },
  },
  'why-majorities': { 1: { roles: { n1: 'leader' }, flying: ['n1 sends AppendEntries to n5'] } },
  'an-election': {
    1: { roles: { n1: 'follower', n3: 'follower' } },
    3: { roles: { n1: 'candidate', n3: 'candidate' }, flying: ['n1 sends RequestVote to n3'] },
    6: { roles: { n1: 'leader' } },
  },
  'a-commit': {
    1: { after: ['n2 sends reply:redirect to c1'], flying: ['c1 sends request:write to n1'] },
    2: { cells: { n1: 'noop! y=1', n2: 'noop!', n3: 'noop!' } },
    3: { cells: { n1: 'noop! y=1!', n2: 'noop!', n3: 'noop! y=1' } },
  },
  'figure-8': {
    1: { cells: { n1: 'noop! x=1', n2: 'noop! x=1', n3: 'noop!' } },
    2: { roles: { n1: 'down', n5: 'down' }, cells: { n4: 'noop!', n5: 'noop noop' } },
    3: { cells: { n1: 'noop! x=1! noop', n3: 'noop! x=1', n4: 'noop!' } },
    4: { roles: { n5: 'leader' }, cells: { n3: 'noop! x=1', n5: 'noop noop noop' } },
    5: { cells: { n1: 'noop x=1 noop', n2: 'noop! x=1 noop', n3: 'noop! x=1' } },
    6: { cells: { n1: 'noop x=1 noop', n2: 'noop! noop! noop!', n3: 'noop! noop! noop!' } },
  },
  'the-old-leader': {
    2: { roles: { n1: 'leader', n2: 'leader' } },
    4: { after: ['c1 completes write x 1', 'c2 invokes read x', 'c2 completes read x → null'] },
  },
  paxos: {
    2: { cells: { n1: 'accepted A', n2: '' }, flying: ['n1 sends Phase2a to n2'] },
    3: { roles: { n1: 'down' }, cells: { n1: 'accepted A', n2: 'accepted A', n3: 'accepted A' } },
    4: { after: ['c2 invokes propose B', 'n2: adopted-value'], flying: ['n2 sends Phase2a to n3'] },
    6: { after: ['n1: learned {val: A}', 'n1 sends reply:ok to c1', 'n1 crashes'] },
    7: { after: ['n1: began-ballot {number: 5}'] },
  },
  zab: {
    2: { roles: { n3: 'prospective' }, flying: ['n3 sends NEWEPOCH to n1'] },
    3: { roles: { n3: 'prospective' }, flying: ['n3 sends NEWLEADER to n1'] },
    4: { roles: { n3: 'leader' }, flying: ['n3 sends PROPOSE to n1'] },
    5: { cells: { n1: 'x=1', n2: 'x=1', n3: 'x=1' }, flying: ['n1 sends ACK to n3', 'n2 sends ACK to n3'] },
    6: { after: ['n2: became-leader {epoch: 2}'], cells: { n2: 'x=1!', n3: 'x=1! x=2' } },
    7: { after: ['n3: truncated'], cells: { n2: 'x=1! x=3!', n3: 'x=1! x=3!' } },
  },
  'split-brain': {
    3: { roles: { n1: 'leader', n3: 'leader' }, after: ['accepted 40 increments, but the counter is 38'] },
    4: { roles: { n1: 'leader', n4: 'leader' } },
    5: { after: ['storage: fenced {from: n1}'] },
  },
  cap: { 3: { cells: { n1: 'x=milk, bread!', n3: 'x=milk, eggs!' } } },
  quorums: {
    1: { cells: { n1: 'x=1!', n2: 'x=1!', n3: 'x=1!' } },
    2: { roles: { n3: 'down' }, cells: { n1: 'x=2!', n2: 'x=1!' } },
    // A read that overlapped the write could return the old value in any store.
    3: { after: ['c1 completes write x 2'], cells: { n2: 'x=1!' }, flying: ['n1 sends Replicate to n2'] },
    4: { cells: { n1: 'x=3!', n2: 'x=3!', n3: 'x=1!' } },
    5: { after: ['c1’s read x fails'] },
  },
  'two-phase-commit': {
    3: { after: ['n4: commit'], roles: { n1: 'down', n2: 'uncertain', n3: 'uncertain' } },
    4: { roles: { n1: 'down', n2: 'blocked' } },
    5: { after: ['n3: commit', 'n2: commit'], roles: { n1: 'down' } },
  },
  'clocks-lie': { 2: { after: ['c1 completes write x 1', 'c2 invokes write x 2', 'c2 completes read x 1'] } },
  'a-cache': {
    2: { cells: { cache: '', store: 'x=2!' }, flying: ['c sends Fill to cache'] },
    3: { after: ['cache receives Delete', 'cache receives Fill'], cells: { cache: 'x=1!', store: 'x=2!' } },
  },
  'once-or-twice': {
    2: { after: ['value: 4}', 'a crashes', 'Commit from a to ctrl is dropped'] },
    3: { after: ['(4) took effect again at b'] },
  },
  'a-saga': { 1: { flying: ['stock sends Refused to orders'] }, 3: { flying: ['orders sends Undo to payment'] } },
  'a-bug': {
    1: { roles: { n1: 'leader', n3: 'leader' } },
    4: { roles: { n1: 'candidate' } },
    5: { flying: ['n5 sends RequestVoteReply to n1'] },
  },
  'a-retry-storm': { 2: { roles: { 'db1-1': 'down', 'db1-2': 'leader' } }, 3: { roles: { 'db1-1': 'down' } } },
  resharding: {
    2: { flying: ['route-2 sends request:cas to db1-1'] },
    3: { after: ['c2 completes append y 2', 'c3 invokes read y', 'c3 completes read y [1, 3]'] },
  },
  crdts: {
    2: { cells: { dublin: '["milk"]', tokyo: '["milk"]' } },
    4: { flying: ['dublin sends Delta to tokyo', 'tokyo sends Delta to dublin'] },
    5: { cells: { dublin: 'eggs milk', tokyo: 'eggs milk' } },
    8: { cells: { dublin: '+1 −1 −1', tokyo: '+1 −1 −1' } },
  },
  'live-migration': {
    3: { cells: { 'old-1': 'noop! x=1! y=1! x=2! y=2!', 'new-1': 'noop! x=1! y=1! y=2!' } },
    4: { after: ['c1 completes write x 2', 'c2 completes cutover', 'c1 completes read x 1'] },
    8: { cells: { 'new-1': 'noop! x=2! x=1!' } },
  },
};

/** Describes each part of a claim that is false after the event with index `at`. */
export function falseClaims(
  { after = [], flying = [], roles = {}, cells = {} }: Claim,
  model: RunModel,
  at: number,
): string[] {
  const missing = [...after];
  for (const event of model.events.slice(0, at + 1))
    if (missing.length > 0 && describeEvent(event).includes(missing[0]!)) missing.shift();
  const inFlight: string[] = [];
  model.messages.overlapping(at, at, ({ sentAt, endedAt }) => {
    if (sentAt <= at && at < endedAt) inFlight.push(describeEvent(model.events[sentAt]!));
  });
  const nodes = model.states.at(at);
  const { protocol } = scenarioNamed(model.record.header.scenario) as Scenario;
  const roleOf = (id: string): string | undefined =>
    nodes.get(id)!.status === 'down' ? 'down' : nodes.get(id)!.role?.name;
  const cellsOf = (id: string): string => {
    const { durable, volatile = null } = nodes.get(id)!.state as unknown as PicturedNode<never>;
    const { rows } = figures.get(protocolOfNode(protocol, id).name)!({ id, durable, volatile });
    return (rows?.[0]?.cells ?? []).map((cell) => `${cell?.text}${cell?.isFinal === true ? '!' : ''}`).join(' ');
  };
  const differences = (
    claimed: Readonly<Record<string, string>>,
    actual: (id: string) => string | undefined,
  ): string[] =>
    Object.entries(claimed).flatMap(([id, text]) => (actual(id) === text ? [] : [`${id}: ${actual(id)}, not ${text}`]));
  return [
    ...missing.map((event) => `has not happened: ${event}`),
    ...flying.filter((message) => !inFlight.includes(message)).map((message) => `not in flight: ${message}`),
    ...differences(roles, roleOf),
    ...differences(cells, cellsOf),
  ];
}
