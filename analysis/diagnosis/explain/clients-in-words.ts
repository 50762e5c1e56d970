import { counted } from '../../../checkers/values.js';
import type { OpeningPhase } from '../../../engine/clients/clients-config.js';
import { formatDuration, type NodeSelector } from '../../../engine/index.js';
import { durationsInWords, selectorInWords } from './plan-in-words.js';

type ClientSettings = Omit<OpeningPhase, 'until'>;

const TARGETS: Readonly<Record<Extract<ClientSettings['target'], string>, string>> = {
  leader: 'the leader',
  random: 'random nodes',
  sticky: 'one node for each client, despite redirects',
  pinned: 'one node for each client',
  nearest: 'the nearest node',
  failover: 'one node for each client, or the next if it is unreachable',
};

/** Describes the settings of clients that a plan may vary: `2 extra clients, timeout 80 ms`. */
export function clientsInWords(settings: ClientSettings): string {
  const { extraClients = 0, weights = {}, collisions = 0, keys, think, timeout, target, calls } = settings;
  const parts: string[] = [];
  if (extraClients > 0) parts.push(counted(extraClients, 'extra client'));
  for (const [request, weight] of Object.entries(weights))
    parts.push(weight === 0 ? `no ${request}` : `weight ${weight} for ${request}`);
  if (collisions > 0) parts.push(`${Math.round(100 * collisions)} % of choices repeat a recent value`);
  if (keys !== undefined) parts.push(counted(keys, 'key'));
  if (think !== undefined) parts.push(`${durationsInWords(think)} between operations`);
  if (timeout !== undefined) parts.push(`timeout ${formatDuration(timeout)}`);
  if (target !== undefined)
    parts.push(`requests go to ${typeof target === 'string' ? TARGETS[target] : targetsInWords(target.nodes)}`);
  if (calls !== undefined) parts.push(`calls between parts go to ${TARGETS[calls]}`);
  return parts.join(', ');
}

/**
 * Each request goes to one node, and `random` selects only running ones. Its number is therefore of no interest, and may
 * exceed the size of a cluster that has been shrunk.
 */
function targetsInWords(nodes: NodeSelector): string {
  const isAnyNode = typeof nodes === 'object' && 'random' in nodes && nodes.of === undefined;
  return isAnyNode ? 'any running node' : selectorInWords(nodes);
}
