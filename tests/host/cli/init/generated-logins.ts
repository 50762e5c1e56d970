import * as fc from 'fast-check';

/** A generated application with accounts, and a person who uses it. All credentials are made up. */

export interface Request {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
}

export interface Reply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string;
}

type Fields = readonly (readonly [name: string, value: string])[];

/** A way to send an operation with its values. */
interface Format {
  encode(operation: string, fields: Fields): Request;
  /** Returns the operation and the values. */
  decode(request: Request): string[];
}

const post = (url: string, type: string, body: string): Request => ({
  method: 'POST',
  url,
  headers: { 'content-type': type },
  body,
});
const json = (url: string, body: unknown): Request => post(url, 'application/json', JSON.stringify(body));
const form = (fields: Fields): string => String(new URLSearchParams(fields as [string, string][]));
const values = (fields: Fields): string[] => fields.map(([, value]) => value);
const leaves = (value: unknown): string[] =>
  typeof value === 'object' ? Object.values(value!).flatMap(leaves) : [String(value as string)];
const route = ({ url }: Request): string => /\/api\/([^?]*)/.exec(url)?.[1] ?? '';
const inJson = (request: Request): string[] => leaves(JSON.parse(request.body!));
const found = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, value]) => value!);

const FORMATS: Readonly<Record<string, Format>> = {
  json: {
    encode: (operation, fields) => json(`/api/${operation}`, Object.fromEntries(fields)),
    decode: (request) => [route(request), ...inJson(request)],
  },
  nested: {
    encode: (operation, fields) =>
      json(`/api/${operation}`, { d: fields.map(([name, value]) => ({ [name]: [value] })) }),
    decode: (request) => [route(request), ...inJson(request)],
  },
  form: {
    encode: (operation, fields) => post(`/api/${operation}`, 'application/x-www-form-urlencoded', form(fields)),
    decode: (request) => [route(request), ...new URLSearchParams(request.body).values()],
  },
  query: {
    encode: (operation, fields) => post(`/api/${operation}?${form(fields)}`, 'text/plain', ''),
    decode: (request) => [route(request), ...new URLSearchParams(request.url.split('?')[1]).values()],
  },
  jsonRpc: {
    encode: (method, fields) => json('/rpc', { jsonrpc: '2.0', id: 1, method, params: values(fields) }),
    decode: (request) => inJson(request).slice(2),
  },
  positional: {
    encode: (operation, fields) => json(`/api/${operation}`, values(fields)),
    decode: (request) => [route(request), ...inJson(request)],
  },
  graphQl: {
    encode: (operation, fields) =>
      json('/graphql', {
        query: `mutation { ${operation}(${values(fields)
          .map((value, i) => `a${i}: "${value}"`)
          .join(', ')}) }`,
      }),
    decode: (request) => [...found(inJson(request)[0]!, /\{ (\w+)/g), ...found(inJson(request)[0]!, /"(.*?)"/g)],
  },
  xml: {
    encode: (operation, fields) =>
      post(
        `/api/${operation}`,
        'text/xml',
        `<r>${values(fields)
          .map((value) => `<v>${value}</v>`)
          .join('')}</r>`,
      ),
    decode: (request) => [route(request), ...found(request.body!, /<v>(.*?)</g)],
  },
  base64: {
    encode: (operation, fields) =>
      json(`/api/${operation}`, { d: Buffer.from(JSON.stringify(Object.fromEntries(fields))).toString('base64') }),
    decode: (request) => [route(request), ...leaves(JSON.parse(Buffer.from(inJson(request)[0]!, 'base64').toString()))],
  },
};

/** The ways in which a later request repeats a value. */
export const ENCODINGS: Readonly<Record<string, (value: string) => string>> = {
  plain: (value) => value,
  upper: (value) => value.toUpperCase(),
  url: encodeURIComponent,
  base64: (value) => Buffer.from(value).toString('base64'),
  base64Pair: (value) => Buffer.from(`item:${value}`).toString('base64url'),
  hex: (value) => Buffer.from(value).toString('hex'),
};

const syllables = (all: string) =>
  fc.array(fc.constantFrom(...all.split(' ')), { minLength: 3, maxLength: 4 }).map((parts) => parts.join(''));
/** Words of a language that no table knows. They share no syllable with the secrets. */
const foreignWord = syllables('ba do fu gi ke lo mu ne');
const fieldName = fc.oneof(foreignWord, syllables('па ро ль 密 码 ñe'));
const secretWord = syllables('zy xo qua wy vex zor');
const decorated = (...parts: fc.Arbitrary<string>[]) => fc.tuple(...parts).map((all) => all.join(''));
const capitalized = secretWord.map((word) => word[0]!.toUpperCase() + word.slice(1));
const digits = fc.integer({ min: 10, max: 9999 }).map(String);

export const story = fc
  .record({
    format: fc.constantFrom(...Object.keys(FORMATS)),
    carrier: fc.constantFrom('cookie', 'bearer', 'header', 'replyHeader'),
    operations: fc.uniqueArray(foreignWord, { minLength: 3, maxLength: 3 }),
    names: fc.uniqueArray(fieldName, { minLength: 5, maxLength: 5 }),
    account: fc.oneof(secretWord, decorated(secretWord, fc.constant('@firm.test')), decorated(secretWord, digits)),
    password: fc.oneof(
      decorated(secretWord, secretWord),
      decorated(capitalized, digits),
      decorated(capitalized, fc.constantFrom('!', '%', '+', ' ', 'ö', '$&', '/='), secretWord, digits),
    ),
    surname: capitalized,
    tokens: fc.uniqueArray(decorated(secretWord, digits), { minLength: 2, maxLength: 2 }),
    /** If false, the application has the person's account from its start. */
    registers: fc.boolean(),
    refreshes: fc.boolean(),
    encoding: fc.constantFrom(...Object.keys(ENCODINGS)),
  })
  .filter(({ account, password, surname, tokens }) => {
    const all = [account, password, surname, ...tokens].map((one) => one.toLowerCase());
    return all.every((one, i) => all.every((other, j) => i === j || !other.includes(one)));
  });

export type Story = typeof story extends fc.Arbitrary<infer T> ? T : never;

/** The registration needs this word verbatim. */
export const PLAN = 'gratis';

export class Application {
  notes = 0;
  private readonly passwords = new Map<string, string>();
  private readonly issued: string[] = [];

  constructor(
    private readonly story: Story,
    private readonly tokens: readonly string[] = [],
  ) {
    if (!story.registers) this.passwords.set(story.account, story.password);
  }

  handle(request: Request): Reply {
    const { format, operations } = this.story;
    const isKnown = this.issued.some((token) => Object.values(request.headers).some((value) => value.endsWith(token)));
    if (request.url.startsWith('/api/notes')) return { status: isKnown && ++this.notes ? 200 : 401, body: '{}' };
    const [operation, ...given] = FORMATS[format]!.decode(request);
    if (operation === operations[0]) {
      const [, account = '', password = '', plan] = given;
      if (plan !== PLAN || password.length < 6 || this.passwords.has(account)) return { status: 400, body: '{}' };
      this.passwords.set(account, password);
      return { status: 201, body: JSON.stringify({ account }) };
    }
    if (operation === operations[1] && this.passwords.get(given[0]!) === given[1]) return this.newSession();
    return operation === operations[2] && isKnown ? this.newSession() : { status: 401, body: '{}' };
  }

  private newSession(): Reply {
    const { carrier, names } = this.story;
    const token = this.tokens[this.issued.length] ?? `fresh${this.issued.length}token`;
    this.issued.push(token);
    if (carrier === 'cookie') return { status: 200, headers: { 'set-cookie': `s=${token}; Path=/` }, body: '{}' };
    if (carrier === 'replyHeader') return { status: 200, headers: { 'x-ficha': token }, body: '{}' };
    return { status: 200, body: JSON.stringify({ [names[4]!]: token }) };
  }
}

/** Returns the HAR file of a visit, which ends with a note that repeats every secret. */
export function recordingOf(story: Story): string {
  const { account, password, surname, names, operations, tokens, carrier } = story;
  const application = new Application(story, tokens);
  const format = FORMATS[story.format]!;
  const requests: Request[] = [];
  const named = (...all: string[]): Fields => all.map((value, i) => [names[i]!, value]);
  const withToken = (request: Request, token: string): Request => {
    const headers = { cookie: { cookie: `s=${token}` }, bearer: { authorization: `Bearer ${token}` } };
    return { ...request, headers: { ...request.headers, ...(headers[carrier as 'cookie'] ?? { 'x-ficha': token }) } };
  };
  if (story.registers) requests.push(format.encode(operations[0]!, named(surname, account, password, PLAN)));
  requests.push(format.encode(operations[1]!, named(account, password)));
  if (story.refreshes) requests.push(withToken(format.encode(operations[2]!, named(surname)), tokens[0]!));
  const copies = secretsOf(story).map(ENCODINGS[story.encoding]!);
  const note = json(`/api/notes/${encodeURIComponent(account)}?q=${encodeURIComponent(copies[0]!)}`, {
    title: 'Ordinary text',
    copies,
    text: copies.map((copy) => `see ${copy}, please`).join(' '),
    byName: { [account]: 1 },
  });
  requests.push(withToken(note, tokens[Number(story.refreshes)]!));
  const list = (headers = {}): object[] => Object.entries(headers).map(([name, value]) => ({ name, value }));
  const entries = requests.map((request) => {
    const { method, url, headers, body } = request;
    const reply = application.handle(request);
    return {
      request: { method, url: `http://localhost:3000${url}`, headers: list(headers), postData: { text: body } },
      response: { status: reply.status, headers: list(reply.headers), content: { text: reply.body } },
    };
  });
  return JSON.stringify({ log: { entries } });
}

export function secretsOf({ account, password, surname, tokens, registers, refreshes }: Story): string[] {
  return [
    password,
    account,
    tokens[0]!,
    ...(refreshes ? [tokens[1]!] : []),
    ...(registers || refreshes ? [surname] : []),
  ];
}
