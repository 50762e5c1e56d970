import { readFileSync } from 'node:fs';
import { definePrograms, inMacrotask, redis } from '../../../host/api/runtime.js';
import { defineScenario, runScenario, type RunOptions } from '../../../harness/index.js';

export const STACKS = ['http', 'fetch', 'express', 'fastify', 'ws', 'ioredis', 'udp', 'grpc', 'pino'];
export const DIGESTS_FILE = new URL('digests.json', import.meta.url);

export function storedDigests(): Record<string, string> {
  return JSON.parse(readFileSync(DIGESTS_FILE, 'utf8')) as Record<string, string>;
}

/** Returns a function that runs a stack: a server and two clients, with both kinds of crash and a partition. */
export function stackRunner(stack: string) {
  const file = `../packages/stacks/${stack}.cjs`;
  const programs = { server: stack === 'ioredis' ? redis() : file, '*': file };
  const scenario = defineScenario({
    protocol: definePrograms({ base: import.meta.url, programs }),
    name: stack,
    summary: 'Two clients keep asking a server that crashes twice and is cut off once.',
    nodes: ['server', 'a', 'b'],
    until: '3s',
    faults: [
      { do: 'crash', target: 'server', scope: 'process', at: '500ms', for: '300ms' },
      { do: 'partition', shape: { isolate: 'a' }, at: '1200ms', for: '400ms' },
      { do: 'crash', target: 'server', scope: 'machine', at: '1900ms', for: '300ms' },
    ],
  });
  return (options: Partial<RunOptions> = {}) => inMacrotask(() => runScenario(scenario, { seed: '1', ...options }));
}
