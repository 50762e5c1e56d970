import { compareText } from '../../../../checkers/values.js';
import { fieldsOf, graphqlIn, operationOf, type Exchange, type Recording } from '../client/har.js';
import { reportsFailure } from '../client/hidden-error.js';
import { isLogout, requestName, takeName } from '../client/names.js';
import { mayWrite } from '../record/traffic-collector.js';

const PURPOSES_MAX = 3;
/** A field whose value selects what a route does, as in `{ type: 'withdraw' }` and `?op=add`. */
const SELECTOR = /^(type|kind|op|operation|method|command|cmd|event|status|state|direction)$/i;

/** The recorded exchanges that use one route for one purpose. */
export interface RecordedRequest {
  /** The name of its function in the client. */
  readonly name: string;
  /** The method, the path with `{}` for each value, and the name of a GraphQL or RPC operation. */
  readonly route: string;
  readonly kind: 'read' | 'write' | 'logout';
  /** The indexes of its exchanges in the recording. */
  readonly examples: readonly number[];
}

interface Example {
  readonly index: number;
  readonly exchange: Exchange;
  readonly path: string;
  readonly operation: string;
}

/**
 * Groups the exchanges of a recording by route and purpose. The names do not depend on the order in which test files ran,
 * so a scenario also fits the next recording.
 * @param isValue true for a segment of a path that is data
 * @param hasState true for the index of an exchange before which a state was saved
 */
export function recordedRequests(
  { all, exchanges }: Recording,
  isValue: (segment: string) => boolean,
  hasState: (index: number) => boolean,
): RecordedRequest[] {
  const useful = new Set(exchanges.filter(({ reply }) => !reportsFailure(reply.body)));
  const examples = all.flatMap((exchange, index) => {
    const path = exchange.segments.map((segment) => (isValue(segment) ? '/{}' : `/${segment}`)).join('');
    const operation = ['GET', 'POST'].includes(exchange.method) ? operationOf(fieldsOf(exchange)) : '';
    return useful.has(exchange) ? { index, exchange, path: path.replace(/(?<=.)\/$/, ''), operation } : [];
  });
  const routes = Map.groupBy(examples, ({ exchange, path, operation }) =>
    `${exchange.method} ${path} ${operation}`.trim(),
  );
  const taken = new Set<string>();
  return sortedByKey(routes).flatMap(([route, ofRoute]) => {
    const { exchange, path, operation } = ofRoute[0]!;
    const kind = kindOf(exchange, path);
    const purposes = sortedByKey(Map.groupBy(ofRoute, kind === 'write' ? purposeOf : () => '')).map(([, some]) => some);
    const restorable = purposes.filter((some) => some.some(({ index }) => hasState(index)));
    return (restorable.length > 0 ? restorable : [ofRoute]).slice(0, PURPOSES_MAX).map((some) => ({
      name: takeName(requestName(exchange.method, path, operation), taken),
      route,
      kind,
      examples: some.map(({ index }) => index),
    }));
  });
}

function sortedByKey<T>(groups: ReadonlyMap<string, T>): [string, T][] {
  return [...groups].sort(([a], [b]) => compareText(a, b));
}

function kindOf(exchange: Exchange, path: string): RecordedRequest['kind'] {
  if (isLogout(exchange.method, path)) return 'logout';
  const document = fieldsOf(exchange).flatMap(([name, value]) => graphqlIn(value, name) ?? [])[0];
  const isQuery = document !== undefined && !document.trimStart().startsWith('mutation');
  return mayWrite(exchange.method, path) && !isQuery ? 'write' : 'read';
}

/** Tells a deposit from a withdrawal, and a patch of `done` from one of `title`. */
function purposeOf({ exchange }: Example): string {
  const fields = fieldsOf(exchange);
  const selectors = fields.filter(([name]) => SELECTOR.test(name)).map((field) => field.join('='));
  const patched = exchange.method === 'PATCH' ? fields.map(([name]) => name) : [];
  return [...new Set([...selectors, ...patched])].sort().join('&');
}
