import { defineProtocol, type Plain } from '../../engine/index.js';
import { defineScenario, type Scenario } from '../../harness/index.js';

type Step = [f: string, key: string, value: Plain];

interface Store {
  options: { forgets: boolean; kind: 'register' | 'counter' | 'list' | 'bank' };
  volatile: { data: Record<string, Plain>; ids: number };
  requests: Record<string, { args: never; result: Plain }>;
}

const INITIAL = { register: null, counter: 0, list: [], bank: { a: 5, b: 5 } };

/** A store in one node's memory. With the option `forgets`, it acknowledges every update and drops it. */
const store = defineProtocol<Store>({
  name: 'store',
  options: { forgets: false, kind: 'register' },
  volatile: () => ({ data: {}, ids: 0 }),
  onRequest: Object.fromEntries(
    'read write cas remove add send enqueue dequeue transfer txn generate echo acquire release emit'
      .split(' ')
      .map((request) => [
        request,
        (node, { ref, args }) => {
          const { key = '', value, mark, ...detail } = args as Record<string, Plain>;
          const { data } = node.volatile;
          const get = (name: Plain): Plain => data[String(name)] ?? INITIAL[node.options.kind];
          const set = (name: Plain, next: Plain): null => {
            if (!node.options.forgets) data[String(name)] = next;
            return null;
          };
          const append = (): null => set(key, [...(get(key) as Plain[]), value]);
          const results: Record<string, () => Plain> = {
            read: () => get(key),
            write: () => set(key, value),
            cas: () => get(key) === detail['from'] && (set(key, detail['to']) ?? true),
            add: () => (node.options.kind === 'counter' ? set(key, Number(get(key)) + Number(value)) : append()),
            echo: () => value,
            send: append,
            enqueue: append,
            dequeue() {
              const [first = null, ...rest] = get(key) as Plain[];
              return set(key, rest) ?? first;
            },
            transfer() {
              const { a, b } = get(key) as { a: number; b: number };
              return set(key, { a: a - 1, b: b + 1 });
            },
            txn: () =>
              (args as Step[]).map(([f, name, next]) => [f, name, f === 'r' ? get(name) : (set(name, next) ?? next)]),
            generate: () => ++node.volatile.ids,
            emit: () => void node.mark(String(mark), detail),
          };
          node.reply(ref, results[request]?.() ?? null);
        },
      ]),
  ),
});

/** A request with its arguments, and optionally the node that gets it. */
export type Sent = readonly [request: string, args?: Plain, target?: string];

/** Returns a scenario in which one client sends these requests to the store, 20 ms apart. */
export function storeScenario(requests: readonly Sent[], more: object = {}): Scenario {
  const script = requests.map(([request, args, target = 'n1'], i) => ({
    at: `${20 * (i + 1)}ms`,
    client: 'c1',
    request,
    target,
    ...(args !== undefined && { args }),
  }));
  const base = { protocol: store, name: 'store', summary: 'A small store.', nodes: 1, until: '1s' };
  return defineScenario({ ...base, ...(script.length > 0 && { script }), ...more } as never);
}
