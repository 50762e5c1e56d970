import { showValue } from '../../../checkers/values.js';
import type { ObservedEvent } from '../../../engine/index.js';
import { copiesOf, isComposed, partsOf } from '../../../engine/layout/parts-of.js';
import type { EventPattern, Property } from '../../schema/property-schema.js';
import { nodesOf } from '../../schema/nodes-of.js';
import type { Scenario } from '../../schema/scenario.js';
import { balancesIn, fieldOf, matches, replyOf } from './property-events.js';
import { described } from './property-input.js';

/*
 * The fields and the nodes that each property reads.
 */

type Nodes = readonly string[];

/** Returns each pattern of a property with the field that identifies its subject, such as a term or a message. */
function fieldsOf(property: Property): (readonly [pattern: EventPattern, field: string])[] {
  if ('deliver' in property) {
    const patterns = 'broadcast' in property ? [property.broadcast, property.deliver] : [property.deliver];
    return patterns.map((pattern) => [pattern, property.message]);
  }
  if ('sent' in property) return [property.sent, property.delivered].map((pattern) => [pattern, property.message]);
  switch (property.property) {
    case 'one leader a term':
      return [[property.leads, property.term]];
    case 'short elections':
      return [[property.stands, property.term]];
    case 'atomic commitment':
      return [property.votesYes, property.commits, property.aborts].map((pattern) => [pattern, property.transaction]);
    case 'mutual exclusion': {
      const { enter, leave, lock } = property;
      return lock === undefined ? [] : [enter, leave].map((pattern) => [pattern, lock]);
    }
    default:
      return [];
  }
}

/**
 * Returns a function that explains why an event cannot be read as the property requires, or returns null. Without
 * that test, all events that lack a field would seem to be about one message or term.
 */
export function unreadableFor(property: Property): (event: ObservedEvent) => string | null {
  const fields = fieldsOf(property);
  return (event) => {
    if (property.property === 'conservation') {
      const isWholeRead = property.accounts === undefined && matches({ event: 'ok', name: property.request }, event);
      if (!isWholeRead || balancesIn(property, event) !== undefined) return null;
      return `${property.request} returned ${showValue(replyOf(event))}; expected a number for each account`;
    }
    const lacking = fields.find(([pattern, field]) => matches(pattern, event) && fieldOf(event, field) === undefined);
    return lacking === undefined ? null : `a ${described(lacking[0])} lacks the field "${lacking[1]}"`;
  };
}

/** Explains the first event that the property cannot read, or returns null. */
export function whyUnreadable(property: Property, events: readonly ObservedEvent[]): string | null {
  const reasonFor = unreadableFor(property);
  const unreadable = events.find((event) => reasonFor(event) !== null);
  return unreadable === undefined ? null : reasonFor(unreadable);
}

/** Returns the groups of nodes in each of which a property must hold on its own, or undefined if it spans all nodes. */
export function groupsFor(property: Property, scenario: Scenario): Nodes[] | undefined {
  const fields = fieldsOf(property);
  const isOfNodes = fields.every(([{ mark, node }]) => mark !== undefined && node === undefined);
  if (fields.length === 0 || !isOfNodes) return undefined;
  // A message, a lock or a transaction may span the parts of a system, but each copy of a part has its own terms.
  if (isComposed(scenario.protocol))
    return property.property === 'one leader a term' ? copiesOf(scenario).map(({ nodes }) => nodes) : undefined;
  const { groupSize } = scenario;
  if (groupSize === undefined) return undefined;
  const nodes = nodesOf(scenario);
  const starts = nodes.flatMap((_, index) => (index % groupSize === 0 ? index : []));
  return starts.map((start) => nodes.slice(start, start + groupSize));
}

/** Returns the nodes that must deliver a broadcast: no part that never delivers, and no standby node that never ran. */
export function receiversFor(property: Property, scenario: Scenario, events: readonly ObservedEvent[]): Nodes {
  const nodes = nodesOf(scenario);
  if (!('deliver' in property)) return nodes;
  const actors = (pattern: EventPattern): Set<unknown> =>
    new Set(events.flatMap((event) => (matches(pattern, event) ? event.node : [])));
  const started = actors({ event: 'start' });
  const delivering = actors(property.deliver);
  const parts = isComposed(scenario.protocol) && delivering.size > 0 ? partsOf(scenario) : [];
  const partNodes: Nodes[] = parts.map(({ copies }) => copies.flatMap((copy) => copy.nodes));
  const bystanders = partNodes.filter((own) => !own.some((node) => delivering.has(node))).flat();
  const isSpare = (node: string): boolean => scenario.standby?.includes(node) === true && !started.has(node);
  return nodes.filter((node) => !bystanders.includes(node) && !isSpare(node));
}
