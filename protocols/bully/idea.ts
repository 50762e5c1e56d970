import type { PicturedNode } from '../../engine/index.js';
import { cell, type Idea, type IdeaCell } from '../parts/idea.js';
import { listed } from '../parts/narration.js';
import type { Bully } from './shape.js';

type Ranked = readonly PicturedNode<Bully>[];

/** Shows the nodes as a ladder of ranks, on which an election climbs to the highest running node. */
export const bullyIdea: Idea<Bully> = {
  draw: (nodes) => ({
    title: 'The highest running node wins',
    columns: ['state'],
    rows: nodes
      .map((node, i) => ({ name: `rank ${i + 1}: ${node.id}`, cells: [stateOf(node, nodes.slice(i + 1))] }))
      .reverse(),
    takeaway: takeaway(nodes),
  }),
};

/** Assertion 1 of the paper counts a node as a coordinator as soon as it announces itself, during its reorganization. */
export function isCoordinator({ id, volatile }: PicturedNode<Bully>): boolean {
  return volatile?.c === id && (volatile.s === 'Normal' || volatile.s === 'Reorganization');
}

function stateOf(node: PicturedNode<Bully>, higher: Ranked): IdeaCell {
  const { volatile } = node;
  if (volatile === null) return cell('down', 'bad');
  if (isCoordinator(node)) return cell('leader (coordinator)', 'key');
  const phase = volatile.calls?.phase;
  if (higher.length > 0 && (phase === 'Election' || phase === 'AreYouThere'))
    return cell(`↑ challenges ${listed(higher.map(({ id }) => id))}`, 'member');
  if (phase === 'Announcement') return cell('yields to a higher rank', 'open');
  return volatile.s === 'Normal' ? cell(`follows ${volatile.c}`) : cell('waits for the election', 'open');
}

function takeaway(nodes: Ranked): string {
  const highest = nodes.findLast(({ volatile }) => volatile !== null)?.id;
  const leaders = nodes.filter(isCoordinator).map(({ id }) => id);
  const [leader] = leaders;
  if (highest === undefined) return 'No node is running';
  if (leader === undefined)
    return `A node challenges the ranks above it, and yields if one answers. No running node is above ${highest}`;
  if (leaders.length > 1) return `${listed(leaders)} each claim to lead, until the lower rank hears from the higher`;
  return leader === highest
    ? `${leader} leads, and no running node outranks it`
    : `${leader} leads, but ${highest} outranks it`;
}
