import { programFileOf } from '../process/call-site.js';
import { patchFunction, patchValue, type Patch } from './patch.js';

/** The length of a stack trace, as in Node. */
const FRAMES_MAX = 10;
/** The number of frames that V8 collects, which includes those that are left out. */
const COLLECTED_MAX = 40;

/**
 * Leaves only program code in stack traces. The other frames differ between versions of Node and between the engine's
 * execution modes, so a program that sends a stack trace would not repeat its run.
 */
export function stackTracePatches(): Patch[] {
  // A package such as source-map-support may have removed Node's formatter.
  if (typeof Error.prepareStackTrace !== 'function') return [];
  return [
    patchValue(Error, 'stackTraceLimit', () => COLLECTED_MAX),
    patchFunction(Error, 'prepareStackTrace', ({ original }, error: unknown, sites: readonly NodeJS.CallSite[]) => {
      const shown = sites.filter((site) => programFileOf(site) !== undefined).slice(0, FRAMES_MAX);
      return [original(error, []), ...shown.map(describe)].join('\n    at ');
    }),
  ];
}

/** V8's own text varies: a frame that Node 22 calls `Function.handle` is `router.handle` in Node 24. */
function describe(site: NodeJS.CallSite): string {
  const prefix = site.isAsync() ? 'async ' : site.isConstructor() ? 'new ' : '';
  const position = `${site.getFileName()}:${site.getLineNumber()}:${site.getColumnNumber()}`;
  const name = site.getFunctionName();
  return prefix + (name ? `${name} (${position})` : position);
}
