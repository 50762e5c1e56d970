// Vitest already keeps every core busy, and each further worker thread would load and optimize the same code again.
// Commands and pools in a test's own process therefore default to one worker. Spawned commands keep the real default.

import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';

os.availableParallelism = () => 1;
syncBuiltinESMExports();
