import { basename, dirname, join, resolve } from 'node:path';
import { parseDocument, visit } from 'yaml';
import { z } from 'zod';
import { UsageError } from '../../../engine/errors.js';
import { namesIn, readText, shown } from '../../input/files/files.js';
import { backendNamed, POSTGRES, type Backend } from './backends.js';
import { interpolate } from '../../../runtime/shell/interpolate.js';
import { madeUpValue } from './made-up-values.js';
import type { Project } from './project.js';
import { isSample, readSample } from './sample-env.js';

const FILE_NAME = /^(?:docker-)?compose(?:[.-](.+?))?\.ya?ml(?:\.(?:example|sample|dist))?$/i;
const SUBFOLDERS = ['.', 'docker', '.docker', 'deploy', '.devcontainer'];

const text = z.string();
const listOf = <T extends z.ZodType>(item: T) => z.array(item).nullish();
const serviceSchema = z.object({
  image: text.nullish(),
  container_name: text.nullish(),
  build: z.union([text, z.object({ context: text.default('.') }).transform(({ context }) => context)]).nullish(),
  command: z.union([text, z.array(text).transform((words) => words.join(' '))]).nullish(),
  environment: z
    .union([z.array(text), z.record(text, text.nullable())], 'expected a mapping, or a list of NAME=value')
    .nullish(),
  env_file: z.union([text, z.array(z.union([text, z.object({ path: text }).transform(({ path }) => path)]))]).nullish(),
  ports: listOf(z.union([text, z.object({ target: text, published: text.optional() })])),
  volumes: listOf(z.union([text, z.object({ source: text.default(''), target: text })])),
});
const fileSchema = z.object({ services: z.record(text, serviceSchema.nullable()).nullish() }).nullable();

export interface ComposeService {
  readonly name: string;
  /** The names by which other services reach it. */
  readonly hosts: string[];
  /** The name of the image, without its registry, owner and tag. */
  image?: string;
  /** The absolute path of the build context. */
  build?: string;
  command?: string;
  backend?: Backend | undefined;
  readonly env: Map<string, string>;
  readonly ports: { readonly published: number; readonly target: number }[];
  readonly mounts: { readonly source: string; readonly target: string }[];
}

export interface Compose {
  readonly files: readonly string[];
  readonly services: readonly ComposeService[];
}

/**
 * Reads the variant of the compose file that suits a simulation best.
 * @param variables the sample's values. Docker would take them from the private `.env` and the shell.
 * @throws UsageError if the main compose file is invalid
 */
export function findCompose(project: Project, variables: ReadonlyMap<string, string>): Compose | undefined {
  const filesIn = (folder: string): string[] =>
    namesIn(folder).flatMap((name) => (FILE_NAME.test(name) ? [join(folder, name)] : []));
  const folders = project.folders.flatMap((folder) => SUBFOLDERS.map((name) => join(folder, name)));
  const files = folders.map(filesIn).find(({ length }) => length > 0) ?? [];
  const main = files.find((file) => variantOf(file) === '') ?? files[0];
  if (main === undefined) return undefined;
  const usual = [main, ...files.filter((file) => file !== main && variantOf(file) === 'override')];
  const candidates = [readCompose(usual, variables)];
  for (const file of files.filter((one) => !usual.includes(one))) {
    try {
      const alone = readCompose([file], variables);
      const isOverlay = alone.services.some(({ image, build }) => (image ?? build) === undefined);
      candidates.push(isOverlay ? readCompose([main, file], variables) : alone);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
    }
  }
  return candidates.sort((a, b) => drawbacks(a) - drawbacks(b))[0];
}

function variantOf(file: string): string {
  return FILE_NAME.exec(basename(file))![1] ?? '';
}

function drawbacks({ files, services }: Compose): number {
  const hasPostgres = services.some(({ backend }) => backend === POSTGRES);
  const needsOtherDatabase = !hasPostgres && services.some(({ backend }) => backend?.isDatabase);
  const variant = variantOf(files.at(-1)!);
  const isAlternative = hasPostgres || /sqlite|^(override)?$/i.test(variant);
  if (/\b(tests?|ci|e2e)\b/.test(variant) || !isAlternative) return 3;
  return hasPostgres ? 0 : needsOtherDatabase ? 2 : 1;
}

/** Merges the files in order, as `docker compose -f a -f b` does. */
function readCompose(files: readonly string[], variables: ReadonlyMap<string, string>): Compose {
  const services = new Map<string, ComposeService>();
  for (const file of files) {
    for (const [name, fields] of Object.entries(parseFile(shown(file), variables)?.services ?? {})) {
      if (!services.has(name)) services.set(name, { name, hosts: [name], env: new Map(), ports: [], mounts: [] });
      merge(services.get(name)!, fields ?? {}, dirname(file));
    }
  }
  return { files, services: [...services.values()] };
}

function parseFile(file: string, variables: ReadonlyMap<string, string>): z.output<typeof fileSchema> {
  const document = parseDocument(readText(file).replace(/\r\n?/g, '\n'), { merge: true, logLevel: 'error' });
  visit(document, {
    Scalar(key, node) {
      // A value keeps its spelling: the password 007 is not the number 7.
      if (key !== 'key' && node.value !== null)
        node.value = interpolate(node.source ?? '', variables, (name) => madeUpValue(name, '') ?? '');
    },
  });
  try {
    if (document.errors[0] !== undefined) throw document.errors[0];
    return fileSchema.parse(document.toJS());
  } catch (error) {
    const issue = error instanceof z.ZodError ? error.issues[0] : undefined;
    const problem = issue ? [issue.path.join('.'), issue.message] : [(error as Error).message.replace(/:?\n.*/s, '')];
    throw new UsageError('file', [file, ...problem].filter(Boolean).join(': '));
  }
}

function merge(service: ComposeService, fields: z.output<typeof serviceSchema>, folder: string): void {
  const { image, build, command, environment, container_name: alias } = fields;
  if (image) service.image = basename(image).replace(/[:@].*/, '');
  if (build) service.build = resolve(folder, build);
  if (command) service.command = command;
  if (alias) service.hosts.push(alias);
  service.backend = backendNamed(service.image ?? '') ?? backendNamed(service.name);
  for (const file of [fields.env_file ?? []].flat().map((one) => resolve(folder, one)))
    if (isSample(file)) for (const [name, value] of readSample(file)) service.env.set(name, value);
  const entries = Array.isArray(environment)
    ? environment.map((line) => line.split(/=(.*)/s))
    : Object.entries(environment ?? {});
  for (const [name, value] of entries) {
    // A name without a value passes on a variable of the shell.
    service.env.set(name.trim(), value ?? service.env.get(name) ?? '');
  }
  for (const port of fields.ports ?? []) {
    const [target = '', published = target] =
      typeof port === 'string' ? port.split(':').reverse() : [port.target, port.published];
    const inside = parseInt(target, 10);
    if (inside > 0) service.ports.push({ published: parseInt(published, 10) || inside, target: inside });
  }
  for (const volume of fields.volumes ?? []) {
    const [source = '', target] = typeof volume === 'string' ? volume.split(':') : [volume.source, volume.target];
    if (target !== undefined) service.mounts.push({ source: resolve(folder, source.replaceAll('\\', '/')), target });
  }
}
