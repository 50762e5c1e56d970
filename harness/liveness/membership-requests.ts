import { declaredRequests } from '../../engine/membership/membership-config.js';
import type { Plain, ScriptedOperation } from '../../engine/index.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';

const VERBS = 'add|remove|promote|demote|change|set|replace';
const NOUNS = '(?:server|node|peer|member|membership|voter|nonvoter|learner|replica)s?';
/** Matches names such as `addServer`, `member_remove` and `reconfigure`. */
const CHANGES_MEMBERS = new RegExp(
  `^(?:(?:${VERBS})[-_]?${NOUNS}|${NOUNS}[-_]?(?:${VERBS})|reconfig\\w*|\\w*conf(?:ig)?[-_]?change\\w*|join|leave)$`,
  'i',
);
/** Matches the requests and arguments that name a node as a new leader, or as one end of a message. */
const NAMES_ROLE = /leader|transfer|^(?:to|from|target|dest(?:ination)?|recipient|receiver|sender|source)$/i;
/** Matches "already a member" and "not a voter", but not "a change is already in progress". */
const NOTHING_TO_CHANGE =
  /\b(?:already|not|no|is|last|only|unknown) (?:an? |in the |such )?(?:member|voter|learner|peer|cluster|configuration|exists|added|removed)\b/i;

/** True if a request changes the members. Without `membership`, this is a guess from its name. */
export function changesMembers({ membership }: Scenario, request: string): boolean {
  return membership === undefined ? CHANGES_MEMBERS.test(request) : declaredRequests(membership).includes(request);
}

/** Like `changesMembers`, but also suspects an operation of any name whose arguments name a node, as in `toggle n4`. */
export function mayChangeMembers(scenario: Scenario, { request, args }: ScriptedOperation): boolean {
  return changesMembers(scenario, request) || (!NAMES_ROLE.test(request) && namesMember(args, nodesOf(scenario)));
}

function namesMember(value: Plain, nodes: readonly string[]): boolean {
  if (typeof value === 'string') return nodes.includes(value);
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).some(([field, inner]) => !NAMES_ROLE.test(field) && namesMember(inner as Plain, nodes));
}

/** True for a refusal such as "already a member", which is the right answer to a change of a random node. */
export function refusesNeedlessChange(scenario: Scenario, request: string, error = ''): boolean {
  return changesMembers(scenario, request) && NOTHING_TO_CHANGE.test(error);
}
