import type { AnyProtocol } from '../../../engine/index.js';
import type { Settings } from '../../../harness/index.js';
import { protocolFileSettings } from '../../../harness/protocol-settings.js';
import { isCodeFile, shown, storedPath } from '../files/files.js';

/**
 * Returns the built-in protocol with a name, or the protocol that a file exports.
 *
 * @throws UsageError if the name is unknown, or the file does not export exactly one protocol
 */
export async function loadProtocol(nameOrFile: string): Promise<AnyProtocol> {
  if (!isCodeFile(nameOrFile))
    return (await import('../../../harness/built-in-protocols.js')).protocolNamed(nameOrFile);
  return (await (await import('./yaml-protocols.js')).protocolExport(shown(storedPath(nameOrFile)))).protocol;
}

/** Loads the protocols of the settings that `withSettings` accepts only as objects. */
export async function settingProtocols(settings: Settings): Promise<Record<string, AnyProtocol>> {
  const named = new Map(protocolFileSettings(settings));
  if (settings['protocol'] !== undefined) named.set('protocol', settings['protocol']);
  const protocols: Record<string, AnyProtocol> = {};
  for (const [path, text] of named) protocols[path] = await loadProtocol(text);
  return protocols;
}
