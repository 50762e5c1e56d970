// Vitest evaluates this file again for each test file, but Node evaluates its imports only once in each process. The
// hooks are not registered with `--import`, because worker threads would inherit them and start more slowly.

import '../tools/register-typescript.js';
import './one-worker.js';
