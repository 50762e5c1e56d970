import { posix } from 'node:path';
import type * as Readline from 'node:readline';
import url from 'node:url';
import util from 'node:util';
import { consoleObject } from '../globals/console.js';
import { processObject, workingDirectory } from '../globals/process-globals.js';
import { callSites } from './call-sites.js';
import { realModule, type BuiltInModules } from './built-in-module.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { moduleCopy } from './module-copy.js';
import { linuxErrorMap, linuxErrorWithNumber } from '../../system/linux-errors.js';

/** The modules that are real, apart from a few functions that would read the real process or the real clock. */
export const utilityModules: BuiltInModules = {
  path: pathModule,
  'path/posix': pathModule,
  url: urlModule,
  util: utilModule,
  sys: utilModule,
  readline: () => readlineModule('readline'),
  'readline/promises': () => readlineModule('readline/promises'),
};

function resolvePath(process: SimulatedProcess, ...paths: string[]): string {
  return posix.resolve(process.local(workingDirectory).path, ...paths);
}

function pathModule(process: SimulatedProcess): object {
  const path = moduleCopy('path/posix', {
    resolve: (...paths: string[]) => resolvePath(process, ...paths),
    relative: (from: string, to: string) => posix.relative(resolvePath(process, from), resolvePath(process, to)),
  });
  return Object.assign(path, { posix: path });
}

function urlModule(process: SimulatedProcess): object {
  return moduleCopy('url', {
    fileURLToPath: (given: string | URL, options?: url.FileUrlToPathOptions) =>
      url.fileURLToPath(given, { windows: options?.windows ?? false }),
    pathToFileURL: (path: string, options?: url.PathToFileUrlOptions) =>
      options?.windows === true
        ? url.pathToFileURL(path, options)
        : url.pathToFileURL(resolvePath(process, path) + (path.endsWith('/') ? '/' : ''), { windows: false }),
  });
}

function utilModule(process: SimulatedProcess): object {
  const debuglog = (section: string, onFirstUse?: (log: unknown) => void): unknown => {
    const log = debugLogger(process, section.toUpperCase());
    let notify = onFirstUse;
    const first = (...args: unknown[]): void => {
      notify?.(log);
      notify = undefined;
      log(...args);
    };
    return Object.assign(first, { enabled: log.enabled });
  };
  return moduleCopy('util', {
    debuglog,
    debug: debuglog,
    getCallSites: (...args: unknown[]) => callSites(process, args),
    getSystemErrorMap: () => linuxErrorMap(),
    getSystemErrorName: (errno: number) => linuxErrorWithNumber(errno)?.code ?? unknownError(errno),
    getSystemErrorMessage: (errno: number) => linuxErrorWithNumber(errno)?.description ?? unknownError(errno),
    // A simulated stream is no terminal.
    styleText: (...[format, text, options]: Parameters<typeof util.styleText>) =>
      options?.validateStream === false ? util.styleText(format, text, options) : text,
    parseArgs: (config?: util.ParseArgsConfig) =>
      util.parseArgs({ ...config, args: config?.args ?? process.local(processObject).argv.slice(2) }),
  });
}

function unknownError(errno: number): string {
  // Node's own function rejects anything but a negative integer.
  // oxlint-disable-next-line no-restricted-properties -- its result is not used
  util.getSystemErrorName(errno);
  return `Unknown system error ${errno}`;
}

/** `NODE_DEBUG` lists sections, separated by commas, in which `*` matches anything. */
function debugLogger(process: SimulatedProcess, section: string) {
  const patterns = process.env['NODE_DEBUG']?.replace(/[^\w*,]/g, '\\$&').replaceAll('*', '.*');
  const enabled = patterns !== undefined && new RegExp(`^(${patterns.replaceAll(',', '|')})$`, 'i').test(section);
  const log = (...args: unknown[]): void => {
    if (!enabled) return;
    process.local(consoleObject).error('%s %d: %s', section, process.local(processObject).pid, util.format(...args));
  };
  return Object.assign(log, { enabled });
}

/** Node measures the delay between a CR and an LF on the real clock. Here they always count as one line break. */
function readlineModule(name: string): object {
  const real = realModule<typeof Readline>(name);
  return moduleCopy(name, {
    createInterface: (...args: [Readline.ReadLineOptions]) =>
      Object.assign(real.createInterface(...args), { crlfDelay: Infinity }),
    ...(name === 'readline' && { promises: readlineModule('readline/promises') }),
  });
}
