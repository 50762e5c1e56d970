// Proposes the rules that give a cluster's roles, from the answers of a route or from the lines of a trial.

import { definedFields } from '../../../../base/maps.js';
import { isRecord } from '../../../../base/objects.js';
import { shorten } from '../../../../engine/content/format-plain.js';
import type { ProgramsDefinition } from '../../../../programs/programs-definition.js';
import type { PrintedLine } from './cluster-trial.js';
import type { Member } from './member.js';

const EXAMPLE_CHARS_MAX = 80;
const PHRASES_MAX = 4;
const TITLE = '(?:leader|coordinator|master|primary)';
const ID = String.raw`[\w.:/-]*\d`;
const NOUN = '(?:(?:node|process|peer|server|replica|port|id) )?';

const ROLE_FIELD = new RegExp(`^((node|raft|current)?_?(role|state|status|type)|(is|am)?_?${TITLE})$`, 'i');
const ROLE_VALUE = new RegExp(`^(${TITLE}|follower|candidate)$`, 'i');
const LEADING_VALUE = new RegExp(`^${TITLE}$`, 'i');
const TERM_FIELD = /^(current_?)?(term|epoch|view)$/i;
const LEADER_FIELD = new RegExp(`^(current|known)?_?${TITLE}_?(id|name|port|url|address)?$`, 'i');
const ID_FIELD = /^(node|replica|server|process|peer|my)?_?(id|name)$|^(node|replica|self)$/i;

/** The text before the id in `Leader elected: 3` and `following node 3`, and after it in `3 is the new leader`. */
const BEFORE_ID = new RegExp(
  `(?:new ${TITLE}(?: is| elected)?|${TITLE} ${NOUN}(?:is now|is|elected|changed to)|following)[:= ]+${NOUN}(?=${ID})`,
  'i',
);
const AFTER_ID = new RegExp(String.raw`(?<=\d) (?:is|as) (?:now )?(?:the )?(?:new )?${TITLE}`, 'i');
/** Not every verb will do: `Ping to leader` is no change of role. */
const CHANGING = '(?:chang|switch|transition|convert|revert|promot|demot|mov)(?:e|ed|ing)?';
const BECOMING = String.raw`(?:\b(?:i am|i'm|became|becomes?|becoming|elected|now|(?:${CHANGING}|down) to)|\b(?:state|role)(?::| is)|->|→) (?:(?:now|as|the|an?|new) )*`;
const ROLE_PHRASES = {
  leader: new RegExp(`${BECOMING}${TITLE}|won (?:the )?election|entering leader state`, 'i'),
  follower: new RegExp(`${BECOMING}follower|stepp(?:ing|ed) down|entering follower state`, 'i'),
};
const DENIAL = /\b(not|dead|is down|failed|unreachable|timed out)\b/i;
const TERM_PATTERN = String.raw`.*?[Tt]erm\W+(?<term>\d+)`;

export interface RoleRules {
  readonly fields: Pick<ProgramsDefinition, 'status' | 'logs' | 'nodeIds'>;
  /** The nodes that take part in the election. */
  readonly nodes: readonly string[];
  readonly hasTerm: boolean;
  readonly namesLeader: boolean;
  /** A sentence for each rule, with an example of what it has matched. */
  readonly matches: readonly string[];
}

/** @param port the port at which each node was asked */
export function rulesFromAnswers(
  path: string,
  port: Readonly<Record<string, number>>,
  answers: ReadonlyMap<string, unknown>,
  members: readonly Member[],
): RoleRules | undefined {
  const all = [...answers].flatMap(([node, answer]) => fieldsOf(answer).map((field) => ({ node, ...field })));
  const commonest = (name: RegExp, accepts: (value: unknown) => boolean): typeof all => {
    const candidates = Map.groupBy(
      all.filter(({ key }) => name.test(key)),
      (field) => field.path,
    );
    const fitting = [...candidates.values()].filter((fields) => fields.some(({ value }) => accepts(value)));
    return fitting.sort((a, b) => b.length - a.length)[0] ?? [];
  };
  const roles = commonest(ROLE_FIELD, (value) => typeof value === 'boolean' || ROLE_VALUE.test(String(value)));
  const leaders = commonest(LEADER_FIELD, (value) => typeof value !== 'boolean');
  const nodes = (roles.length > 0 ? roles : leaders).map(({ node }) => node).sort();
  if (nodes.length < 2) return undefined;
  const term = commonest(TERM_FIELD, Number.isInteger)[0]?.path;
  const title = roles.map(({ value }) => String(value).toLowerCase()).find((value) => LEADING_VALUE.test(value));
  const leader = leaders.find(({ node }) => nodes.includes(node))?.path;
  const named = { role: roles[0]?.path, leaderRole: title === 'leader' ? undefined : title, term, leader };
  const status = { path, port: Object.fromEntries(nodes.map((node) => [node, port[node]!])), ...definedFields(named) };
  const ownIds = new Map(commonest(ID_FIELD, () => true).map(({ node, value }) => [node, String(value)]));
  const seen = leaders.flatMap(({ node, value }) => (value === null || !nodes.includes(node) ? [] : String(value)));
  const nodeIds = idsOf(
    members.filter(({ name }) => nodes.includes(name)),
    seen,
    ownIds,
  );
  const matches = nodes.map((node) => {
    const used = all.filter((field) => field.node === node && Object.values(named).includes(field.path));
    const values = used.map((field) => `${field.path} ${JSON.stringify(field.value)}`).join(', ');
    return `${path} of ${node} gives ${shorten(values, EXAMPLE_CHARS_MAX)}`;
  });
  return {
    fields: { status, ...(nodeIds && { nodeIds }) },
    nodes,
    hasTerm: term !== undefined,
    namesLeader: leader !== undefined,
    matches,
  };
}

/** Lists the simple fields of an answer, and those of the objects in it. */
function fieldsOf(answer: unknown, prefix = ''): { path: string; key: string; value: unknown }[] {
  return Object.entries(isRecord(answer) ? answer : {}).flatMap(([key, value]) => {
    if (typeof value !== 'object' || value === null) return [{ path: prefix + key, key, value }];
    return prefix === '' ? fieldsOf(value, `${key}.`) : [];
  });
}

export function rulesFromLines(printed: readonly PrintedLine[], peers: readonly Member[]): RoleRules | undefined {
  const nodes = peers.map(({ name }) => name);
  const lines = printed.filter(({ node, text }) => nodes.includes(node) && !DENIAL.test(text));
  const leader = namingPattern(lines);
  const others = lines.filter(({ text }) => leader === undefined || !new RegExp(leader).test(text));
  const roles = definedFields({
    leader: rolePattern(others, ROLE_PHRASES.leader),
    follower: rolePattern(others, ROLE_PHRASES.follower),
  });
  if ((leader ?? roles.leader) === undefined) return undefined;
  const seen = lines.flatMap(({ text }) => (leader && new RegExp(leader).exec(text)?.groups?.['leader']) ?? []);
  const nodeIds = idsOf(peers, seen);
  const patterns = definedFields({ leader, 'roles.leader': roles.leader, 'roles.follower': roles.follower });
  const matches = Object.entries(patterns).map(([name, pattern]) => {
    const matching = printed.filter(({ text }) => new RegExp(pattern).test(text));
    const { node, text } = matching[0]!;
    return `logs.${name} matches ${matching.length} of the lines in a test run, such as ${JSON.stringify(shorten(text, EXAMPLE_CHARS_MAX))} of ${node}`;
  });
  const logs = { ...(Object.keys(roles).length > 0 && { roles }), ...(leader && { leader }) };
  return {
    fields: { logs, ...(nodeIds && { nodeIds }) },
    nodes,
    hasTerm: roles.leader?.endsWith(TERM_PATTERN) === true,
    namesLeader: leader !== undefined,
    matches,
  };
}

function namingPattern(lines: readonly PrintedLine[]): string | undefined {
  const before = phrasesIn(lines, BEFORE_ID);
  if (before !== undefined) return `${before}(?<leader>${ID})`;
  const after = phrasesIn(lines, AFTER_ID);
  if (after === undefined) return undefined;
  const pattern = `(?<leader>${ID})${after}`;
  // If only node 3 ever prints "3 is now the leader", the line says nothing about its followers.
  const byId = Map.groupBy(lines, ({ text }) => new RegExp(pattern).exec(text)?.[1]);
  const isShared = [...byId].some(
    ([id, alike]) => id !== undefined && alike.some(({ node }) => node !== alike[0]!.node),
  );
  return isShared ? pattern : undefined;
}

function rolePattern(lines: readonly PrintedLine[], phrase: RegExp): string | undefined {
  const withTerm = new RegExp(`(?:${phrase.source})(?=${TERM_PATTERN})`, 'i');
  const termed = phrasesIn(
    lines.filter(({ text }) => new RegExp(TERM_PATTERN).test(text)),
    withTerm,
  );
  const needsTerm = phrase === ROLE_PHRASES.leader && termed !== undefined;
  return needsTerm ? termed + TERM_PATTERN : phrasesIn(lines, phrase);
}

/** Returns a pattern for the wordings that the lines really have. The phrases have no character that needs escaping. */
function phrasesIn(lines: readonly PrintedLine[], phrase: RegExp): string | undefined {
  const found = [...new Set(lines.flatMap(({ text }) => phrase.exec(text)?.[0] ?? []))].slice(0, PHRASES_MAX);
  return found.length > 1 ? `(?:${found.join('|')})` : found[0];
}

/**
 * Finds the field, the variable or the argument that differs in all members, and has every id that was seen as a leader.
 * Returns undefined if there is none, or if the names of the nodes already say the same.
 */
function idsOf(
  members: readonly Member[],
  seen: readonly string[],
  answered: ReadonlyMap<string, string> = new Map(),
): Record<string, string> | undefined {
  const settings = members.map(
    ({ name, env, launch }) =>
      new Map<string | number, string | undefined>([
        ['', answered.get(name)],
        ...env,
        ...(launch?.env ?? []),
        ...(launch?.args.entries() ?? []),
      ]),
  );
  // Beside `npm start 1` and `npm start 2`, a plain `npm start` has the id 0.
  const columns = Array.from(settings.at(-1)?.keys() ?? [], (key) => settings.map((own) => own.get(key) ?? '0'));
  const ids = columns.find(
    (column) => new Set(column).size === members.length && seen.every((id) => column.includes(id)),
  );
  if (ids === undefined || seen.length === 0) return undefined;
  const entries = members.map(({ name }, index) => [name, ids[index]!] as const);
  return entries.every(([name, id]) => [name, name.replace(/^\D+/, '')].includes(id))
    ? undefined
    : Object.fromEntries(entries);
}
