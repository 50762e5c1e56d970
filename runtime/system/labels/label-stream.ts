import { HTTP } from './http-labels.js';
import { DATA, labelDatagram } from './label-datagram.js';
import { StreamScanner, type WireFormat } from './stream-scanner.js';

/** The number of distinct labels on one connection. Messages that would add another are labelled `data`. */
export const LABELS_MAX = 100;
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
 * Creates the labeller of a new connection. The first of `formats` that matches the first request applies, or else
 * HTTP. In any other protocol, each write is labelled like a datagram.
 */
export function connectionLabeller(formats: readonly WireFormat[]): ConnectionLabeller {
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
        const format = [...formats, HTTP].find((one) => one.start.test(start));
        if (format !== undefined) [request.reader, response.reader] = format.readers(request);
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
