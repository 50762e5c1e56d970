interface StoreParts {
  /** Code that declares `readsLocally`. If it is true, every node answers reads, which is a bug. */
  readonly rule: string;
  /** Code that runs when n1 has stored a value. */
  readonly onWrite?: string;
  /** Code with which the session examines `read`. Without it, the history is checked. */
  readonly onRead?: string;
}

/** Returns the source of a scenario in which n1 serves all requests, and each client reads after it has written. */
export function staleStore({ rule, onWrite = '', onRead }: StoreParts): string {
  return `import assert from 'node:assert';
import { defineProtocol } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';
${rule}
const protocol = defineProtocol<any>({ name: 'store', durable: () => ({ value: null }), onRequest: {
  read: (node, { ref }) => (node.id === 'n1' || readsLocally ? node.reply(ref, node.durable.value) : node.redirect(ref, 'n1')),
  write(node, { ref, args }) {
    if (node.id !== 'n1') return node.redirect(ref, 'n1');
    node.durable.value = args.value; ${onWrite}
    node.reply(ref, null);
  },
} });
function* session(client) {
  if ((yield* client.request('write', { value: client.unique() })).outcome !== 'ok') return;
  const read = yield* client.request('read', {});
  if (read.outcome === 'ok') { ${onRead ?? ''} }
}
export const scenario = defineScenario({ protocol, name: 'store', summary: 'A test.', nodes: 3, until: '300ms',
  clients: { count: 2, target: 'random', session }, swarm: { strategies: 'as-written' },
  ${onRead === undefined ? "check: { consistency: 'linearizable', model: 'register' }" : "notChecked: { results: 'the session asserts' }"} });
`;
}

/** The line of `onRead`, if `rule` has one line. */
export const READ_LINE = 16;
