import type { GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = { nodes: 5, until: '10s' };
