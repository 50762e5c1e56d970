/** Makes a folder's files ES modules even if the enclosing project is CommonJS, which is the default of `npm init`. */
export const MODULE_PACKAGE = '{ "private": true, "type": "module" }\n';

/** Turns a name with hyphens into an identifier: `my-raft` gives `myRaft`. */
export function camelCase(name: string): string {
  return name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** Returns the files of a new protocol: a register stored on one node. It is small, correct, and easy to break. */
export function newProtocolFiles(name: string): Readonly<Record<string, string>> {
  const camel = camelCase(name);
  const shape = camel[0]!.toUpperCase() + camel.slice(1);
  return {
    'protocol.ts': protocolFile(name, camel, shape),
    'scenario.ts': scenarioFile(name, camel),
    [`${name}.test.ts`]: TEST_FILE,
    'README.md': readmeFile(name),
    'package.json': MODULE_PACKAGE,
  };
}

function protocolFile(name: string, camel: string, shape: string): string {
  return `import { defineProtocol, invariant, type Invariant, type Node, type NodeId, type RequestRef } from 'splitbrain';

/** A register stored on one node, the keeper. The other nodes forward requests to it. */
export interface ${shape} {
  durable: { value: number | null; version: number };
  messages: {
    Read: { ref: RequestRef<${shape}> };
    Write: { ref: RequestRef<${shape}>; value: number };
    /** Identifies its request by \`ref\`. A counter would restart after a crash, so a late reply could match a newer request. */
    Answer: { ref: RequestRef<${shape}>; value: number | null };
  };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
}

const keeper = (node: Node<${shape}>): NodeId => node.members[0]!;

/**
 * Versions never decrease, even across crashes. \`synced\` is the part of \`durable\` that has reached the disk. A crash may lose the
 * rest, but no other node has seen that part yet.
 */
const versionsGrow: Invariant<${shape}> = invariant({
  name: 'Versions Grow',
  says: 'The keeper never forgets a write that has reached its disk.',
  memory: () => ({ seen: new Map<string, number>() }),
  afterStep({ seen }, node) {
    const before = seen.get(node.id) ?? 0;
    const { version } = node.synced;
    seen.set(node.id, version);
    return version < before ? \`\${node.id} went from version \${before} back to \${version}\` : null;
  },
});

export const ${camel} = defineProtocol<${shape}>({
  name: '${name}',
  summary: 'A register stored on the first node',
  durable: () => ({ value: null, version: 0 }),
  onMessage: {
    Read(node, { ref }, from) {
      node.send(from, { type: 'Answer', ref, value: node.durable.value });
    },
    Write(node, { ref, value }, from) {
      node.durable.value = value;
      node.durable.version++;
      node.send(from, { type: 'Answer', ref, value: null });
    },
    Answer(node, { ref, value }) {
      node.reply(ref, value);
    },
  },
  // The argument types again, for validating scenarios at run time.
  requests: { read: { key: 'string' }, write: { key: 'string', value: 'number' } },
  onRequest: {
    read(node, { ref }) {
      node.send(keeper(node), { type: 'Read', ref });
    },
    write(node, { ref, args }) {
      node.send(keeper(node), { type: 'Write', ref, value: args.value });
    },
  },
  roles: ['keeper', 'relay'],
  role: (node) => ({ name: node.id === node.members[0] ? 'keeper' : 'relay' }),
  // No node keeps a copy, so none can fall behind. With a replicated log, return the last applied index.
  position: () => null,
  invariants: [versionsGrow],
});
`;
}

function scenarioFile(name: string, camel: string): string {
  return `import { defineScenario } from 'splitbrain/scenarios';
import { ${camel} } from './protocol.js';

export const scenario = defineScenario({
  protocol: ${camel},
  name: '${name}',
  summary: 'No write is lost when the keeper restarts and the network drops messages.',
  nodes: 3,
  until: '10s',
  network: { latency: { uniform: ['1ms', '10ms'] }, loss: 0.01 },
  clients: { count: 3, operations: [{ request: 'read' }, { request: 'write' }], target: 'random', stop: '9s' },
  faults: [{ do: 'crash', target: 'n1', at: '3s', for: '500ms' }],
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  // The faults that \`splitbrain fuzz\` may inject. With \`disk\`, a crash can lose writes that have not been synced.
  // Duplicates are off, because this protocol would apply a duplicated write twice. No node stays down, because
  // nothing replaces the keeper.
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'clock'], disk: true, duplicates: false, permanent: false },
});
`;
}

export const TEST_FILE = `import { testScenario } from 'splitbrain/vitest';
import { scenario } from './scenario.js';

// Runs 100 seeds, each with different faults, and shrinks any failure.
testScenario(scenario);
`;

function readmeFile(name: string): string {
  return `# ${name}

A register stored on the first node. The other nodes forward requests to it.

    npx splitbrain run ${name}/scenario.ts
    npx splitbrain fuzz ${name}/scenario.ts
    npx splitbrain verify ${name}/scenario.ts
    npx vitest run ${name}

| step | where | checked by |
| --- | --- | --- |
| a write is stored before it is acknowledged | \`onMessage.Write\` | the invariant Versions Grow, linearizability |
| other nodes forward their requests | \`onRequest\` | linearizability |
`;
}
