import { resolve } from 'node:path';
import { UsageError, type AnyProtocol } from '../../../engine/index.js';
import { protocolNamed } from '../../../harness/built-in-protocols.js';
import { exportsOfKind } from '../../../harness/exported-scenarios.js';
import { isProtocol } from '../../../harness/schema/is-protocol.js';
import { LocatedDocument } from '../../../harness/schema/located-document.js';
import { filesOfCheck } from '../../../harness/history/check-files.js';
import type { ProtocolFinder } from '../../../harness/schema/yaml.js';
import { isCodeFile, shown } from '../files/files.js';
import { loadCheckFiles } from './check-code.js';
import type { LoadExports } from './load-code.js';

/**
 * Returns a function that finds the protocols of a YAML scenario: a built-in one by its name, or the user's own by the
 * path of the file that exports it. The files are loaded beforehand, because reading a scenario is synchronous. An
 * error is thrown on lookup, so that it is reported at the line that names the file.
 *
 * @param base the scenario file, to which paths are relative
 * @param load replaces the usual way to evaluate a protocol's file
 */
export async function yamlProtocols(text: string, base: string, load?: LoadExports): Promise<ProtocolFinder> {
  const loaded = new Map<string, AnyProtocol | UsageError>();
  for (const written of protocolFilesIn(text)) {
    try {
      loaded.set(written, (await protocolExport(shown(resolve(base, '..', written)), load)).protocol);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      loaded.set(written, error);
    }
  }
  const find = (name: string): AnyProtocol => {
    if (isCodeFile(name) && !loaded.has(name))
      throw new UsageError(
        'unknown-protocol',
        `the file ${name} has not been loaded`,
        'import its protocol and pass that to withSettings',
      );
    const found = loaded.get(name) ?? protocolNamed(name);
    if (found instanceof UsageError) throw found;
    return found;
  };
  return Object.assign(find, { codeFiles: await loadCheckFiles(checkFilesIn(text), base) });
}

/** Returns the paths of the protocol files that a YAML scenario names, as they are written. */
export function protocolFilesIn(text: string): Set<string> {
  return new Set(
    ownersIn(text)
      .map((owner) => owner?.protocol)
      .filter(isCodeFile),
  );
}

/** Returns the paths of the models and functions that the checks of a YAML scenario name, as they are written. */
export function checkFilesIn(text: string): Set<string> {
  return new Set(ownersIn(text).flatMap((owner) => filesOfCheck(owner?.check)));
}

type Fields = { readonly protocol?: unknown; readonly check?: unknown; readonly parts?: object } | null | undefined;

/** Returns the fields of a scenario and of each part, unless the text names no file. */
function ownersIn(text: string): Fields[] {
  // Most scenarios name no file, and need not be parsed twice.
  if (!/\.m?[jt]s\b/i.test(text)) return [];
  const document = new LocatedDocument(text);
  const content = (document.errors.length > 0 ? null : document.content) as Fields;
  return [content, ...(Object.values(content?.parts ?? {}) as Fields[])];
}

/**
 * Returns the protocol of a file, and the name of its export. It has none if only a scenario of the file uses it.
 *
 * @throws UsageError if the file cannot be loaded, or does not have exactly one protocol
 */
export async function protocolExport(
  file: string,
  load?: LoadExports,
): Promise<{ readonly protocol: AnyProtocol; readonly name: string | undefined }> {
  const exported = await (await import('./load-code.js')).loadScenarioFile(file, load);
  const [first, ...others] = exportsOfKind(exported, isProtocol, ({ protocol }) => protocol);
  if (first !== undefined && others.length === 0)
    return { protocol: first, name: Object.keys(exported).find((name) => exported[name] === first) };
  if (first === undefined)
    throw new UsageError(
      'scenario-code',
      `${file} exports no protocol`,
      'expected export const mine = defineProtocol({ … })',
    );
  const names = [first, ...others].map(({ name }) => name).join(', ');
  throw new UsageError('scenario-code', `${file} exports ${others.length + 1} protocols (${names})`, 'export only one');
}
