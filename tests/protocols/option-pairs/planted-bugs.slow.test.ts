import { describe, expect, it } from 'vitest';
import { protocolNamed } from '../../../harness/built-in-protocols.js';
import { runScenario, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { disabledBug } from '../../../harness/check/disabled-bug.js';
import { makeScenario } from '../../../harness/schema/scenario.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { sampled } from '../../optional.js';
import { isRefused, settingsOf, type Setting } from './combinations.js';
import { SUBJECTS, type Options, type Subject } from './subjects.js';
import { WITNESSES } from './witnesses.js';

/*
 * Each planted bug runs in its own scenario with each option switched. It must still cause a violation, there or in a
 * witness, or declare that the option disables it. In that case, it must not change the verdict.
 */

/** True if a value may switch code off, as 0 does for an interval, and 1 for a quorum. */
function isSwitch([option, value]: Setting): boolean {
  return (
    typeof value === 'boolean' || typeof value === 'string' || value === 0 || (value === 1 && /^[rw]$/.test(option))
  );
}

function problemsOf(subject: Subject, bug: string): string[] {
  const protocol = protocolNamed(subject.name);
  const planted = protocol.bugs[bug]!;
  const written = scenarioNamed(planted.scenario) as Scenario;
  const usual: Options = { ...(protocol.options as Options), ...written.options };
  const witnesses = (WITNESSES[subject.name] ?? []).filter(({ bugs }) => bugs.includes(bug));
  const switches = settingsOf(subject)
    .filter(isSwitch)
    .filter(([option, value]) => value !== usual[option] && !isRefused(subject, { ...usual, [option]: value }));
  return switches.flatMap(([option, value]) => {
    const setting = `${option}=${String(value)}`;
    const witness = witnesses.find(({ settings }) => settings.includes(setting));
    const changes = witness?.changes?.(written.input);
    const base = changes === undefined ? written : makeScenario({ ...written.input, ...changes }, written);
    const scenario = { ...base, options: { ...base.options, [option]: value } };
    const run = (given: { readonly bug?: string }): ScenarioRun =>
      runScenario(scenario, { seed: witness?.seed ?? '1', requireChecks: false, ...given });
    const { verdict, violations } = run({ bug });
    if (disabledBug(scenario, bug).length > 0)
      return verdict === run({}).verdict ? [] : `${bug} is not disabled by ${setting}`;
    if (verdict !== 'violation') return `${bug} does not show with ${setting}`;
    // The option itself may break a guarantee, as `readMode: local` does, and so may the changes of a witness.
    const isEvident = witness === undefined && violations.some(({ property }) => property === planted.property);
    return isEvident || run({}).verdict === 'ok' ? [] : `the run with ${setting} fails without ${bug} too`;
  });
}

describe.each(sampled(SUBJECTS, { every: 2, from: 1 }))('$name', (subject) => {
  it('has no planted bug that an option disables silently', { timeout: 300_000 }, () => {
    const bugs = Object.keys(protocolNamed(subject.name).bugs);
    expect(bugs.flatMap((bug) => problemsOf(subject, bug))).toEqual([]);
  });
});
