import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { addRemoveSetMonitor, type MemberRole } from '../monitors/add-remove-set.js';
import { growOnlySetMonitor, type SetRole } from '../monitors/grow-only-set.js';
import { canonical, elementsOf } from '../values.js';
import type { Gathered } from './gathered.js';
import { modelFrom, type OperationRule } from './model.js';
import { QUERY, READ, SET_UPDATE } from '../history/signature.js';

// The members, as canonical strings.
type Members = ReadonlySet<string>;

const element = ({ input }: Operation): Value => input;

const contains: OperationRule<Members> = {
  also: ['member', 'has'],
  signature: QUERY,
  pure: true,
  step: (state, { input, output }) => (output === undefined || output === state.has(canonical(input)) ? [state] : []),
  about: element,
};

/** A set with `add`, `remove`, `contains` (true or false) and `read` (all members, in any order). */
export const set = modelFrom<Members>({
  name: 'set',
  summary: 'a set that supports add, remove, contains, and reading all of its members',
  init: () => new Set(),
  operations: {
    add: {
      signature: SET_UPDATE,
      blind: true,
      step: (state, { input }) => [new Set([...state, canonical(input)])],
      about: element,
    },
    remove: {
      also: ['delete'],
      signature: SET_UPDATE,
      blind: true,
      step: (state, { input }) => [new Set([...state].filter((member) => member !== canonical(input)))],
      about: element,
    },
    contains,
    read: {
      also: ['get', 'r'],
      signature: READ,
      pure: true,
      step: (state, { output }) => (output === undefined || holds(state, output) ? [state] : []),
      project: (operation, isThere) => {
        const members = elementsOf(operation.output);
        return members === undefined ? operation : { ...operation, output: members.filter(isThere) };
      },
    },
  },
  gathers: gathered,
  apart: true,
  monitors: [growOnlySetMonitor(roleOf), addRemoveSetMonitor(memberRole)],
  show: (state) => `{${[...state].join(', ')}}`,
});

/** True if `output` lists exactly the members, in any order and without duplicates. */
export function holds(state: Members, output: Value): boolean {
  if (output === null) return state.size === 0;
  const read = elementsOf(output);
  if (read?.length !== state.size) return false;
  const members = new Set(read.map(canonical));
  return members.size === state.size && [...members].every((member) => state.has(member));
}

function roleOf({ f, input, output }: Operation): SetRole | undefined {
  if (f === 'add') return { add: input };
  if (f === 'remove' || f === 'delete' || contains.also?.includes(f) === true || f === 'contains') return undefined;
  if (output === null) return { read: [] };
  const read = elementsOf(output);
  return read === undefined ? undefined : { read };
}

function gathered(operation: Operation): Gathered | undefined {
  const whole = roleOf(operation);
  if (whole !== undefined) return 'add' in whole ? { adds: whole.add } : { shows: whole.read, ordered: false };
  const role = memberRole(operation);
  if (role === 'remove') return { removes: operation.input };
  return typeof role === 'object' ? { asks: operation.input, there: role.contains } : undefined;
}

function memberRole({ f, output }: Operation): MemberRole | undefined {
  if (f === 'add') return 'add';
  if (f === 'remove' || f === 'delete') return 'remove';
  return typeof output === 'boolean' && (f === 'contains' || contains.also?.includes(f) === true)
    ? { contains: output }
    : undefined;
}
