import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { isRecord } from '../../../../base/objects.js';
import { getOrInsert } from '../../../../base/maps.js';
import { isSample } from '../sample-env.js';
import { readComposeEnv } from './env-file.js';
import { definitionSchema, type Definition } from './definition.js';
import { invalidFile, parseFile, type FieldPath } from './parse-file.js';
import { servicesOf, type ComposeService } from './service.js';

/** These limits also end cycles. */
const FILES_MAX = 100;
const EXTENDS_MAX = 20;
const SERVICES_MAX = 500;
/** Other lists are appended to those of earlier files. */
const REPLACED_LISTS = ['command', 'entrypoint'];

const paths = z.union([z.string().transform((one) => [one]), z.array(z.string()).min(1)]);
const include = z.object({ path: paths, project_directory: z.string().optional(), env_file: paths.default([]) });

export interface Compose {
  /** All files that were read. */
  readonly files: readonly string[];
  readonly services: readonly ComposeService[];
}

type Variables = ReadonlyMap<string, string>;

interface ComposeFile {
  readonly path: string;
  readonly includes: readonly z.output<typeof include>[];
  readonly services: ReadonlyMap<string, { readonly own: Definition; readonly replaced: readonly FieldPath[] }>;
}

/**
 * Merges the files in order, as `docker compose -f a -f b` does, with their `include` and `extends`.
 * @throws UsageError if a file is invalid
 */
export function readCompose(files: readonly string[], variables: Variables): Compose {
  const reader = new Reader();
  const definitions = reader.project(files, dirname(files[0]!), variables);
  if (definitions.size > SERVICES_MAX)
    throw invalidFile(files[0]!, ['services'], `expected at most ${SERVICES_MAX} services, got ${definitions.size}`);
  return { files: [...new Set(reader.files)], services: servicesOf(definitions, variables) };
}

class Reader {
  readonly files: string[] = [];

  /** @param folder the base of the relative paths in all of the files */
  project(files: readonly string[], folder: string, variables: Variables): Map<string, Definition> {
    const definitions = new Map<string, Definition>();
    const bases = new Map<string, ComposeFile>();
    const extended = (file: ComposeFile, name: string, depth: number): Definition => {
      const { own, replaced } = file.services.get(name)!;
      if (!own.extends) return own;
      const { service, file: path } = own.extends;
      const home =
        path === undefined ? file : getOrInsert(bases, path, () => this.read(path, dirname(path), variables));
      const at = ['services', name, 'extends'];
      if (!home.services.has(service)) throw invalidFile(file.path, at, `there is no service ${service}`);
      if (depth === EXTENDS_MAX)
        throw invalidFile(file.path, at, `expected no cycle, and at most ${EXTENDS_MAX} steps`);
      return merged(extended(home, service, depth + 1), own, replaced) as Definition;
    };
    for (const path of files) {
      const file = this.read(path, folder, variables);
      const add = (name: string, definition: Definition, replaced: readonly FieldPath[] = []): unknown =>
        definitions.set(name, merged(definitions.get(name), definition, replaced) as Definition);
      for (const one of file.includes)
        for (const [name, definition] of this.included(one, folder, variables)) add(name, definition);
      for (const [name, { replaced }] of file.services) {
        if (replaced.some(({ length }) => length === 0)) definitions.delete(name);
        if (Object.keys(file.services.get(name)!.own).length > 0) add(name, extended(file, name, 0), replaced);
      }
    }
    return definitions;
  }

  private included(one: z.output<typeof include>, folder: string, variables: Variables): Map<string, Definition> {
    const files = one.path.map((path) => resolve(folder, path));
    const samples = one.env_file.map((path) => resolve(folder, path)).filter(isSample);
    const base = one.project_directory === undefined ? dirname(files[0]!) : resolve(folder, one.project_directory);
    return this.project(
      files,
      base,
      new Map([...samples.flatMap((file) => [...readComposeEnv(file, variables)]), ...variables]),
    );
  }

  private read(path: string, folder: string, variables: Variables): ComposeFile {
    if (this.files.push(path) > FILES_MAX)
      throw invalidFile(path, ['include'], `expected no cycle, and at most ${FILES_MAX} files`);
    const { data, replaced, unset } = parseFile(path, variables);
    const schema = z.object({
      include: z.array(z.union([include, z.string().transform((one) => include.parse({ path: one }))])).nullish(),
      services: z.record(z.string(), definitionSchema(folder).nullable()).nullish(),
    });
    const result = schema.safeParse(data ?? {});
    if (!result.success) throw invalidFile(path, result.error.issues[0]!.path, result.error.issues[0]!.message);
    const services = new Map<string, { own: Definition; replaced: FieldPath[] }>();
    const entry = (name: string) => getOrInsert(services, name, () => ({ own: {}, replaced: [] }));
    for (const [name, own] of Object.entries(result.data.services ?? {})) entry(name).own = own ?? {};
    for (const [top, name, ...rest] of replaced) if (top === 'services' && name) entry(name).replaced.push(rest);
    for (const {
      name,
      path: [top, service],
    } of unset)
      if (top === 'services' && service) (entry(service).own['x-unset'] ??= []).push(name);
    return { path, includes: result.data.include ?? [], services };
  }
}

/** @param replaced the paths at which the earlier value is discarded */
function merged(earlier: unknown, later: unknown, replaced: readonly FieldPath[], field = ''): unknown {
  if (replaced.some(({ length }) => length === 0)) return later;
  if (Array.isArray(earlier) && Array.isArray(later) && !REPLACED_LISTS.includes(field))
    return [...new Set([...(earlier as unknown[]), ...(later as unknown[])])];
  const isOmitted = later === undefined || (later === null && isRecord(earlier));
  if (!isRecord(earlier) || !(isOmitted || isRecord(later))) return isOmitted ? earlier : later;
  const [before, after] = [new Map(Object.entries(earlier)), new Map(Object.entries(later ?? {}))];
  const entries = [...new Set([...before.keys(), ...after.keys()])].map((key) => {
    const within = replaced.flatMap(([first, ...rest]) => (first === key ? [rest] : []));
    return [key, merged(before.get(key), after.get(key), within, key)];
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}
