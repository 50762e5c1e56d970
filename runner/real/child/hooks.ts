import { isDeepStrictEqual } from 'node:util';
import { functionsOf } from '../../../runtime/javascript/process/client-calls.js';
import { toPlain } from '../../../runtime/javascript/process/to-plain.js';
import type { ProgramHooks } from '../../../runtime/javascript/program-hooks.js';
import type { HostLink } from './host-link.js';

/** Returns the value of `globalThis.splitbrain` in a real process. */
export function realHooks(link: HostLink): ProgramHooks {
  const exposers: (() => object)[] = [];
  let reported = {};
  const report = (): void => {
    const state = toPlain(Object.assign({}, ...exposers.map((expose) => expose())), 'the exposed state') as object;
    if (!isDeepStrictEqual(state, reported)) link.notify('expose', (reported = state));
  };
  link.beforeSettled = report;
  process.on('beforeExit', report);
  return {
    mark: (name, detail) => link.notify('mark', name, toPlain(detail, `the detail of the mark ${name}`)),
    expose: (state) => void exposers.push(state),
    call: async (port, request, args = {}, options = undefined) =>
      (await link.request('call', port, request, toPlain(args, `the arguments of ${request}`), options)) as never,
    backends: (port) => link.requestSync('backends', port),
    serve: (functions) => serve(link, [functions]),
  };
}

/** Offers the functions of some objects to the host, and keeps the process alive for their requests until SIGTERM. */
export function serve(link: HostLink, owners: readonly unknown[]): void {
  link.handle({
    terminating: link.hold(),
    async run(name, args, context) {
      const owner = owners.find((one) => functionsOf(one).includes(name));
      const result = await (owner as Record<string, (...args: unknown[]) => unknown>)[name]!(args, context);
      return toPlain(result, `the result of ${name}`);
    },
  });
  link.notify('serve', owners.flatMap(functionsOf));
}
