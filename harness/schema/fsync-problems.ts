import { familyOf } from '../../engine/faults/fault.js';
import type { AnyProtocol } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Path, Problem } from './problems.js';
import type { ScenarioData } from './schema.js';

const MESSAGE = 'the fault fsync needs programs, because handlers have no files; for them, use { do: disk, how: full }';

/** Finds the uses of the fault `fsync` in a scenario whose nodes have no file system. */
export function fsyncProblems({ faults = [], swarm }: ScenarioData, protocol: AnyProtocol): Problem[] {
  if (nodeKindOf(protocol).boot !== undefined) return [];
  const paths: Path[] = [
    ...faults.flatMap((fault, i) => (familyOf(fault) === 'fsync' ? [['faults', i]] : [])),
    ...(['kinds', 'families'] as const).flatMap((key) => (swarm?.[key]?.includes('fsync') ? [['swarm', key]] : [])),
  ];
  return paths.map((path) => ({ path, message: MESSAGE }));
}
