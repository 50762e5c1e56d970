import { raft } from '../../protocols/raft/protocol.js';
import { upload, type Upload } from '../../protocols/upload/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { resentBytesExperiment } from './experiments/resent-bytes.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { read, write } from '../caching/workload.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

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
    ...oneFile,
    name: 'upload/expired-url',
    summary: 'The presigned URLs of all five parts expire after half of the upload, so the fourth part is rejected.',
    teaches:
      'Any fixed lifetime is too short for some file on some uplink. With --set parts.files.options.renewsUrls=true, ' +
      'the phone gets new URLs and continues with the rejected part.',
    parts: files({ ...slowUplink, urlExpiresMs: 500 }),
    expects: { violation: 'no upload fails' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...oneFile,
    name: 'upload/orphaned-parts',
    summary: 'A phone crashes during two uploads. Their parts stay on the server, and leave no room for a third.',
    teaches:
      'An incomplete upload is not a file, so no listing shows it, and a crashed device cannot abort it. With --set ' +
      'parts.files.options.expireMs=500, the server deletes the parts, as a lifecycle rule does in S3.',
    parts: files({ ...slowUplink, expireMs: null, quotaBytes: 1_500_000 }),
    script: [1, 2, 3].map((n) => write(1_000 * n - 900, `c${n}`, 'phone', n)),
    faults: [{ do: 'crash', target: 'phone', at: '800ms', for: '100ms', every: '1s', times: 2 }],
    expects: { violation: 'no upload fails' },
  },
  {
    ...oneFile,
    name: 'upload/error-after-200',
    summary:
      'All parts arrive, but the final write does not reach the store. The phone finds the error in the response.',
    teaches:
      'S3 sends the status 200 before it assembles the parts, and reports a later error in the body. With --bug ' +
      'trusts-status-200, the phone reports success, and a later read finds the old file.',
    parts: files(slowUplink),
    script: [write(100, 'c1', 'phone', 1), write(1_300, 'c1', 'phone', 2), read(3_800, 'c2', 'phone')],
    faults: [{ do: 'partition', shape: { isolate: 'db' }, at: '2s', for: '1500ms' }],
    properties: [],
    check: linearizableStore,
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
    swarm: { options: { 'files/partBytes': [100_000, 150_000, null] } },
  },
  resentBytesExperiment,
];
