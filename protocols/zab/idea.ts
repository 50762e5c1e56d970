import type { PicturedNode } from '../../engine/index.js';
import { cell, type Idea, type IdeaCell } from '../parts/idea.js';
import type { Zab } from './shape.js';

const PHASES = [
  {
    phase: 'discovery',
    name: '1. discover',
    rule: 'needs a majority to promise a new epoch, which shuts out older leaders',
  },
  {
    phase: 'synchronization',
    name: '2. synchronize',
    rule: 'needs a majority to store its history before it may propose anything',
  },
  {
    phase: 'broadcast',
    name: '3. broadcast',
    rule: 'proposes writes in order, and commits each once a majority has it',
  },
] as const;

/** Shows how far each node has come through the three phases. */
export const zabIdea: Idea<Zab> = {
  draw(nodes) {
    const leaders = nodes.filter(({ volatile }) => volatile?.state === 'leading');
    const rules = leaders.flatMap((leader) => {
      const current = PHASES[phaseIndexOf(leader)];
      return current === undefined ? [] : `In ${current.phase}, ${leader.id} ${current.rule}`;
    });
    return {
      title: 'The three phases of an epoch',
      columns: nodes.map(({ id }) => id),
      rows: PHASES.map(({ name }, index) => ({ name, cells: nodes.map((node) => phaseCell(node, index)) })),
      takeaway: rules.join('. ') || 'No node leads. The three phases begin once a leader is elected',
    };
  },
};

/** Returns -1 for a node that is down or in an election. */
function phaseIndexOf({ volatile }: PicturedNode<Zab>): number {
  return PHASES.findIndex(({ phase }) => phase === volatile?.phase);
}

function phaseCell(node: PicturedNode<Zab>, index: number): IdeaCell | null {
  const current = phaseIndexOf(node);
  if (index !== current) return index < current ? cell('✓') : null;
  return node.volatile?.state === 'leading' ? cell('leads', 'key') : cell('follows', 'member');
}
