import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInThisContext, Script } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { callCode, Code, joined, literal } from '../../../../host/cli/init/client/code.js';
import { Credentials } from '../../../../host/cli/init/client/credentials.js';
import { readRecording } from '../../../../host/cli/init/client/har.js';
import { readApi, type Api } from '../../../../host/cli/init/client/openapi.js';
import { recordedCall } from '../../../../host/cli/init/client/recorded-call.js';
import { recordedSteps } from '../../../../host/cli/init/client/recorded-steps.js';
import { replyValues } from '../../../../host/cli/init/client/reply-values.js';
import { sampleCall } from '../../../../host/cli/init/client/sample-call.js';
import { inSimulatedFuture } from '../../../../host/cli/init/client/value-shapes.js';
import { folderWith } from '../../../programs/programs.js';
import { harOf, type Recorded } from './har-of.js';

const awkward = fc.string({ unit: fc.constantFrom(...'a1`${}\\\'"\n\r\u2028\0%=&/(', '\ud800', 'token', '__proto__') });

it('writes any text as text', async () => {
  const property = fc.property(awkward, awkward, (a, b) => {
    const code = literal([{ [a]: b }, joined(a, new Code('1'), b)]);
    expect(JSON.stringify(runInThisContext(code))).toBe(JSON.stringify([{ [a]: b }, `${a}1${b}`]));
  });
  await fc.assert(property, { seed: 1 });
});

it.each([
  '<input type="hidden" name="_csrf" value="abcdefgh">',
  "<meta content='abcdefgh' name='csrf-token'>",
  '<script>config = {"csrf_token":"abcdefgh"}</script>',
])('reads the token in %s', (body) => {
  const { code } = replyValues({ status: 200, headers: {}, body }).find(({ value }) => value === 'abcdefgh')!;
  expect(runInThisContext(`((reply) => ${code.source})(${literal({ body: body.replace('abc', 'xyz') })})`)).toBe(
    'xyzdefgh',
  );
});

it.each([
  ['2029-12-20T09:30:00+01:00', '2030-01-03T09:30:00+01:00'],
  ['2029-12-19', '2030-01-02'],
  ['2029-12-18', '2029-12-18'],
  ['2029-13-40', '2029-13-40'],
])('moves %s to %s, two weeks before the simulated clock starts', (recorded, moved) => {
  expect(inSimulatedFuture(recorded, Date.parse('2029-12-19T12:00:00Z'))).toBe(moved);
});

describe('a recording', () => {
  async function codeOf(text: string, file = join(folderWith({}), 'a.har')): Promise<string> {
    writeFileSync(file, text);
    const { all } = await readRecording(file);
    const credentials = new Credentials(all, new Map());
    return recordedSteps(all, credentials)
      .map(
        ({ exchange, path }) =>
          `${literal(path)}, ${callCode('send', recordedCall(exchange, { credentials, link: () => undefined }))}`,
      )
      .join(';');
  }

  it.each<Recorded>([
    { headers: { Authorization: `Basic ${btoa('ann:hush')}`, 'X-Partner': 'hush-hush', Referer: '/?a=hush' } },
    { headers: { Cookie: 'a=hush-hush' }, url: '/a/hush-hush', body: { 'hush-hush': 'is hush-hush' } },
    { url: '/reset/hush12?apiKey=hush&next=%2Fa%3Ftoken%3Dhushed' },
    { url: '/reset-password/hush-reset-link' },
    { url: '/s/hush7k2/files/Ahushed77/a.hush!9' },
    { url: '/feed/hush8Kq2Zx91Lm.xml?key=hush-hush' },
    { url: '/oauth/callback?code=hush&state=hushed' },
    { body: { user: { passwd: 'hush', newpw: 'hush2', pin: 4711 }, fields: [{ name: 'secret', value: 'hushed' }] } },
    { body: { apiKeys: ['hush'], secrets: { stripe: 'hushed' }, tokens: ['hushing'], signingKey: 'hush-hush' } },
    { body: { dsn: 'postgres://ann:hush@db/a', nested: '{"clientSecret":"hushed"}' } },
    { body: { query: 'mutation { login(password: "hush up") }' } },
    { body: '<login><password>hush</password></login>', type: 'text/xml' },
    { url: '/a?b=hush%C3%B6', body: 'user%5Bpassword%5D=hush%F6', type: 'application/x-www-form-urlencoded' },
    {
      body: '--b\r\nContent-Disposition: form-data; name="pw"\r\n\r\nhush\r\n--b--\r\n',
      type: 'multipart/form-data; boundary=b',
    },
  ])('keeps its credentials: %j', async (request) => {
    expect(await codeOf(harOf(request))).not.toMatch(/hush|4711|YW5u/);
  });

  it('gives its ordinary text', async () => {
    const body = { password: 'admin', due: '2030-01-02T03:04:05Z', code: 'SAVE10', op: 'getUserById', maxTokens: 20 };
    expect((await codeOf(harOf({ url: '/admin', body }))).replace(/\s+/g, ' ')).toContain(
      "'POST /admin', { password: PASSWORD, due: '2030-01-02T03:04:05Z', code: 'SAVE10', op: 'getUserById', maxTokens: 20",
    );
  });

  it.each([
    ['{ "a": hush', /its JSON is invalid or incomplete$/],
    ['null', /at the top.*object/],
    [
      '{ "log": { "entries": [{ "request": { "method": "GET", "url": 1 } }] } }',
      /log\/entries\/0\/request\/url.*string/,
    ],
    [harOf({ url: '/app.js' }), /no successful request/],
  ])('is refused: %s', (text, message) => expect(codeOf(text)).rejects.toThrow(message));

  it('always gives valid code', async () => {
    const file = join(folderWith({}), 'a.har');
    const body = fc.oneof(awkward, fc.dictionary(awkward, fc.oneof(awkward, fc.jsonValue({ maxDepth: 2 }))));
    const type = fc.constantFrom('', 'application/x-www-form-urlencoded', 'multipart/form-data');
    const request = fc.record({
      url: awkward.map((text) => `/${text}?${text}`),
      headers: fc.dictionary(awkward, awkward),
      body,
      type,
      reply: body,
    });
    await fc.assert(
      fc.property(request, async (one) => void new Script(await codeOf(harOf({}, one, one), file))),
      { seed: 1 },
    );
  });
});

describe('an OpenAPI document', () => {
  const codeOf = ({ endpoints }: Api): string =>
    callCode('send', sampleCall(endpoints[0]!, { suffix: 1, includes: () => true, link: () => undefined }));

  it('may refer to itself and to files, but not to URLs', () => {
    const folder = folderWith({
      'api.yaml': 'openapi: 3.1.0\npaths: { /a: { $ref: parts/a.yaml } }',
      'parts/a.yaml': 'post: { requestBody: { content: { application/json: { schema: { $ref: "b.yaml#/B" } } } } }',
      'parts/b.yaml': `B:
        allOf: [{ $ref: '#/B' }, { $ref: 'https://a.invalid/c.json' }]
        properties: { size: { type: ['null', integer], minimum: 3 }, password: { example: hush } }`,
    });
    const api = readApi(join(folder, 'api.yaml'));
    expect(codeOf(api)).toBe("send(context, 'POST /a', { size: 3, password: PASSWORD })");
    expect(api.unresolved).toEqual(['https://a.invalid/c.json']);
  });

  const wide = (value: string): string => Array.from({ length: 60 }, (_, i) => `f${i}: ${value}`).join(', ');
  it.each([
    ['fields', `schema: &a { required: [${wide('').replaceAll(':', '')}], properties: { ${wide('*a')} } }`],
    ['lists', `schema: &a { properties: { ${wide('{ minItems: 10, items: *a }')} } }`],
    ['allOf', `schema: &a { allOf: [${'*a, '.repeat(100)}], properties: { ${wide('*a')} } }`],
    ['an example', `example: &a { ${wide('*a')} }`],
    ['a pattern', `schema: { properties: { a: { type: string, pattern: '^(a{9999}){99999}b{999999999}$' } } }`],
  ])('gives a small body despite a cycle or a repetition in %s', (_, media) => {
    const text = `openapi: 3.0.3\npaths: { /a: { post: { requestBody: { content: { application/json: { ${media} } } } } } }`;
    const filling = { suffix: 1, usesExample: true, includes: () => true, link: () => undefined };
    expect(callCode('send', sampleCall(readApi('/doc', text).endpoints[0]!, filling)).length).toBeLessThan(20_000);
  });

  it('gives valid code, however invalid its schemas are', async () => {
    const keyword = fc.constantFrom(
      ...'type properties items allOf oneOf enum example pattern minLength minItems required $ref'.split(' '),
    );
    const values = [awkward, fc.integer(), fc.constantFrom(null, 'array', 'string', '#', '#/s')];
    const property = fc.property(fc.object({ key: keyword, values, maxDepth: 3 }), awkward, (schema, name) => {
      const parameters = ['body', 'query', 'path'].map((place) => ({ in: place, name, required: true, schema }));
      const text = JSON.stringify({ swagger: '2.0', s: schema, paths: { [`/{${name}}`]: { post: { parameters } } } });
      expect(() => new Script(codeOf(readApi('/doc', text)))).not.toThrow();
    });
    await fc.assert(property, { seed: 1 });
  });
});
