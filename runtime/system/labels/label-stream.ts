import { httpReaders } from './http-labels.js';
import { DATA, labelDatagram } from './label-datagram.js';
import { redisReaders } from '../../services/redis/labels.js';
import { StreamScanner } from './stream-scanner.js';

/** The number of distinct labels on one connection. Messages that would add another are labelled `data`. */
export const LABELS_MAX = 100;
const HTTP_START = /^[A-Z-]{3,12} (\/|\* |https?:\/\/|\S+:\d+ )/;
const REDIS_START = /^\*\d+\r\n/;
const SNIFFED_BYTES = 80;

/** Names the messages on one TCP connection. Faults target these labels, and stories print them. */
export interface ConnectionLabeller {
  /**
   * Receives each write, in order. The direction `request` is that of the side that connected.
   * @returns the label of the first message that begins in the chunk, or null if the chunk only continues the last one
   */
  label(direction: 'request' | 'response', chunk: Buffer): string | null;
}

/**
 * Creates the labeller of a new connection. The first request decides whether the protocol is HTTP or Redis. In any
 * other protocol, each write is labelled like a datagram.
 */
export function connectionLabeller(): ConnectionLabeller {
  const scanners = { request: new StreamScanner(), response: new StreamScanner() };
  const used = new Set<string>();
  let isFirstRequest = true;
  return {
    label(direction, chunk) {
      if (chunk.length === 0) return null;
      if (isFirstRequest && direction === 'request') {
        isFirstRequest = false;
        const { request, response } = scanners;
        const start = chunk.toString('latin1', 0, SNIFFED_BYTES);
        if (HTTP_START.test(start)) [request.reader, response.reader] = httpReaders(request);
        else if (REDIS_START.test(start)) [request.reader, response.reader] = redisReaders();
      }
      const scanner = scanners[direction];
      const label = scanner.reader === null ? labelDatagram(chunk) : scanner.scan(chunk);
      if (label === null || used.has(label)) return label;
      if (used.size === LABELS_MAX) return DATA;
      used.add(label);
      return label;
    },
  };
}
