import type { Plain } from '../../../engine/index.js';
import type { DocumentFinding, DocumentObserver } from '../../../engine/programs/documents.js';
import { followsRecovery } from '../../../harness/check/liveness.js';
import { runRepro } from '../../repro/run-repro.js';
import type { FailingRepro } from '../suspect.js';

/** The document of a replica after one of its steps. */
export interface DocumentVersion {
  readonly event: number;
  readonly node: string;
  readonly document: Plain;
}

/** The documents of a run that has failed a check of convergence. */
export interface DocumentHistory {
  readonly finding: DocumentFinding;
  /** In time order. */
  readonly versions: readonly DocumentVersion[];
}

/** Repeats a run, and reads the documents after every step. Returns undefined for any other failure. */
export function documentHistoryOf({ scenario, repro, failed, options }: FailingRepro): DocumentHistory | undefined {
  const violation = failed.violations[0]!;
  if (violation.evidence !== undefined || !followsRecovery(failed, violation)) return undefined;
  const versions: DocumentVersion[] = [];
  let finding: DocumentFinding | undefined;
  const documentObserver: DocumentObserver = {
    onRead: (event, node, document) => void versions.push({ event, node, document }),
    onFinding: (latest) => void (finding = latest),
  };
  const host = { ...options.host, documentObserver };
  const { result } = runRepro(scenario, repro, { host, trace: 'events', evidence: false, warnings: false });
  // Reading a document may set a timer or draw a random number, and then these versions belong to another run.
  return finding !== undefined && result.digest === failed.result.digest ? { finding, versions } : undefined;
}
