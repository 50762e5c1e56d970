import { minVersion, satisfies } from 'semver';
import { expect, it } from 'vitest';
import { readTree, type Tree } from './repository.js';

const tree = readTree();
const NODE_RANGE: string = JSON.parse(tree.get('package.json')!).engines.node;
const GO_RELEASES = /\| Go (1\.\d+) or (1\.\d+) \|/.exec(tree.get('docs/reference/go.md')!)!.slice(1);

/** Workflows, images and templates, but not the fixtures of tests or the module that older programs import. */
const FOR_USERS = /^(\.github|\.ci|examples|docs|host|teaching)\/|^README\.md$/;
const NODE_VERSION = /(?:node-version: *['"]?|(?:FROM|image:) node:|"node": "[>^~=]+)(\d+)/g;
const GO_VERSION = /(?:go-version: *['"]?|golang:|(?:^|\\n)go |go-nocgo=)(1\.\d+)/gm;

function unsupportedVersions(files: Tree): string[] {
  return [...files]
    .filter(([path]) => FOR_USERS.test(path) && !path.endsWith('package-lock.json'))
    .flatMap(([path, text]) => [
      ...[...text.matchAll(NODE_VERSION)]
        .filter(([, major]) => !satisfies(minVersion(major!)!, NODE_RANGE))
        .map(([, major]) => `${path}: Node ${major}`),
      ...[...text.matchAll(GO_VERSION)]
        .filter(([, release]) => !GO_RELEASES.includes(release!))
        .map(([, release]) => `${path}: Go ${release}`),
    ]);
}

it('every workflow, image and template has a supported Node and Go', () => {
  expect(unsupportedVersions(tree)).toEqual([]);
});

it('an earlier Node or Go is found', () => {
  const files = new Map([
    ['examples/old.yml', 'node-version: 24\ngo-version: 1.22'],
    ['examples/Dockerfile', 'FROM node:22-slim'],
    ['host/old.ts', String.raw`'module a\n\ngo 1.21\n'`],
    ['examples/new.yml', `node-version: ${minVersion(NODE_RANGE)!.major}\ngo-version: ${GO_RELEASES[0]}`],
  ]);
  expect(unsupportedVersions(files)).toEqual([
    'examples/old.yml: Node 24',
    'examples/old.yml: Go 1.22',
    'examples/Dockerfile: Node 22',
    'host/old.ts: Go 1.21',
  ]);
});
