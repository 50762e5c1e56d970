import { existsSync } from 'node:fs';
import type * as Http from 'node:http';
import { basename } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../../../../base/errors.js';
import { builtIn } from '../../../javascript/built-ins/built-ins.js';
import { runMain } from '../../../javascript/loader/module-loader.js';
import { shownPath } from '../../../javascript/process/call-site.js';
import type { SimulatedProcess } from '../../../javascript/process/simulated-process.js';
import { defineService } from '../../../services/service.js';
import { answerRequest, HTTPS_PORT, type StandInHandler } from './answer-request.js';
import { Inbox, portOption, uniqueInvariant, uniqueOption } from './inbox.js';

/** The argument of `http`. */
export interface HttpOptions {
  /**
   * A file whose default export takes a `Request` and `{ state }`, and returns a `Response` or a value to send as JSON.
   * The object `state` survives crashes. Default: every request gets `{}`.
   */
  readonly handler?: string;
  /** A port to listen on, in addition to 80 and 443. */
  readonly port?: number;
  /**
   * Checks that no two accepted requests agree in all of these fields, as in `['path', 'body.order']`. Requests with the
   * same `Idempotency-Key` count as one.
   */
  readonly unique?: readonly string[];
}

const PORTS = [80, HTTPS_PORT];

/**
 * Returns a stand-in for an outside web service, for use in `definePrograms`. For each request, it records the mark
 * `request` and adds `{ host, method, path, query, headers, body }` to its exposed list `received`.
 *
 * @throws UsageError if an option is invalid
 * @function
 */
export const http = defineService<HttpOptions>({
  name: 'http',
  options: z
    .strictObject({
      handler: z
        .string('expected a file')
        .min(1)
        .optional()
        .describe('A file whose default export answers a Request. Default: every request gets {}'),
      port: portOption.describe('A port to listen on, in addition to 80 and 443'),
      unique: uniqueOption(['host', 'method', 'path', 'query', 'headers', 'body']),
    })
    .describe('The options of a stand-in for an outside web service'),
  bind({ handler, port, unique }, resolve) {
    const file = handler && resolve(handler);
    if (file && !existsSync(file))
      throw new UsageError('programs', `http: handler: there is no file ${shownPath(file)}`);
    const rule = unique && { name: `no duplicate request${file ? ` to ${basename(file)}` : ''}`, fields: unique };
    return {
      inputs: file ? [file] : [],
      invariants: rule ? [uniqueInvariant(rule)] : [],
      async start(process) {
        const inbox = Inbox.open(process, rule);
        const handle = file ? await loadHandler(process, file) : () => ({});
        const { createServer } = builtIn(process, 'http') as typeof Http;
        for (const one of new Set(PORTS.concat(port ?? [])))
          createServer((request, response) => answerRequest(request, response, handle, inbox)).listen(one);
      },
    };
  },
});

async function loadHandler(process: SimulatedProcess, file: string): Promise<StandInHandler> {
  const exported = (await runMain(process, file)) as { readonly default?: unknown } | undefined;
  const handler = exported?.default ?? exported;
  if (typeof handler === 'function') return handler as StandInHandler;
  const hint = 'write: export default (request) => Response.json({})';
  throw process.abort(new UsageError('programs', `${shownPath(file)}: the default export is not a function`, hint));
}
