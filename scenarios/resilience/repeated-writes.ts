import { raft } from '../../protocols/raft/protocol.js';
import { resilience } from '../../protocols/resilience/protocol.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';

export const lostReply: SystemDefinition = {
  name: 'resilience/lost-reply',
  summary: 'The reply to an append is lost, and the proxy sends the append again.',
  teaches:
    'A timeout does not say whether the request or the reply was lost. The proxy gives all attempts one idempotency ' +
    'key, so the store answers the retry from its session table, and appends only once.',
  parts: {
    proxy: { protocol: resilience, uses: { backend: 'db' }, options: { timeoutMs: 300 } },
    db: { protocol: raft, nodes: 3 },
  },
  script: [
    { at: '1s', client: 'c1', request: 'append', args: { key: 'x', value: 1 } },
    { at: '2s', client: 'c1', request: 'read', args: { key: 'x' } },
  ],
  faults: [{ do: 'link', from: 'db', to: 'proxy', types: ['reply:ok'], rule: { loss: 1 }, at: '1s', for: '250ms' }],
  check: linearizableStore,
  until: '3s',
};

export const rejectedRetry: SystemDefinition = {
  name: 'resilience/rejected-retry',
  summary: 'A write is executed but times out, and an open circuit breaker then rejects its retry.',
  teaches:
    'The retry definitely had no effect, but the first attempt did. After any attempt with an unknown outcome, a proxy ' +
    'must report "unknown" and not "failed".',
  parts: {
    proxy: { protocol: resilience, uses: { backend: 'sidecar' }, options: { timeoutMs: 500, retries: 1 } },
    sidecar: {
      protocol: resilience,
      uses: { backend: 'db' },
      options: { timeoutMs: 300, retries: 0, breakerThreshold: 1, breakerWindow: 1, breakerOpenMs: 500 },
    },
    db: { protocol: raft, nodes: 3 },
  },
  script: [
    { at: '800ms', client: 'c1', request: 'write', args: { key: 'x', value: 1 } },
    { at: '1s', client: 'c1', request: 'write', args: { key: 'x', value: 2 } },
    { at: '2s', client: 'c1', request: 'read', args: { key: 'x' } },
  ],
  faults: [{ do: 'link', from: 'db', to: 'sidecar', types: ['reply:ok'], rule: { loss: 1 }, at: '1s', for: '250ms' }],
  check: linearizableStore,
  until: '3s',
};
