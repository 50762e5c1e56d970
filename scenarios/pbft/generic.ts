import { store, type GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = { ...store, nodes: 4 };
