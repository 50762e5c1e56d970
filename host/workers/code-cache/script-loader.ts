import type { Buffer } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import { isMainThread, Worker, type WorkerOptions } from 'node:worker_threads';
import type { ActiveLoader } from './active-loader.js';
import { CodeCache } from './code-cache.js';

// This file is built as dist/workers/script-loader.cjs, apart from the bundle that it loads.

const DIST = new URL('../', import.meta.url);
/** For each chunk, the lines in which its script differs from it, by index. `tools/script-lines.js` writes them. */
type ScriptLines = Readonly<Record<string, Readonly<Record<number, string>>>>;

/** The offsets of the hash of V8's flags, in the header of stored bytecode (`SerializedCodeData`). */
const FLAG_HASH = { start: 12, end: 16 };
/** The version of Node that is known to have that header. */
const KNOWN_NODE = 26;

/**
 * Loads the bundle's ES modules as scripts, because only a script lets V8 cache the functions that it has compiled
 * during a run. Compiling takes a fifth of a short command.
 *
 * The modules are not those that `import` would give, so Node must not import any code that uses splitbrain in this
 * thread. The scenario loader passes these modules to the user's files that it evaluates itself.
 */
export class ScriptLoader implements ActiveLoader {
  private readonly require = createRequire(import.meta.url);
  private readonly modules = new Map<string, unknown>();
  /** Each function stores one script that was not in the cache. */
  private readonly unsaved: (() => void)[] = [];

  /** @param command each command and thread has its own entries, because it runs different functions of a chunk */
  constructor(
    private readonly cache: CodeCache | undefined,
    private readonly command: string,
  ) {}

  /** Runs a module and its imports once, and returns its exports. */
  load(url: URL): unknown {
    if (!this.modules.has(url.href)) this.modules.set(url.href, this.run(url));
    return this.modules.get(url.href);
  }

  startWorker(entry: URL, options: WorkerOptions): Worker {
    return new Worker(new URL(import.meta.url), { ...options, argv: [this.command, entry.href] });
  }

  save(): void {
    for (const store of this.unsaved.splice(0)) store();
  }

  private run(url: URL): unknown {
    const now = (specifier: string): unknown =>
      specifier.startsWith('.') ? this.load(new URL(specifier, url)) : this.require(specifier);
    const later = async (specifier: string): Promise<unknown> => {
      const exports = now(specifier) as object;
      return specifier.startsWith('.') ? exports : { default: exports, ...exports };
    };
    const body = this.compile(url).runInThisContext() as (importer: typeof later) => unknown;
    return body(Object.assign(later, { now, meta: { url: url.href, loader: this } }));
  }

  private compile(url: URL): Script {
    const path = fileURLToPath(url);
    const { size, mtimeMs } = statSync(path);
    const name = [process.version, this.command, isMainThread ? 'main' : 'worker', basename(path, '.js')].join('-');
    const version = JSON.stringify([
      url.href,
      size,
      mtimeMs,
      process.versions.v8,
      process.arch,
      process.env['NODE_OPTIONS'],
    ]);
    const cached = this.cache?.read(name, version);
    const source = cached?.source ?? this.scriptOf(url);
    const script = new Script(source, { filename: url.href, cachedData: cached && withCurrentFlags(cached.bytecode) });
    if (cached === undefined || script.cachedDataRejected === true)
      this.unsaved.push(() => this.cache?.write(name, version, { source, bytecode: script.createCachedData() }));
    return script;
  }

  private scriptOf(url: URL): string {
    const table = this.require('../chunks/script-lines.json') as ScriptLines;
    const lines = readFileSync(url, 'utf8').split('\n');
    return Object.assign(lines, table[url.href.slice(DIST.href.length)]).join('\n');
  }
}

/**
 * V8 rejects bytecode that was stored under other flags. The command changes flags while it runs, but only those of the
 * optimizer, which do not affect bytecode. All other flags come from `NODE_OPTIONS`, which is part of an entry's version.
 */
function withCurrentFlags(bytecode: Buffer): Buffer {
  new Script('').createCachedData().copy(bytecode, FLAG_HASH.start, FLAG_HASH.start, FLAG_HASH.end);
  return bytecode;
}

function openCache(): CodeCache | undefined {
  return CodeCache.open(fileURLToPath(new URL('.code-cache', DIST)));
}

/** Returns undefined if there is no usable cache, because Node's own loader is then faster. */
export function openLoader(command: string): ScriptLoader | undefined {
  const cache = parseInt(process.versions.node) === KNOWN_NODE ? openCache() : undefined;
  return cache && new ScriptLoader(cache, command);
}

if (!isMainThread) {
  const [command, entry] = process.argv.slice(2);
  new ScriptLoader(openCache(), command!).load(new URL(entry!));
}
