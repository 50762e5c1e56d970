import { clients, cluster, type GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = {
  ...cluster,
  until: '30s',
  // The default, last writer wins, loses acknowledged writes by design when clocks differ.
  options: { versions: 'dotted', settledAfterMs: 24_000 },
  clients: clients(
    [
      { request: 'get' },
      { request: 'put' },
      { request: 'put', args: { key: '$key', context: '$context', value: null } },
    ],
    { target: 'random', stop: '22s' },
  ),
};
