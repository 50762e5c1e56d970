import { protocols } from '../../harness/index.js';
import { definitions } from '../../scenarios/generated/catalogue.js';
import { exercises } from '../exercises/index.js';
import type { Lesson } from '../reader/lesson.js';
import { readText } from '../reader/read-lesson.js';
import { plainText, type TextNode } from '../reader/rich-text.js';
import { groupTitle, scenarioTitle, withTitles } from './titles.js';

/** Everything that the visualizer can open, as plain data for its start page and for the site. */
export interface CatalogueOverview {
  readonly groups: readonly ScenarioGroup[];
  readonly lessons: readonly ListedLesson[];
  readonly exercises: readonly ListedLesson[];
}

/** The scenarios of a protocol, or of a topic such as `outages`. An introductory scenario comes first. */
export interface ScenarioGroup {
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  readonly scenarios: readonly ListedScenario[];
}

export interface ListedScenario {
  readonly name: string;
  /** The title within the group, such as `Leader crash`. */
  readonly title: string;
  readonly summary: string;
  readonly teaches: string;
  /** The URL fragment that opens the scenario in the visualizer. */
  readonly href: string;
}

export interface ListedLesson {
  readonly name: string;
  readonly title: string;
  /** The titles of a lesson's steps, or an exercise's goals. */
  readonly summary: string;
  /** The full text, for searching. */
  readonly text: string;
}

const TOPICS = [
  { name: 'cap', summary: 'Consistency or availability: two stores under the same partition.' },
  { name: 'outages', summary: 'Published outages of real systems, each with a fix.' },
];

export function catalogueOverview(lessons: readonly Lesson[]): CatalogueOverview {
  const names = new Set(definitions.map(({ name }) => name));
  const scenarios = definitions
    .filter((definition) => !('run' in definition))
    .map(({ name, summary, teaches = '' }) => ({
      name,
      title: scenarioTitle(name),
      summary: withTitles(summary, names),
      teaches,
      href: scenarioFragment(name),
    }))
    .sort((a, b) => Number(b.name.endsWith('/intro')) - Number(a.name.endsWith('/intro')));
  return {
    groups: [...protocols, ...TOPICS].map(({ name, summary }) => ({
      name,
      title: groupTitle(name),
      summary,
      scenarios: scenarios.filter((scenario) => scenario.name.startsWith(`${name}/`)),
    })),
    lessons: lessons.map(({ name, title, steps }) => ({
      name,
      title,
      summary: steps.map((step) => step.title).join(' · '),
      text: textOf(steps.flatMap((step) => step.text)),
    })),
    exercises: exercises.map(({ name, title, task, goals }) => ({
      name,
      title,
      summary: goals.map(({ says }) => says).join(' · '),
      text: textOf(readText(task)),
    })),
  };
}

/** Returns the URL fragment that opens a built-in scenario. */
export function scenarioFragment(name: string): string {
  return `#scenario=${name}&seed=1`;
}

function textOf(blocks: readonly TextNode[]): string {
  return blocks.map((block) => plainText([block])).join(' ');
}
