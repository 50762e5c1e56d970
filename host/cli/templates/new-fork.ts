import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { relativePath } from '../../../base/node/native-paths.js';
import { PACKAGE_ROOT } from '../../../base/node/package-root.js';
import { importedFiles } from '../../input/loading/imported-files.js';
import { camelCase, MODULE_PACKAGE, TEST_FILE } from './new-protocol.js';

const PROTOCOLS = join(PACKAGE_ROOT, 'protocols');
const PARTS = join(PROTOCOLS, 'parts');
const ENGINE = join(PACKAGE_ROOT, 'engine', 'index.js');
const RELATIVE_IMPORT = /(?<=\bfrom ')\.[^']*(?=')/g;
const RELATIVE_LINK = /(?<=\]\()(?!\w+:)[^)#]+/g;
const DEFINITION = /^export const \w+( = defineProtocol<\w+>\(\{\n) {2}name: '[\w-]+',$/m;
const SCENARIO_IMPORTS = `import { scenarioNamed, withSettings, type Scenario } from 'splitbrain/scenarios';`;

/** A copy of a built-in protocol. */
export interface Fork {
  /** The name of the copy and of its folder. */
  readonly name: string;
  readonly original: string;
  /** The scenario of the catalogue with which the copy is tested. */
  readonly scenario: string;
}

/** Returns the files of a fork: the sources that its original imports, a scenario, a test and the README. */
export function newForkFiles(fork: Fork): Readonly<Record<string, string>> {
  const folder = join(PROTOCOLS, fork.original);
  const copyOf = (file: string): string | undefined => pathWithin(folder, file) ?? pathWithin(PARTS, file, 'parts/');
  const sources = new Map<string, string>();
  for (const [file, text] of importedFiles([join(folder, 'protocol.ts')])) {
    const copy = copyOf(file);
    if (copy === undefined) continue;
    const moved = (specifier: string): string => {
      const target = resolve(dirname(file), specifier);
      if (target === ENGINE) return 'splitbrain';
      const path = relativePath(resolve(dirname(copy)), resolve(copyOf(target)!));
      return path.startsWith('../') ? path : `./${path}`;
    };
    sources.set(copy, text.replace(RELATIVE_IMPORT, moved));
  }
  const linked = (link: string): string => {
    const target = resolve(folder, link);
    const copy = copyOf(target);
    return copy !== undefined && sources.has(copy) ? copy : relativePath(resolve(fork.name), target);
  };
  const readme = readFileSync(join(folder, 'README.md'), 'utf8').replace(RELATIVE_LINK, linked);
  const source = sources.get('protocol.ts')!;
  const exported = freeIdentifier(fork.name, source.replace(DEFINITION, ''));
  const definition = `export const ${exported}$1  name: '${fork.name}',\n  forkOf: '${fork.original}',`;
  return {
    ...Object.fromEntries(sources),
    'protocol.ts': source.replace(DEFINITION, definition),
    'scenario.ts': scenarioFile(fork, exported),
    [`${fork.name}.test.ts`]: TEST_FILE,
    'README.md': `${introduction(fork)}\n${readme.replaceAll('`../parts/', '`parts/')}`,
    'package.json': MODULE_PACKAGE,
  };
}

function pathWithin(folder: string, file: string, prefix = ''): string | undefined {
  const path = relativePath(folder, file);
  return path.startsWith('../') ? undefined : prefix + path;
}

/** A name of one word may be a keyword, such as `new`, and any name may already occur in the file. */
function freeIdentifier(name: string, source: string): string {
  const camel = camelCase(name);
  const isTaken = !name.includes('-') || new RegExp(`\\b${camel}\\b`).test(source + SCENARIO_IMPORTS);
  return isTaken ? `${camel}Fork` : camel;
}

function scenarioFile({ name, scenario }: Fork, exported: string): string {
  return `${SCENARIO_IMPORTS}
import { ${exported} } from './protocol.js';

// A scenario of the original, with your copy in its place. Add any setting of \`--set\`, such as \`until: '5s'\`.
export const scenario = withSettings(scenarioNamed('${scenario}') as Scenario, {
  name: '${name}',
  protocol: ${exported},
});
`;
}

function introduction({ name, original, scenario }: Fork): string {
  return `# ${name}

A fork of splitbrain's \`${original}\`. Until you edit it, it gives the same runs as the original.

    npx splitbrain fuzz ${name}/scenario.ts
    npx splitbrain run ${scenario} --set protocol=./${name}/protocol.ts
    npx vitest run ${name}

\`npx splitbrain list ${original}\` lists the scenarios and experiments in which \`--set protocol=\` can replace the original.
The rest of this file is the original's README. The tests that it names are in splitbrain's repository.
`;
}
