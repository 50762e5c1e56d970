import { kindOf } from '../../../engine/faults/fault.js';
import { isSelectorList, selectorOf } from '../../../engine/selectors/node-selector.js';
import type { Fault, ScriptedOperation, NodeSelector } from '../../../engine/index.js';
import { nodeNames } from '../../../engine/layout/node-names.js';
import type { RunPlan } from '../../../harness/index.js';
import { smallerParts } from './smaller-parts.js';
import { identityOf, isTwin, twinName } from '../../../engine/layout/twin-names.js';

/**
 * Returns plans with one node removed, or one copy of a part.
 *
 * @param special nodes that must be kept
 */
export function fewerNodes(plan: RunPlan, special: readonly string[]): RunPlan[] {
  // A given state depends on the number of nodes, and may name any of them.
  if (plan.state !== undefined) return [];
  if (plan.parts !== undefined)
    return smallerParts(plan.parts, special).map(({ parts, nameOf }) => ({ ...withNames(plan, nameOf), parts }));
  const names = nodeNames(plan.nodes);
  const others = names.filter((name, i) =>
    typeof plan.nodes === 'number' ? !special.some((one) => names.indexOf(one) >= i) : !special.includes(name),
  );
  return others.toReversed().map((gone) => {
    const left = names.filter((name) => name !== gone);
    if (typeof plan.nodes !== 'number')
      return { ...withNames(plan, (name) => (name === gone ? null : name)), nodes: left };
    // Renumber to avoid gaps: if n2 is removed, n3 becomes n2.
    const renamed = (name: string): string | null =>
      names.includes(name) ? (nodeNames(left.length)[left.indexOf(name)] ?? null) : name;
    return { ...withNames(plan, renamed), nodes: left.length };
  });
}

/**
 * Renames the nodes in a plan. If `nameOf` returns null for a node, that node is removed, along with any fault or
 * operation that is left without a target.
 */
export function withNames(plan: RunPlan, rename: (name: string) => string | null): RunPlan {
  const nameOf = (name: string): string | null => {
    const renamed = rename(identityOf(name));
    return renamed !== null && isTwin(name) ? twinName(renamed) : renamed;
  };
  const list = (names: readonly NodeSelector[]): NodeSelector[] => names.flatMap((name) => renamedIn(name) ?? []);
  const renamedIn = (named: NodeSelector): NodeSelector | null => {
    if (typeof named === 'string') return nameOf(named);
    if (!isSelectorList(named)) return named;
    const left = list(named);
    return left.length === 0 ? null : selectorOf(left);
  };
  const faults = plan.faults?.flatMap((fault): Fault[] => {
    if (fault.do === 'partition') {
      const { shape } = fault;
      if ('groups' in shape) {
        const groups = shape.groups.map(renamedIn).filter((group) => group !== null);
        return groups.length < 2 ? [] : [{ ...fault, shape: { groups } }];
      }
      if (!('from' in shape)) return [fault];
      const [from, to] = [renamedIn(shape.from), renamedIn(shape.to)];
      return from === null || to === null ? [] : [{ ...fault, shape: { from, to } }];
    }
    const ends = Object.entries(fault).map(([field, value]) =>
      field === 'target' || kindOf(fault).fields[field]?.type === 'selector'
        ? [field, renamedIn(value as NodeSelector)]
        : [field, value],
    );
    return ends.some(([, value]) => value === null) ? [] : [Object.fromEntries(ends) as Fault];
  });
  const script = plan.script?.flatMap((one): ScriptedOperation[] => {
    if (one.target === undefined) return [one];
    const target = [one.target].flat().flatMap((name) => nameOf(name) ?? []);
    return target.length === 0 ? [] : [{ ...one, target: selectorOf(target) }];
  });
  const reads = typeof plan.finalReads === 'object' ? plan.finalReads : {};
  const nodes = typeof reads.target === 'object' && (renamedIn(reads.target.nodes) ?? 'all');
  const finalReads = nodes && { finalReads: { ...reads, target: { nodes } } };
  return { ...plan, ...(faults && { faults }), ...(script && { script }), ...finalReads };
}
