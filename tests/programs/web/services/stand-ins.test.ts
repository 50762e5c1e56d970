import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { http, smtp } from '../../../../host/api/runtime.js';
import { SmtpSession } from '../../../../programs/web/services/stand-ins/smtp-session.js';
import { printed, runPrograms } from '../../programs.js';
import { lacksPackages } from '../../test-packages.js';

const CRASH = [{ do: 'crash', target: 'outside', at: '1s', for: '100ms', scope: 'process' }];
const LATER = 'await new Promise((wake) => setTimeout(wake, 2000));';
const HANDLER = `export default async (request, { state }) => {
  if ((await request.text()).includes('declined')) return new Response('no', { status: 402 });
  return { id: (state.count = (state.count ?? 0) + 1), url: request.url };
};`;

const run = (main, outside, faults = []) =>
  runPrograms(
    { 'main.mjs': main, 'pay.mjs': HANDLER },
    {
      nodes: ['outside', 'web'],
      faults,
      define: { programs: { web: 'main.mjs', outside }, addresses: { '*.example.com': 'outside' } },
    },
  );

describe('an HTTP stand-in', () => {
  const pay = (first, second, unique = ['path', 'body.order']) =>
    run(
      `const pay = async (body, headers) =>
         console.log(await (await fetch('https://pay.example.com/charges', { method: 'POST', body: new URLSearchParams(body), headers })).text());
       await pay(${first}); ${LATER} await pay(${second});`,
      http({ handler: 'pay.mjs', unique }),
      CRASH,
    );

  it('keeps its state through a crash', async () => {
    const done = await pay('"order=1"', '"order=2"');
    expect([done.verdict, printed(done, 'web')[1]]).toEqual(['ok', '{"id":2,"url":"https://pay.example.com/charges"}']);
  });

  it.each([
    ['"order=1"', '"order=1"', 'violation'],
    ['"order=1", { "Idempotency-Key": "a" }', '"order=1", { "Idempotency-Key": "b" }', 'violation'],
    ['"order=1", { "Idempotency-Key": "a" }', '"order=1", { "Idempotency-Key": "a" }', 'ok'],
    ['"order=1&order=3"', '"order=2&order=3"', 'ok'],
    ['"order=1&order=3"', '"order=1&order=3"', 'violation'],
    ['"order=1&declined"', '"order=1"', 'ok'],
    ['"ordre=1"', '"ordre=1"', 'undecided'],
  ])('judges the charges %s and %s: %s', async (first, second, verdict) => {
    expect((await pay(first, second)).verdict).toBe(verdict);
  });
});

describe.skipIf(lacksPackages)('the SMTP stand-in, with nodemailer,', () => {
  const EMAIL = {
    from: 'a@x.org',
    to: 'b@x.org',
    subject: 'Grüße',
    text: `.\n${'né=1 '.repeat(30)}end`,
    html: '<p>你好你好</p>',
  };
  const mailer = (options) => `import nodemailer from 'nodemailer';
    const transport = nodemailer.createTransport({ host: 'smtp.example.com', auth: { user: 'u', pass: 'p' }, ${options} });
    const send = () => transport.sendMail(${JSON.stringify(EMAIL)});`;

  it.each([
    'port: 1025, auth: { user: "", pass: "" }',
    'port: 465, secure: true',
    'port: 587, requireTLS: true, authMethod: "LOGIN"',
  ])('decodes an email: %s', async (options) => {
    const done = await run(
      `${mailer(options)} await send(); console.log(await (await fetch('http://outside:8025')).text());`,
      smtp(),
    );
    expect(JSON.parse(printed(done, 'web')[0])).toEqual([EMAIL]);
  });

  it('sees a second email after a lost reply', async () => {
    const faults = [{ do: 'link', types: ['smtp message reply'], rule: { loss: 1 }, at: 0, for: '2s' }];
    const { violations } = await run(
      `${mailer('socketTimeout: 500')} await send().catch(send);`,
      smtp({ unique: ['to'] }),
      faults,
    );
    expect(violations[0].message).toMatch(/outside has received a second message with to .?b@x.org/);
  });
});

it('an SMTP session does not depend on the division of its input', async () => {
  const words = ['EHLO a', 'AUTH LOGIN', 'MAIL FROM:<a>\r\nRCPT TO:<b>\r\nDATA', 'DATA', 'RCPT', '.', '..', 'QUIT'];
  const outcome = (chunks) => {
    const emails = [];
    const session = new SmtpSession((email) => emails.push(email));
    return [chunks.map((chunk) => session.receive(chunk)).join(''), emails];
  };
  const texts = fc
    .array(fc.oneof(fc.constantFrom(...words), fc.string()), { size: 'medium' })
    .map((lines) => lines.join('\r\n'));
  await fc.assert(
    fc.property(texts, (text) => void expect(outcome(text.split(''))).toEqual(outcome([text]))),
    { seed: 1 },
  );
});
