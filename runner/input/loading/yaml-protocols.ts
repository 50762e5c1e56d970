import { resolve } from 'node:path';
import { UsageError, type AnyProtocol } from '../../../engine/index.js';
import { protocolNamed } from '../../../harness/built-in-protocols.js';
import { isProtocol } from '../../../harness/schema/is-protocol.js';
import { LocatedDocument } from '../../../harness/schema/located-document.js';
import { isCodeFile, shown } from '../files/files.js';
import type { LoadExports } from './load-code.js';

/**
 * Returns a function that finds the protocols of a YAML scenario: a built-in one by its name, or the user's own by the
 * path of the file that exports it. The files are loaded beforehand, because reading a scenario is synchronous. An
 * error is thrown on lookup, so that it is reported at the line that names the file.
 *
 * @param base the scenario file, to which paths are relative
 * @param load replaces the usual way to evaluate a protocol's file
 */
export async function yamlProtocols(
  text: string,
  base: string,
  load?: LoadExports,
): Promise<(name: string) => AnyProtocol> {
  const loaded = new Map<string, AnyProtocol | UsageError>();
  for (const written of protocolFilesIn(text)) {
    try {
      loaded.set(written, await exportedProtocol(shown(resolve(base, '..', written)), load));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      loaded.set(written, error);
    }
  }
  return (name) => {
    if (isCodeFile(name) && !loaded.has(name))
      throw new UsageError(
        'unknown-protocol',
        `a setting cannot load the file ${name}`,
        'name it in the scenario file',
      );
    const found = loaded.get(name) ?? protocolNamed(name);
    if (found instanceof UsageError) throw found;
    return found;
  };
}

/** Returns the paths of the protocol files that a YAML scenario names, as they are written. */
export function protocolFilesIn(text: string): Set<string> {
  // Most scenarios name no file, and need not be parsed twice.
  if (!/\.m?[jt]s\b/i.test(text)) return new Set();
  const document = new LocatedDocument(text);
  type Fields = { readonly protocol?: unknown; readonly parts?: object } | null | undefined;
  const content = (document.errors.length > 0 ? null : document.content) as Fields;
  const names = [content, ...(Object.values(content?.parts ?? {}) as Fields[])].map((one) => one?.protocol);
  return new Set(names.filter((name): name is string => typeof name === 'string' && isCodeFile(name)));
}

async function exportedProtocol(file: string, load: LoadExports | undefined): Promise<AnyProtocol> {
  const exported = await (await import('./load-code.js')).loadExports(file, load);
  const [first, ...others] = new Set(Object.values(exported).filter(isProtocol));
  if (first !== undefined && others.length === 0) return first;
  if (first === undefined)
    throw new UsageError(
      'scenario-code',
      `${file} exports no protocol`,
      'expected export const mine = defineProtocol({ … })',
    );
  const names = [first, ...others].map(({ name }) => name).join(', ');
  throw new UsageError('scenario-code', `${file} exports ${others.length + 1} protocols (${names})`, 'export only one');
}
