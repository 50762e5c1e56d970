import { US_PER_MS, type Micros } from '../../engine/time.js';
import { patchFunction, type Patch } from '../globals/patch.js';
import { realModule } from '../modules/built-in-module.js';
import type { SimulatedProcess } from '../process/simulated-process.js';

/** Node's native HTTP parser. Its callbacks are stored under numeric keys. */
interface Parser {
  [callback: number]: (() => void) | null;
  initialize(type: number, resource: object, headerBytesMax: number, leniency: number, list?: object): void;
  headersCompleted(): boolean;
  close(): void;
}

interface HttpCommon {
  readonly parsers: { ctor(): Parser };
  readonly HTTPParser: { readonly kOnMessageBegin: number; readonly kOnMessageComplete: number };
}

interface ServerConnection {
  /** The server's native `ConnectionsList`. */
  readonly list: object;
  /** The time at which the request that is being received began, or null between requests. */
  requestStart: Micros | null;
}

/**
 * The HTTP parsers of one process. Node's own pool is shared by the thread, and a native parser keeps its socket, and
 * with it the whole run, in memory until it is closed.
 *
 * The pool also replaces a server's native list of connections, which measures `requestTimeout` in real time and is
 * sorted by memory address, so that `server.close()` would close idle connections in a different order in each run.
 */
class ParserPool {
  private readonly unused: Parser[] = [];
  private readonly connections = new Map<Parser, ServerConnection>();

  constructor(
    private readonly process: SimulatedProcess,
    private readonly common: HttpCommon,
  ) {}

  allocate(): Parser {
    return this.unused.pop() ?? this.create();
  }

  free(parser: Parser): void {
    this.connections.delete(parser);
    this.unused.push(parser);
  }

  private create(): Parser {
    const { kOnMessageBegin, kOnMessageComplete } = this.common.HTTPParser;
    const parser = this.common.parsers.ctor();
    const { initialize, [kOnMessageComplete]: onMessageComplete } = parser;
    parser.initialize = (type, resource, headerBytesMax, leniency, list) => {
      initialize.call(parser, type, resource, headerBytesMax, leniency);
      if (list === undefined) return;
      const connection = this.track(parser, list);
      parser[kOnMessageBegin] = () => void (connection.requestStart = this.process.uptime());
    };
    parser[kOnMessageComplete] = () => {
      const connection = this.connections.get(parser);
      if (connection !== undefined) connection.requestStart = null;
      onMessageComplete!.call(parser);
    };
    this.process.onDispose(() => parser.close());
    return parser;
  }

  private track(parser: Parser, list: object): ServerConnection {
    const connection = { list, requestStart: this.process.uptime() };
    this.connections.set(parser, connection);
    if (!Object.hasOwn(list, 'all')) this.takeOver(list);
    return connection;
  }

  private takeOver(list: object): void {
    const select = (isSelected: (start: Micros | null, parser: Parser) => boolean): Parser[] =>
      [...this.connections]
        .filter(([parser, connection]) => connection.list === list && isSelected(connection.requestStart, parser))
        .map(([parser]) => parser);
    const exceeds = (start: Micros, limitMs: number): boolean =>
      limitMs > 0 && this.process.uptime() - start > limitMs * US_PER_MS;
    Object.assign(list, {
      all: () => select(() => true),
      idle: () => select((start) => start === null),
      expired: (headersMs: number, requestMs: number) =>
        select(
          (start, parser) =>
            start !== null && (exceeds(start, requestMs) || (!parser.headersCompleted() && exceeds(start, headersMs))),
        ),
    });
  }
}

export function parserPatches(): Patch[] {
  const common = realModule<HttpCommon>('_http_common');
  const pool = (process: SimulatedProcess): ParserPool => new ParserPool(process, common);
  const freeList = Object.getPrototypeOf(common.parsers) as object;
  return [
    patchFunction(freeList, 'alloc', ({ process }) => process.local(pool).allocate()),
    patchFunction(freeList, 'free', ({ process }, parser: Parser) => (process.local(pool).free(parser), true)),
  ];
}
