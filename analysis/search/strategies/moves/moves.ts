import { definedFields } from '../../../../base/maps.js';
import type { Action, FaultFamily, LinkRule, NodeSelector } from '../../../../engine/index.js';
import type { Frame } from '../frame.js';
import { moveOfKind, restart } from './kind-moves.js';
import { lateLastWord, lateLink, lateMessages, leaveBehind, stragglers } from './late-moves.js';
import { othersThan, together, type Move, type Pattern, type Site } from './move.js';
import {
  forgetfulNodes,
  overlappingRestarts,
  rebootApart,
  rebootIntoIsolation,
  rebootIntoOldMessages,
} from './reboots.js';

const mayBeLate = ({ delayMax }: Frame): boolean => delayMax > 0;
const isDatagram = (frame: Frame): boolean => frame.isDatagram;
const hasPeers = ({ nodes }: Frame): boolean => nodes.length > 1;
const hasClients = ({ scenario }: Frame): boolean => scenario.clients !== undefined;
const hasLabels = ({ labels }: Frame): boolean => labels.length > 0;
const mayDuplicate = (frame: Frame): boolean => frame.isDatagram && frame.allowed.duplicates;

const TABLE = {
  // One fault of a kind. For a partition or a link, the kind draws the shape or the rule.
  crash: moveOfKind('crash'),
  reboot: { ...moveOfKind('crash'), isInstant: true },
  pause: moveOfKind('pause'),
  slow: moveOfKind('slow'),
  clock: moveOfKind('clock'),
  disk: moveOfKind('disk'),
  shutdown: moveOfKind('shutdown'),
  failover: moveOfKind('failover'),
  fsync: moveOfKind('fsync'),
  partition: moveOfKind('partition'),
  link: moveOfKind('link'),
  restart: { families: ['membership'], draw: restart },

  // Restarts.
  'reboot-all': { ...single('crash', () => ({ do: 'crash', target: 'all' })), isInstant: true },
  'reboot-apart': { families: ['crash', 'partition'], draw: rebootApart },
  'reboot-into-isolation': { families: ['crash', 'partition'], draw: rebootIntoIsolation },
  'reboot-into-old-messages': { families: ['crash', 'link'], applies: mayBeLate, draw: rebootIntoOldMessages },
  'overlapping-restarts': { families: ['crash'], applies: hasPeers, draw: overlappingRestarts },
  'forgetful-nodes': { families: ['crash', 'partition'], applies: hasLabels, draw: forgetfulNodes },

  // Partitions. Clients still reach both sides of the first five, so they can ask a deposed leader.
  isolate: single('partition', ({ node }, frame) => apartFromCluster(frame, minorityWith(frame, node)), hasPeers),
  'isolate-pair': single(
    'partition',
    ({ node }, frame) => apartFromCluster(frame, [node, frame.random.pick(frame.nodes)]),
    ({ nodes }) => nodes.length > 3,
  ),
  split: single('partition', randomSplit, hasPeers),
  'cut-link': single('partition', ({ node, peer }) => ({ do: 'partition', shape: { groups: [node, peer] } })),
  'cut-one-way': single('partition', ({ node, peer }) => ({ do: 'partition', shape: { from: node, to: peer } })),
  /** The clients go elsewhere, but the node can still act through its other peers. */
  abandon: single(
    'partition',
    ({ node, peer }) => ({ do: 'partition', shape: { groups: [node, ['clients', peer]] } }),
    hasClients,
  ),
  /** The node keeps one peer, whose answers would make a quorum if duplicates counted. */
  'echoing-pair': {
    families: ['partition', 'link'],
    applies: (frame) => frame.nodes.length > 4 && mayDuplicate(frame),
    draw: ({ node, peer }, { nodes }) =>
      together(
        { do: 'partition', shape: { isolate: [node, peer] } },
        { do: 'link', from: nodes, to: nodes, rule: { duplicate: 0.8 } },
      ),
  },

  // Late messages.
  stragglers: { families: ['link'], applies: mayBeLate, draw: stragglers },
  'late-link': { families: ['link'], applies: mayBeLate, draw: lateLink },
  'late-messages': { families: ['link'], applies: mayBeLate, draw: lateMessages },
  'late-last-word': {
    families: ['link', 'partition'],
    applies: (frame) => mayBeLate(frame) && hasLabels(frame),
    draw: lateLastWord,
  },
  'held-link': { families: ['link'], applies: mayBeLate, draw: heldLink },
  // Its messages are late by up to about three timeouts.
  'left-behind': { families: ['link'], applies: ({ timeout, delayMax }) => 3 * timeout <= delayMax, draw: leaveBehind },

  // Lost and duplicated messages.
  'lost-messages': single(
    'link',
    (site, { random }) => onLinks(site, { loss: random.pick([0.2, 0.5, 0.9]) }),
    isDatagram,
  ),
  'lost-type': single('link', (site) => onLinks({ ...site, peer: 'all' }, { loss: 1 }), isDatagram),
  'lossy-node': single(
    'link',
    ({ node }) => ({ do: 'link', from: node, to: 'all', bothWays: true, rule: { loss: 0.5 } }),
    isDatagram,
  ),
  'lost-replies': single('link', ({ node }) => onLinks({ target: node, peer: 'clients' }, { loss: 0.7 }), hasClients),
  /** The client keeps retrying, while the others overwrite what its first attempt wrote. */
  'deaf-client': single(
    'link',
    (_, { scenario, random }) =>
      onLinks({ target: 'all', peer: `c${random.integer(1, scenario.clients!.count)}` }, { loss: 1 }),
    ({ scenario: { clients } }) => clients?.retry === true && clients.count > 0,
  ),
  duplicates: single(
    'link',
    (site, { random }) =>
      onLinks(site, { duplicate: random.pick([0.15, 0.3, 0.3, 0.8]), ...(random.chance(0.25) && { loss: 0.3 }) }),
    mayDuplicate,
  ),
  reset: single(
    'link',
    ({ node, peer }) => ({ do: 'reset', from: node, to: peer }),
    (frame) => !frame.isDatagram,
  ),
} satisfies Record<string, Move>;

export type MoveName = keyof typeof TABLE;

/** Every move that a schedule can make. `weights.ts` says how often each strategy makes it. */
export const MOVES: Readonly<Record<MoveName, Move>> = TABLE;

/** Returns a move that is one fault. */
function single(
  family: FaultFamily,
  actionOf: (site: Site, frame: Frame) => Action,
  applies: (frame: Frame) => boolean = () => true,
): Move {
  return { families: [family], applies, draw: (site, frame) => together(actionOf(site, frame)) };
}

function minorityWith({ random, nodes }: Frame, node: string): NodeSelector {
  return nodes.length > 4 && random.chance(0.7) ? [node, random.pick(nodes)] : node;
}

/** The rest of a system still reaches both sides of its cluster. */
function apartFromCluster(frame: Frame, side: NodeSelector): Action {
  return { do: 'partition', shape: { groups: [side, othersThan(side, frame)] } };
}

function randomSplit(_: Site, { random, nodes }: Frame): Action {
  const order = random.shuffled(nodes);
  const half = Math.floor(nodes.length / 2);
  const size = random.chance(0.7) ? half : random.integer(1, half);
  return { do: 'partition', shape: { groups: [order.slice(0, size), order.slice(size)] } };
}

function onLinks(site: Pick<Site, 'target' | 'peer' | 'types'>, rule: LinkRule): Action {
  return { do: 'link', from: site.target, to: site.peer, ...definedFields(site, ['types']), rule };
}

function heldLink({ node, peer }: Site, { delayMax }: Frame): Pattern {
  const held = together({ do: 'link', from: node, to: peer, rule: { hold: true } });
  return (lasts) => held(Math.min(lasts, delayMax));
}
