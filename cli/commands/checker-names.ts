import { consistencyLevels, isolationLevels, models, workloads } from '../../checkers/index.js';

/** What `check --model` takes. */
export const MODELS = [...models, ...workloads].map(({ name, summary }) => ({ name, summary }));

/** What `check --consistency` takes. */
export const CONSISTENCY = [
  ...Object.entries(consistencyLevels).map(([name, about]) => ({
    name,
    summary: 'names' in about ? `${about.says}. Elsewhere: ${about.names}` : about.says,
  })),
  ...Object.entries(isolationLevels).map(([name, says]) => ({ name, summary: `transactions: ${says}` })),
];
