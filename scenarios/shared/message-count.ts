import { seconds, type SimulationInput } from '../../engine/index.js';

/**
 * One failure-free operation of a protocol, and its predicted message count. `compare/messages` measures the one in each
 * `scenarios/NAME/message-count.ts`.
 */
export interface MessageCount {
  readonly what: string;
  readonly formula: string;
  readonly source: string;
  readonly predicted: (n: number) => number;
  readonly config: (n: number) => Omit<SimulationInput, 'protocol' | 'seed' | 'until'>;
  /** The message types to count. Default: all messages between nodes. A node's messages to itself are never counted. */
  readonly counted?: readonly string[];
}

export const nodesOf = (n: number): readonly string[] => Array.from({ length: n }, (_, i) => `n${i + 1}`);
export const ask = (request: string, args: object, target: string): Pick<SimulationInput, 'script'> => ({
  script: [{ at: seconds(1), client: 'c1', request, args, target } as NonNullable<SimulationInput['script']>[number]],
});
/** Identifiers that decrease in the direction in which messages travel. */
export const falling = (n: number): readonly number[] => Array.from({ length: n }, (_, i) => n - i);
