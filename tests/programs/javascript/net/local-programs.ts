// These programs run unchanged on real sockets and in the simulation. They use only sockets that they open on loopback.
import { createSocket, Socket as DatagramSocket, type RemoteInfo } from 'node:dgram';
import replaceable, { lookup, promises as dns } from 'node:dns';
import { once, type EventEmitter } from 'node:events';
import { cpSync, existsSync, linkSync, statSync, writeFileSync } from 'node:fs';
import net, { connect, createServer, Socket, type AddressInfo, type Server } from 'node:net';
import { promisify } from 'node:util';
import { describeError, watch, type Log } from './conversations.js';
import { nameServer } from './name-server.js';

const LOOPBACK = '127.0.0.1';

const portOf = (bound: Server | DatagramSocket): number => (bound.address() as AddressInfo).port;
const errorOf = async (emitter: EventEmitter): Promise<string> => describeError((await once(emitter, 'error'))[0]);
const close = (server: Server): Promise<unknown> => once(server.close(), 'close');

async function listening(handler?: (socket: Socket) => void): Promise<Server> {
  const server = createServer(handler).listen(0, LOOPBACK);
  await once(server, 'listening');
  return server;
}

async function bound(): Promise<DatagramSocket> {
  const socket = createSocket('udp4').bind(0, LOOPBACK);
  await once(socket, 'listening');
  return socket;
}

function thrownBy(action: () => unknown): string {
  try {
    action();
    return 'nothing thrown';
  } catch (error) {
    return `${(error as Error).name} ${(error as NodeJS.ErrnoException).code}`;
  }
}

/** Each program receives the path of a Unix socket that it may create. */
export const LOCAL_PROGRAMS: Readonly<Record<string, (log: Log, path: string) => Promise<void>>> = {
  async 'a refused connection, and a socket that connects again'(log) {
    const [gone, server] = [await listening(), await listening((socket) => socket.end())];
    const port = portOf(gone);
    await close(gone);
    const socket = connect(port, LOOPBACK);
    await watch(socket, log);
    await once(socket.connect(portOf(server), LOOPBACK).resume(), 'close');
    await close(server);
  },

  async 'the addresses of both ends'(log) {
    const server = await listening();
    const client = new Socket();
    log(JSON.stringify([client.address(), client.pending, client.remoteAddress]));
    client.connect({ port: portOf(server), host: 'localhost', family: 4 });
    client.on('lookup', (...args) => log(JSON.stringify(args)));
    const [[accepted]] = (await Promise.all([once(server, 'connection'), once(client, 'connect')])) as [[Socket], []];
    for (const one of [client, accepted])
      log(`${one.localAddress} ${one.localFamily} ${one.remoteAddress} ${one.remoteFamily} ${one instanceof Socket}`);
    log(`${client.localPort === accepted.remotePort} ${client.remotePort === accepted.localPort}`);
    log(JSON.stringify({ ...(server.address() as AddressInfo), port: 0 }));
    client.end();
    await close(server);
    log(`${JSON.stringify(server.address())} ${server.listening}`);
  },

  async 'a port that is in use, and invalid arguments'(log) {
    const server = await listening();
    log(await errorOf(createServer().listen(portOf(server), LOOPBACK)));
    log(thrownBy(() => server.listen(0, LOOPBACK)));
    log(thrownBy(() => createServer().listen(70_000, LOOPBACK)));
    log(thrownBy(() => connect(70_000, LOOPBACK)));
    log(thrownBy(() => connect({} as never)));
    log(thrownBy(() => connect({ port: portOf(server), hints: 3 })));
    log(thrownBy(() => net.setDefaultAutoSelectFamilyAttemptTimeout(0)));
    log(await errorOf(createServer().listen({ fd: 1 << 20 })));
    await close(server);
  },

  async 'maxConnections, and a close that waits for connections'(log) {
    const server = Object.assign(await listening(), { maxConnections: 1 });
    server.on('drop', (dropped) => log(`dropped ${dropped?.remoteAddress}`));
    const first = connect(portOf(server), LOOPBACK);
    await once(server, 'connection');
    await watch(connect(portOf(server), LOOPBACK), log);
    log(`${await promisify(server.getConnections.bind(server))()} connections`);
    const closed = close(server).then(() => log('server closed'));
    setImmediate(() => (log('client ends'), first.end()));
    await closed;
  },

  async 'abort signals and a custom lookup'(log) {
    const controller = new AbortController();
    const { signal } = controller;
    const server = createServer().listen({ port: 0, host: LOOPBACK, signal });
    await once(server, 'listening');
    const socket = connect({
      port: portOf(server),
      host: 'service.test',
      signal,
      lookup: (_, { all }, done) => (all ? done(null, [{ address: LOOPBACK, family: 4 }]) : done(null, LOOPBACK, 4)),
    });
    await Promise.all([once(socket, 'connect'), once(server, 'connection')]);
    socket.on('error', ({ name }) => log(name));
    controller.abort();
    await once(server, 'close');
  },

  async 'a name with several addresses'(log) {
    const server = await listening((socket) => socket.end());
    const addresses = ['127.0.0.2', LOOPBACK].map((address) => ({ address, family: 4 }));
    const before = net.getDefaultAutoSelectFamily();
    for (const isSelecting of [true, false]) {
      net.setDefaultAutoSelectFamily(isSelecting);
      const socket = connect({
        port: portOf(server),
        host: 'service.test',
        lookup: (_, { all }, done) => (all ? done(null, addresses) : done(null, addresses[0]!.address, 4)),
      });
      await watch(socket.resume(), log);
    }
    net.setDefaultAutoSelectFamily(before);
    await close(server);
  },

  async 'a replaced dns.lookup'(log) {
    const server = await listening((socket) => socket.end());
    const original = replaceable.lookup as (...args: unknown[]) => void;
    const cached = (name: string, ...rest: unknown[]): void => (log(name), original(LOOPBACK, ...rest));
    Object.assign(replaceable, { lookup: cached });
    const [stream, datagrams] = [connect(portOf(server), 'localhost'), createSocket('udp4').bind(0, 'localhost')];
    Object.assign(replaceable, { lookup: original });
    await Promise.all([once(stream.resume(), 'close'), once(datagrams, 'listening')]);
    datagrams.close();
    await close(server);
  },

  async 'a write to a handle that has been closed'(log) {
    const server = await listening();
    const socket = connect(portOf(server), LOOPBACK);
    await once(socket, 'connect');
    (Reflect.get(socket, '_handle') as { close(): void }).close();
    socket.write('late');
    log(await errorOf(socket));
    await close(server);
  },

  async 'reads into a buffer of the program'(log) {
    const server = await listening((socket) => socket.end('abcdefgh'));
    const buffer = Buffer.alloc(3);
    const callback = (size: number): boolean => (log(buffer.toString('utf8', 0, size)), true);
    await watch(connect({ port: portOf(server), host: LOOPBACK, onread: { buffer, callback } }), log);
    await close(server);
  },

  async 'a Unix socket'(log, path) {
    const hidden: Log = (line) => log(line.replaceAll(path, 'PATH'));
    hidden(await errorOf(connect(path)));
    const server = createServer((socket) => socket.end(JSON.stringify([socket.address(), socket.remoteAddress])));
    await once(server.listen(path), 'listening');
    hidden(JSON.stringify(server.address()));
    hidden(await errorOf(createServer().listen(path)));
    await watch(
      connect(path).on('data', (data) => log(String(data))),
      log,
    );
    await close(server);
  },

  async 'the file of a Unix socket'(log, path) {
    const codeOf = async (emitter: EventEmitter): Promise<void> => log((await once(emitter, 'error'))[0].code);
    const server = createServer().listen({ path, writableAll: true });
    await once(server, 'listening');
    log(`${statSync(path).isSocket()} ${statSync(path).mode & 0o222}`);
    log(`${thrownBy(() => cpSync(path, `${path}.copy`)).endsWith('ERR_FS_CP_SOCKET')}`);
    linkSync(path, `${path}.stale`);
    await close(server);
    log(`${existsSync(path)}`);
    await codeOf(connect(`${path}.stale`));
    await codeOf(createServer().listen(`${path}.stale`));
    await codeOf(createServer().listen(`${path}/below`));
    writeFileSync(path, '');
    await codeOf(connect(path));
  },

  async 'datagrams in every form'(log) {
    const [receiver, sender] = [await bound(), new (DatagramSocket as new (type: string) => DatagramSocket)('udp4')];
    await once(sender.bind({ port: 0, address: LOOPBACK }), 'listening');
    const port = portOf(receiver);
    const sends: (() => void)[] = [
      () => sender.send('text', port),
      () => sender.send(Buffer.from([0, 255, 2, 3]), 1, 2, port, LOOPBACK),
      () => sender.send(['a', new Uint8Array([98])], port, 'localhost', (error, size) => log(`${error} ${size}`)),
      () => sender.send('', port, LOOPBACK),
      () => sender.connect(port, LOOPBACK, () => sender.send('connected')),
    ];
    for (const send of sends) {
      send();
      const [bytes, from] = (await once(receiver, 'message')) as [Buffer, RemoteInfo];
      log(`${bytes.toString('hex')} ${JSON.stringify({ ...from, port: from.port === portOf(sender) })}`);
    }
    await Promise.all([sender, receiver].map((socket) => once(socket.close(), 'close')));
  },

  async 'datagram errors'(log) {
    const [socket, gone, second] = [await bound(), await bound(), createSocket('udp4')];
    const port = portOf(gone);
    log(thrownBy(() => second.address()));
    log(thrownBy(() => second.setBroadcast(true)));
    log(thrownBy(() => socket.setTTL(0)));
    log(thrownBy(() => socket.addMembership(LOOPBACK)));
    log(thrownBy(() => socket.setMulticastInterface('224.0.0.9')));
    log(thrownBy(() => socket.addSourceSpecificMembership(LOOPBACK, 'no group')));
    log(thrownBy(() => socket.dropSourceSpecificMembership(LOOPBACK, 'no group')));
    log(await errorOf(second.bind(port, LOOPBACK)));
    for (const size of [65_507, 65_508])
      log(describeError(await new Promise((resolve) => socket.send(Buffer.alloc(size), port, LOOPBACK, resolve))));
    await once(gone.close(), 'close');
    log(thrownBy(() => gone.send('x', port, LOOPBACK)));
    socket.connect(port, LOOPBACK, () => socket.send('x'));
    log(await errorOf(socket));
    socket.close();
    second.close();
  },

  async 'queries to a name server'(log) {
    const [silent, server] = [await bound(), nameServer().bind(0, LOOPBACK)];
    await once(server, 'listening');
    const resolver = new dns.Resolver();
    const report = async (query: Promise<unknown>): Promise<void> => {
      const result = await query.catch((error: Error) => error.message);
      // Node adds `type` to some records, and the order of their fields does not matter.
      const fields = 'address ttl priority weight port name exchange nsname hostmaster serial minttl value entries';
      log(JSON.stringify(result, fields.split(' ')));
    };
    resolver.setServers([`${LOOPBACK}:${portOf(server)}`]);
    for (const type of ['A', 'AAAA', 'MX', 'NS', 'SRV', 'TXT', 'SOA', 'PTR', 'ANY'])
      await report(resolver.resolve('db.test', type));
    await report(resolver.resolve4('db.test', { ttl: true }));
    for (const name of ['other.test', 'a..test']) await report(resolver.resolve4(name));
    resolver.setServers([`${LOOPBACK}:${portOf(silent)}`]);
    const cancelled = report(resolver.resolve4('cancelled.test'));
    resolver.cancel();
    await cancelled;
    await Promise.all([server, silent].map((socket) => once(socket.close(), 'close')));
  },

  async 'lookups that need no name server'(log) {
    log(JSON.stringify(await dns.lookup('localhost', 4)));
    log(JSON.stringify(await dns.lookup('::1', { all: true })));
    log(JSON.stringify(await promisify(lookup)(LOOPBACK)));
    log(thrownBy(() => lookup('localhost', 5, () => {})));
    log(thrownBy(() => lookup('localhost', {}, undefined as never)));
    log(thrownBy(() => dns.lookup(7 as never)));
  },
};
