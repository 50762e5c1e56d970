import type { SimulatedProcess } from '../process/simulated-process.js';

/** Matches a specifier, or the path of a package's file. */
const LIBRARY = /^(node:)?assert(\/strict)?$|(^|node_modules[/\\])(chai|expect|vitest|@vitest[/\\]expect)($|[/\\])/;

/** Records that a client makes assertions, if its own code loads a library for them. */
export function noteAssertionLibrary({ host }: SimulatedProcess, id: string, importer: string): void {
  if (host.machine.isClient && LIBRARY.test(id) && !importer.includes('node_modules'))
    host.trouble.hasAssertions = true;
}
