// Compares campaigns that use the engine's inlined Alea generators with campaigns that use seedrandom's.
import { compareWithAlternative } from './libraries/harness.js';

await compareWithAlternative({
  module: 'engine/random/alea-generators.ts',
  alternative: 'bench/libraries/seedrandom-generators.ts',
  workloads: ['raft', 'quorum', 'paxos', 'zab', 'two-phase-commit', 'abd', 'bully', 'leases', 'lcr', 'sagas'].map(
    (protocol) => ({
      scenario: `${protocol}/stormy`,
      mode: 'campaign',
    }),
  ),
});
