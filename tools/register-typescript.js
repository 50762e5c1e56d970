import module from 'node:module';

// From Node 22.15, hooks can run in the importing thread, which saves two messages between threads for each import.
if ('registerHooks' in module && typeof module.registerHooks === 'function')
  module.registerHooks(await import('./typescript-hooks.js'));
else module.register('./typescript-hooks.js', import.meta.url);

process.setSourceMapsEnabled(true);
