// The order of the folders within a module, lowest first. tools/module-imports.js lets a folder import values only from
// earlier ones. Types may come from any folder, and the files directly in a module may import everything.

/** @type {Readonly<Record<string, readonly string[]>>} */
// oxfmt-ignore
export const folderOrder = {
  engine: [
    'content', 'random', 'drafts', 'trace', 'programs', 'protocol', 'layout', 'selectors', 'operations', 'sessions', 'events',
    'nodes', 'membership', 'network', 'byzantine', 'faults', 'election', 'control', 'clients', 'parts', 'bridge', 'kernel',
  ],
  harness: [
    'wording', 'stored', 'faults', 'load', 'fields', 'history', 'schema', 'swarm', 'description', 'liveness', 'check',
    'verdict', 'instances', 'warnings', 'run', 'timeline', 'experiment', 'reach', 'judge', 'script', 'model-trace',
  ],
  visualizer: [
    'source', 'playback', 'canvas', 'widgets', 'verdict', 'playground', 'view', 'scrubber', 'interactive', 'live', 'scene',
    'cluster', 'state', 'space-time', 'history', 'events', 'load', 'explain', 'stage', 'lesson-panel', 'header', 'first-page',
    'screens', 'app',
  ],
};
