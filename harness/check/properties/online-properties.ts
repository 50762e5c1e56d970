import {
  AtMostOnce,
  Conservation,
  LeaderUniqueness,
  MutualExclusion,
  NoLostUpdate,
  onlineBroadcast,
  type OnlineProperty,
} from '../../../checkers/index.js';
import type { ObservedEvent } from '../../../engine/index.js';
import type { Property } from '../../schema/property-schema.js';
import {
  balancesIn,
  broadcastIn,
  deliveryOf,
  LockHolders,
  leadershipOf,
  ConditionEvaluator,
  UpdateEvents,
} from './property-events.js';
import { unreadableFor } from './property-signature.js';

/** Consumes an event, and returns true if it violates the property. */
type EventCheck = (event: ObservedEvent) => boolean;

/**
 * Checks properties while the run is in progress. This is possible only for properties whose violation is certain as
 * soon as one event occurs. Properties that need the complete trace, such as those that depend on which nodes never
 * crashed, are checked after the run.
 */
export class OnlineProperties {
  private readonly judges: readonly { readonly name: string; readonly sees: EventCheck }[];

  /**
   * @param nodes the nodes that take part in broadcasts.
   * @param groupsOf see `groupsFor`
   */
  constructor(
    properties: readonly Property[],
    nodes: readonly string[],
    groupsOf?: (property: Property) => readonly (readonly string[])[] | undefined,
  ) {
    this.judges = properties.flatMap((property) => {
      const whole = checkerFor(property, nodes);
      if (whole === undefined) return [];
      const groups = groupsOf?.(property);
      const sees = whileReadable(property, groups === undefined ? whole : perGroup(property, groups));
      return [{ name: property.name ?? property.property, sees }];
    });
  }

  /** The names of the properties that can be checked online. */
  get names(): readonly string[] {
    return this.judges.map(({ name }) => name);
  }

  /** Consumes an event, and returns the name of the first property that it violates. */
  see(event: ObservedEvent): string | undefined {
    let broken: string | undefined;
    // The checkers are stateful, so each one must see every event.
    for (const { name, sees } of this.judges) if (sees(event)) broken ??= name;
    return broken;
  }
}

/** True if any of these properties can be checked online. */
export function areCheckedOnline(properties: readonly Property[]): boolean {
  return new OnlineProperties(properties, []).names.length > 0;
}

function perGroup(property: Property, groups: readonly (readonly string[])[]): EventCheck {
  const byNode = new Map<string | null, EventCheck>();
  for (const group of groups) {
    const sees = checkerFor(property, group)!;
    for (const node of group) byNode.set(node, sees);
  }
  return (event) => byNode.get(event.node)?.(event) ?? false;
}

/** Stops checking at the first event that the property cannot read. The check after the run reports that event. */
function whileReadable(property: Property, sees: EventCheck): EventCheck {
  const reasonFor = unreadableFor(property);
  let isReadable = true;
  return (event) => (isReadable &&= reasonFor(event) === null) && sees(event);
}

function checkerFor(property: Property, nodes: readonly string[]): EventCheck | undefined {
  switch (property.property) {
    case 'always': {
      const truth = new ConditionEvaluator(property.holds);
      return (event) => !truth.at(event) || !truth.now;
    }
    case 'one leader a term':
      return fed(new LeaderUniqueness(), (event) => leadershipOf(property, event));
    case 'mutual exclusion': {
      const online = new MutualExclusion();
      const insiders = new LockHolders(property);
      return (event) => insiders.see(event).some((step) => online.feed(step) !== undefined);
    }
    case 'at most once':
    case 'exactly once':
      return fed(new AtMostOnce(), (event) => deliveryOf(property, event));
    case 'no lost update': {
      const updates = new UpdateEvents(property);
      return fed(new NoLostUpdate(), (event) => updates.see(event));
    }
    case 'conservation': {
      const { total, mayOverdraw } = property;
      return fed(new Conservation(total, { mayOverdraw: mayOverdraw === true }), (event) =>
        balancesIn(property, event),
      );
    }
    case 'at least once':
    case 'eventually':
    case 'eventuallyAlways':
    case 'leadsTo':
    case 'short elections':
    case 'atomic commitment':
      return undefined;
    default: {
      const online = onlineBroadcast(property.property, nodes);
      return online && fed(online, (event) => broadcastIn(property, event));
    }
  }
}

/** Feeds a checker only the events that are relevant to its property. */
function fed<Entry>(online: OnlineProperty<Entry>, entryOf: (event: ObservedEvent) => Entry | undefined): EventCheck {
  return (event) => {
    const entry = entryOf(event);
    return entry !== undefined && online.feed(entry) !== undefined;
  };
}
