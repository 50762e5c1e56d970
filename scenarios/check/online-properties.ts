import {
  AtMostOnce,
  Conservation,
  LeaderUniqueness,
  MutualExclusion,
  NoLostUpdate,
  onlineBroadcast,
  type OnlineProperty,
} from '../../checkers/index.js';
import type { ObservedEvent } from '../../engine/index.js';
import type { Property } from '../schema/property-schema.js';
import { balancesIn, broadcastIn, deliveryOf, Insiders, leadershipOf, Truth, updateOf } from './property-events.js';

/** Does this event break it? */
type Sees = (event: ObservedEvent) => boolean;

/**
 * Those properties of a scenario that one event can break for good, judged while the run goes. What needs the end of a trace is judged
 * afterwards, also where it is only known then which nodes never crashed.
 */
export class OnlineProperties {
  private readonly judges: readonly { readonly name: string; readonly sees: Sees }[];

  /** @param nodes of which broadcasts are judged. */
  constructor(properties: readonly Property[], nodes: readonly string[]) {
    this.judges = properties.flatMap((property) => {
      const sees = judgeOf(property, nodes);
      return sees === undefined ? [] : [{ name: property.name ?? property.property, sees }];
    });
  }

  /** Those that it judges. */
  get names(): readonly string[] {
    return this.judges.map(({ name }) => name);
  }

  /** Which of them is broken by this event? */
  see(event: ObservedEvent): string | undefined {
    let broken: string | undefined;
    // Each has to see every event, as it remembers.
    for (const { name, sees } of this.judges) if (sees(event)) broken ??= name;
    return broken;
  }
}

/** Can a single event break one of these for good? */
export function areJudgedOnline(properties: readonly Property[]): boolean {
  return new OnlineProperties(properties, []).names.length > 0;
}

function judgeOf(property: Property, nodes: readonly string[]): Sees | undefined {
  switch (property.property) {
    case 'always': {
      const truth = new Truth(property.holds);
      return (event) => !truth.at(event) || !truth.now;
    }
    case 'one leader a term':
      return fed(new LeaderUniqueness(), (event) => leadershipOf(property, event));
    case 'mutual exclusion': {
      const online = new MutualExclusion();
      const insiders = new Insiders(property);
      return (event) => insiders.see(event).some((step) => online.feed(step) !== undefined);
    }
    case 'at most once':
    case 'exactly once':
      return fed(new AtMostOnce(), (event) => deliveryOf(property, event));
    case 'no lost update':
      return fed(new NoLostUpdate(), (event) => updateOf(property, event));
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
      return undefined;
    default: {
      const online = onlineBroadcast(property.property, nodes);
      return online && fed(online, (event) => broadcastIn(property, event));
    }
  }
}

/** Judges those events that the property is about. */
function fed<Entry>(online: OnlineProperty<Entry>, entryOf: (event: ObservedEvent) => Entry | undefined): Sees {
  return (event) => {
    const entry = entryOf(event);
    return entry !== undefined && online.feed(entry) !== undefined;
  };
}
