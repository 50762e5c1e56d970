// A test suite has hundreds of users and objects, whereas requests race only if they share them. So the set-up creates
// a few of each kind, and each recorded request is moved to those. Suppose that one test has Ann create post 17 and edit
// it, and another has Bob create post 18 and Eve like it. Then the set-up creates one post, which both requests use.

import { getOrInsert } from '../../collections/maps.js';
import { configuredAccounts, offerConfiguredKeys, useToken, type Account } from './accounts.js';
import { literal, type Text } from './code.js';
import * as names from './names.js';
import { isLogin, isWrite, madeUpAccount, routeOf, type RecordedSetup } from './recorded-setup.js';
import type { RecordedStep } from './recorded-steps.js';
import type { Rehearsal } from './rehearsal.js';
import { fieldOf, replyValues } from './reply-values.js';
import type { ObjectSource, Person, SuiteStep } from './suite-steps.js';
import { distinctExamples, type Suite } from './suite.js';

const USERS_PER_ROLE_MAX = 3;
const PRIVILEGED_ROLE = /admin|owner|root/i;

/** A user of the set-up. */
interface User {
  readonly index: number;
  readonly account: Account;
  /** Its registration and its login, as far as they have succeeded, with the last first. */
  readonly entrances: RecordedStep[];
}

/**
 * Decides which users stand for the people of a test: one for all, as many as were recorded, a stranger who does not own
 * the objects, or the administrator. The last two help where a test has stored its users directly.
 */
type Casting = 'single' | 'recorded' | 'stranger' | 'administrator';

/** The users and objects that one request uses, directly or through its objects. */
export class Cast {
  readonly people: Person[] = [];
  readonly objects = new Map<SuiteStep | string, RecordedStep | undefined>();
  /** The number of objects of each kind so far. The two accounts of a transfer must stay distinct. */
  readonly counts = new Map<string, number>();

  /** @param owner the route that gets objects of its own, or an empty string for the shared objects */
  constructor(
    readonly casting: Casting = 'single',
    readonly owner = '',
  ) {}
}

/** Adds users and objects to the set-up when a recorded request first needs them. */
export class SuiteSetup {
  administrator: User | undefined;
  /** The users by role and number. */
  private readonly users = new Map<string, User>();
  /** The request that has created each object, by kind and number. */
  private readonly objects = new Map<string, RecordedStep>();
  /** The routes that have failed in every way. */
  private readonly hopeless = new Set<string>();
  /** The routes for which other tests are being tried. A reply to a comment needs a comment, so these can recur. */
  private readonly open = new Set<string>();

  constructor(
    private readonly rehearsal: Rehearsal,
    private readonly setup: RecordedSetup,
    private readonly suite: Suite,
  ) {}

  get isLoggedIn(): boolean {
    return [...this.users.values()].some(({ entrances }) => entrances.length > 0);
  }

  /** @param wasLoggedIn true if the user's own code has logged the first user in */
  prepareUsers(wasLoggedIn: boolean): void {
    const { suite, setup } = this;
    const example = wasLoggedIn || configuredAccounts(this.rehearsal).length === 0 ? undefined : suite.logins[0];
    const login = example && this.moved(example, new Cast(), 0);
    if (wasLoggedIn) this.administrator = this.newUser(' 0');
    if (login !== undefined && setup.logInAsConfigured(login)) {
      this.administrator = this.newUser('configured', setup.accounts.get(login));
      this.administrator.entrances.push(login);
      this.keepSession(this.administrator);
    }
    // The roles register in the recorded order, because the first user of some applications is their administrator.
    for (const { entrant } of suite.registrations)
      if (PRIVILEGED_ROLE.test(entrant!.role)) this.administrator ??= this.userOf(entrant);
  }

  /** Lists the castings that may suit a step, with the one that needs the fewest users first. */
  castings(step: SuiteStep): Casting[] {
    const namesOthers = [...step.sources.values()].some((one) => one.kind === 'person' && one.person !== step.actor);
    const castings: Casting[] = namesOthers ? ['recorded', 'single'] : ['single', 'recorded'];
    if (step.actor !== undefined && this.administrator !== undefined) castings.push('administrator');
    if (step.actor !== undefined && isWrite(step)) castings.push('stranger');
    return castings;
  }

  /** Lets `extend` add to the set-up, and takes that back unless it returns true. */
  tentatively(extend: () => boolean): boolean {
    const maps: Map<unknown, unknown>[] = [this.users, this.objects, this.setup.prepared, this.setup.sessions];
    const sizes = maps.map(({ size }) => size);
    if (this.rehearsal.tentatively(extend)) return true;
    for (const [i, map] of maps.entries()) for (const key of [...map.keys()].slice(sizes[i])) map.delete(key);
    return false;
  }

  /** Returns a copy of a step that uses the set-up's users and objects, which it creates if necessary. */
  request(step: SuiteStep, cast: Cast): RecordedStep {
    const role = this.suite.roleOf(step.actor);
    const moved = this.moved(step, cast, cast.casting === 'stranger' ? this.user(role, 1).index : undefined);
    if (isLogin(step)) this.setup.accounts.set(moved, this.user('', 0).account);
    return moved;
  }

  /** Adds the writes that preceded a step in its test to the set-up. Returns true if any has succeeded. */
  sendPrelude(step: SuiteStep, cast: Cast): boolean {
    const skipped = this.suite.writesBefore(step).filter((one) => !cast.objects.has(one));
    return skipped.filter((one) => this.send(this.moved(one, cast))).length > 0;
  }

  private newUser(key: string, account?: Account): User {
    const index = this.users.size;
    return getOrInsert(this.users, key, () => ({ index, account: account ?? madeUpAccount(index), entrances: [] }));
  }

  /** Returns the user with this role and number, whom it registers and logs in on first use. */
  private user(role: string, number: number): User {
    const { suite, setup } = this;
    const key = suite.registrations.length + suite.logins.length > 0 ? `${role} ${number}` : ' 0';
    if (this.users.has(key)) return this.users.get(key)!;
    const user = this.newUser(key);
    const enter = (example: SuiteStep): boolean => {
      const isSentByOther = !isLogin(example) && example.actor !== undefined;
      const sender = isSentByOther ? (this.administrator ?? this.userOf(example.actor)) : user;
      const step = this.moved(example, new Cast(), sender.index);
      setup.accounts.set(step, user.account);
      const lacksAccount = example === suite.logins[0] && user.entrances.length === 0;
      if (!this.send(step) && lacksAccount) setup.findAccount(step);
      if (setup.prepared.has(step)) user.entrances.unshift(step);
      return setup.prepared.has(step);
    };
    distinctExamples(suite.registrationsFor(role)).some(enter);
    distinctExamples(suite.logins).some(enter);
    this.keepSession(user);
    return user;
  }

  private keepSession({ index, entrances }: User): void {
    const { rehearsal, setup, suite } = this;
    const entrance = entrances.find(({ user }) => user === index);
    if (entrance !== undefined) useToken(rehearsal, setup.prepared.get(entrance)!, suite.tokenHeaders);
    for (const name of suite.tokenHeaders) offerConfiguredKeys(rehearsal, name, setup.session({ user: index }));
  }

  private userOf(person: Person | undefined, { casting, people } = new Cast()): User {
    const role = this.suite.roleOf(person);
    if (person === undefined || casting !== 'recorded') return this.user(role, 0);
    if (!people.includes(person)) people.push(person);
    const number = people.filter((one) => this.suite.roleOf(one) === role).indexOf(person);
    return this.user(role, Math.min(number, USERS_PER_ROLE_MAX - 1));
  }

  /** @param sender the index of the user who sends the step, if the cast does not decide that */
  private moved(step: SuiteStep, cast: Cast, sender?: number): RecordedStep {
    const values = new Map<string, Text | undefined>();
    // The objects come first, so that the first user is their owner.
    for (const [key, source] of step.sources)
      if (source.kind !== 'person') values.set(key, this.objectValue(source, key, cast, sender));
    const castActor = (): User =>
      cast.casting === 'administrator' ? this.administrator! : this.userOf(step.actor, cast);
    const index = sender ?? castActor().index;
    for (const [key, source] of step.sources) {
      if (source.kind !== 'person') continue;
      const user = source.person === step.actor ? [...this.users.values()][index]! : this.userOf(source.person, cast);
      values.set(key, this.personalValue(user, source.field));
    }
    return { ...step, user: index, values };
  }

  private personalValue(user: User, field: string): Text | undefined {
    if (field === 'email' || field === 'name') return user.account[field];
    const valueIn = (from: RecordedStep | undefined): Text | undefined => {
      const reply = from && this.setup.prepared.get(from);
      if (from === undefined || reply === undefined) return undefined;
      const isField = ({ owner, key }: { owner: string; key: string }): boolean =>
        names.wordsOf(`${owner} ${key}`).includes(field);
      const found = field === 'id' ? fieldOf(reply, 'user') : replyValues(reply).find(isField);
      return found && this.setup.saved({ from, found: { ...found, owner: found.owner || 'user' } });
    };
    const { ownProfile } = this.suite;
    const [last, first] = user.entrances;
    return valueIn(last) ?? valueIn(first) ?? valueIn(ownProfile && this.object(ownProfile, new Cast(), user.index));
  }

  private objectValue(source: ObjectSource, key: string, cast: Cast, sender?: number): Text | undefined {
    if (source.kind === 'reply') {
      const { from: origin, found } = source;
      // A registration can create further objects, such as a workspace. A form's token belongs to the form's sender.
      const from = origin.entrant
        ? this.userOf(origin.entrant, cast).entrances.find((one) => routeOf(one) === routeOf(origin))
        : this.object(origin, cast, isWrite(origin) ? undefined : sender);
      return from && this.setup.saved({ from, found });
    }
    const { noun, field, listed } = source;
    const creation = this.suite.creationOf(noun);
    if (creation === undefined) return listed && this.objectValue({ kind: 'reply', ...listed }, key, cast);
    // The creation comes from another test, whose users and objects have nothing to do with those of this one.
    const other = new Cast(cast.casting === 'administrator' ? cast.casting : 'single', cast.owner);
    const borrow = (): RecordedStep | undefined => this.object(creation, other, undefined, cast.counts);
    const from = getOrInsert(cast.objects, key, () => this.once(`fixture ${noun}`, borrow));
    const list = this.suite.listOf(creation);
    const listAfter = (): RecordedStep | undefined => from && list && this.object(list, other, from.user);
    return this.savedField(from, noun, field) ?? this.savedField(listAfter(), noun, field);
  }

  private savedField(from: RecordedStep | undefined, noun: string, field: string): Text | undefined {
    const reply = from && this.setup.prepared.get(from);
    const found = reply && fieldOf(reply, noun, field);
    return found && this.setup.saved({ from: from!, found });
  }

  /**
   * Returns the set-up's counterpart of a step whose reply is needed. Two steps have the same counterpart if they have
   * the same route, user and parent objects, unless one cast has both.
   */
  private object(step: SuiteStep, cast: Cast, sender?: number, counts = cast.counts): RecordedStep | undefined {
    if (cast.objects.has(step) || this.hopeless.has(routeOf(step))) return cast.objects.get(step);
    const moved = this.moved(step, cast, sender);
    // A login renews the token of a form.
    const logins = isWrite(step) ? 0 : [...this.users.values()][moved.user]?.entrances.length;
    const kind = [cast.owner, routeOf(step), moved.user, logins, ...[...moved.values!.values()].map(literal)].join();
    const number = isWrite(step) ? (counts.get(kind) ?? 0) : 0;
    counts.set(kind, number + 1);
    const object = this.objects.get(`${kind} ${number}`) ?? this.create(step, moved, cast);
    if (object !== undefined) this.objects.set(`${kind} ${number}`, object);
    cast.objects.set(step, object);
    return object;
  }

  /** Adds a step to the set-up: as it is, after the writes that preceded it in its test, or as in another test. */
  private create(step: SuiteStep, moved: RecordedStep, cast: Cast): RecordedStep | undefined {
    const route = routeOf(step);
    if (this.send(moved)) return moved;
    const examples = distinctExamples(this.suite.routes.get(route)!);
    const others = examples.flatMap((example) => this.castings(example).map((casting) => ({ example, casting })));
    return this.once(route, () => {
      for (const { example, casting } of [{ example: step, casting: cast.casting }, ...others]) {
        const other = new Cast(casting, cast.owner);
        let attempt = moved;
        const succeeds = (): boolean => this.send((attempt = this.request(example, other)));
        if (this.tentatively(() => succeeds() || (this.sendPrelude(example, other) && succeeds()))) return attempt;
      }
      if (![...this.setup.prepared.keys()].some((one) => routeOf(one) === route)) this.hopeless.add(route);
      return undefined;
    });
  }

  /** Calls `make`, unless a call with the same name is in progress. */
  private once(name: string, make: () => RecordedStep | undefined): RecordedStep | undefined {
    if (this.open.has(name)) return undefined;
    this.open.add(name);
    const result = make();
    this.open.delete(name);
    return result;
  }

  /** Adds a step to the set-up, with other names if the recorded ones are taken. Returns false if it fails. */
  private send(step: RecordedStep): boolean {
    return this.setup.send(step, isLogin(step) ? undefined : this.setup.prepared.size + 1).error === null;
  }
}
