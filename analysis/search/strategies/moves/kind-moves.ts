import { kindOf, type FaultKindName } from '../../../../engine/faults/fault.js';
import type { Action, Fault } from '../../../../engine/index.js';
import type { Frame } from '../frame.js';
import { together, type Move, type Pattern, type Site } from './move.js';

/** Returns the move that is one fault of a kind, with the fields that the kind itself draws. */
export function moveOfKind(name: FaultKindName): Move {
  const kind = kindOf({ do: name });
  return {
    families: [kind.family],
    draw(site, frame) {
      const { random, labels: types, workTime } = frame;
      const target = name === 'failover' ? 'primary' : site.target;
      const fields = kind.draw!({ random, target, types, workTime });
      const action = { do: name, ...('begin' in kind && { target }), ...fields } as Action;
      return together(withBareMajority(frame, action));
    },
  };
}

/**
 * The halves of an even cluster both lack a majority. Most bugs need one side that goes on, so two of three such
 * partitions leave a bare majority instead.
 */
function withBareMajority({ random, nodes }: Frame, action: Action): Action {
  const isTie = action.do === 'partition' && 'halves' in action.shape && nodes.length % 2 === 0 && nodes.length > 2;
  if (!isTie || random.chance(1 / 3)) return action;
  return { ...action, shape: { isolate: { random: nodes.length / 2 - 1, of: 'all' } } };
}

/** A `restart` would also end the scenario's own outages, and a very short crash does not. */
export function restart({ target }: Site, { scenario }: Frame): Pattern {
  const mayEndOwnFault = scenario.faults?.some(isUndoneByRestart) === true;
  if (!mayEndOwnFault) return together({ do: 'restart', target });
  return () => [{ action: { do: 'crash', target }, offset: 0, lasts: 1 }];
}

function isUndoneByRestart(fault: Fault): boolean {
  return fault.do === 'shutdown' || kindOf({ do: 'restart' }).undoes!({}, fault);
}
