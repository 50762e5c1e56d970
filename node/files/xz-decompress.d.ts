// The package's own types need those of browsers. It is a CommonJS module whose names Node does not see.
declare module 'xz-decompress' {
  import type { ReadableStream } from 'node:stream/web';

  const names: {
    readonly XzReadableStream: new (packed: ReadableStream) => ReadableStream<Uint8Array>;
  };
  export default names;
}
