import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decodeAnswer, encodeQuery } from '../../../../programs/javascript/net/dns-message.js';
import { printed, runPrograms } from '../../programs.js';
import { labelsSent, runPair } from '../../pair.js';
import { answerTo } from './name-server.js';

const RECEIVER = "dgram.createSocket('udp4', (data, from) => log(String(data), from.address)).bind(53);";

describe('UDP', () => {
  test('labels a datagram by its type, and neither retransmits nor removes duplicates', async () => {
    const run = await runPair(
      RECEIVER,
      `const socket = dgram.createSocket('udp4');
      for (const type of ['Lost', 'Twice']) socket.send(JSON.stringify({ type }), 53, 'server');`,
      {
        faults: [
          { at: '0s', do: 'link', types: ['Lost'], rule: { loss: 1 } },
          { at: '0s', do: 'link', types: ['Twice'], rule: { duplicate: 1 } },
        ],
      },
    );
    expect(labelsSent(run)).toEqual(['Lost', 'Twice']);
    expect(printed(run)).toEqual(Array(2).fill('0s {"type":"Twice"} 198.18.0.2'));
  });

  test.each([
    ['process', ['2s recvmsg ECONNREFUSED']],
    ['machine', []],
  ] as const)('after a crash of scope %s, a connected socket reports %j', async (scope, expected) => {
    const run = await runPair(
      RECEIVER,
      "const socket = watch(dgram.createSocket('udp4')); socket.connect(53, 'server', () => setTimeout(() => socket.send('x'), 2000));",
      { faults: [{ at: '1s', do: 'crash', target: 'server', scope }] },
    );
    expect(printed(run)).toEqual(expected);
  });

  test('broadcasts to every host, and multicasts to the members of a group', async () => {
    const run = await runPrograms(
      `const me = process.env.HOSTNAME;
      const open = () => require('node:dgram').createSocket({ type: 'udp4', reuseAddr: true }, (data) => console.log(me, String(data)));
      if (me === 'n2') open().bind(5353);
      const socket = open().bind(5353, () => me === 'n3' || socket.addMembership('224.0.0.251'));
      if (me === 'n1') setTimeout(() => {
        socket.send('forbidden', 5353, '255.255.255.255', (error) => {
          console.log(error.code);
          socket.setBroadcast(true);
          socket.setMulticastLoopback(false);
          socket.send('all', 5353, '198.18.255.255');
          socket.send('group', 5353, '224.0.0.251');
        });
      }, 100);`,
      { nodes: 3 },
    );
    expect(printed(run).sort()).toEqual(['EACCES', 'n1 all', 'n2 all', 'n2 all', 'n2 group', 'n2 group', 'n3 all']);
  });
});

describe('DNS', () => {
  test.each([
    ["promises.lookup('SERVER.')", { address: '198.18.0.1', family: 4 }],
    ["promises.lookup('localhost', { family: 6, all: true })", [{ address: '::1', family: 6 }]],
    ["promises.lookup('nowhere')", 'getaddrinfo ENOTFOUND nowhere'],
    ["promises.lookupService('198.18.0.2', 8080)", { hostname: 'client', service: '8080' }],
    ["promises.resolve('server')", ['198.18.0.1']],
    ["promises.resolve('server', 'SRV')", 'querySrv ENODATA server'],
    ["promises.resolve6('server')", 'queryAaaa ENODATA server'],
    ["promises.resolveTxt('nowhere')", 'queryTxt ENOTFOUND nowhere'],
    ["promises.reverse('198.18.0.1')", ['server']],
    ["promises.reverse('203.0.113.1')", 'getHostByAddr ENOTFOUND 203.0.113.1'],
    ["new promises.Resolver().resolve4('server', { ttl: true })", [{ address: '198.18.0.1', ttl: 60 }]],
    ["new Promise((done) => new dns.Resolver().resolve4('client', (_, found) => done(found)))", ['198.18.0.2']],
    ['Promise.resolve([dns.NOTFOUND, promises === dns.promises])', ['ENOTFOUND', true]],
  ])('%s', async (query, expected) => {
    const run = await runPair(
      '',
      `const promises = require('node:dns/promises');
      console.log(JSON.stringify(await ${query}.catch((error) => error.message)));`,
    );
    expect(printed(run)).toEqual([JSON.stringify(expected)]);
  });

  test.each([
    ['is silent', "dgram.createSocket('udp4').bind(53);", '3s queryA ETIMEOUT db.test'],
    ['has no socket', 'setInterval(() => {}, 1000);', '0s queryA ECONNREFUSED db.test'],
  ])('a query fails if the name server %s', async (_, server, expected) => {
    const run = await runPair(
      server,
      `const resolver = new dns.Resolver({ timeout: 1000, tries: 2 });
      resolver.setServers(['198.18.0.1']);
      resolver.resolve4('db.test', (error) => log(error.message));`,
    );
    expect(printed(run)).toEqual([expected]);
  });

  test('a damaged answer gives records or an error code', async () => {
    const answer = answerTo(encodeQuery(1, 'db.test', 'ANY')!);
    const damage = fc.array(fc.tuple(fc.nat(answer.length - 1), fc.oneof(fc.nat(255), fc.constant(0xc0))));
    const property = fc.property(damage, fc.nat(3), (changes, cut) => {
      const damaged = Buffer.from(answer.subarray(0, answer.length - cut));
      for (const [offset, byte] of changes) damaged[offset] = byte;
      const result = decodeAnswer(damaged);
      return Array.isArray(result) || /^E[A-Z]+$/.test(result);
    });
    await fc.assert(property, { seed: 1, numRuns: 1000 });
    expect(decodeAnswer(answer.subarray(0, -1))).toBe('EBADRESP');
  });
});

describe('a host', () => {
  test('has IPv6 on loopback, where a server listens by default', async () => {
    const run = await runPrograms(`
      const server = require('node:net').createServer().listen(0, () => console.log(server._connectionKey));
      console.log(require('node:os').networkInterfaces().lo.map(({ cidr }) => cidr).join());
      console.log(process.report.getReport().libuv.length);`);
    expect(printed(run)).toEqual(['127.0.0.1/8,::1/128', '0', '6::::0']);
  });
});
