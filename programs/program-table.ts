import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { types } from 'node:util';
import { isRecord } from '../base/objects.js';
import { AGREED_LEADER_OPTIONS, areAgreedLeaderOptions } from '../engine/election/agreed-leader.js';
import { formatValue } from '../engine/content/format-plain.js';
import { UsageError } from '../base/errors.js';
import { US_PER_MS, type Micros } from '../engine/time.js';
import { checkedInputsOf } from './checked-inputs.js';
import { decoderFormat } from './decoder-format.js';
import { forgetFiles } from './javascript/loader/file-cache.js';
import { runMain } from './javascript/loader/module-loader.js';
import { whyNoReplacement } from './javascript/loader/replacements.js';
import { realPath } from './javascript/loader/source-files.js';
import { shownPath } from './javascript/process/call-site.js';
import type { Program } from './program.js';
import type { StartableProgram } from './startable-program.js';
import { CONSENSUS_CHECKS, type ProgramsDefinition } from './programs-definition.js';
import { clientProgram } from './services/maelstrom/clients.js';
import { maelstromNode } from './services/maelstrom/maelstrom-node.js';
import { servicePrograms } from './services/maelstrom/services.js';
import { simulatedNode } from './services/maelstrom/simulated-node.js';
import { MAELSTROM_WORKLOADS, type MaelstromWorkload } from './services/maelstrom/workload-name.js';
import type { WireFormat } from './system/labels/wire-format.js';
import { compiledSourceAt, keyOfSource, whyNoProgram, type CompiledSource } from './wasm/compiled-source.js';
import { readEnvFile } from './env-file.js';
import type { Host } from './system/host.js';
import { compileLogRules, hasLeaderGroup, LogReader, type LogRule } from './system/log-rules.js';
import { nodeWithId } from './system/roles/node-ids.js';
import { statusRouteSchema } from './system/roles/status-route.js';
import { StatusPoller } from './javascript/http/status-poller.js';
import type { SimulatedProcess } from './javascript/process/simulated-process.js';
import { AddressMap } from './system/net/address-map.js';
import { commandProgram, goCommandIn, isCommandLine } from './command-program.js';
import { importedProgram, type GoCommand } from './wasm/go/go-command.js';
import { goProgram, hasOwnTransport } from './wasm/go/go-program.js';
import { goTestProgram } from './wasm/go/test/go-test-program.js';
import { loadWasmProgram, type LoadedProgram } from './wasm/wasm-program.js';
import { posixPath } from '../base/node/native-paths.js';
import type { OpenRecording, RuntimeExtension } from './runtime-extension.js';

const RESTART_DELAY_MS = 100;

type Rule = readonly [expected: string, test: (value: unknown) => boolean];

const isString = (value: unknown): value is string => typeof value === 'string';
const isBuiltIn = (value: unknown): value is StartableProgram =>
  isRecord(value) && typeof value['start'] === 'function';
const isProgram = (value: unknown): boolean => isString(value) || isBuiltIn(value);
export const isPort = (key: string): boolean => /^[1-9]\d*$/.test(key) && Number(key) <= 65_535;
const oneOf = (...values: unknown[]): Rule => [values.join(' or '), (value) => values.includes(value)];
const isPatterns = (value: unknown): boolean =>
  isRecord(value) && Object.values(value).every((one) => isString(one) || types.isRegExp(one));
const STRINGS: Rule = ['a list of strings', (value) => Array.isArray(value) && value.every(isString)];
const isConvergenceOption = ([name, value]: [string, unknown]): boolean =>
  name === 'withinMs' ? Number.isFinite(value) && (value as number) > 0 : name === 'keeps' && STRINGS[1](value);

const RULES: Readonly<Record<keyof ProgramsDefinition, Rule>> = {
  name: ['a string', isString],
  base: ['import.meta.url', (value) => isString(value) || value instanceof URL],
  programs: [
    'a file, or an object with a file for each node name',
    (value) => isProgram(value) || (isRecord(value) && Object.values(value).every(isProgram)),
  ],
  client: ['a file', isProgram],
  maelstrom: oneOf(...MAELSTROM_WORKLOADS),
  requests: STRINGS,
  library: oneOf(true, false),
  consensus: [
    `true, strict, or a list of ${CONSENSUS_CHECKS.join(', ')}`,
    (value) =>
      typeof value === 'boolean' ||
      value === 'strict' ||
      (Array.isArray(value) && value.every(oneOf(...CONSENSUS_CHECKS)[1])),
  ],
  agreedLeader: [
    `true, or ${AGREED_LEADER_OPTIONS}`,
    (value) => typeof value === 'boolean' || areAgreedLeaderOptions(value),
  ],
  convergence: [
    'true, or an object with withinMs (a number > 0) and keeps (a list of requests)',
    (value) => typeof value === 'boolean' || (isRecord(value) && Object.entries(value).every(isConvergenceOption)),
  ],
  env: [
    'an object of strings, numbers and booleans',
    (value) =>
      isRecord(value) && Object.values(value).every((one) => ['string', 'number', 'boolean'].includes(typeof one)),
  ],
  replace: [
    'an object with a file for each package',
    (value) => isRecord(value) && Object.values(value).every(isString),
  ],
  envFile: ['a file', isString],
  recording: [
    'an object with a folder and a command',
    (value) => isRecord(value) && isString(value['folder']) && Object.values(value).every(isString),
  ],
  addresses: [
    'an object with a node for each address',
    (value) => isRecord(value) && Object.values(value).every(isString),
  ],
  onFailure: oneOf('violation', 'restart'),
  restartDelayMs: ['a number above 0', (value) => Number.isFinite(value) && (value as number) > 0],
  crashScope: oneOf('process', 'machine'),
  fileSystem: oneOf('posix', 'ext4'),
  invariants: ['a list', Array.isArray],
  messages: STRINGS,
  decoders: [
    'an object with a function for each port number',
    (value) => isRecord(value) && Object.entries(value).every(([key, one]) => isPort(key) && typeof one === 'function'),
  ],
  marks: STRINGS,
  logs: [
    'an object with roles and marks, which have a regular expression for each name, and leader, which is one',
    (value) =>
      isRecord(value) &&
      Object.entries(value).every(([key, one]) =>
        key === 'leader'
          ? isPatterns({ leader: one ?? '' })
          : ['roles', 'marks'].includes(key) && isPatterns(one ?? {}),
      ),
  ],
  status: [
    'an object with a path such as /status, the name of a field as role or leader, and optionally term, leaderRole, port and everyMs',
    (value) => statusRouteSchema.safeParse(value).success,
  ],
  nodeIds: [
    'an object with a string or a number for each node',
    (value) => isRecord(value) && Object.values(value).every((id) => isString(id) || Number.isFinite(id)),
  ],
  faultModel: ['an object', isRecord],
};

/** A validated definition: the program of each node and of the clients. */
export class ProgramTable {
  /** The absolute paths of the programs that are files, and of the files that services read. */
  readonly files: string[] = [];
  readonly client: StartableProgram | undefined;
  /** Set if the programs speak Maelstrom's protocol. */
  readonly workload: MaelstromWorkload | undefined;
  readonly requests: readonly string[];
  /** The time until a failed process is restarted, or null if a failure is a violation. */
  readonly restartDelay: Micros | null;
  /** The time until a process is restarted if its failure counts as a crash, whatever `onFailure` says. */
  readonly crashDelay: Micros;
  /** The formats of the decoders, by port. */
  private readonly decoders: ReadonlyMap<number, WireFormat>;
  readonly addresses: AddressMap;
  readonly recording: OpenRecording | undefined;
  readonly logRules: readonly LogRule[];
  private readonly replacements = new Map<string, string>();
  private readonly modules = new Map<string, LoadedProgram>();
  /** The variables of `envFile` and `env`. */
  readonly env: NonNullable<ProgramsDefinition['env']>;
  private readonly byPattern: readonly (readonly [pattern: string, StartableProgram])[];

  constructor(
    private readonly definition: ProgramsDefinition,
    readonly extension: RuntimeExtension,
  ) {
    checkFields(definition);
    forgetFiles();
    const { programs, client, onFailure, restartDelayMs = RESTART_DELAY_MS } = definition;
    this.recording = this.readRecording();
    this.env = { ...this.recording?.defaultOptions, ...this.readEnvironment() };
    for (const [name, file] of Object.entries(definition.replace ?? {})) this.addReplacement(name, this.resolve(file));
    this.logRules = compileLogRules(definition.logs);
    const entries = isString(programs) || isBuiltIn(programs) ? [['*', programs] as const] : Object.entries(programs);
    this.workload = this.workloadOf([...entries.map(([, program]) => program), client]);
    const services = this.workload === undefined ? [] : Object.entries(servicePrograms());
    this.byPattern = [
      ...services,
      ...entries.map(([pattern, program]) => [pattern, this.nodeProgram(program)] as const),
    ];
    const nodeRunning = (service: string): string | undefined =>
      this.byPattern.find(([, program]) => program.isService === true && program.name === service)?.[0];
    this.addresses = new AddressMap({ ...this.recording?.addresses(nodeRunning), ...definition.addresses });
    this.client = client === undefined ? this.workload && clientProgram(this.workload) : this.startable(client);
    this.requests = definition.requests ?? [];
    const decoders = Object.entries(definition.decoders ?? {});
    this.decoders = new Map(decoders.map(([port, decoder]) => [Number(port), decoderFormat(port, decoder)]));
    this.crashDelay = Math.ceil(restartDelayMs * US_PER_MS);
    this.restartDelay = onFailure === 'restart' ? this.crashDelay : null;
  }

  get all(): StartableProgram[] {
    return [...this.byPattern.map(([, program]) => program), ...(this.client ? [this.client] : [])];
  }

  get declaresRoles(): boolean {
    return this.definition.status !== undefined || this.logRules.some(({ role }) => role !== undefined);
  }

  /** @throws UsageError if no entry matches the node */
  programOf(node: string): StartableProgram {
    const matches = (pattern: string): boolean =>
      pattern === node || (pattern.endsWith('*') && node.startsWith(pattern.slice(0, -1)));
    const found = this.byPattern.find(([pattern]) => matches(pattern));
    if (found !== undefined) return found[1];
    const patterns = this.byPattern.map(([pattern]) => pattern).join(', ') || 'nothing';
    throw new UsageError(
      'programs',
      `the node ${node} has no program: programs lists ${patterns}`,
      `add an entry for ${node}, or for a prefix such as ${node.replace(/\d+$/, '')}*`,
    );
  }

  /**
   * Identifies the code of a node. Arguments do not count, because replicas often differ in one such as `--id 2`. The
   * options of a service are its code, so each entry for a service is different.
   */
  codeOf(node: string): string {
    const program = this.programOf(node);
    if (program.isService === true) return `service ${this.all.indexOf(program)}`;
    const main = program.command?.dryRunWith({}).calls.at(-1);
    return main?.code ?? main?.file ?? program.file ?? program.name;
  }

  /** Applies the settings that concern a whole host. For a node, call it at each start. */
  configure(host: Host): void {
    host.replacements = this.replacements;
    host.fileSystem = this.definition.fileSystem ?? 'posix';
    host.addresses = this.addresses;
    host.nodeBehind = (name) => this.nodeBehind(name.toLowerCase(), host);
    if (host.machine.isClient) return;
    host.runsLibrary = this.definition.library === true;
    host.checksConsensus = Boolean(this.definition.consensus);
    host.checkedInputs = checkedInputsOf(this.definition);
    host.decoders = this.decoders;
    if (this.logRules.length > 0) host.logReader = this.logReaderOf(host);
  }

  /** Starts the polls of a node's status route, if it has one. Call it in the first step of the process. */
  pollStatus(process: SimulatedProcess): void {
    const { status, nodeIds = {} } = this.definition;
    const members = process.host.machine.members();
    for (const [field, byNode] of Object.entries({ 'status.port': status?.port, nodeIds })) {
      const unknown = Object.keys(byNode ?? {}).find((node) => !members.includes(node));
      if (unknown !== undefined)
        throw new UsageError('programs', `${field}: expected one of the nodes ${members.join(', ')}, got ${unknown}`);
    }
    if (status !== undefined) new StatusPoller(process, status, nodeIds).start();
  }

  private logReaderOf(host: Host): LogReader {
    const { agreedLeader = false, logs: { leader, roles = {} } = {}, nodeIds = {} } = this.definition;
    const patterns = Object.values(roles);
    // With a single role, no line says that a node has stopped leading.
    const rolesNameLeaders = agreedLeader !== false && patterns.length > 1 && patterns.some(hasLeaderGroup);
    const nodeOf = (id: string): string | null => nodeWithId(id, host, nodeIds);
    return new LogReader(host, this.logRules, leader !== undefined || rolesNameLeaders ? nodeOf : undefined);
  }

  private nodeBehind(name: string, host: Host): string | undefined {
    const owner = host.machine.members().find((node) => this.programOf(node).hostName?.name.toLowerCase() === name);
    return owner && this.programOf(owner).hostName!.nodeOf(host.resolve(owner)!);
  }

  private addReplacement(name: string, file: string): void {
    const problem = whyNoReplacement(name, file);
    if (problem !== null) throw new UsageError('programs', `replace: ${name}: ${problem}`);
    this.replacements.set(name, posixPath(realPath(file)));
    this.files.push(file);
  }

  private readEnvironment(): ProgramTable['env'] {
    const { env = {}, envFile } = this.definition;
    if (envFile === undefined) return env;
    const path = this.resolve(envFile);
    this.files.push(path);
    const sample = Object.entries(readEnvFile(path, env)).filter(([name]) => !this.recording?.hasVariable(name));
    return { ...Object.fromEntries(sample), ...env };
  }

  private readRecording(): OpenRecording | undefined {
    const { recording: source } = this.definition;
    if (source === undefined) return undefined;
    const recording = this.extension.openRecording(this.resolve(source.folder), source.command);
    this.files.push(recording.file);
    return recording;
  }

  private resolve(path: string): string {
    const base = String(this.definition.base ?? './scenario');
    return resolve(base.startsWith('file:') ? fileURLToPath(base) : base, base.endsWith('/') ? '' : '..', path);
  }

  private workloadOf(programs: readonly (Program | undefined)[]): MaelstromWorkload | undefined {
    const written = programs.filter(isString);
    const paths = written.filter((program) => !isCommandLine(program, this.resolve(program)));
    const sources = paths.flatMap((program) => compiledSourceAt(this.resolve(program)) ?? []);
    const other = (['client', 'requests'] as const).find((field) => this.definition[field] !== undefined);
    const isOrdinary = other !== undefined || paths.length < written.length;
    const speaksMaelstrom = (source: CompiledSource): boolean =>
      source.language !== 'go' || !(isOrdinary || hasOwnTransport(this.moduleOf(source)));
    const workload = this.definition.maelstrom ?? (sources.some(speaksMaelstrom) ? 'lin-kv' : undefined);
    if (workload === undefined || other === undefined) return workload;
    const message = `${other} cannot be used with programs that speak Maelstrom's protocol, as Rust programs and .wasm files do`;
    throw new UsageError('programs', message, 'choose their requests with a workload, such as maelstrom: lin-kv');
  }

  private moduleOf(source: CompiledSource): LoadedProgram {
    const key = keyOfSource(source);
    if (!this.modules.has(key)) this.modules.set(key, loadWasmProgram(source));
    return this.modules.get(key)!;
  }

  /** Recognizes an ordinary Go program, with or without arguments. */
  private goCommandOf(program: string): GoCommand | undefined {
    if (this.workload !== undefined) return undefined;
    const path = this.resolve(program);
    if (isCommandLine(program, path)) return goCommandIn(program, this.resolve('.'));
    const source = compiledSourceAt(path) ?? importedProgram(program, this.resolve('.'));
    return source && { source, callWith: (env) => ({ args: [], env }) };
  }

  private nodeProgram(program: Program): StartableProgram {
    if (!isString(program) || !isCommandLine(program, this.resolve(program)) || this.goCommandOf(program))
      return this.startable(program);
    if (this.workload !== undefined) {
      const message = `cannot run the program ${program}: there is no such file`;
      throw new UsageError('programs', message, "a program that speaks Maelstrom's protocol cannot be a command line");
    }
    const name =
      String(this.definition.base ?? '')
        .split(/[/\\]/)
        .at(-1) || 'scenario';
    return this.startable(commandProgram(program, this.resolve(name)));
  }

  private startable(program: Program): StartableProgram {
    if (!isString(program)) {
      const builtIn = program as StartableProgram;
      const bound = builtIn.bind?.((path) => this.resolve(path));
      this.files.push(...((bound ?? builtIn).inputs ?? []));
      return bound === undefined ? builtIn : { ...builtIn, ...bound };
    }
    const command = this.goCommandOf(program);
    if (command !== undefined) {
      const asProgram = command.source.isTest === true ? goTestProgram : goProgram;
      return this.startable(asProgram(command, this.moduleOf(command.source)));
    }
    const path = this.resolve(program);
    const problem = whyNoProgram(path, shownPath(path));
    if (problem !== null) {
      const hint =
        this.definition.base === undefined
          ? 'for paths relative to the scenario file, add base: import.meta.url'
          : undefined;
      throw new UsageError('programs', `cannot run the program ${program}: ${problem}`, hint);
    }
    if (this.workload !== undefined) return this.startable(maelstromNode(simulatedNode(path, []), this.workload));
    this.files.push(path);
    return { name: shownPath(path), file: path, start: (process) => runMain(process, path) };
  }
}

function checkFields(definition: ProgramsDefinition): void {
  const fail = (message: string, hint?: string): never => {
    throw new UsageError('programs', `definePrograms: ${message}`, hint);
  };
  if (!isRecord(definition)) fail(`expected an object, got ${formatValue(definition)}`);
  for (const [field, value] of Object.entries({ ...definition, programs: definition.programs })) {
    if (!Object.hasOwn(RULES, field)) fail(`unknown field ${field}`, `known fields: ${Object.keys(RULES).join(', ')}`);
    const [expected, test] = RULES[field as keyof ProgramsDefinition];
    if ((value !== undefined || field === 'programs') && !test(value))
      fail(`${field}: expected ${expected}, got ${formatValue(value)}`);
  }
  const { convergence, requests } = definition;
  const kept = typeof convergence === 'object' ? convergence.keeps : undefined;
  const unknown = requests && kept?.find((request) => !requests.includes(request));
  if (unknown !== undefined)
    fail(`convergence.keeps: unknown request ${formatValue(unknown)}`, `the requests are ${requests!.join(', ')}`);
}
