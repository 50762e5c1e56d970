import { running } from '../process/simulated-process.js';
import { patchFunction, patchValue, type Patch } from './patch.js';

export function clockPatches(): Patch[] {
  return [
    patchFunction(Date, 'now', ({ process }) => process.wallMs()),
    patchValue(
      globalThis,
      'Date',
      (original) =>
        new Proxy(original as DateConstructor, {
          construct: (target, args, subclass) =>
            Reflect.construct(
              target,
              running.process !== null && args.length === 0 ? [running.process.wallMs()] : args,
              subclass,
            ) as object,
        }),
    ),
    patchFunction(performance, 'now', ({ process }) => process.uptime() / 1000),
  ];
}
