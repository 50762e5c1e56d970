import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { getOrInsert } from '../../../../base/maps.js';
import { interpolate } from '../../../../programs/shell/interpolate.js';
import { backendNamed, POSTGRES, REDIS, type Backend } from '../backends.js';
import { madeUpValue } from '../made-up-values.js';
import { isSample } from '../sample-env.js';
import type { Definition, Mount, Port } from './definition.js';
import { readComposeEnv } from './env-file.js';
import { splitWords } from './split-words.js';

export const INIT_FOLDER = '/docker-entrypoint-initdb.d';
const SAMPLE_ENDINGS = ['', '.example', '.sample', '.template', '.dist'];
const SHELLS = ['sh', 'bash', 'ash', 'dash'];
/** A word such as `-c` or `-euxc`. */
const SHELL_FLAGS = /^-[ceux]+$/;
/** Syntax that only a shell understands, such as `$(hostname)`, a second line, or a `$` in single quotes. */
const SHELL_SYNTAX = /[\n\\`#]|\$\(|'[^']*\$/;
/** These only pass their arguments on. */
const WRAPPERS = ['exec', 'docker-entrypoint.sh'];
/** A service that runs a program such as `psql` or `redis-cli` has the image of a server only for its tools. */
const TOOL = /^(psql|pg_(dump|dumpall|restore|isready)|createdb|(redis|valkey)-(cli|sentinel|benchmark))$/;

export interface ComposeService {
  readonly name: string;
  readonly definition: Definition;
  /** The names and addresses by which other services reach it. */
  readonly hosts: readonly string[];
  /** The name of the image, without its registry, owner and tag. */
  readonly image: string | undefined;
  /** The absolute path of the build context. */
  readonly build: string | undefined;
  /** The entrypoint and the command. A shell that runs a single simple command is replaced with that command. */
  readonly words: readonly string[];
  readonly backend: Backend | undefined;
  readonly env: ReadonlyMap<string, string>;
  /** The variables that the service uses, and that have no value in the sample. */
  readonly unset: readonly string[];
  /** The files of `env_file` that are private, and have no sample. */
  readonly unreadFiles: readonly string[];
  readonly ports: readonly Port[];
  readonly mounts: readonly Mount[];
  /** The number of containers. */
  readonly replicas: number;
  /** False if `docker compose up` starts no container, because of a profile or a scale of 0. */
  readonly isActive: boolean;
}

/** @param variables the sample's values, which stand in for `.env` and the shell */
export function servicesOf(
  definitions: ReadonlyMap<string, Definition>,
  variables: ReadonlyMap<string, string>,
): ComposeService[] {
  const activeProfiles = new Set(variables.get('COMPOSE_PROFILES')?.split(/ *, */));
  const linked = new Map<string, string[]>();
  for (const [name, alias] of [...definitions.values()]
    .flatMap(({ links }) => links ?? [])
    .map((one) => one.split(':')))
    if (alias) getOrInsert(linked, name!, () => []).push(alias);
  return [...definitions].map(([name, definition]) => {
    const { env, unset, unreadFiles } = environmentOf(definition, variables);
    const image = definition.image ? basename(definition.image.split('@')[0]!).split(':')[0] : undefined;
    const words = wordsOf(definition, env);
    const mounts = Object.values(definition.volumes ?? {});
    const replicas = Number(definition.scale || definition.deploy?.replicas || 1);
    const profiles = definition.profiles ?? [];
    const isSelected = profiles.length === 0 || [...profiles, '*'].some((one) => activeProfiles.has(one));
    return {
      name,
      definition,
      hosts: [name, ...aliasesOf(definition), ...(linked.get(name) ?? [])],
      image,
      build: definition.build?.context,
      words,
      backend: backendOf({ name, image, words, env, mounts }),
      env,
      unset,
      unreadFiles,
      ports: Object.values(definition.ports ?? {}),
      mounts,
      replicas,
      isActive: isSelected && replicas > 0,
    };
  });
}

/** Returns the script that a shell among the words runs. */
export function scriptIn([program = '', ...rest]: readonly string[]): string | undefined {
  const hasOnlyFlags = rest.slice(0, -1).every((word) => SHELL_FLAGS.test(word));
  const isScript = SHELLS.includes(basename(program)) && hasOnlyFlags && rest.at(-2)?.includes('c');
  return isScript ? rest.at(-1) : undefined;
}

function aliasesOf({ container_name: container, hostname, networks }: Definition): string[] {
  const inNetworks = Object.values(networks ?? {}).flatMap((one) => [...(one?.aliases ?? []), one?.ipv4_address]);
  return [container, hostname, ...inNetworks].flatMap((name) => name ?? []);
}

function environmentOf(
  definition: Definition,
  variables: ReadonlyMap<string, string>,
): Pick<ComposeService, 'env' | 'unset' | 'unreadFiles'> {
  const env = new Map<string, string>();
  const unset = new Set(definition['x-unset']);
  const unreadFiles: string[] = [];
  for (const [file, isRequired] of Object.entries(definition.env_file ?? {})) {
    const values = valuesOfEnvFile(file, variables);
    if (values === undefined && (isRequired || existsSync(file))) unreadFiles.push(file);
    for (const [name, value] of values ?? []) env.set(name, value);
  }
  for (const [name, written] of Object.entries(definition.environment ?? {})) {
    // A name without a value passes on the variable of that name.
    const value = written ?? variables.get(name) ?? madeUpValue(name, '');
    if (value !== undefined) env.set(name, value);
    else {
      env.delete(name);
      unset.add(name);
    }
  }
  return { env, unset: [...unset], unreadFiles };
}

/**
 * Returns the values that stand in for a private file, or undefined if there are none.
 * @param variables the values that stand in for the project's main `.env`
 */
function valuesOfEnvFile(
  file: string,
  variables: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> | undefined {
  const sample = SAMPLE_ENDINGS.map((ending) => file + ending).find(isSample);
  const isMain = basename(file) === '.env' && variables.size > 0 && sample !== file;
  if (sample === undefined) return isMain ? variables : undefined;
  if (!isMain) return readComposeEnv(sample, variables);
  return new Map(
    Array.from(readComposeEnv(sample, variables), ([name, value]) => [name, variables.get(name) ?? value]),
  );
}

function wordsOf({ entrypoint, command }: Definition, env: ReadonlyMap<string, string>): string[] {
  const unwrapped = (words: string[]): string[] =>
    WRAPPERS.includes(basename(words[0] ?? '')) ? unwrapped(words.slice(1)) : words;
  const words = unwrapped([...(entrypoint ?? []), ...(command ?? [])]);
  const script = scriptIn(words)?.replaceAll('\\\n', '').trim();
  const needsShell = script === undefined || SHELL_SYNTAX.test(script);
  const simple = needsShell ? undefined : splitWords(interpolate(script, env, () => ''));
  return simple === undefined ? words : unwrapped(simple);
}

function backendOf({
  name,
  image = '',
  words,
  env,
  mounts,
}: Pick<ComposeService, 'name' | 'image' | 'words' | 'env' | 'mounts'>): Backend | undefined {
  const program = basename(words[0] ?? '');
  if (TOOL.test(program) || words.includes('--sentinel')) return undefined;
  const named = backendNamed(image) ?? backendNamed(name);
  if (named !== undefined) return named;
  if (program === 'redis-server' || program === 'valkey-server') return REDIS;
  const hasMount = (folder: string): boolean => mounts.some(({ target }) => target.startsWith(folder));
  const hasPostgresSchema = hasMount(INIT_FOLDER) && [...env.keys()].some((one) => one.startsWith('POSTGRES'));
  return program === 'postgres' || hasPostgresSchema || hasMount('/var/lib/postgresql') ? POSTGRES : undefined;
}
