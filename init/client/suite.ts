import { getOrInsert } from '../../collections/maps.js';
import { fieldsOf } from './har.js';
import * as names from './names.js';
import { isCreation, isLogin, isWrite, mayPrepare, PRELUDE_MAX, routeOf } from './recorded-setup.js';
import type { ObjectSource, Person, SuiteStep } from './suite-steps.js';

/** The recorded requests that are tried for each route. */
const EXAMPLES_MAX = 3;
/** The number of earlier requests that may belong to the same test. */
const TEST_REQUESTS_MAX = 12;
/** The end of a route that describes the logged-in user, such as `/api/me`. */
const OWN_PROFILE = /\/(me|profile|user|whoami|current)$/;
/** A field whose value selects what a route does, as in `{ type: 'withdraw' }` and `?op=add`. */
const SELECTOR = /^(type|kind|op|operation|method|command|cmd|event|status|state|direction)$/i;

/** Finds examples among the recorded steps of a test suite. */
export class Suite {
  /** The steps of each route, with the most self-contained first. */
  readonly routes = new Map<string, SuiteStep[]>();
  readonly registrations: readonly SuiteStep[];
  readonly logins: readonly SuiteStep[];
  readonly ownProfile: SuiteStep | undefined;
  /** The headers that carry tokens, such as `authorization`. */
  readonly tokenHeaders: readonly string[];
  /** The role that most registrations give. */
  private readonly usualRole: string;

  constructor(readonly steps: readonly SuiteStep[]) {
    for (const step of steps) getOrInsert(this.routes, routeOf(step), () => []).push(step);
    for (const examples of this.routes.values()) examples.sort((a, b) => fixturesOf(a).length - fixturesOf(b).length);
    this.logins = steps.filter(isLogin);
    this.registrations = steps.filter((step) => step.entrant !== undefined && !isLogin(step));
    this.ownProfile = steps.find((step) => !isWrite(step) && OWN_PROFILE.test(step.path));
    this.tokenHeaders = [...new Set(steps.flatMap(({ exchange }) => Object.keys(exchange.headers)))].filter(
      (name) => names.isSessionHeader(name) && !names.isCsrf(name) && name !== 'cookie',
    );
    const roles = this.registrations.flatMap(({ actor, entrant }) => (actor ? [] : entrant!.role));
    const count = (role: string): number => roles.filter((one) => one === role).length;
    this.usualRole = [...new Set(roles)].sort((a, b) => count(b) - count(a))[0] ?? '';
  }

  /** The roles of users who send requests, but whom no request has registered. */
  get missingRoles(): string[] {
    const roles = new Set(this.steps.flatMap(({ actor }) => (actor && this.roleOf(actor) === '' ? actor.role : [])));
    return [...roles].filter((role) => role !== this.usualRole && names.isProtocolValue('role', role));
  }

  /** The kinds of objects that writes use, but that no request creates or lists. */
  get missingNouns(): string[] {
    const fixtures = [...this.routes.values()].flatMap(([step]) => (isWrite(step!) ? fixturesOf(step!) : []));
    const nouns = new Set(fixtures.flatMap(({ noun, listed }) => (listed ? [] : noun)));
    return [...nouns].filter((noun) => noun !== '' && this.creationOf(noun) === undefined);
  }

  /** Returns an empty string for the usual role, and for one that no registration gives. */
  roleOf({ role }: Person = { role: '' }): string {
    return role !== this.usualRole && this.registrations.some(({ entrant }) => entrant!.role === role) ? role : '';
  }

  /** Orders the registrations: those with the role first, and among those the ones that need no other user. */
  registrationsFor(role: string): SuiteStep[] {
    const hasOtherRole = ({ entrant }: SuiteStep): number => Number(this.roleOf(entrant) !== role);
    const needsUser = ({ actor }: SuiteStep): number => Number(actor !== undefined);
    return this.registrations.toSorted((a, b) => hasOtherRole(a) - hasOtherRole(b) || needsUser(a) - needsUser(b));
  }

  /** Returns `POST /lists` for the noun `list`, and also for `taskList` if there is no `POST /task-lists`. */
  creationOf(noun: string): SuiteStep | undefined {
    const firsts = [...this.routes.values()].map(([step]) => step!);
    // POST /book creates a book if there is a route such as /book/7.
    const hasMembers = ({ exchange, path }: SuiteStep): boolean =>
      exchange.method === 'POST' && firsts.some((other) => other.path === `${path}/{}`);
    const posts = firsts.filter((step) => step.entrant === undefined && (isCreation(step) || hasMembers(step)));
    const nounIn = ({ operation, path }: SuiteStep): string => names.nounOf(operation || path);
    const lastWord = (name: string): string | undefined => names.wordsOf(name).at(-1);
    return posts.find((one) => nounIn(one) === noun) ?? posts.find((one) => lastWord(nounIn(one)) === lastWord(noun));
  }

  /** Returns the read of a creation's collection, which has the new id if the creation's reply does not. */
  listOf({ path }: SuiteStep): SuiteStep | undefined {
    return this.routes.get(`GET ${path}`)?.[0];
  }

  /** Returns the last writes before a step that have a user or an object in common with it. */
  writesBefore(step: SuiteStep): SuiteStep[] {
    const [index, subjects] = [this.steps.indexOf(step), subjectsOf(step)];
    const isRelated = (one: SuiteStep): boolean =>
      subjects.size === 0 || [...subjectsOf(one)].some((subject) => subjects.has(subject));
    const earlier = this.steps.slice(Math.max(0, index - TEST_REQUESTS_MAX), index);
    return earlier.filter((one) => mayPrepare(one) && !subjects.has(one) && isRelated(one)).slice(-PRELUDE_MAX);
  }
}

/** Returns a few of the steps, preferring those that differ in route, role or fields. Suites repeat their set-up. */
export function distinctExamples(steps: readonly SuiteStep[]): SuiteStep[] {
  const firstBy = (keyOf: (step: SuiteStep) => unknown): SuiteStep[] => {
    const first = new Map<string, SuiteStep>();
    for (const step of steps) getOrInsert(first, JSON.stringify(keyOf(step)), () => step);
    return [...first.values()];
  };
  const byFields = firstBy((step) => [routeOf(step), step.actor?.role, Object.keys(step.exchange.body?.value ?? {})]);
  return [...new Set([...byFields, ...firstBy(({ exchange }) => exchange.body ?? null)])].slice(0, EXAMPLES_MAX);
}

/**
 * Returns a few writes that use a route for another purpose than its first step does. For example, they withdraw
 * instead of depositing, or patch `done` instead of `title`.
 */
export function otherPurposes(steps: readonly SuiteStep[]): SuiteStep[] {
  const first = new Map<string, SuiteStep>();
  for (const step of steps)
    if (isWrite(step) && step.session === undefined) getOrInsert(first, purposeOf(step), () => step);
  return [...first.values()].slice(1, EXAMPLES_MAX);
}

function purposeOf({ exchange }: SuiteStep): string {
  const fields = fieldsOf(exchange);
  const selectors = fields.filter(([name]) => SELECTOR.test(name)).map((field) => field.join('='));
  const patched = exchange.method === 'PATCH' ? fields.map(([name]) => name) : [];
  return [...new Set([...selectors, ...patched])].sort().join('&');
}

function fixturesOf({ sources }: SuiteStep): Extract<ObjectSource, { kind: 'fixture' }>[] {
  return [...sources.values()].filter((source) => source.kind === 'fixture');
}

/** Returns the users and the objects that a step involves. */
function subjectsOf({ actor, sources }: SuiteStep): Set<unknown> {
  const subjects = [...sources].map(([key, source]) => {
    if (source.kind === 'fixture') return key;
    return source.kind === 'reply' ? source.from : source.person;
  });
  return new Set(actor ? [actor, ...subjects] : subjects);
}
