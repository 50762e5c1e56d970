import { realpathSync, statSync } from 'node:fs';
import { isAbsolute, relative, sep } from 'node:path';
import { UsageError } from '../../../base/errors.js';
import { VERSION } from '../../../harness/version.js';
import { buildId } from '../../input/loading/build-id.js';
import { isCodeFile } from '../../input/files/files.js';
import { programFiles } from '../../input/loading/program-files.js';
import type { Executor } from '../pool/executor.js';
import { decode } from './encoding.js';
import { offerSchema, versionSchema, type Offer } from './messages.js';
import { isScenarioFile, type JobSources } from './remote-jobs.js';
import { Sources } from './sources.js';

/** The build that this process has loaded. The files may be replaced while it runs. */
let loadedBuild: string | undefined;

export function thisBuild(): string {
  return (loadedBuild ??= buildId());
}

/**
 * Describes the coordinator's code to the workers.
 *
 * @throws UsageError if a scenario file has no path that is valid on other machines
 */
export async function makeOffer(subject: JobSources, leaseMs: number, local: Executor): Promise<Offer> {
  const outside = subject.files.find((file) => isAbsolute(file));
  if (outside !== undefined)
    throw new UsageError(
      'pool-path',
      `${outside} is outside the working directory, so workers cannot find it`,
      'run the command and the workers in a folder that contains the scenario',
    );
  const { hashes } = new Sources(subject, await programsOf(subject, local));
  return { version: VERSION, build: thisBuild(), leaseMs, ...subject, hashes };
}

/**
 * Decodes an offer on a worker.
 *
 * @throws UsageError if the offer is invalid, or comes from another version of splitbrain
 */
export function readOffer(encoded: string): Offer {
  const { version, build } = decode(versionSchema, encoded, 'offer');
  if (version !== VERSION) throw refusal(`splitbrain is ${VERSION} on the worker, not ${version}`);
  if (buildId() !== thisBuild()) throw refusal('splitbrain has been replaced since the worker started: restart it');
  if (build !== thisBuild()) throw refusal(`splitbrain ${VERSION} is build ${thisBuild()} on the worker, not ${build}`);
  return decode(offerSchema, encoded, 'offer');
}

/**
 * Checks that a worker has the code that an offer describes. The only paths that it takes from the offer are those of
 * the scenario files. It finds their imports and programs itself, and loads a scenario only after its hashes match.
 *
 * @param allowed the real paths of the files and folders from which scenarios may be loaded
 * @throws UsageError that says what differs
 */
export async function matchOffer(offer: Offer, allowed: readonly string[], local: Executor): Promise<Sources> {
  for (const file of offer.files) checkAllowed(file, allowed);
  const check = (sources: Sources, isComplete: boolean): Sources => {
    const difference = sources.differenceFrom(offer.hashes, isComplete);
    if (difference !== null) throw refusal(difference);
    return sources;
  };
  const scenarios = check(new Sources(offer), false);
  const programs = await programsOf(offer, local);
  if (scenarios.hasChanged()) throw refusal('the files changed while the worker loaded them');
  return check(new Sources(offer, programs), true);
}

async function programsOf({ files }: JobSources, local: Executor): Promise<string[]> {
  const programs: string[] = [];
  for (const file of files) programs.push(...(await programFiles(file, local)));
  return programs;
}

function checkAllowed(file: string, allowed: readonly string[]): void {
  const exists = isScenarioFile(file) && !isAbsolute(file) && statSync(file, { throwIfNoEntry: false })?.isFile();
  const real = exists ? realpathSync(file) : undefined;
  // One message covers both cases, so that an offer cannot find out which other files exist.
  if (real === undefined || !allowed.some((path) => contains(path, real)))
    throw refusal(`${file} is not among the worker's files`);
  // Loading a file executes it, so a script that is merely in the same folder must not be loaded.
  if (isCodeFile(file) && !allowed.includes(real) && !new Sources({ files: [file], protocols: [] }).importsSplitbrain)
    throw refusal(`${file} does not import splitbrain, so it is not a scenario`);
}

function contains(folder: string, file: string): boolean {
  const path = relative(folder, file);
  return !isAbsolute(path) && !path.split(sep).some((part) => part === '..' || part === 'node_modules');
}

function refusal(reason: string): UsageError {
  return new UsageError('pool-mismatch', reason);
}
