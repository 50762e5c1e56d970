import { registerHooks } from 'node:module';
import * as hooks from './typescript-hooks.js';

registerHooks(hooks);
process.setSourceMapsEnabled(true);
