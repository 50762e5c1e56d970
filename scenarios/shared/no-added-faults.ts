import { AS_WRITTEN } from '../../harness/swarm/adds-faults.js';

/** The swarm of a scenario whose script or checks were written for a run without faults. */
export const NO_ADDED_FAULTS = { strategies: AS_WRITTEN } as const;
