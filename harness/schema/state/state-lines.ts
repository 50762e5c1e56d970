import { z } from 'zod';
import { jsonOr } from '../../../checkers/values.js';
import { isRecord, type UnknownRecord } from '../../../base/objects.js';
import { excerpt, type Problem } from '../../fields/problems.js';
import { name, plain } from '../../fields/schema-parts.js';
import { withNamedCells } from './markdown-table.js';
import { isHeading, namedLine } from './named-line.js';

const LINE_CHARS_MAX = 10_000;

/** The scenario field `state`. */
export const stateSchema = z.union([
  z.string().max(100 * LINE_CHARS_MAX),
  z.record(name, z.union([z.string().max(LINE_CHARS_MAX), z.number(), z.null(), z.record(name, plain)])),
]);

export type WrittenState = z.output<typeof stateSchema>;

/** One node's state as it is written: a line in the protocol's notation, or durable fields. */
export interface WrittenNode {
  readonly id: string;
  readonly value: string | UnknownRecord;
  /** Throws a `StateError` at this node. `path` leads to one of its fields. */
  fail(message: string, path?: Problem['path']): never;
}

/** A mistake in a scenario's `state`. */
export class StateError extends Error {
  constructor(readonly problem: Problem) {
    super(problem.message);
  }
}

/** @throws StateError if a line is malformed */
export function writtenNodes(state: WrittenState): WrittenNode[] {
  return typeof state === 'string' ? nodesOfText(state) : Object.entries(state).map(nodeOfEntry);
}

/** Returns the names of the nodes that have a line in a state. A malformed state has no nodes, but a `mistake`. */
export function nodesOfState(state: WrittenState): { readonly names: string[]; readonly mistake?: string } {
  try {
    return { names: writtenNodes(state).map(({ id }) => id) };
  } catch (error) {
    if (error instanceof StateError) return { names: [], mistake: error.message };
    throw error;
  }
}

/**
 * If a scenario's lines name all its nodes, other lines replace those nodes too. Otherwise, a node without a line would
 * silently count towards every majority.
 *
 * @returns the new nodes, or undefined if they stay or if the new state is invalid
 */
export function nodesAfter(
  { nodes, state }: { readonly nodes?: unknown; readonly state?: unknown },
  next: unknown,
): string[] | undefined {
  // The scenario's validation reports any mistake.
  const namesIn = (written: unknown): string[] => nodesOfState(stateSchema.safeParse(written).data ?? '').names;
  if (!Array.isArray(nodes) || namesIn(state).length !== nodes.length) return undefined;
  const names = namesIn(next);
  return names.length > 0 ? names : undefined;
}

function nodeOfEntry([id, value]: [string, string | number | null | UnknownRecord]): WrittenNode {
  const fail: WrittenNode['fail'] = (message, path = []) => {
    throw new StateError({ path: ['state', id, ...path], message });
  };
  // YAML reads the zxids 1.1 and 1.10 as the same number.
  if (typeof value === 'number' && !Number.isInteger(value)) fail(`expected a line in quotes, got the number ${value}`);
  return { id, value: isRecord(value) ? value : String(value ?? ''), fail };
}

function nodesOfText(text: string): WrittenNode[] {
  const nodes = new Map<string, WrittenNode>();
  const lines = withNamedCells(text.split('\n'));
  for (const [index, line] of lines.entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const fail: WrittenNode['fail'] = (message, path = []) => {
      const field = path.length === 0 ? '' : `, ${path.join('.')}`;
      throw new StateError({ path: ['state'], message: `line ${index + 1}${field}: ${message}` });
    };
    if (line.length > LINE_CHARS_MAX) fail(`expected at most ${LINE_CHARS_MAX} characters, got ${line.length}`);
    if (isHeading(line, lines)) continue;
    const { id, state: written } =
      namedLine(line) ?? fail(`expected a node's name, a colon and its state, got ${excerpt(line.trim())}`);
    if (nodes.has(id)) fail(`expected one line for each node, got a second one for ${id}`);
    const value = written.startsWith('{') ? jsonOr(written, null) : written;
    if (typeof value !== 'string' && !isRecord(value))
      return fail(`expected fields in JSON, such as {"term": 2}, got ${excerpt(written)}`);
    nodes.set(id, { id, value, fail });
  }
  return [...nodes.values()];
}

/** Returns the state as the lines that a user edits. */
export function stateText(state: WrittenState): string {
  if (typeof state === 'string') return state.trim();
  return writtenNodes(state)
    .map(({ id, value }) => `${id}: ${typeof value === 'string' ? value : JSON.stringify(value)}`)
    .join('\n');
}

/** A remark after a number or a bracket, as in `1 1 2 (leader)`, is a clause of its own. */
const REMARK = /(?<=[\d)\]]) (?:\((leader[^()]*|follower|candidate|down|crashed)\)|(down|crashed))$/i;

/** Splits a line at the commas, semicolons, tabs and bars that are outside brackets and quotes. */
export function clausesOf(line: string): string[] {
  const clauses = line.match(/(?:"[^"]*"|\[[^[\]]*\]|\([^()]*\)|<[^<>]*>|⟨[^⟨⟩]*⟩|(?!\s\|(?:\s|$))[^,;\t])+/g) ?? [];
  return clauses
    .map((clause) =>
      clause
        .replace(/^[\s|]+/, '')
        .trim()
        .replaceAll(/\s+/g, ' '),
    )
    .flatMap((clause) => clause.split(REMARK))
    .filter(Boolean);
}
