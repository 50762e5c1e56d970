import { clients, readWrite, store, type GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = { ...store, clients: clients(readWrite, { target: 'random' }) };
