import type { AnyProtocol, Node, Shape } from '../../engine/index.js';

type AnyNode = Node<Shape>;
type Handler = (node: AnyNode, ...rest: unknown[]) => unknown;
type Method = (...args: unknown[]) => unknown;

/** Returns the members of a node that an edit replaces. */
type HandlerEdit = (node: AnyNode) => Partial<Record<keyof AnyNode, unknown>>;

function scaledTimers(factor: (node: AnyNode) => number): HandlerEdit {
  return (node) => ({
    setTimer: (name: string, after: number, ...rest: unknown[]) =>
      (node.setTimer as Method)(name, Math.round(after * factor(node)), ...rest),
  });
}

function renamedLabels({ random }: AnyNode): ReturnType<HandlerEdit> {
  const get =
    (_: unknown, kind: keyof typeof random): Method =>
    (label, ...rest) =>
      (random[kind] as Method)(`${String(label)}-ms`, ...rest);
  return { random: new Proxy({}, { get }) };
}

/** Edits that change the runs of any protocol, and leave its planted bug in place. */
export const HANDLER_EDITS: Readonly<Record<string, HandlerEdit>> = {
  'longer timeouts': scaledTimers(() => 1.25),
  'shorter timeouts': scaledTimers(() => 0.8),
  'random sleep': scaledTimers(({ random }) => 1 + 0.2 * random.unit('sleep')),
  'renamed labels': renamedLabels,
  retry: (node) => ({
    broadcast(message: Parameters<AnyNode['broadcast']>[0]) {
      node.broadcast(message);
      node.broadcast(message);
    },
  }),
  // The faulty line runs during half of every tenth of a second.
  'narrower window': (node) => ({ bug: (name: never) => node.bug(name) && node.monotonic() % 100_000 >= 50_000 }),
};

/** Returns a protocol whose handlers get a node with an edit. */
export function withHandlerEdit(protocol: AnyProtocol, edit: HandlerEdit): AnyProtocol {
  const wrap = (handlers: Handler | Record<string, Handler>): unknown =>
    typeof handlers === 'function'
      ? (node: AnyNode, ...rest: unknown[]) => handlers(editedNode(node, edit), ...rest)
      : Object.fromEntries(Object.entries(handlers).map(([name, handler]) => [name, wrap(handler)]));
  const edited = Object.entries(protocol)
    .filter(([member, handlers]) => /^on[A-Z]/.test(member) && handlers !== undefined)
    .map(([member, handlers]) => [member, wrap(handlers as Handler)] as const);
  return { ...protocol, ...Object.fromEntries(edited) };
}

function editedNode(node: AnyNode, edit: HandlerEdit): AnyNode {
  const replaced = edit(node);
  return new Proxy(node, {
    get(_, member: keyof AnyNode) {
      const value = replaced[member] ?? node[member];
      return typeof value === 'function' ? (value as Method).bind(node) : value;
    },
  });
}
