import { definedFields } from '../../../base/maps.js';
import type { ObservedEvent, Violation } from '../../../engine/index.js';
import type { Property } from '../../schema/property-schema.js';
import type { Scenario } from '../../schema/scenario.js';
import type { Check, CheckResult, Corruptions, FinishedRun } from '../check.js';
import { optional, required } from '../coverage.js';
import { whyNotApplicable } from '../properties/precondition.js';
import { isSatisfied, judgeProperty, type JudgedProperty, type PropertyFacts } from '../properties/properties.js';
import { corruptionsOf } from '../properties/property-corruptions.js';
import { groupsFor, receiversFor } from '../properties/property-signature.js';
import { areCheckedOnline } from '../properties/online-properties.js';

/** The scenario's `properties`. */
export function propertyChecks({ properties = [] }: Scenario): Check[] {
  return properties.map((property) => {
    const name = property.name ?? property.property;
    return {
      name,
      stage: 'events',
      judge: (run) => judge(name, property, run),
      corruptions: (run) => corruptions(property, run),
    };
  });
}

function judge(name: string, property: Property, run: FinishedRun): CheckResult {
  if (run.events === undefined)
    return { violations: [], coverage: [optional(name, 'the events of the run were not collected')] };
  const observation = observationOf(property, run, run.events);
  const judged = judgeProperty(property, observation);
  const { verdict, says, exhausted } = judged;
  const unmet = verdict === 'violation' && run.isCorrupted !== true ? whyNotApplicable(property, observation) : null;
  if (unmet !== null) {
    const properties = [{ property: name, verdict: 'undecided', says: unmet } as const];
    return { violations: [], coverage: [optional(name, unmet)], details: { properties } };
  }
  return {
    violations: verdict === 'violation' ? [asViolation(judged, property)] : [],
    coverage: [required(name, verdict === 'undecided' ? (says ?? 'undecided') : null)],
    unfinished: exhausted && `${name} could not be checked: ${says ?? ''}`,
    hasDoubt: verdict === 'undecided' && !isSatisfied(property, observation),
    details: { properties: [judged] },
  };
}

function corruptions(property: Property, run: FinishedRun): Corruptions {
  const ofEvents = corruptionsOf(property);
  function* copies(): Iterable<FinishedRun> {
    for (const events of ofEvents.copies(observationOf(property, run, run.events!)))
      yield { ...run, events, isCorrupted: true };
  }
  return { copies: copies(), unnoticed: () => ({ reason: `it could not have failed: ${ofEvents.whyUnnoticed}` }) };
}

function observationOf(property: Property, run: FinishedRun, events: readonly ObservedEvent[]): PropertyFacts {
  const { scenario, result, workload, livenessWaived } = run;
  const recoveryFrom = run.recoveryFromFor('within' in property ? property.within : undefined);
  const finished = result.ending === 'finished';
  return {
    events,
    nodes: receiversFor(property, scenario, events),
    groups: groupsFor(property, scenario),
    quietSince: Math.min(recoveryFrom, scenario.until),
    // If the event queue becomes empty, the run stops before `until`. Nothing more could have happened, so treat the
    // run as if it had been observed up to `until`.
    end: finished ? scenario.until : workload.virtualTime,
    finished,
    marks: declaredMarks(scenario),
    livenessWaived,
  };
}

/** Returns the marks that the protocol declares, or undefined if any version does not declare them. */
function declaredMarks({ protocol, versions }: Scenario): readonly string[] | undefined {
  const lists = [protocol, ...Object.values(versions)].map(({ marks }) => marks);
  return lists.every((marks) => marks !== undefined) ? lists.flat() : undefined;
}

/** Only a property that a single event can violate is about safety. Any other might still hold in a longer run. */
function asViolation({ property, says, time, cause, witnesses }: JudgedProperty, declared: Property): Violation {
  const kind = areCheckedOnline([declared]) ? 'safety' : 'final-state';
  return {
    kind,
    property,
    message: `${property}: ${says ?? 'violated'}`,
    ...definedFields({ time, cause, witnesses }),
  };
}
