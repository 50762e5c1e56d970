import { basename } from 'node:path';
import { Document, isCollection, parseDocument, type YAMLMap } from 'yaml';
import type { ClientRequest, DerivedClient } from './client/client-text.js';
import { SETUP_SECONDS, type Draft } from './draft.js';

const WORKLOAD_SECONDS = 5;
const CHECK = { consistency: 'linearizable', model: 'self' };
/** The entry of `notChecked` for a scenario with only one user. */
const SECOND_USER = 'a second user';
/** The entry of `notChecked` for a client that is derived from a recording. */
const UNRECORDED = {
  subject: 'other routes and arguments',
  reason:
    'the client has only a sample of the recorded requests that succeeded; --coverage lists the code that never ran',
};
export const STYLE = { lineWidth: 0, blockQuote: false } as const;

/** The trial reports repeated keys. Looking for them here too would take time that is quadratic in the size of `env`. */
export function parseScenario(text: string): Document {
  return parseDocument(text, { uniqueKeys: false });
}

/** Returns `my-shop` for a package or a folder such as `@acme/My_Shop`. */
export function scenarioName(path: string): string {
  const words = basename(path)
    .toLowerCase()
    .match(/[a-z\d]+/g);
  return words?.join('-') ?? 'application';
}

/** @param isTrial true for a trial, which runs before the stubs are written */
export function scenarioText(draft: Draft, isTrial = false): string {
  const replicas = draft.replicas.map((node) => [node, draft.commands.join(' && ')] as const);
  const programs = new Map([...replicas, ...serverPrograms(draft, isTrial)]);
  const document = new Document({
    name: scenarioName(draft.project.name),
    summary: 'Concurrent requests have the outcome of some serial order.',
    nodes: draft.nodes,
    programs,
    addresses: draft.addresses.size > 0 ? draft.addresses : undefined,
    replace: draft.replace,
    recording: draft.recording,
    envFile: draft.envFile,
    env: draft.env.size > 0 ? draft.env : undefined,
    client: './client.mjs',
    clients: {
      count: 2,
      setup: 'setup',
      start: `${draft.setupSeconds}s`,
      timeout: '3s',
      operations: [{ request: 'home' }],
    },
    until: `${draft.setupSeconds + WORKLOAD_SECONDS}s`,
    check: CHECK,
    strict: true,
    swarm: {},
    notChecked: draft.notChecked.size > 0 ? draft.notChecked : undefined,
  });
  const inline = [['nodes'], ['check'], ['clients', 'operations', 0], ...draft.nodes.map((node) => ['programs', node])];
  for (const node of inline.map((path) => document.getIn(path))) if (isCollection(node)) node.flow = true;
  return document.toString(STYLE);
}

/** Returns the entries of `programs` for the services and the stubs. */
export function serverPrograms(draft: Draft, isTrial: boolean): Map<string, unknown> {
  const programs = new Map<string, unknown>();
  for (const node of draft.services) programs.set(node.name, { [node.backend.service!.name]: node.options });
  for (const node of draft.stubs.values()) programs.set(node, { http: isTrial ? {} : { handler: `./${node}.mjs` } });
  return programs;
}

/** Gives a scenario another client file, and the requests of a derived one. */
export function withClient(scenario: string, file: string, client: DerivedClient | undefined): string {
  const document = parseScenario(scenario);
  document.set('client', file);
  if (client === undefined) return document.toString(STYLE);
  const { requests, setupSeconds, whyOneUser, isRecorded } = client;
  const stepOf = (name: string): object => {
    const { isUnique, users } = requests.find((one) => one.name === name)!;
    const args = { ...(isUnique && { n: '$unique' }), ...(users === 'second' && { user: 2 }) };
    return { request: name, ...(Object.keys(args).length > 0 && { args }) };
  };
  const inline = (value: object): YAMLMap => document.createNode(value, { flow: true }) as YAMLMap;
  const operationOf = ({ name, after }: ClientRequest): YAMLMap => {
    const [first, ...then] = [...after, name].map(stepOf);
    return inline({ ...first, ...(then.length > 0 && { then }) });
  };
  const working = requests.filter(({ isListed, error }) => isListed && error === null);
  // A scenario needs at least one operation.
  const listed = working.length > 0 ? working : requests.slice(0, 1);
  const isPrelude = ({ name }: ClientRequest): boolean => listed.some(({ after }) => after.includes(name));
  const operations = document.createNode(listed.filter((one) => !isPrelude(one)).map(operationOf));
  const others = requests.filter((one) => !listed.includes(one) && !isPrelude(one));
  operations.comment = others
    .filter(({ error }) => error === null)
    .map((one) => ` - ${new Document(operationOf(one)).toString(STYLE).trim()}`)
    .join('\n');
  setWorkload(document, operations);
  const twoUsers = requests.filter((one) => one.users === 'both' && !others.includes(one)).map(({ name }) => name);
  const neverSucceeded = others.flatMap(({ name, error }) =>
    error === null ? [] : inline({ ...stepOf(name), error }),
  );
  if (twoUsers.length > 0) setCheckField(document, 'twoUsers', inline(twoUsers));
  if (neverSucceeded.length > 0) setCheckField(document, 'neverSucceeded', document.createNode(neverSucceeded));
  if (whyOneUser !== undefined) document.setIn(['notChecked', SECOND_USER], `none could register: ${whyOneUser}`);
  else if (document.has('notChecked')) document.deleteIn(['notChecked', SECOND_USER]);
  if (isRecorded) document.setIn(['notChecked', UNRECORDED.subject], UNRECORDED.reason);
  const start = /^(\d+)s$/.exec(String(document.getIn(['clients', 'start'])))?.[1];
  if (start !== undefined && setupSeconds > 0) {
    document.setIn(['clients', 'start'], `${Number(start) + setupSeconds}s`);
    document.set('until', `${Number(start) + setupSeconds + WORKLOAD_SECONDS}s`);
  }
  return document.toString(STYLE);
}

/** Gives a scenario the client with which requests are tried. */
export function withRehearsal(scenario: string, file: string, request: string): string {
  const document = parseScenario(scenario);
  document.set('client', file);
  document.delete('onFailure');
  document.delete('check');
  setWorkload(document, [{ request }]);
  return document.toString(STYLE);
}

/** Returns the requests that a scenario lists or has as comments, without those that never succeeded. */
export function mentionedRequests(scenario: string): Set<string> {
  const lines = scenario.split('\n').filter((line) => !line.includes(', error: '));
  return new Set(Array.from(lines.join('\n').matchAll(/\brequest: (\w+)/g), ([, name]) => name!));
}

export function withoutClient(scenario: string): string {
  const document = parseScenario(scenario);
  for (const field of ['client', 'clients', 'script', 'check']) document.delete(field);
  return document.toString(STYLE);
}

function setWorkload(document: Document, operations: unknown): void {
  if (!document.has('clients')) {
    document.set('clients', document.createNode({ count: 2, start: `${SETUP_SECONDS}s` }));
    document.set('until', `${SETUP_SECONDS + WORKLOAD_SECONDS}s`);
  }
  (document.get('clients') as YAMLMap).flow = false;
  document.setIn(['clients', 'setup'], 'setup');
  document.setIn(['clients', 'operations'], operations);
  document.delete('script');
  if (document.getIn(['check', 'model']) !== 'self') document.set('check', document.createNode(CHECK, { flow: true }));
  // These fields name the requests of the previous client.
  for (const field of ['idempotent', 'twoUsers', 'neverSucceeded']) document.deleteIn(['check', field]);
}

function setCheckField(document: Document, field: string, value: unknown): void {
  (document.get('check') as YAMLMap).flow = false;
  document.setIn(['check', field], value);
}

/** @param host a name that consists of letters, digits and punctuation */
export function stubText(host: string): string {
  return `// Stands in for ${host}. Return what the application needs from each request.
export default async function (request) {
  // if (new URL(request.url).pathname === '/v1/things') return Response.json({ id: 'thing-1' });
  return Response.json({});
}
`;
}

/** @param folder the folder of the migrations, relative to the scenario */
export function drizzleMigrator(driver: 'libsql' | 'better-sqlite3', variable: string, folder: string): string {
  return `// Applies the migrations without drizzle-kit, which needs a native executable.
import { join } from 'node:path';
import { drizzle } from 'drizzle-orm/${driver}';
import { migrate } from 'drizzle-orm/${driver}/migrator';

const migrationsFolder = join(import.meta.dirname, ${JSON.stringify(folder)});
await migrate(drizzle(process.env[${JSON.stringify(variable)}]), { migrationsFolder });
`;
}
