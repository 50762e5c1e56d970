import type { BuiltInModules } from '../modules/built-in-module.js';

export const fsModules: BuiltInModules = {};
