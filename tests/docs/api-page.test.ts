import { expect, it } from 'vitest';
import { mainExports } from '../../tools/main-exports.js';
import { readTree } from '../tidy/repository.js';

const tree = readTree();
const listed = mainExports();

/** The files from which a newcomer copies code. */
const FIRST_STEPS = /^(README\.md|docs\/guides\/tutorial\.md|examples\/|host\/cli\/templates\/)/;
const IMPORT = /^import (?:type )?\{([^}]*)\} from '(splitbrain(?:\/[\w-]+)?)'/gm;

it('docs/reference/api.md has only rows that are understood', () => {
  expect(listed).toHaveLength(tree.get('docs/reference/api.md')!.match(/^\| (?!Export |---)/gm)!.length);
});

it('the README, the tutorial, the examples and the templates import only exports from that page', () => {
  const imported = [...tree]
    .filter(([file]) => FIRST_STEPS.test(file))
    .flatMap(([, text]) => [...text.matchAll(IMPORT)])
    .flatMap(([, names, path]) => names!.match(/\b(?!type\b)\w+/g)!.map((name) => `${path} ${name}`));
  const known = new Set(listed.map(({ name, path }) => `${path} ${name}`));
  expect(imported).not.toHaveLength(0);
  expect(imported.filter((one) => !known.has(one))).toEqual([]);
});
