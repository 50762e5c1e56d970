import { existsSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { joinPath } from '../../../base/node/native-paths.js';
import { UsageError } from '../../../base/errors.js';
import { boundsReport } from '../../../analysis/report/explore-summary.js';
import type { ExploreReport } from '../../../analysis/report/json/explore-report.js';
import { namesIn } from '../../input/files/files.js';
import { isKeptAside } from '../../output/write-output.js';
import { buildId } from '../../input/loading/build-id.js';
import { isFromAnotherBuild, readHeader, resumableStates, type CheckpointHeader } from './checkpoint.js';

/** The file in which a search is saved, and the search that `--resume` found. */
export interface FoundCheckpoint {
  readonly file: string;
  /** The header of `file`, if its search is to be continued. */
  readonly resumed?: CheckpointHeader;
  /** A checkpoint that was to be resumed, but whose search cannot be trusted. */
  readonly old?: NonNullable<ExploreReport['oldCheckpoint']>;
}

/**
 * Chooses the checkpoint file of a search. Another build may have another model, in which the saved states mean
 * something else. Its checkpoint is therefore left as it is, and this build uses a file name that includes its id.
 *
 * @param name the path without its extension
 * @throws UsageError if `resume` is set and the checkpoint is missing or cannot be read
 */
export function findCheckpoint(name: string, resume: boolean): FoundCheckpoint {
  const [usual, own] = [`${name}.checkpoint`, `${name}-${buildId()}.checkpoint`];
  const isForeign = isFromAnotherBuild(usual, buildId());
  const file = isForeign || existsSync(own) ? own : usual;
  if (!resume) return { file };
  const saved = resumableStates(file, buildId()) === undefined ? (largestKeptAside(file) ?? file) : file;
  if (existsSync(saved)) return { file: saved, resumed: readHeader(saved) };
  if (!isForeign)
    throw new UsageError('no-checkpoint', `nothing to resume: ${file} does not exist`, 'leave out --resume');
  const { version, bounds, transport, nodes, totals } = readHeader(usual);
  const { states, transitions, depth } = totals;
  const limits = bounds && transport && { bounds: boundsReport(bounds), transport };
  return { file, old: { file: usual, version, ...limits, ...(nodes && { nodes }), states, transitions, depth } };
}

/** Returns the largest search of today's code that a smaller search of other code has moved aside. */
function largestKeptAside(file: string): string | undefined {
  const folder = dirname(file);
  const kept = namesIn(folder)
    .filter((name) => isKeptAside(name, basename(file)))
    .map((name) => joinPath(folder, name))
    .map((path) => ({ path, states: resumableStates(path, buildId()) ?? 0 }));
  return kept.filter(({ states }) => states > 0).sort((a, b) => b.states - a.states)[0]?.path;
}
