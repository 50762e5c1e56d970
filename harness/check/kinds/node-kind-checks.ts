import { nodeKindOf, type NodeKind } from '../../../engine/protocol/node-kind.js';
import type { Scenario } from '../../schema/scenario.js';
import type { Check, CheckKind } from '../check.js';

/** A kind of node that brings checks of its own. The engine knows no checks, so `NodeKind` cannot declare them. */
export interface CheckingKind extends NodeKind {
  readonly checks?: CheckKind;
}

export function nodeKindChecks(scenario: Scenario): readonly Check[] {
  const kind: CheckingKind = nodeKindOf(scenario.protocol);
  return kind.checks?.(scenario) ?? [];
}
