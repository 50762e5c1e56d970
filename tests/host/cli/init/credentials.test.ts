import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { SteeredRun } from '../../../../engine/control/steered-run.js';
import { derivedClientText, rehearsalClientText } from '../../../../host/cli/init/client/client-text.js';
import { FromHar } from '../../../../host/cli/init/client/from-har.js';
import { readRecording } from '../../../../host/cli/init/client/har.js';
import { Rehearsal } from '../../../../host/cli/init/client/rehearsal.js';
import { tryRequests } from '../../../../host/cli/init/client/search/try-requests.js';
import { folderWith } from '../../../programs/programs.js';
import {
  Application,
  ENCODINGS,
  PLAN,
  recordingOf,
  secretsOf,
  story,
  type Reply,
  type Request,
} from './generated-logins.js';
import { harOf, type Recorded } from './har-of.js';

type Handler = (request: Request) => Reply;
type ClientFunction = (args: object, context: object) => unknown;

/** Loads a client as synchronous code, whose `fetch` calls the handler. That is much faster than a simulation. */
function load(client: string, handle: Handler): Record<string, ClientFunction> {
  const fetch = (
    url: string,
    { method, headers, body }: Omit<Request, 'body'> & { body?: URLSearchParams },
  ): object => {
    const reply = handle({ method, url: url.replace('http://web:3000', ''), headers, body: body?.toString() });
    const all = new Headers({ 'content-type': 'application/json', ...reply.headers });
    return { status: reply.status, headers: all, text: () => reply.body };
  };
  const names = [...client.matchAll(/^export (?:const|async function) (\w+)/gm)].map(([, name]) => name);
  const code = `(fetch) => { ${client.replace(/\b(export|async|await) /g, '')}; return { ${names.join()} }; }`;
  return (runInThisContext(code) as (one: typeof fetch) => Record<string, ClientFunction>)(fetch);
}

/** Returns the client that `init` derives from a recording, and everything else that it reports. */
async function derive(file: string, har: string, handle: Handler): Promise<{ client: string; notes: string }> {
  writeFileSync(file, har);
  const { evaluate } = load(rehearsalClientText(3000, undefined), handle);
  let result: unknown;
  const run = {
    now: 0,
    failure: null,
    targets: ['web'],
    state: { save: () => () => {}, read: () => ({ tables: [] }) },
    advanceTo() {},
    schedule: ({ args }: { args: object }) => (result = evaluate!(args, { host: 'web' })),
    awaitReplies: () => [{ result }],
  };
  const rehearsal = new Rehearsal(run as unknown as SteeredRun, new Map(), new Set(), new Map());
  const { proposals, isLoggedIn, notes, commitNotes } = new FromHar(
    rehearsal,
    await readRecording(file),
    false,
    () => undefined,
  ).derive();
  const tried = tryRequests(rehearsal, proposals, isLoggedIn);
  const client = derivedClientText(3000, { sources: [], setup: rehearsal.statements, setupSeconds: 0, ...tried });
  return { client, notes: [...notes, ...commitNotes].join('\n') };
}

it('copies no value of a session request in any language, format or encoding, and still logs in', async () => {
  const file = join(folderWith({}), 'a.har');
  const property = fc.property(story, async (one) => {
    const rehearsed = new Application(one);
    const { client, notes } = await derive(file, recordingOf(one), (request) => rehearsed.handle(request));
    const written = (client + notes).toLowerCase();
    for (const secret of secretsOf(one))
      for (const encode of Object.values(ENCODINGS)) expect(written).not.toContain(encode(secret).toLowerCase());
    expect(client).toContain("'Ordinary text'");
    if (!one.registers) return;
    expect(client).toContain(PLAN);
    const application = new Application(one);
    const { setup, ...requests } = load(client, (request) => application.handle(request));
    requests['postNote']!({ n: 1 }, { host: 'web', setup: setup!({}, { host: 'web' }) });
    expect(application.notes).toBe(1);
  });
  await fc.assert(property, { seed: 1, numRuns: 150 * Number(process.env['SOAK'] ?? 1) });
});

const FORM = 'application/x-www-form-urlencoded';
const PAGE = '<form><input name=quem><input type="password" name="segredo"><option value="azul2">';

it.each<[string, ...Recorded[]]>([
  [
    'the type of a field',
    { url: '/p', reply: PAGE },
    { url: '/p', body: 'quem=hush&segredo=hushed&cor=azul2', type: FORM },
  ],
  ['the name of a procedure', { url: '/rpc', body: { fn: 'auth.signIn', args: ['hush', 'hushed'] } }],
  ['the name of a method in XML', { body: '<c><methodName>login</methodName><s>hush</s></c>', type: 'text/xml' }],
  ['a route in another language', { url: '/anmelden', body: { wer: 'hush', geheim: 'hush up now', zahl: 4711 } }],
  ['an address with something like a password', { body: { a: 'hush@a.test', b: 'Hushed77' } }],
  [
    'two first requests with the same values',
    { body: ['hush', 'hushed', 'Hush'] },
    { url: '/b', body: ['hush', 'hushed'] },
  ],
  ['its route, with a short password', { url: '/login', body: ['hush', '471'] }],
  ['a query', { url: '/login?u=hush&p=Hushed77' }],
  ['a path', { url: '/login/hush1/Hushed!', body: {} }],
  ['Basic authorization', { headers: { Authorization: `Basic ${btoa('hush:hushed')}`, 'X-Client': 'hush2' } }],
  ['a body of plain text', { url: '/login', body: 'hush:hushed', type: 'text/plain' }],
  ['its route, with an address as a key', { url: '/login', body: { 'hush@a.test': 'Hushed77' } }],
  ['a refresh', { url: '/auth/refresh', body: { geraet: 'hush', ficha: 'hush-1' } }],
])('recognizes a session request in a sanitized recording by %s', async (_, ...requests) => {
  const har = harOf(...requests, { url: '/notes', body: { title: 'Ordinary text' } });
  const { client } = await derive(join(folderWith({}), 'a.har'), har, () => ({ status: 200, body: '{}' }));
  expect(client).not.toMatch(/hush|471|aHVzaD/i);
  expect(client).toContain('Ordinary text');
});

const LOGIN = { user: 'ana', password: 'Sesame77' };

it.each<[string, string, ...Recorded[]]>([
  ['words in the path', 'POST /login/madeupb/madeupc', { url: '/login/hush/hushed', body: {} }],
  ['a password in a command', 'curl -u bob:made-up', { body: { command: 'curl -u bob:hush example.com' } }],
  ['a query key without a value', '/login?madeup', { url: '/login?hush', body: LOGIN }],
  ['a parameter of a segment', 'POST /login;jsessionid=', { url: '/login;jsessionid=hush', body: LOGIN }],
  [
    'comments in GraphQL',
    'login(user: "person1"',
    { body: { query: '# hush\nmutation { # "hush\n login(user: "ana#hush", password: "Hushed77") } # hush' } },
  ],
  [
    'a PIN as a list of digits',
    'pin: [7, 7, 7, 7]',
    { url: '/login', body: { user: 'ana', pin: [4, 7, 1, 9] } },
    { body: { again: ['4', '7', '1', '9'], text: 'It is 4719' } },
  ],
  ['a PIN in several fields', "d4: '7'", { url: '/login', body: 'user=ana&d1=4&d2=7&d3=1&d4=9', type: FORM }],
  [
    'a word of the reply',
    "'POST /shop/orders'",
    { url: '/login', body: LOGIN, reply: { frase: 'hushed', may: ['orders'] } },
    { url: '/shop/orders', body: { text: 'It is hushed' } },
  ],
  [
    'a name that becomes a key',
    "submit: 'Madeup",
    { url: '/login', body: { ...LOGIN, apodo: 'hush', submit: 'Submit' } },
    { body: { hush: true } },
  ],
  [
    'an account that is a key of a reply',
    'POST /teams/',
    { url: '/login', body: { ...LOGIN, user: 'hush' }, reply: { hush: { teamId: 'team-123' } } },
    { url: '/teams/team-123', body: {} },
  ],
])('does not copy %s', async (_, kept, ...requests) => {
  const handle: Handler = () => ({ status: 200, body: '{ "hush": { "teamId": 1 } }' });
  const { client, notes } = await derive(join(folderWith({}), 'a.har'), harOf(...requests), handle);
  expect(client + notes).not.toMatch(/hush|4719|\b[49]'|4, 7/i);
  expect(client).toContain(kept);
});

it('keeps the words that the route of a login needs, and asks for a review', async () => {
  const har = harOf({ url: '/shop/login/staff?quick', body: LOGIN });
  const handle: Handler = ({ url }) => ({ status: url === '/shop/login/staff?quick=' ? 200 : 404, body: '{}' });
  const { client, notes } = await derive(join(folderWith({}), 'a.har'), har, handle);
  expect(client).toContain("'POST /shop/login/staff?quick='");
  expect(notes).toContain('check that no account or password is left in POST /shop/login/{}.');
});

it('keeps the routes, keys and roles that a user called admin shares a word with', async () => {
  const har = harOf(
    { url: '/login', body: { user: 'admin', password: 'password' } },
    { url: '/shop/admin/members', body: { role: 'admin', isAdmin: true, by: 'admin' } },
    { url: '/admin/reset-password', body: { query: 'mutation { admin(name: "admin") }' } },
  );
  const handle: Handler = ({ url }) => ({ status: /person|Made/.test(url) ? 404 : 200, body: '{}' });
  const { client } = await derive(join(folderWith({}), 'a.har'), har, handle);
  expect(client).toContain("'POST /shop/admin/members', { role: 'admin', isAdmin: true, by: 'person1' }");
  expect(client).toContain(`'POST /admin/reset-password', { query: 'mutation { admin(name: "person1") }' }`);
});

it('keeps the syntax around a number in GraphQL', async () => {
  const har = harOf({ url: '/graphql', body: { query: 'mutation { login(user: "hush", pin: 48151623) { token } }' } });
  const { client } = await derive(join(folderWith({}), 'a.har'), har, () => ({ status: 200, body: '{}' }));
  expect(client).not.toContain('48151623');
  expect(client).toMatch(/pin: \S+\) \{ token/);
});

it('leaves the requests of an application without accounts alone', async () => {
  const har = harOf(
    { url: '/products', body: { name: 'Lamp', sku: 'ab-1234', color: 'red' } },
    { url: '/events/7/register', body: { seat: 'front' } },
  );
  const { client } = await derive(join(folderWith({}), 'a.har'), har, () => ({ status: 200, body: '{}' }));
  expect(client).toMatch(/'Lamp'.*'ab-1234'.*'red'[^]*'front'/);
});
