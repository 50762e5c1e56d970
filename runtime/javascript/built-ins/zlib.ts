import zlib from 'node:zlib';
import { patchFunction, type Patch, type PatchedCall } from '../globals/patch.js';
import { afterJob } from '../globals/thread-pool.js';

/** The native object behind a compression stream. */
interface Handle {
  init(...args: unknown[]): unknown;
  writeSync(...args: unknown[]): void;
  onerror: (...args: unknown[]) => void;
}

/** One function for each class of handle. */
const FACTORIES = 'createInflate createBrotliCompress createBrotliDecompress createZstdCompress createZstdDecompress';

/** Makes the handles of zlib's streams compute synchronously. Its asynchronous functions use the streams. */
export function zlibPatches(): Patch[] {
  const factories = FACTORIES.split(' ').flatMap((name) => (Reflect.get(zlib, name) as () => zlib.Inflate) ?? []);
  // Node passes the function that processes a result to `init`, and does not keep it anywhere else.
  const callbacks = new WeakMap<Handle, () => void>();
  return factories.flatMap((create) => {
    const stream = create();
    const prototype = Object.getPrototypeOf(Reflect.get(stream, '_handle')) as Handle;
    stream.destroy();
    return [
      patchFunction<Handle>(prototype, 'init', ({ self, original }, ...args) => {
        callbacks.set(self, args.find((one) => typeof one === 'function') as () => void);
        return original.apply(self, args);
      }),
      patchFunction<Handle>(prototype, 'write', (call, ...args) => write(call, args, callbacks.get(call.self))),
    ];
  });
}

function write({ process, self }: PatchedCall<Handle>, args: unknown[], onResult: (() => void) | undefined): void {
  if (onResult === undefined)
    throw process.refuse('a zlib stream from outside the program', 'create it in the program');
  const { onerror } = self;
  let complete = (): void => onResult.call(self);
  self.onerror = (...error) => (complete = () => onerror.apply(self, error));
  self.writeSync(...args);
  self.onerror = onerror;
  afterJob(process, 'zlib', complete);
}
