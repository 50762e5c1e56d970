const MEASURED_ON_NODE_26 = [
  // The slowest compiler would optimize many functions that are about to be left, so the faster one takes them.
  '--invocation-count-for-turbofan=200000',
  '--invocation-count-for-maglev=200',
  // Functions that have not run for a while would lose their code, and start again in the interpreter.
  '--no-flush-bytecode',
  // With this bytecode, the for-in loop that copies messages can be optimized and deoptimized a hundred times a second.
  '--no-enable-enumerated-keyed-access-bytecode',
  // These spend memory to collect garbage less often, and without helper threads, for which no core is free.
  '--min-semi-space-size=32',
  '--heap-growing-percent=200',
  '--no-memory-reducer',
  '--single-threaded-gc',
];

/**
 * Tests and build tools keep every core busy, and run much code briefly. Node rejects V8 flags that it does not know, so
 * the flags are limited to the version on which they save time.
 */
export const V8_FLAGS = parseInt(process.versions.node) === 26 ? MEASURED_ON_NODE_26 : [];
