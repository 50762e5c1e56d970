// Vitest evaluates this file again for each test file, but Node evaluates its import only once in each process. The
// hooks are not registered with `--import`, because worker threads would inherit them and start more slowly.

import '../tools/register-typescript.js';
