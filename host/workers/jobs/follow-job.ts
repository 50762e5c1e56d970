import { statSync } from 'node:fs';
import { UsageError, type AnyProtocol, type HostServices } from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { followModel } from '../../../harness/model-trace/follow-model.js';
import { SPECIFICATIONS } from '../../../harness/model-trace/specifications/built-in-specifications.js';
import type { Specification } from '../../../harness/model-trace/specifications/specification.js';
import { readText, shown } from '../../input/files/files.js';
import type { FollowReport } from '../../../analysis/report/json/follow-report.js';
import type { Job } from '../pool/jobs.js';
import type { LoadScenario } from '../../input/loading/load.js';
import { protocolsOfSettings } from '../../input/files/script-file.js';

export async function executeFollow(
  { trace, mapping, bug }: Extract<Job, { kind: 'follow' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<FollowReport> {
  const how = builtInMapping(mapping) ?? readText(mapping);
  const followed = followModel(readText(trace), how, {
    traceFile: shown(trace),
    mappingFile: shown(mapping),
    host,
    ...(typeof how === 'string' && { protocolNamed: await handlersOf(how, mapping, load) }),
    ...(bug !== undefined && { bug }),
  });
  return { trace, ...followed };
}

/**
 * Returns the built-in mapping of this name, or undefined if the argument is a file.
 *
 * @throws UsageError if the argument is neither, or is a specification instead of its mapping
 */
function builtInMapping(name: string): Specification | undefined {
  const isFile = statSync(name, { throwIfNoEntry: false })?.isFile() === true;
  const isSpecification = /\.(?:tla|qnt)$/.test(name);
  if (!isSpecification && (isFile || /[./\\]/.test(name))) return undefined;
  const found = SPECIFICATIONS.find((specification) => specification.name === name);
  if (found !== undefined) return found;
  const names = SPECIFICATIONS.map((specification) => specification.name).join(', ');
  throw new UsageError('mapping', `${name} is not a mapping`, `give --map a YAML file, or one of ${names}`);
}

async function handlersOf(text: string, file: string, load: LoadScenario): Promise<(name: string) => AnyProtocol> {
  const { protocolNamed } = await protocolsOfSettings(text, file, load);
  return (name) => {
    const protocol = protocolNamed(name);
    const kind = nodeKindOf(protocol);
    if (kind.canCopyState) return protocol;
    throw new UsageError('follow', `${name} runs ${kind.name}, but follow can drive only the handlers of a protocol`);
  };
}
