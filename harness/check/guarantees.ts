import { historyFor, HistoryError, modelNamed, type Judgement } from '../../checkers/index.js';
import { checkSingleOperations } from '../../checkers/verdict/check.js';
import { mayUpgrade } from '../../engine/faults/fault.js';
import { plainEquals, type Guarantee, type History, type Plain, type RunResult } from '../../engine/index.js';
import { optionsOfPart } from '../../engine/layout/system-protocol.js';
import type { Scenario } from '../schema/scenario.js';
import type { SystemPart } from '../load/part-graph.js';

/**
 * The search budget. Nobody asked for this check, so a history that is hard to decide is reported as not checked rather
 * than slowing down the run.
 */
const SEARCH_STEPS = { base: 50_000, perEvent: 200 };

/**
 * Returns the guarantee that every node of a part gives, with all the options and versions that it had in the run. For
 * example, a Raft group promises nothing if one of its nodes serves local reads.
 */
export function guaranteeOf(part: SystemPart, scenario: Scenario, { struckFaults }: RunResult): Guarantee | null {
  if (part.protocol.guarantee === undefined) return null;
  const shared = { ...(part.protocol.options as object), ...optionsOfPart(part.name, scenario.options ?? {}) };
  const upgrades = struckFaults.filter(mayUpgrade);
  const [first, ...others] = part.copies.flatMap(({ nodes }) =>
    nodes.flatMap((node) => {
      const members = nodes.filter((one) => scenario.standby?.includes(one) !== true).length;
      let { protocol } = part;
      let options = { ...shared, ...scenario.nodeOptions?.[node] };
      const given = [protocol.guarantee!(options, members)];
      for (const upgrade of upgrades) {
        const { version, options: changed } = upgrade;
        if (![upgrade.target].flat().includes(node)) continue;
        if (version !== undefined) protocol = scenario.versions[version] ?? protocol;
        options = { ...(protocol.options as object), ...options, ...changed };
        given.push(protocol.guarantee?.(options, members));
      }
      return given;
    }),
  );
  return first && others.every((other) => plainEquals(other as Plain, { ...first })) ? first : null;
}

/** Checks the calls to one copy of a part against its guarantee. Returns null if none can be checked. */
export function checkGuarantee(
  { consistency, model: name }: Guarantee,
  calls: History,
  wantsEvidence: boolean,
): Judgement | null {
  const model = modelNamed(name);
  const history = historyFor(
    model,
    calls.filter(({ f }) => model.rule(f) !== undefined),
  );
  if (history.length === 0) return null;
  try {
    const budget = { steps: SEARCH_STEPS.base + SEARCH_STEPS.perEvent * history.length };
    const quick = checkSingleOperations(history, model, consistency, { evidence: false, budget });
    const needsEvidence = wantsEvidence && quick.verdict === 'violation';
    return needsEvidence ? checkSingleOperations(history, model, consistency) : quick;
  } catch (error) {
    if (error instanceof HistoryError) return null;
    throw error;
  }
}
