import { columnsOf, paddedEnd } from '../../../base/terminal-width.js';
import type { AnyProtocol } from '../../../engine/index.js';
import { isBugScenario } from '../planted-bug.js';
import type { Listing } from '../json/reports.js';
import type { Terminal } from './terminal.js';
import { linesOf, widthOf } from './layout.js';

const NAME_WIDTH_MAX = 44;
const CORE_PROTOCOLS = ['raft', 'paxos', 'bully', 'zab', 'quorum', 'two-generals', 'two-phase-commit'];
/** The folders of the catalogue that do not belong to one protocol. */
const COLLECTIONS = {
  cap: 'Consistency or availability during one partition.',
  compare: 'Experiments that measure several protocols side by side.',
  outages: 'Published outages, each with its repair.',
};

/**
 * Formats the output of `list` with a search term: the details of each match.
 *
 * @param judges the models and consistency levels that match the search term
 */
export function listScreen(listing: Listing, text: string, judges: Listing['models'], terminal: Terminal): string {
  const lines = details(listing, text, judges, terminal);
  while (lines.at(-1) === '') lines.pop();
  return lines.join('\n');
}

type Scenarios = Listing['scenarios'];

function byProtocol(scenarios: Scenarios): [protocol: string, Scenarios][] {
  return [...Map.groupBy(scenarios, (scenario) => scenario.protocol)];
}

export interface CatalogueOverview {
  readonly protocols: readonly Pick<AnyProtocol, 'name' | 'summary' | 'bugs'>[];
  readonly scenarios: number;
  readonly experiments: number;
}

/** Lists each protocol with its summary, and then the folders that span protocols and the commands that show more. */
export function overviewScreen({ protocols, scenarios, experiments }: CatalogueOverview, terminal: Terminal): string {
  const { paint } = terminal;
  const width = Math.max(...protocols.map(({ name }) => name.length));
  const row = (name: string, about: string): string => table([[name.padEnd(width), about]], terminal).join('\n');
  const rowsOf = (some: typeof protocols): string[] => some.map(({ name, summary }) => row(name, summary));
  const core = CORE_PROTOCOLS.flatMap((coreName) => protocols.filter(({ name }) => name === coreName));
  const planted = protocols.reduce((sum, { bugs }) => sum + Object.keys(bugs).length, 0);
  return [
    paint('bold', 'Core protocols'),
    ...rowsOf(core),
    '',
    paint('bold', 'Other protocols and components'),
    ...rowsOf(protocols.filter((protocol) => !core.includes(protocol))),
    '',
    paint('bold', 'Across protocols'),
    ...Object.entries(COLLECTIONS).map(([name, about]) => row(name, about)),
    '',
    `${protocols.length} protocols, ${scenarios} scenarios, ${experiments} experiments and ${planted} planted bugs`,
    row('splitbrain run raft', 'run one of a protocol’s scenarios'),
    row('splitbrain list raft', 'its scenarios, options, marks and planted bugs'),
    row('splitbrain list bug', 'all planted bugs: deliberate mistakes that --bug enables'),
    row('splitbrain list models', 'the models and levels for `splitbrain check`'),
  ].join('\n');
}

function details(listing: Listing, text: string, judges: Listing['models'], terminal: Terminal): string[] {
  const lines: string[] = [];
  const scenarios = byProtocol(listing.scenarios.filter(({ name }) => !isBugScenario(name)));
  for (const [protocol, here] of scenarios) {
    const rows = here.map((one) => [one.name, described(one)] as const);
    lines.push(...headline(protocol, listing, terminal), ...table(rows, terminal), '');
  }
  const others = listing.protocols.filter(
    ({ name, bugs }) => bugs.length === 0 && !scenarios.some(([protocol]) => protocol === name),
  );
  for (const { name } of others) lines.push(...headline(name, listing, terminal), `  splitbrain list ${name}`, '');
  // The output of `list bug` already names the scenario for each bug, so these scenarios are listed separately only for
  // other search terms.
  const bugScenarios = text === 'bug' ? [] : listing.scenarios.filter(({ name }) => isBugScenario(name));
  const demonstrations = bugScenarios.map(({ name, summary }) => [name, summary] as const);
  const checks = judges.map(({ name, summary }) => [name, summary] as const);
  return [
    ...lines,
    ...section(
      'Scenarios that demonstrate a planted bug',
      'splitbrain run NAME [--bug none]',
      demonstrations,
      terminal,
    ),
    ...settingLines(listing, terminal),
    ...optionLines(listing, text, terminal),
    ...markLines(listing, text, terminal),
    ...portLines(listing, text, terminal),
    ...plantedBugs(listing, terminal),
    ...section('Models and levels', 'splitbrain check FILE --model NAME --consistency NAME', checks, terminal),
  ];
}

type Rows = readonly (readonly [name: string, about: string])[];

/** Formats a title, a hint on usage and a table. Without rows, the section is omitted. */
function section(title: string, usage: string, rows: Rows, terminal: Terminal): string[] {
  const { paint } = terminal;
  return rows.length === 0 ? [] : [paint('bold', title) + paint('dim', `   ${usage}`), ...table(rows, terminal), ''];
}

function described({ summary, parts }: Scenarios[number]): string {
  if (parts === undefined) return summary;
  return `${summary} Parts: ${parts.map(({ name, protocol }) => `${name} (${protocol})`).join(', ')}.`;
}

/** Lists the settings of an experiment if it is the only entry that matches the search term. */
function settingLines({ scenarios }: Listing, terminal: Terminal): string[] {
  const { name, settings = [] } = scenarios[0] ?? {};
  if (scenarios.length > 1) return [];
  const rows = settings.map((one) => [one.name, `${one.summary}: ${one.valid}; default: ${one.default}`] as const);
  return section(`Settings of ${name}`, '--set NAME=VALUE', rows, terminal);
}

/** Lists a protocol's options if the search term is exactly the protocol's name. */
function optionLines({ protocols }: Listing, text: string, terminal: Terminal): string[] {
  const { name, options = [], ports } = protocols.find((protocol) => protocol.name === text.toLowerCase()) ?? {};
  const rows = options.map((one) => [one.name, `${one.valid}; default: ${JSON.stringify(one.default)}`] as const);
  const usage = `--set ${ports === undefined ? '' : 'parts.PART.'}options.NAME=VALUE`;
  return section(`Options of ${name}`, usage, rows, terminal);
}

/** Lists a protocol's marks if the search term is exactly the protocol's name. */
function markLines({ protocols }: Listing, text: string, terminal: Terminal): string[] {
  const { name, marks = [] } = protocols.find((protocol) => protocol.name === text.toLowerCase()) ?? {};
  if (marks.length === 0) return [];
  const { paint } = terminal;
  const title = paint('bold', `Marks of ${name}`) + paint('dim', '   { mark: NAME } in when, properties and timeUntil');
  return [title, ...linesOf(marks.join(', '), widthOf(terminal) - 2).map((line) => `  ${line}`), ''];
}

/** Lists a protocol's ports if the search term is exactly the protocol's name. */
function portLines({ protocols }: Listing, text: string, terminal: Terminal): string[] {
  const { name, ports = [] } = protocols.find((protocol) => protocol.name === text.toLowerCase()) ?? {};
  const rows = ports.map(({ name: port, summary, optional, many, forwards, needs }) => {
    const facts = [
      optional ? 'optional' : 'required',
      many ? 'one or more backends' : 'one backend',
      ...(forwards ? ['forwards any request'] : []),
      ...(needs.length > 0 ? [`needs ${needs.join(', ')}`] : []),
    ];
    return [port, `${summary}: ${facts.join('; ')}`] as const;
  });
  return section(`Ports of ${name}`, 'uses: { PORT: PART }', rows, terminal);
}

/** Lists each planted bug with its summary, the property it violates and the command that demonstrates it. */
function plantedBugs({ protocols }: Listing, terminal: Terminal): string[] {
  const { paint } = terminal;
  const lines: string[] = [];
  for (const { name, bugs } of protocols) {
    if (bugs.length === 0) continue;
    lines.push(paint('bold', `Planted bugs in ${name}`));
    for (const bug of bugs) {
      const about = linesOf(`${bug.summary} → ${bug.property}`, widthOf(terminal) - 4);
      lines.push(`  ${bug.name}`, ...about.map((line) => `    ${paint('dim', line)}`));
      if (bug.reproduce !== undefined) lines.push(`    ${bug.reproduce}`);
    }
    lines.push('');
  }
  return lines;
}

/** Formats a protocol's name and summary. */
function headline(protocol: string, { protocols }: Listing, { paint, columns }: Terminal): string[] {
  const summary = protocols.find(({ name }) => name === protocol)?.summary ?? '';
  const [first = '', ...rest] = linesOf(summary === '' ? protocol : `${protocol}   ${summary}`, widthOf({ columns }));
  const painted = `${paint('bold', protocol)}${paint('dim', first.slice(protocol.length))}`;
  return [painted, ...rest.map((line) => paint('dim', line))];
}

/** Formats names and their descriptions in two columns. */
function table(items: Rows, terminal: Terminal): string[] {
  const width = Math.min(NAME_WIDTH_MAX, Math.max(0, ...items.map(([name]) => columnsOf(name))));
  const room = Math.max(20, widthOf(terminal) - width - 4);
  return items.flatMap(([name, about]) =>
    linesOf(about, room).map((line, i) => `  ${paddedEnd(i === 0 ? name : '', width)}  ${terminal.paint('dim', line)}`),
  );
}
