import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, matchesGlob, relative, resolve } from 'node:path';
import { parseDocument, visit } from 'yaml';
import { jsonOr } from '../../../../checkers/values.js';
import type { OmittedInput } from '../../../../analysis/report/json/study-report.js';
import { shellWord } from '../../../../analysis/report/shell-words.js';
import { relativePath } from '../../../../base/node/native-paths.js';
import { inheritPrivacy, outputMode } from '../../../../base/node/private-output.js';
import { fileProblem, isYaml, shown, textIfReadable } from '../../../input/files/files.js';
import { removeIfExists } from '../../../output/partial-file.js';
import { writeOutput } from '../../../output/write-output.js';
import { sha256Of } from '../../../input/loading/file-reads.js';
import { hashIfReadable } from '../../../output/output-records.js';
import { COPIED_MAX_BYTES } from './log-excerpts.js';
import { CODE_NAME, isInside, type StudySources } from './study-sources.js';

/** The folder with the copies. */
const INPUTS_FOLDER = 'study-inputs';
const OWNER_EXECUTES = 0o100;

/** An input of a study. */
interface ArtifactFile {
  /** The place of its copy, relative to the output folder. */
  readonly path: string;
  /** Absent if the file is unavailable. */
  readonly sha256?: string;
  /** The reason why there is no copy. */
  readonly omitted?: OmittedInput['reason'];
}

export interface StudyArtifact {
  /** Repeats the study, if it is run in the output folder. */
  readonly command: string;
  readonly packages: readonly string[];
  readonly files: readonly ArtifactFile[];
}

/** Returns the checksum of each file that an earlier study has copied to this folder, according to its manifest. */
export function earlierCopies(folder: string): ReadonlyMap<string, string | undefined> {
  const manifest = jsonOr(textIfReadable(join(folder, 'manifest.json')) ?? '', null);
  const files = (manifest as { readonly artifact?: Partial<StudyArtifact> } | null)?.artifact?.files;
  const copies = ((Array.isArray(files) ? files : []) as readonly ArtifactFile[])
    .filter(({ omitted }) => omitted === undefined)
    .map(({ path, sha256 }) => [resolve(folder, String(path)), sha256] as const);
  return new Map(copies.filter(([copy]) => isInside(copy, resolve(folder, INPUTS_FOLDER))));
}

/**
 * Copies the inputs of a study to its output folder. The copies keep their positions relative to each other and to the
 * working directory, so imports and paths need no change.
 *
 * @param earlier the earlier copies, which are removed unless they have been edited
 * @throws UsageError if a file cannot be copied
 */
export function writeArtifact(
  sources: StudySources,
  folder: string,
  earlier: ReadonlyMap<string, string | undefined>,
): { readonly artifact: StudyArtifact; readonly omittedInputs: readonly OmittedInput[] } {
  const { studyFile, descriptions, files, unlisted, excerpts, generated, packages } = sources;
  const copies = resolve(folder, INPUTS_FOLDER);
  // A study that is repeated into the folder of its own inputs leaves them where they are.
  const root = isInside(studyFile, copies) ? copies : rootOf(sources);
  const copyOf = (file: string): string => join(copies, isInside(file, root) ? relative(root, file) : basename(file));
  if (root !== copies) removeUnedited(earlier, files);
  for (const file of files) inheritPrivacy(statSync(file));

  const listed: ArtifactFile[] = [];
  const omittedInputs: OmittedInput[] = [];
  const copied = new Set<string>();
  for (const file of files) {
    const path = relativePath(folder, copyOf(file));
    const isUnlisted = unlisted.includes(file) && copyOf(file) !== file;
    const omitted = isInside(file, root) ? whyOmitted(file, isUnlisted) : 'unavailable';
    if (omitted === undefined) {
      const isDescription = isYaml(file) && descriptions.includes(file);
      const portable = isDescription ? withRelativePaths(file, files) : undefined;
      if (copyOf(file) !== file) copyFile(file, copyOf(file), portable ?? excerpts.get(file) ?? undefined);
      copied.add(file);
    } else {
      omittedInputs.push({ path: relativePath(dirname(studyFile), file), reason: omitted });
    }
    const checksum = omitted !== 'unavailable' && {
      sha256: sha256Of(omitted === undefined ? copyOf(file) : file),
    };
    listed.push({ path, ...checksum, ...(omitted && { omitted }) });
  }
  for (const scenario of generated) {
    const changed = withPaths(scenario, (written) => {
      const file = resolve(scenario, '..', written);
      return copied.has(file) && CODE_NAME.test(written) ? relativePath(dirname(scenario), copyOf(file)) : undefined;
    });
    if (changed !== undefined) writeOutput(scenario, [changed], { kind: 'study' });
  }

  const start = isInside(process.cwd(), root) ? copyOf(process.cwd()) : copies;
  mkdirSync(start, { recursive: true });
  const word = (from: string, to: string): string => shellWord(relativePath(from, to));
  const study = `npx splitbrain study ${word(start, copyOf(studyFile))} --out ${word(start, resolve(folder, 'repeated'))}`;
  return { artifact: { command: `cd ${word(folder, start)} && ${study}`, packages, files: listed }, omittedInputs };
}

function removeUnedited(copies: ReadonlyMap<string, string | undefined>, inputs: readonly string[]): void {
  for (const [copy, sha256] of copies)
    if (!inputs.includes(copy) && hashIfReadable(copy) === sha256) removeIfExists(copy);
}

/** Returns the innermost folder that has all inputs, and also the working directory if their paths may start there. */
function rootOf({ studyFile, files, needsWorkingDirectory }: StudySources): string {
  const regular = files.filter((file) => statSync(file).isFile());
  const usesWorkingDirectory = needsWorkingDirectory || regular.some((file) => isInside(file, process.cwd()));
  const paths = usesWorkingDirectory ? [...regular, process.cwd()] : regular;
  let root = dirname(studyFile);
  while (dirname(root) !== root && !paths.every((path) => isInside(path, root))) root = dirname(root);
  return root;
}

function whyOmitted(file: string, isUnlisted: boolean): ArtifactFile['omitted'] {
  const stats = statSync(file);
  if (!stats.isFile()) return 'unavailable';
  if (stats.size > COPIED_MAX_BYTES) return 'large';
  return isUnlisted ? 'unlisted' : undefined;
}

/** Makes a copy that nobody can read who cannot read the original. */
function copyFile(file: string, copy: string, text?: string): void {
  let content: Uint8Array;
  try {
    content = text === undefined ? readFileSync(file) : Buffer.from(text);
  } catch (error) {
    throw fileProblem(`cannot copy ${shown(file)} to`, shown(copy), error);
  }
  const mode = statSync(file).mode & (outputMode() | OWNER_EXECUTES);
  writeOutput(copy, content, { kind: 'study', mode, ...(text === undefined && { isCompressed: false }) });
}

/** An absolute path would lead from the copy back to the original. */
function withRelativePaths(yamlFile: string, inputs: readonly string[]): string | undefined {
  const namesInput = (written: string): boolean =>
    inputs.some((file) => file === resolve(written) || matchesGlob(file, written));
  return withPaths(yamlFile, (written) =>
    isAbsolute(written) && namesInput(written) ? relativePath(dirname(yamlFile), written) : undefined,
  );
}

/** Returns the text of a YAML file with some strings replaced, or undefined if `replacement` has changed none. */
function withPaths(yamlFile: string, replacement: (written: string) => string | undefined): string | undefined {
  const text = textIfReadable(yamlFile) ?? '';
  const pieces: string[] = [];
  let end = 0;
  visit(parseDocument(text), {
    Scalar(key, { value, range }) {
      const path = key !== 'key' && typeof value === 'string' ? replacement(value) : undefined;
      if (path === undefined || !range) return;
      pieces.push(text.slice(end, range[0]), JSON.stringify(path));
      end = range[1];
    },
  });
  return pieces.length === 0 ? undefined : pieces.join('') + text.slice(end);
}
