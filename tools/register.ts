// Writes the static import lists that are derived from scenarios/manifest.ts. Run it with `npm run register`.
// manifest.test.ts fails if the files are out of date.

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { format, type FormatConfig } from 'oxfmt';
import { manifest } from '../scenarios/manifest.js';

export const root = fileURLToPath(new URL('../', import.meta.url));
export const folders = Object.keys(manifest);
export const protocols = Object.values(manifest).flatMap((entry) => entry.protocols);

/** Applies a template to each name. `id` is the name in camel case, which is how a protocol's exports are named. */
function each(names: readonly string[], template: (name: string, id: string) => string): string {
  const camelCase = (name: string): string => name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  return names.map((name) => template(name, camelCase(name))).join('\n');
}

const withFigure = protocols.filter((name) => existsSync(`${root}protocols/${name}/figure.ts`));
const withNarration = protocols.filter((name) => existsSync(`${root}protocols/${name}/narration.ts`));
const withOverviews = protocols.filter((name) => existsSync(`${root}protocols/${name}/overviews.ts`));

/** Error messages and the JSON Schema list these kinds of fault first, and then the others by name. */
const FIRST_FAULT_KINDS = 'crash restart pause resume slow stop start upgrade partition heal link clock disk';
const faultFiles = readdirSync(`${root}engine/faults/kinds`).map((file) => file.replace(/\.ts$/, ''));
const faultKinds = [...new Set([...FIRST_FAULT_KINDS.split(' '), ...faultFiles.sort()])].filter(
  (name) => name !== 'index',
);

const sources = {
  'engine/faults/kinds/index.ts': `
    ${each(faultKinds, (name, id) => `import { ${id} } from './${name}.js';`)}

    /** The kinds of fault, by the value of a fault's \`do\` key. */
    export const FAULT_KINDS = {${each(faultKinds, (name, id) => (name === id ? `${id},` : `'${name}': ${id},`))}};`,
  'protocols/built-in.ts': `
    import type { AnyProtocol } from '../engine/index.js';
    ${each(protocols, (name, id) => `import * as ${id} from './${name}/protocol.js';`)}

    /** The built-in protocols. */
    export const protocols: readonly AnyProtocol[] = [${each(protocols, (_, id) => `${id}.${id},`)}];

    /** The module of each built-in protocol, by its public import path. */
    export const protocolModules: Readonly<Record<string, object>> = {
      ${each(protocols, (name, id) => `'splitbrain/protocols/${name}': ${id},`)}
    };`,
  'scenarios/generated/catalogue.ts': `
    import type { Experiment } from '../../harness/experiment/experiment.js';
    import type { ScenarioDefinition, SystemDefinition } from '../../harness/schema/scenario.js';
    ${each(folders, (name, id) => `import { scenarios as ${id} } from '../${name}/index.js';`)}

    export const definitions: readonly (ScenarioDefinition | SystemDefinition | Experiment)[] = [${each(folders, (_, id) => `...${id},`)}];`,
  'protocols/figures.ts': `
    import type { FigureOf } from './parts/figure.js';
    import type { OverviewsOf } from './parts/overview.js';
    ${each(withFigure, (name, id) => `import { ${id}Figure } from './${name}/figure.js';`)}
    ${each(withOverviews, (name, id) => `import { ${id}Overviews } from './${name}/overviews.js';`)}

    /** The function that draws a node's state, by protocol name. For other protocols, the visualizer lists the fields. */
    export const figures: ReadonlyMap<string, FigureOf<never>> = new Map<string, FigureOf<never>>([
      ${each(withFigure, (name, id) => `['${name}', ${id}Figure],`)}
    ]);

    /** The function that draws the whole system, for the protocols that have one. */
    export const overviews: ReadonlyMap<string, OverviewsOf<never>> = new Map([
      ${each(withOverviews, (name, id) => `['${name}', ${id}Overviews as unknown as OverviewsOf<never>],`)}
    ]);`,
  'protocols/narrations.ts': `
    ${each(withNarration, (name, id) => `import { ${id}Narration } from './${name}/narration.js';`)}

    /** The words of the Stage view, by protocol name. Other protocols get generic captions and labels. */
    export const narrations: ReadonlyMap<string, object> = new Map<string, object>([
      ${each(withNarration, (name, id) => `['${name}', ${id}Narration],`)}
    ]);`,
};

const HEADER = '// Generated from scenarios/manifest.ts by `npm run register`. Do not edit.\n';

/** Returns the path and contents of each generated file. */
export function generatedFiles(): Promise<{ path: string; text: string }[]> {
  const options = JSON.parse(readFileSync(`${root}.oxfmtrc.json`, 'utf8')) as FormatConfig;
  return Promise.all(
    Object.entries(sources).map(async ([path, source]) => {
      const { code } = await format(path, HEADER + source, options);
      return { path, text: code };
    }),
  );
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const { path, text } of await generatedFiles()) writeFileSync(root + path, text);
}
