import { isRecord, isStrings } from '../../base/objects.js';
import type { PartLoad, TraceLayout, TracePart } from '../../engine/index.js';
import type { Departure } from '../../analysis/diagnosis/explain/departures.js';
import type { ShownLostCommit } from '../../analysis/diagnosis/explain/lost-commits.js';
import type { UnrecoveredPart } from '../../analysis/diagnosis/explain/unrecovered.js';

const AMOUNTS = ['from', 'to', 'offered', 'throughput', 'goodput', 'queueMean', 'queueMax'];
const PERCENTILES = ['p50', 'p99'];

/** True if the value is the layout of a composed system that has exactly these nodes. */
export function isLayoutOf(value: unknown, nodes: readonly string[]): value is TraceLayout {
  if (!isRecord(value) || typeof value['entry'] !== 'string' || !isListOf(value['parts'], isPart)) return false;
  const members = value['parts'].flatMap(({ copies }) => copies.flatMap((copy) => copy.nodes));
  return members.length === nodes.length && nodes.every((node) => members.includes(node));
}

/** True if the value has the measurements of parts that the visualizer shows. */
export function areLoads(value: unknown): value is readonly PartLoad[] {
  return isListOf(
    value,
    (load): load is PartLoad =>
      isRecord(load) &&
      Array.isArray(load['windows']) &&
      [load['total'], load['healthChecks'] ?? load['total'], ...(load['windows'] as unknown[])].every(areFigures),
  );
}

export function areUnrecovered(value: unknown): value is readonly UnrecoveredPart[] {
  return areRecords(value, ['part', 'message']);
}

export function areDepartures(value: unknown): value is readonly Departure[] {
  return areRecords(value, ['assumption', 'node', 'says', 'consequence'], ['event']);
}

export function areLostCommits(value: unknown): value is readonly ShownLostCommit[] {
  return areRecords(value, ['node', 'statement'], ['acknowledgedUs', 'lostUs']);
}

/** True for a list of objects that have strings and numbers under the given keys. */
function areRecords(value: unknown, strings: readonly string[], numbers: readonly string[] = []): boolean {
  const fits = (one: unknown): boolean =>
    isRecord(one) && isStrings(strings.map((key) => one[key])) && numbers.every((key) => Number.isFinite(one[key]));
  return Array.isArray(value) && value.every(fits);
}

function isPart(part: unknown): part is TracePart {
  if (!isRecord(part) || !isStrings([part['name'], part['protocol'], part['forkOf'] ?? '', part['termName'] ?? '']))
    return false;
  const { uses, copies } = part;
  return isRecord(uses) && Object.values(uses).every(isStrings) && isListOf(copies, isCopy) && copies.length > 0;
}

function isCopy(copy: unknown): copy is TracePart['copies'][number] {
  return isRecord(copy) && typeof copy['name'] === 'string' && isStrings(copy['nodes']) && copy['nodes'].length > 0;
}

function areFigures(figures: unknown): boolean {
  return (
    isRecord(figures) &&
    AMOUNTS.every((name) => Number.isFinite(figures[name])) &&
    PERCENTILES.every((name) => figures[name] === null || Number.isFinite(figures[name]))
  );
}

function isListOf<T>(value: unknown, isItem: (item: unknown) => item is T): value is readonly T[] {
  return Array.isArray(value) && value.every(isItem);
}
