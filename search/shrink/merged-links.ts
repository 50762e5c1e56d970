import type { Fault, LinkRule, Whom } from '../../engine/index.js';
import type { RunPlan } from '../../scenarios/index.js';

type LinkFault = Extract<Fault, { do: 'link' }>;

/** Plans in which one fault does what two did to links, and perhaps more: from n1 and n3 to n2, in place of n1 to n2 and n3 to n2. */
export function mergedLinks(plan: RunPlan): RunPlan[] {
  const { faults = [] } = plan;
  return faults.flatMap((one, i) =>
    faults.slice(i + 1).flatMap((other): RunPlan[] => {
      if (one.do !== 'link' || other.do !== 'link') return [];
      const rules = JSON.stringify(one.rule) === JSON.stringify(other.rule) ? [one.rule] : [one.rule, other.rule];
      return rules.map((rule) => ({
        ...plan,
        faults: faults.with(i, merged(one, other, rule)).filter((fault) => fault !== other),
      }));
    }),
  );
}

/** Plans in which a fault strikes all messages of its links, which says one thing less. */
export function allTypes(plan: RunPlan): RunPlan[] {
  const { faults = [] } = plan;
  return faults.flatMap((fault, i) => {
    if (fault.do !== 'link' || fault.types === undefined) return [];
    const { types: _, ...rest } = fault;
    return [{ ...plan, faults: faults.with(i, rest) }];
  });
}

/** Plans in which the network is always as a fault made all of its links for a while. The named choices tell which message it hit. */
export function asWeather(plan: RunPlan): RunPlan[] {
  const { faults = [] } = plan;
  return faults.flatMap((fault, i) => {
    if (fault.do !== 'link' || (fault.from ?? fault.to ?? fault.types ?? fault.rule.hold) !== undefined) return [];
    return [{ ...plan, network: { ...plan.network, ...fault.rule }, faults: faults.toSpliced(i, 1) }];
  });
}

function merged(one: LinkFault, other: LinkFault, rule: LinkRule): LinkFault {
  const at = Math.min(one.at ?? 0, other.at ?? 0);
  const end = Math.max(endOf(one), endOf(other));
  const from = both(one.from, other.from);
  const to = both(one.to, other.to);
  return {
    do: 'link',
    ...(from === undefined ? {} : { from }),
    ...(to === undefined ? {} : { to }),
    ...(one.types && other.types && { types: [...new Set([...one.types, ...other.types])] }),
    rule,
    at,
    ...(end === Infinity ? {} : { for: end - at }),
  };
}

function endOf(fault: Fault): number {
  return fault.for === undefined ? Infinity : (fault.at ?? 0) + fault.for;
}

/** Undefined stands for all. */
function both(one: Whom | undefined, other: Whom | undefined): Whom | undefined {
  if (one === undefined || other === undefined) return undefined;
  const names = [one, other].flatMap((whom) => (Array.isArray(whom) ? (whom as readonly Whom[]) : [whom]));
  const different = names.filter(
    (name, i) => names.findIndex((same) => JSON.stringify(same) === JSON.stringify(name)) === i,
  );
  return different.length === 1 ? different[0]! : different;
}
