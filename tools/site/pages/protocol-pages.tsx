import type { JSX } from 'preact';
import type { AnyProtocol } from '../../../engine/index.js';
import { markupOf } from '../../../analysis/report/html/markup.js';
import { isBugScenario } from '../../../analysis/report/planted-bug.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { scenarioFragment, type CatalogueOverview, type ListedScenario } from '../../../teaching/catalogue/overview.js';
import { titleOf } from './documents.js';
import { LiveRun, VisualizerLink } from './live-run.js';

/** Returns a protocol's first three scenarios. If it has fewer, systems that contain it as a part follow. */
export function startersOf(protocol: string, { groups }: CatalogueOverview): readonly ListedScenario[] {
  const plain = groups
    .flatMap(({ scenarios }) => scenarios)
    .filter(({ name }) => !name.includes('/stormy') && !isBugScenario(name));
  const isPartOf = ({ name }: ListedScenario): boolean => {
    const scenario = scenarioNamed(name);
    return (
      scenario.kind === 'scenario' && Object.values(scenario.parts ?? {}).some((part) => part.protocol === protocol)
    );
  };
  const own = plain.filter(({ name }) => name.startsWith(`${protocol}/`));
  return [...new Set([...own, ...plain.filter(isPartOf)])].slice(0, 3);
}

export function ScenarioCards(props: {
  readonly page: string;
  readonly scenarios: readonly ListedScenario[];
}): JSX.Element {
  return (
    <div class="cards">
      {props.scenarios.map(({ name, summary, href }) => (
        <VisualizerLink page={props.page} fragment={href}>
          <strong>▶ {name}</strong>
          <span>{summary}</span>
        </VisualizerLink>
      ))}
    </div>
  );
}

/** Adds a card for each protocol to protocols/README.md. */
export function protocolIndex(protocols: readonly AnyProtocol[], readme: string): string {
  const cards = (
    <div class="cards">
      {protocols.map(({ name, summary }) => (
        <a href={`${name}/index.html`}>
          <img class="run-picture" src={`${name}/run.svg`} alt="" loading="lazy" />
          <strong>{name}</strong>
          <span>{summary}</span>
        </a>
      ))}
    </div>
  );
  return [`# ${titleOf(readme)}`, markupOf(cards), '## Guarantees', withoutTitle(readme)].join('\n\n');
}

/**
 * Puts a live run, starter scenarios, guarantees and planted bugs in front of a protocol's README.
 *
 * @param table protocols/README.md, whose last column summarizes the guarantees of each protocol
 */
export function protocolPage(
  protocol: AnyProtocol,
  starters: readonly ListedScenario[],
  readme: string,
  table: string,
): string {
  const { name, summary, invariants = [] } = protocol;
  const page = `protocols/${name}/index.md`;
  const row = table.split('\n').find((line) => line.startsWith(`| [${name}](`));
  if (row === undefined) throw new Error(`protocols/README.md has no row for ${name}`);
  const picture = (
    <LiveRun page={page} fragment={starters[0]!.href}>
      <code>{starters[0]!.name}</code>: {starters[0]!.summary}
    </LiveRun>
  );
  const invariantList = (
    <ul>
      {invariants.map((invariant) => (
        <li>
          <strong>{invariant.name}.</strong> {invariant.says}
        </li>
      ))}
    </ul>
  );
  return [
    `# ${titleOf(readme)}`,
    markupOf(<p>{summary}</p>),
    markupOf(picture),
    '## Starter scenarios',
    markupOf(<ScenarioCards page={page} scenarios={starters} />),
    '## Guarantees at a glance',
    row.split('|').at(-2)!.trim(),
    ...(invariants.length === 0 ? [] : ['The simulator checks these invariants:', markupOf(invariantList)]),
    '## Planted bugs to try',
    markupOf(<Bugs page={page} bugs={protocol.bugs} />),
    '## Description',
    withoutTitle(readme),
  ].join('\n\n');
}

function bugFragment(name: string, bug: string): string {
  return `${scenarioFragment(name)}&bug=${bug}`;
}

function Bugs({ page, bugs }: { readonly page: string; readonly bugs: AnyProtocol['bugs'] }): JSX.Element {
  if (Object.keys(bugs).length === 0) return <p>This protocol has no planted bugs.</p>;
  return (
    <ul>
      {Object.entries(bugs).map(([bug, { summary, property, scenario }]) => (
        <li>
          <VisualizerLink page={page} fragment={bugFragment(scenario, bug)}>
            <code>{bug}</code>
          </VisualizerLink>{' '}
          {summary} Violates: <em>{property}</em>.
        </li>
      ))}
    </ul>
  );
}

function withoutTitle(markdown: string): string {
  return markdown.replace(/^# .+\n+/, '');
}
