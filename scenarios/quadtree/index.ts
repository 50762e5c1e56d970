import type { ScriptedRequest } from '../shared/scripted-workload.js';
import { quadtree } from '../../protocols/quadtree/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { generic } from './generic.js';
import { begunBefore, eachReply } from '../shared/reply-checks.js';

/** The nodes choose the positions, so the clients know only which objects exist. */
const findsAddedObjects = eachReply('queries return added objects', ['nearby'], (query, all) => {
  const added = new Set(begunBefore(query, all, ['move']).map(({ key }) => key));
  const found: string[] = query.output.map(({ key }: { key: string }) => key);
  if (new Set(found).size < found.length) return 'which has an object twice';
  return found.every((key) => added.has(key)) ? null : 'with an object that nobody had added';
});

function move(atMs: number, key: string, x: number, y: number): ScriptedRequest {
  return { at: `${atMs}ms`, client: 'c1', request: 'move', args: { key, x, y } };
}

function nearby(atMs: number): ScriptedRequest {
  return { at: `${atMs}ms`, client: 'c2', target: 'n3', request: 'nearby', args: { x: 500, y: 200, radius: 100 } };
}

/** The bus splits the map, which n4 stores. The car is then in cell 0 at n2, close to cell 1 at n4. Its home is n1. */
const town = { nodes: 4, options: { capacity: 1 }, network: { latency: '5ms' }, availability: 1, until: '1s' };
const arrivals = [move(100, 'car', 490, 200), move(200, 'bus', 800, 800)];
const crossing = move(600, 'car', 510, 200);

export const scenarios = scenariosOf(quadtree, [
  {
    ...generic,
    name: 'quadtree/happy-path',
    summary: 'Ten objects move at random while clients search around random points. Crowded cells split.',
    teaches: 'A query asks only the cells that its circle touches, and learns of splits from the cells themselves.',
    until: '3s',
  },
  {
    ...town,
    name: 'quadtree/crossing',
    summary: 'A query scans one cell, a car moves into that cell, and the query then scans the cell that the car left.',
    teaches:
      'The car was always in some cell, but in neither when it was scanned. The query finds it among the departures ' +
      'since its first round. With --bug scans-only-present, the car is lost.',
    script: [...arrivals, nearby(500), crossing],
    faults: [{ do: 'link', from: 'n3', to: 'n2', types: ['Scan'], rule: { hold: true }, at: '500ms', for: '300ms' }],
  },
  {
    ...town,
    name: 'quadtree/in-two-cells',
    summary: 'A query arrives after a car has been inserted into its new cell, and before it leaves its old one.',
    teaches: 'The query keeps the entry with the higher version. With --bug concatenates-cells, it counts two cars.',
    script: [...arrivals, crossing, nearby(700)],
    faults: [{ do: 'link', from: 'n1', to: 'n2', types: ['Remove'], rule: { hold: true }, at: '600ms', for: '300ms' }],
  },
  {
    ...town,
    name: 'quadtree/crash-during-split',
    summary:
      'A cell splits, the handoff to a child is lost, and the parent’s node crashes. A query waits for the child.',
    teaches:
      'The parent keeps the objects on disk until each child has them. Until then, the child does not answer, because ' +
      'an empty result would lose the car.',
    script: [...arrivals, nearby(300)],
    faults: [
      { do: 'link', from: 'n4', to: 'n2', types: ['Handoff'], rule: { loss: 1 }, at: '200ms', for: '300ms' },
      { do: 'crash', target: 'n4', at: '400ms', for: '200ms' },
    ],
  },
  {
    ...generic,
    name: 'quadtree/stormy',
    summary: 'Random crashes, torn writes and network faults hit a map whose cells hold only two objects.',
    teaches: 'No query loses an object, counts one twice or returns an old position, whichever messages are delayed.',
    options: { capacity: 2 },
    // With this tail, a whole move often fits between two scans of one query.
    network: { latency: { pareto: { min: '1ms', alpha: 0.8 }, max: '100ms' } },
    properties: ['move', 'nearby'].map((name) => ({
      property: 'eventually',
      name: `${name} succeeds`,
      holds: { event: 'ok', name },
      within: '2s',
    })),
    until: '5s',
    swarm: {},
    check: findsAddedObjects,
  },
]);
