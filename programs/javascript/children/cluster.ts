import { EventEmitter } from 'node:events';
import type { Server } from 'node:net';
import realProcess from 'node:process';
import { processObject } from '../globals/process-globals.js';
import { sharedObjects } from '../globals/shared-objects.js';
import { clusterMembership, SharedPorts } from '../net/shared-ports.js';
import { noteIgnoredOptions } from '../process/ignored-options.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { ChildProcess } from './child-process.js';
import { forkRequest } from './module.js';

/** A `ChildProcess` in the primary, and `process` in the worker. */
interface Peer extends EventEmitter {
  readonly connected: boolean;
  send(...args: unknown[]): boolean;
  disconnect(): void;
}

/** A message of the module itself. The primary sends `disconnect`, and a worker sends the others. */
interface Notice {
  readonly act: 'online' | 'listening' | 'leaving' | 'disconnect';
  readonly address?: object;
}

class Worker extends EventEmitter {
  exitedAfterDisconnect: boolean | undefined;
  state = 'none';
  declare disconnect: () => this;
  declare destroy: (signal?: string) => void;

  constructor(
    readonly id: number,
    readonly process: Peer,
  ) {
    super();
    for (const event of ['error', 'message']) process.on(event, (...args: unknown[]) => this.emit(event, ...args));
  }

  kill(signal?: string): void {
    this.destroy(signal);
  }

  send(...args: unknown[]): boolean {
    return this.process.send(...args);
  }

  isConnected(): boolean {
    return this.process.connected;
  }

  isDead(): boolean {
    return this.state === 'dead';
  }
}

const ownWorker = (): { worker?: Worker } => ({});

function notify({ process }: Worker, notice: Notice): void {
  if (process.connected) process.send({ cmd: 'NODE_CLUSTER', ...notice });
}

/** The value of `node:cluster` in a program. */
export function clusterModule(process: SimulatedProcess): object {
  const { worker } = process.local(ownWorker);
  const isPrimary = worker === undefined;
  const common = { isPrimary, isMaster: isPrimary, isWorker: !isPrimary, Worker: sharedObjects.watch(Worker) };
  return Object.assign(isPrimary ? primary(process) : new EventEmitter(), common, worker && { worker });
}

function primary(process: SimulatedProcess): EventEmitter {
  const self = process.local(processObject);
  const ports = new SharedPorts();
  const workers: Record<number, Worker> = {};
  const whenEmpty: (() => void)[] = [];
  let lastId = 0;
  const checkEmpty = (): void => {
    if (Object.keys(workers).length === 0) for (const callback of whenEmpty.splice(0)) callback();
  };
  const setupPrimary = (options?: object): void => {
    const defaults = { args: self.argv.slice(2), exec: self.argv[1], execArgv: self.execArgv, silent: false };
    const settings = (cluster.settings = { ...defaults, ...cluster.settings, ...options });
    realProcess.nextTick(() => cluster.emit('setup', settings));
  };
  const cluster = Object.assign(new EventEmitter(), {
    SCHED_NONE: 1,
    SCHED_RR: 2,
    schedulingPolicy: 2,
    workers,
    setupPrimary,
    setupMaster: setupPrimary,
    settings: {} as { exec?: string | undefined; args?: string[] },
    fork(env?: object): Worker {
      setupPrimary();
      noteIgnoredOptions(process, 'node:cluster', { schedulingPolicy: cluster.schedulingPolicy !== cluster.SCHED_RR });
      const { exec, args, ...options } = cluster.settings;
      const id = ++lastId;
      const request = forkRequest(process, exec, args, { ...options, env: { ...self.env, ...env } });
      const child = new ChildProcess(request, (started) => becomeWorker(started, id, ports));
      return (workers[id] = supervise(cluster, id, child, () => (delete workers[id], checkEmpty())));
    },
    disconnect(callback?: () => void): void {
      if (callback !== undefined) whenEmpty.push(callback);
      for (const worker of Object.values(workers)) if (worker.isConnected()) worker.disconnect();
      realProcess.nextTick(checkEmpty);
    },
  });
  return cluster;
}

/** Returns the primary's view of a worker. */
function supervise(cluster: EventEmitter, id: number, child: ChildProcess, remove: () => void): Worker {
  const worker = new Worker(id, child as ChildProcess & Peer);
  const announce = (state: string, event: string, ...args: unknown[]): void => {
    worker.state = state;
    worker.emit(event, ...args);
    cluster.emit(event, worker, ...args);
  };
  worker.destroy = (signal) => void child.kill(signal);
  worker.disconnect = () => {
    worker.exitedAfterDisconnect = true;
    notify(worker, { act: 'disconnect' });
    remove();
    return worker;
  };
  worker.on('message', (...args: unknown[]) => cluster.emit('message', worker, ...args));
  child.on('internalMessage', ({ act, address }: Notice) => {
    if (act === 'leaving') worker.exitedAfterDisconnect = true;
    else if (act === 'listening') announce(act, act, address);
    else if (act === 'online') announce(act, act);
  });
  child.once('disconnect', () => {
    worker.exitedAfterDisconnect ??= false;
    announce('disconnected', 'disconnect');
  });
  child.once('exit', (...args: unknown[]) => {
    remove();
    announce('dead', 'exit', ...args);
  });
  realProcess.nextTick(() => cluster.emit('fork', worker));
  return worker;
}

function becomeWorker(process: SimulatedProcess, id: number, ports: SharedPorts): void {
  const self = process.local(processObject);
  const worker = (process.local(ownWorker).worker = new Worker(id, self as Peer));
  const servers: Server[] = [];
  const leave = (): void => {
    worker.exitedAfterDisconnect = true;
    notify(worker, { act: 'leaving' });
    if (self.connected) self.disconnect?.();
  };
  worker.state = 'online';
  worker.destroy = () => {
    if (!self.connected) self.exit(0);
    self.once('disconnect', () => self.exit(0));
    leave();
  };
  worker.disconnect = () => {
    if (worker.state === 'disconnecting') return worker;
    Object.assign(worker, { state: 'disconnecting', exitedAfterDisconnect: true });
    const open = servers.filter(({ listening }) => listening);
    void Promise.all(open.map((server) => new Promise((resolve) => server.close(resolve)))).then(leave);
    return worker;
  };
  worker.process.on('internalMessage', ({ act }: Notice) => act === 'disconnect' && worker.disconnect());
  self.once('disconnect', () => {
    worker.emit('disconnect');
    if (worker.exitedAfterDisconnect !== true) self.exit(0);
  });
  Object.assign(process.local(clusterMembership), {
    ports,
    onListening(server: Server, address: object) {
      servers.push(server);
      worker.state = 'listening';
      notify(worker, { act: 'listening', address });
    },
  });
  notify(worker, { act: 'online' });
}
