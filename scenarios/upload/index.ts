import { raft } from '../../protocols/raft/protocol.js';
import { upload, type Upload } from '../../protocols/upload/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { resentBytesExperiment } from './experiments/resent-bytes.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { read, write } from '../caching/workload.js';
import { linearizableStore } from '../shared/key-value-workload.js';

function files(options: Partial<Upload['options']>, devices = ['phone']): SystemDefinition['parts'] {
  return {
    files: { protocol: upload, nodes: ['www', ...devices], uses: { store: 'db' }, options },
    db: { protocol: raft },
  };
}

/** The file takes one second to send, and each of its five parts takes 200 ms. */
const slowUplink = { bytesPerSecond: 1_000_000, chunkBytes: 50_000, abandonMs: 3_500 };

const oneFile = {
  clients: { count: 0, operations: [], timeout: '4s' },
  script: [write(100, 'c1', 'phone', 1), read(3_800, 'c2', 'phone')],
  properties: [{ property: 'always', name: 'no upload fails', holds: { not: { mark: 'upload-failed' } } }],
  until: '4s',
} satisfies Partial<SystemDefinition>;

const offline = { do: 'partition', shape: { isolate: 'phone' }, at: '650ms' } as const;
const keepsBreaking = { ...offline, for: '100ms', every: '600ms', times: 5 };

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  {
    ...oneFile,
    name: 'upload/resume',
    summary:
      'The connection breaks every 600 ms during a one-second upload. Each break costs only the incomplete part.',
    teaches:
      'After each break, the phone asks which parts the server has, and sends the others. With --bug ' +
      'resumes-from-first-byte, the file has the right size and the wrong content.',
    parts: files(slowUplink),
    faults: [keepsBreaking],
    check: linearizableStore,
  },
  {
    ...oneFile,
    name: 'upload/restart',
    summary: 'The same breaks as in upload/resume, but the file is sent in one request. The upload never finishes.',
    teaches:
      'Each attempt starts from the first byte, so a file that takes longer than the time between breaks never ' +
      'arrives. The phone sends three times the size of the file before it gives up.',
    parts: files({ ...slowUplink, partBytes: null }),
    faults: [keepsBreaking],
    expects: { violation: 'no upload fails' },
  },
  {
    ...oneFile,
    name: 'upload/expired',
    summary: 'A phone is offline for longer than the server keeps incomplete uploads, so its stored parts are lost.',
    teaches:
      'The server cannot tell a paused upload from an abandoned one, and must free the space at some point. With ' +
      '--set parts.files.options.expireMs=5000, the upload resumes.',
    parts: files({ ...slowUplink, expireMs: 1_000 }),
    faults: [{ ...offline, for: '1500ms' }],
    expects: { violation: 'no upload fails' },
  },
  {
    name: 'upload/stormy',
    summary:
      'Random faults hit two devices, the server, a store and the network. The size of the parts varies by seed.',
    teaches:
      'Every completed file is intact. The clients use no sessions, so the history stays linearizable only if the ' +
      'server writes each file at most once, even if the device misses the reply and asks again.',
    parts: files({ fileBytes: 500_000, bytesPerSecond: 5_000_000, abandonMs: 900, expireMs: 600, timeoutMs: 300 }, [
      'laptop',
      'phone',
    ]),
    clients: {
      count: 4,
      keys: 2,
      target: { nodes: ['laptop', 'phone'] },
      think: { exponential: { mean: '100ms' } },
      operations: [{ request: 'read' }, { request: 'write' }],
    },
    check: linearizableStore,
    progress: '2s',
    // Some seeds give the clients a timeout that is shorter than an upload, so this checks the outcome at the device.
    properties: [{ property: 'eventually', name: 'an upload succeeds', holds: { mark: 'uploaded' }, within: '3s' }],
    until: '6s',
    swarm: { planner: 2, options: { 'files/partBytes': [100_000, 150_000, null] } },
  },
  resentBytesExperiment,
];
