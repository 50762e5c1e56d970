import type { DeepReadonly } from '../../engine/index.js';
import type { FigureCell, FigureOf } from '../parts/figure.js';
import type { Connection, Http } from './shape.js';

/** Shows each connection's requests in progress, and the packets that arrived after a gap. Colours are streams. */
export const httpFigure: FigureOf<Http> = ({ volatile }) => {
  if (volatile === null) return { facts: {} };
  const connections = [...volatile.connections.values()];
  return {
    facts: { connections: connections.length, queued: volatile.waiting.length || null },
    rows: connections
      .map((connection) => ({ name: `connection ${connection.id}`, cells: cellsOf(connection) }))
      .filter(({ cells }) => cells.length > 0),
    waits: connections.flatMap(({ id, peerId, packets }) => {
      if (peerId === null) return [`Connection ${id} is waiting for its handshake`];
      return packets.early.size > 0 ? [`Connection ${id} is missing packet ${packets.next}`] : [];
    }),
  };
};

function cellsOf({ requests, abandoned, packets }: DeepReadonly<Connection>): (FigureCell | null)[] {
  const cells: (FigureCell | null)[] = [...requests].map(([stream, { name }]) => ({ text: name, group: stream }));
  for (const stream of abandoned) cells.push({ text: 'timed out', group: stream });
  for (let number = packets.next, left = packets.early.size; left > 0; number++) {
    const frame = packets.early.get(number);
    cells.push(frame === undefined ? null : { text: `#${number}`, group: frame.stream, isFinal: true });
    if (frame !== undefined) left--;
  }
  return cells;
}
