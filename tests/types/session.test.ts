import { expect, it } from 'vitest';
import { compile } from './compile.js';

const SOURCE = `import { type Protocol } from '../../engine/index.js';
import { defineScenario } from '../../harness/schema/scenario.js';

interface Locks {
  requests: {
    acquire: { args: { owner: string }; result: { token: number } };
    release: { args: { token: number }; result: null };
  };
}
declare const protocol: Protocol<Locks>;

defineScenario({ protocol, name: 'locks', summary: 'Locks.', nodes: 1, until: '1s', clients: { count: 1,
  *session(client) {
    const lock = yield* client.request('acquire', { owner: client.id }, { target: client.nodes });
    lock.value; // rejected
    if (lock.outcome !== 'ok') return;
    yield* client.request('release', { token: lock.value.token });
    yield* client.request('release', { token: lock.value }); // rejected
    yield* client.request('release', {}); // rejected
    yield* client.request('renew', {}); // rejected
    lock.value.owner; // rejected
  },
} });
`;

it("a session has the types of its protocol's requests", () => {
  const path = 'tests/types/locks.ts';
  const findings = compile(new Map([[path, SOURCE]]), { types: [] }).get(path)!;
  const rejected = SOURCE.split('\n').flatMap((line, i) => (line.endsWith('// rejected') ? i + 1 : []));
  expect(
    findings.map(({ line }) => line),
    JSON.stringify(findings),
  ).toEqual(rejected);
});
