import { historyFormats } from '../../../checkers/formats/history-formats.js';
import { UsageError } from '../../../base/errors.js';
import { consistencyLevels, isolationLevels, builtInModels, workloads } from '../../../checkers/index.js';
import type { AnyProtocol } from '../../../engine/index.js';
import { describeRule, optionRuleOf } from '../../../engine/protocol/valid-options.js';
import type { Listing } from '../../../analysis/report/json/reports.js';
import type { CatalogueOverview } from '../../../analysis/report/text/list-screen.js';
import { showingLine } from '../../../analysis/report/planted-bug.js';
import { validText } from '../../../harness/experiment/parameter-text.js';
import { type Experiment, protocols, type Scenario } from '../../../harness/index.js';
import { catalogueWhere } from '../../../scenarios/catalogue.js';
import { definitions } from '../../../scenarios/generated/catalogue.js';
import { similarNames } from '../../../harness/nearest.js';
import { traceLayout } from '../../../harness/run/trace-layout.js';
import { TextQuery } from '../../../scenarios/text-search.js';

/** The values accepted by `check --model`. */
const MODELS = [...builtInModels, ...workloads].map(({ name, summary }) => ({ name, summary }));

/** The values accepted by `check --consistency`. */
const CONSISTENCY = [
  ...Object.entries(consistencyLevels).map(([name, about]) => ({
    name,
    summary: 'names' in about ? `${about.says}. Also known as: ${about.names}` : about.says,
  })),
  ...Object.entries(isolationLevels).map(([name, says]) => ({ name, summary: `transactions: ${says}` })),
];

/**
 * Lists the catalogue entries that match `text`.
 *
 * @param checkFound true if a model or a consistency level matches
 * @throws UsageError if nothing matches at all
 */
export function listCatalogue(text: string | undefined, checkFound: boolean): Listing {
  const search = text === undefined ? undefined : new TextQuery(text);
  const bugNames = protocols.flatMap(({ bugs }) => Object.keys(bugs));
  // If the query is the name of a protocol, scenario or bug, search only names. Otherwise, search descriptions too.
  const isName =
    text?.includes('/') || ['bug', 'models', ...protocols.map(({ name }) => name), ...bugNames].includes(text ?? '');
  const wanted = (name: string, ...texts: (string | undefined)[]): boolean =>
    search === undefined || search.inName(name) || (!isName && search.inTexts(name, ...texts));
  const scenarios = catalogueWhere(({ name, summary }) => wanted(name, summary));
  const listing: Listing = {
    scenarios: scenarios.map((entry) => ({
      name: entry.name,
      protocol: entry.protocol.name,
      summary: entry.summary,
      kind: entry.kind,
      expects: entry.kind === 'experiment' ? 'metrics within tolerance' : (entry.expects ?? 'ok'),
      ...(entry.kind === 'experiment' ? { settings: settingsOf(entry) } : partsOf(entry)),
    })),
    protocols: protocols.flatMap((protocol) => {
      const { name, source, summary, marks = [] } = protocol;
      const all = search === undefined || search.inName(name);
      const bugs = Object.entries(protocol.bugs)
        .filter(([bug, about]) => all || text === 'bug' || wanted(bug, about.summary, about.property, about.source))
        .map(([bug, { property, source: origin, summary: what, scenario }]) => ({
          name: bug,
          property,
          source: origin,
          summary: what,
          scenario,
          ...(scenario === undefined ? {} : { reproduce: showingLine(protocol.bugs, bug, scenario) }),
        }));
      const found = all || bugs.length > 0 || wanted(name, summary, source);
      return found || scenarios.some((entry) => entry.protocol.name === name)
        ? [{ name, source, summary, options: optionsOf(protocol), marks, ...portsOf(protocol), bugs }]
        : [];
    }),
    models: MODELS,
    consistency: CONSISTENCY,
    formats: Object.entries(historyFormats).map(([name, summary]) => ({ name, summary })),
  };
  if (checkFound || listing.scenarios.length + listing.protocols.length > 0) return listing;
  const near = similarNames(text ?? '', [...definitions.map(({ name }) => name), ...bugNames]);
  const hint = near ?? 'run `splitbrain list` to see everything';
  throw new UsageError('nothing', `no name or summary matches ${JSON.stringify(text)}`, hint);
}

/** Summarizes the catalogue without building its scenarios, which takes longer than the rest of the command. */
export function catalogueOverview(): CatalogueOverview {
  const experiments = definitions.filter((definition) => 'run' in definition).length;
  return { protocols, scenarios: definitions.length - experiments, experiments };
}

function settingsOf({ settings, parameters }: Experiment): Listing['scenarios'][number]['settings'] {
  return Object.entries({ ...settings, ...parameters }).map(([name, one]) => ({
    name,
    summary: one.summary,
    default: String(one.default),
    valid: validText(one),
  }));
}

function partsOf(scenario: Scenario): Pick<Listing['scenarios'][number], 'parts'> {
  const layout = traceLayout(scenario);
  return layout === undefined ? {} : { parts: layout.parts.map(({ name, protocol }) => ({ name, protocol })) };
}

function portsOf({ ports = {} }: AnyProtocol): Pick<Listing['protocols'][number], 'ports'> {
  const all = Object.entries(ports).map(
    ([name, { summary, optional = false, many = false, forwards = false, needs = [] }]) => ({
      name,
      summary,
      optional,
      many,
      forwards,
      needs,
    }),
  );
  return all.length === 0 ? {} : { ports: all };
}

function optionsOf(protocol: AnyProtocol): Listing['protocols'][number]['options'] {
  return Object.entries(protocol.options as Readonly<Record<string, unknown>>).map(([name, value]) => {
    const rule = optionRuleOf(protocol, name);
    return { name, default: value, valid: rule === undefined ? 'any value' : describeRule(rule) };
  });
}

/**
 * Returns the models and consistency levels that match `text`, or all of them for `models`. These are filtered
 * separately, because a `Listing` always includes the full lists.
 */
export function matchingChecks(text: string | undefined): Listing['models'] {
  const search = text === undefined || text === 'models' ? undefined : new TextQuery(text);
  const all = [...MODELS, ...CONSISTENCY];
  return all.filter(({ name, summary }) => search === undefined || search.inName(name) || search.inTexts(summary));
}
