import { isIP } from 'node:net';
import type { SimulatedProcess } from '../process/simulated-process.js';

export function lookup(process: SimulatedProcess, ...args: unknown[]): void {
  const name = args[0] as string;
  const done = args.at(-1) as (error: Error | null, ...results: unknown[]) => void;
  const address = isIP(name) ? name : name === 'localhost' ? '127.0.0.1' : process.host.resolve(name)?.address;
  if (address === undefined) {
    const fields = { errno: -3008, code: 'ENOTFOUND', syscall: 'getaddrinfo', hostname: name };
    return void process.after(1000, () => done(Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), fields)));
  }
  const family = isIP(address);
  const isAll = (args[1] as { all?: boolean } | undefined)?.all;
  process.soon(() => (isAll ? done(null, [{ address, family }]) : done(null, address, family)));
}
