import { basename } from 'node:path';
import { Document, isCollection, type Scalar } from 'yaml';
import { HIDE_ENV_FILES } from '../../runtime/javascript/fs/private-env.js';
import { APP_NODE, type Draft } from './draft.js';

const WORKLOAD_SECONDS = 5;

/** @param trialClient the client of a trial that runs before the client and the stubs are written */
export function scenarioText(draft: Draft, trialClient?: string): string {
  const name =
    basename(draft.project.name)
      .toLowerCase()
      .match(/[a-z\d]+/g)
      ?.join('-') ?? 'application';
  const programs = new Map<string, unknown>([[APP_NODE, draft.commands.join(' && ')]]);
  for (const node of draft.services) programs.set(node.name, { [node.backend.service!.name]: node.options });
  for (const node of draft.stubs.values())
    programs.set(node, { http: trialClient ? {} : { handler: `./${node}.mjs` } });
  const document = new Document({
    name,
    summary: 'The application serves its requests.',
    nodes: draft.nodes,
    programs,
    addresses: draft.addresses.size > 0 ? draft.addresses : undefined,
    envFile: draft.envFile,
    env: new Map<string, unknown>([...draft.env, [HIDE_ENV_FILES, true]]),
    client: trialClient ?? './client.mjs',
    clients: {
      count: 2,
      setup: 'setup',
      start: `${draft.setupSeconds}s`,
      think: '200ms',
      timeout: '3s',
      operations: [{ request: 'home' }],
    },
    until: `${draft.setupSeconds + WORKLOAD_SECONDS}s`,
    strict: true,
    swarm: {},
  });
  const inline = [['nodes'], ['clients', 'operations', 0], ...draft.nodes.map((node) => ['programs', node])];
  for (const node of inline.map((path) => document.getIn(path))) if (isCollection(node)) node.flow = true;
  (document.getIn(['env', HIDE_ENV_FILES], true) as Scalar).comment = ' the application finds an empty .env';
  return document.toString({ lineWidth: 0, blockQuote: false });
}

export function clientText(port: number): string {
  return `// Each exported function is a request that the scenario can list under clients.operations.
const PORT = ${port};

// Runs once, when the application is ready. Later requests get the result as context.setup, and send its headers.
export async function setup(_, context) {
  const headers = {};
  // const reply = await request(context, 'POST /login', { email: 'ann@example.com', password: 'secret' });
  // headers.cookie = reply.cookie; // or: headers.authorization = \`Bearer \${reply.body.token}\`;
  return { headers };
}

export const home = async (_, context) => (await request(context, 'GET /', undefined, { below: 500 })).status;
// With { request: create, args: { n: $unique } } in the scenario:
// export const create = ({ n }, context) => request(context, 'POST /items', { name: \`item \${n}\` });

// Sends the body as JSON, unless it is a form or a string. Throws unless the status is below 400, or options.below.
async function request({ host, setup }, line, body, { headers, below = 400 } = {}) {
  const [, method, path] = /^(\\S+) (.*)/.exec(line);
  const isJson = body?.constructor === Object || Array.isArray(body);
  const type = isJson ? { 'content-type': 'application/json' } : {};
  const response = await fetch(\`http://\${host}:\${PORT}\${path}\`, {
    method,
    headers: { accept: 'application/json', ...type, ...setup?.headers, ...headers },
    body: isJson ? JSON.stringify(body) : body,
    redirect: 'manual',
  });
  const { status } = response;
  const text = await response.text();
  // A definite error says that the request had no effect.
  if (status >= below) throw Object.assign(new Error(\`status \${status}: \${text.slice(0, 200)}\`), { definite: status < 500 });
  const cookie = response.headers.getSetCookie().map((one) => one.split(';')[0]).join('; ');
  return { status, cookie, body: text && response.headers.get('content-type')?.includes('json') ? JSON.parse(text) : text };
}
`;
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
