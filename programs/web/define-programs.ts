// The registration of this folder. A scenario reaches its code only through a protocol that is defined here.

import type { Plain, Protocol } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { CheckingKind } from '../../harness/check/kinds/node-kind-checks.js';
import type { ProgramsDefinition, ProgramsShape, UntypedRequests } from '../programs-definition.js';
import { programsProtocol } from '../programs-protocol.js';
import { mainRealmFactory } from '../../base/node/from-main-realm.js';
import type { RuntimeExtension } from '../runtime-extension.js';
import { Recording } from './recording/recording.js';
import { selfChecks } from './self/self-checks.js';
import { WIRE_FORMATS } from './services/all-services.js';
import { ClusterState } from './state/cluster-state.js';

export const APPLICATIONS: RuntimeExtension = {
  wireFormats: WIRE_FORMATS,
  storedStateOf: (hosts) => new ClusterState(hosts),
  openRecording: (folder, command) => new Recording(folder, command),
};

/**
 * Declares a system of ordinary programs, for use as the `protocol` of a scenario or of one of its parts. Each node runs
 * a JavaScript or TypeScript file with simulated time, randomness, sockets and files, or a Go or Rust program as
 * WebAssembly.
 *
 * @typeParam State the state that the programs expose, for invariants
 * @typeParam Requests the requests by name, each as `{ args, result }`, for a session
 * @throws UsageError if the definition is invalid, or names a program that does not exist or cannot be built
 */
export function definePrograms<State extends object = Record<string, Plain>, Requests extends object = UntypedRequests>(
  definition: ProgramsDefinition<State, NoInfer<Requests>>,
): Protocol<ProgramsShape<State, NoInfer<Requests>>> {
  const inMainRealm = mainRealmFactory('definePrograms') as typeof definePrograms | undefined;
  const protocol =
    inMainRealm?.<State, Requests>(definition) ?? programsProtocol<State, Requests>(definition, APPLICATIONS);
  // Checks stay in the caller's realm, with the engine.
  const nodeKind: CheckingKind = { ...nodeKindOf(protocol), checks: selfChecks };
  return Object.freeze({ ...protocol, nodeKind });
}
