import type { Command } from 'commander';
import { historyFormats } from '../../checkers/formats/history-formats.js';
import { UsageError } from '../../engine/errors.js';
import type { AnyProtocol } from '../../engine/index.js';
import { describeRule, optionRuleOf } from '../../engine/protocol/valid-options.js';
import { nearest } from '../../scenarios/schema/nearest.js';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import type { Listing } from '../../report/json/reports.js';
import { showingLine } from '../../report/planted-bug.js';
import { Search } from './text-search.js';
import { listScreen } from '../../report/text/list-screen.js';

export function addList(program: Command, { terminal }: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('list')
    .summary('scenarios, protocols with their options and planted bugs, models, formats')
    .description('Lists all there is to run and to check with.')
    .argument('[text...]', 'only entries with this text in their name or summary; bug: all planted bugs')
    .option('--json', 'print one JSON value')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain list raft
  splitbrain list consistent hashing
  splitbrain list bug`,
    )
    .action(async (words: readonly string[], flags: { readonly json?: boolean }) => {
      const text = words.length === 0 ? undefined : words.join(' ');
      const judges = await judgesFound(text);
      const listing = await listingOf(text, judges.length > 0);
      if (flags.json === true) terminal.out(JSON.stringify(listing, null, 2));
      else terminal.out(listScreen(listing, text, judges, terminal));
      done(EXIT.ok);
    });
}

/** @param judgeFound is there a model or a level of this name? Otherwise a text that nothing else has is an error. */
async function listingOf(text: string | undefined, judgeFound: boolean): Promise<Listing> {
  const { catalogue, protocols } = await import('../../scenarios/index.js');
  const { CONSISTENCY, MODELS } = await import('./checker-names.js');
  const search = text === undefined ? undefined : new Search(text);
  const bugNames = protocols.flatMap(({ bugs }) => Object.keys(bugs));
  // A name asks for what has that name. Any other text may also stand in what there is to say of something.
  const isName =
    text === 'bug' || text?.includes('/') || [...protocols.map(({ name }) => name), ...bugNames].includes(text ?? '');
  const wanted = (name: string, ...texts: (string | undefined)[]): boolean =>
    search === undefined || search.inName(name) || (!isName && search.inTexts(name, ...texts));
  const scenarios = catalogue.filter(({ name, summary }) => wanted(name, summary));
  const listing: Listing = {
    scenarios: scenarios.map((entry) => ({
      name: entry.name,
      protocol: entry.protocol.name,
      summary: entry.summary,
      kind: entry.kind,
      expects: entry.kind === 'experiment' ? 'figures within their tolerance' : (entry.expects ?? 'ok'),
    })),
    protocols: protocols.flatMap((protocol) => {
      const { name, source, summary } = protocol;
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
      return found || scenarios.some((entry) => entry.protocol === protocol)
        ? [{ name, source, summary, options: optionsOf(protocol), bugs }]
        : [];
    }),
    models: MODELS,
    consistency: CONSISTENCY,
    formats: Object.entries(historyFormats).map(([name, summary]) => ({ name, summary })),
  };
  if (judgeFound || listing.scenarios.length + listing.protocols.length > 0) return listing;
  const near = nearest(text ?? '', [...catalogue.map(({ name }) => name), ...bugNames]);
  const hint = near.startsWith('did you mean') ? near : '`splitbrain list` has all there is';
  throw new UsageError('nothing', `nothing has ${JSON.stringify(text)} in its name or its summary`, hint);
}

function optionsOf(protocol: AnyProtocol): Listing['protocols'][number]['options'] {
  return Object.entries(protocol.options as Readonly<Record<string, unknown>>).map(([name, value]) => {
    const rule = optionRuleOf(protocol, name);
    return { name, default: value, valid: rule === undefined ? 'any value' : describeRule(rule) };
  });
}

/** Models and levels, of which a listing always has all. */
async function judgesFound(text: string | undefined): Promise<Listing['models']> {
  const { CONSISTENCY, MODELS } = await import('./checker-names.js');
  const search = text === undefined ? undefined : new Search(text);
  const all = [...MODELS, ...CONSISTENCY];
  return all.filter(({ name, summary }) => search === undefined || search.inName(name) || search.inTexts(summary));
}
