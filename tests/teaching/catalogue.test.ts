import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { catalogue } from '../../scenarios/index.js';
import { catalogueOverview } from '../../teaching/catalogue/overview.js';
import { SearchIndex } from '../../teaching/catalogue/ranking.js';
import { searchEntries } from '../../teaching/catalogue/search-entries.js';
import { QUESTIONS } from '../../teaching/catalogue/questions.js';
import { readLesson } from '../../teaching/reader/read-lesson.js';

const folder = new URL('../../teaching/lessons/', import.meta.url);
const overview = catalogueOverview(
  readdirSync(folder).map((file) => readLesson(readFileSync(new URL(file, folder), 'utf8'), file)),
);
const index = new SearchIndex(searchEntries(overview));

it('lists every scenario in exactly one group', () => {
  const listed = overview.groups.flatMap(({ scenarios }) => scenarios.map(({ name }) => name));
  const expected = catalogue.filter(({ kind }) => kind !== 'experiment').map(({ name }) => name);
  expect(listed.sort()).toEqual(expected.sort());
});

it('gives each scenario a title of its own, without the punctuation of an identifier', () => {
  const titles = searchEntries(overview).flatMap(({ kind, title }) => (kind === 'scenario' ? title : []));
  expect(new Set(titles).size).toBe(titles.length);
  expect(titles.filter((title) => title.includes('/'))).toEqual([]);
  expect(titles).toEqual(
    expect.arrayContaining([
      'Two-phase commit · Introduction',
      'Raft · Planted bug: Figure 8',
      'Outages · GitHub 2018',
    ]),
  );
});

it('lists every question', () => {
  const questions = new URL('../../teaching/questions/', import.meta.url);
  const files = readdirSync(questions).map((name): unknown =>
    JSON.parse(readFileSync(new URL(name, questions), 'utf8')),
  );
  expect(new Set(QUESTIONS.map(({ repro }) => repro))).toEqual(new Set(files));
});

describe('search', () => {
  it.each([
    ['2pc', /^Two-phase commit/],
    ['cap', /^The CAP theorem$/],
    ['linearizability', /linearizab/i],
    ['FLP', /^Paxos · Duelling proposers$/],
    ['raft minority part', /^Raft · Minority partition$/],
    ['kafka poison', /^Partitioned log · Poison/],
    ['pub-sub/dead-letters', /^Publish–subscribe · Dead letters$/],
  ])('for %s finds %s first', (query, title) => expect(index.find(query)[0]?.title).toMatch(title));

  it('prefers the longer treatment of a subject among equally good titles', () => {
    const section = (title, text) => ({ kind: 'section' as const, title, summary: '', text, href: '' });
    const sections = [section('Sloppy quorums', 'A variant.'), section('Using quorums', 'Any two quorums overlap.')];
    expect(new SearchIndex(sections).find('quorums')[0]?.title).toBe('Using quorums');
  });

  it.each(['qqqq', '(*', ''])('for %j finds nothing', (query) => expect(index.find(query)).toEqual([]));
});
