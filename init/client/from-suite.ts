import type { Register } from './accounts.js';
import type { Recording } from './har.js';
import { findMountPoints } from './mount-points.js';
import {
  isFormPage,
  isLogout,
  isWrite,
  PROPOSALS_MAX,
  RecordedSetup,
  routeOf,
  sessionNotes,
} from './recorded-setup.js';
import type { RecordedStep } from './recorded-steps.js';
import type { Rehearsal } from './rehearsal.js';
import { Cast, SuiteSetup } from './suite-setup.js';
import { suiteSteps, type SuiteStep } from './suite-steps.js';
import { distinctExamples, otherPurposes, Suite } from './suite.js';
import type { Proposal, Proposals } from './proposal.js';

/** Derives a request for each route and purpose from the traffic of a test suite or a development server. */
export class FromSuite {
  private readonly setup: RecordedSetup;
  private readonly suite: Suite;
  private readonly shared: SuiteSetup;
  /** The ways to send each route. */
  private readonly chosen = new Map<string, RecordedStep[]>();

  /** @param wasLoggedIn true if the user's own code has logged the first user in */
  constructor(
    private readonly rehearsal: Rehearsal,
    private readonly recording: Recording,
    private readonly wasLoggedIn: boolean,
    register: Register,
  ) {
    this.setup = new RecordedSetup(rehearsal, recording, register);
    this.suite = new Suite(suiteSteps(recording.exchanges, this.setup.credentials));
    this.shared = new SuiteSetup(rehearsal, this.setup, this.suite);
  }

  derive(): Proposals {
    const { shared, chosen } = this;
    const all = [...this.suite.routes.values()].map(distinctExamples).filter(([step]) => !isFormPage(step!));
    const first = all.toSorted(([a], [b]) => Number(isWrite(b!)) - Number(isWrite(a!))).slice(0, PROPOSALS_MAX);
    const { prefixes = [] } = this.recording;
    const missing = findMountPoints(
      this.rehearsal,
      this.setup,
      first.map(([step]) => step!),
      prefixes,
    );
    // A server with a page for every path would answer a missing read too.
    const routes = first.filter(([step]) => isWrite(step!) || !missing.includes(step!));
    const initial = this.storedTables();
    shared.prepareUsers(this.wasLoggedIn);
    for (const [step] of routes)
      chosen.set(routeOf(step!), [shared.request(step!, new Cast(shared.castings(step!)[0]))]);
    // An application that keeps its data in memory cannot be restored, so an attempt would spoil the set-up.
    const isRestorable = this.storedTables().some((table, i) => table !== initial[i]);
    for (const examples of routes) {
      const step = examples[0]!;
      const isAboutSession = step.entrant !== undefined || isLogout(step);
      if (isRestorable && !isAboutSession) this.repair(examples);
      else chosen.set(routeOf(step), this.sharedWays(examples));
    }
    const proposals = new Map([...chosen].map(([route, steps]) => [route, this.proposal(steps)]));
    for (const [route, { preludes }] of proposals)
      for (const prelude of this.preludesOf(route)) preludes.push(prelude.map((one) => proposals.get(one)!));
    const others = [...chosen.keys()]
      .flatMap((route) => otherPurposes(this.suite.routes.get(route)!))
      .slice(0, PROPOSALS_MAX - chosen.size)
      .map((step) => this.proposal(this.sharedWays([step])));
    const notes = [...this.recording.notes, ...this.notes(missing), ...sessionNotes(this.suite.steps)];
    if (all.length > first.length) notes.push(`Only ${PROPOSALS_MAX} routes of the recording are tried.`);
    return { proposals: [...proposals.values(), ...others], isLoggedIn: this.wasLoggedIn || shared.isLoggedIn, notes };
  }

  private storedTables(): readonly unknown[] {
    const { run } = this.rehearsal;
    return run.failure === null ? run.state.read().tables : [];
  }

  private sharedWays(examples: readonly SuiteStep[]): RecordedStep[] {
    const { shared } = this;
    return examples.flatMap((step) => shared.castings(step).map((casting) => shared.request(step, new Cast(casting))));
  }

  /**
   * Finds another way to send a route if the first one fails. Objects of its own are the last resort, because no other
   * request competes for them. For example, `publish` needs them if the set-up has published the shared event.
   */
  private repair(examples: readonly SuiteStep[]): void {
    const { shared, chosen } = this;
    const route = routeOf(examples[0]!);
    const preludes = [[], ...this.preludesOf(route)];
    if (preludes.some((prelude) => this.succeeds(chosen.get(route)!, prelude))) return;
    const ways = examples.flatMap((example) => shared.castings(example).map((casting) => ({ example, casting })));
    for (const owner of isWrite(examples[0]!) ? ['', route] : [''])
      for (const { example, casting } of ways) {
        const isFound = shared.tentatively(() => {
          const cast = new Cast(casting, owner);
          const steps = [shared.request(example, cast)];
          const works =
            this.succeeds(steps) || (owner !== '' && shared.sendPrelude(example, cast) && this.succeeds(steps));
          if (works) chosen.set(route, steps);
          return works;
        });
        if (isFound) return;
      }
  }

  /** @param prelude the routes to send first */
  private succeeds(steps: readonly RecordedStep[], prelude: readonly string[] = []): boolean {
    const { rehearsal } = this;
    const sequence = [...prelude.map((route) => this.chosen.get(route)!), steps];
    // Creating the calls can add to the set-up, so it precedes the attempts.
    const proposals = sequence.map((one) => this.proposal(one));
    rehearsal.reset();
    const succeeds = proposals.every(({ variants }) => rehearsal.attempt(...variants).error === null);
    rehearsal.reset();
    return succeeds;
  }

  private proposal(steps: readonly RecordedStep[]): Proposal {
    return this.setup.proposal(steps, this.isPrepared(routeOf(steps[0]!)), []);
  }

  private isPrepared(route: string): boolean {
    return [...this.setup.prepared.keys()].some((step) => routeOf(step) === route);
  }

  /** Lists the sequences of other routes that have preceded a route in its tests, with the shortest of each test first. */
  private preludesOf(route: string): string[][] {
    const preludes = distinctExamples(this.suite.routes.get(route)!).flatMap((example) => {
      const routes = new Set(this.suite.writesBefore(example).map(routeOf));
      const before = [...routes].filter((one) => one !== route && this.chosen.has(one));
      return before.map((_, i) => before.slice(-1 - i));
    });
    return [...new Map(preludes.map((routes) => [routes.join('\n'), routes])).values()];
  }

  /** Describes the parts of the tests that cannot be repeated. */
  private notes(missing: readonly RecordedStep[]): string[] {
    const { missingRoles, missingNouns, steps } = this.suite;
    const notes: string[] = [];
    if (missing.length > 0)
      notes.push(
        `The server does not seem to have these recorded routes: ${missing.map(routeOf).join(', ')}. ` +
          'The tests may call a mock server, or a router that is mounted elsewhere.',
      );
    const ownTokens = steps.filter(({ hasOwnToken }) => hasOwnToken).length;
    if (ownTokens > 0)
      notes.push(
        `Requests with a token or a cookie that the tests made directly: ${ownTokens}. ` +
          "The set-up's own users send those, and may lack their permissions.",
      );
    if (missingRoles.length > 0 && this.shared.administrator === undefined)
      notes.push(
        `No recorded request creates a user with the role ${missingRoles.join(' or ')}. ` +
          'Add one to the initial data, and log it in with login.mjs.',
      );
    if (missingNouns.length > 0)
      notes.push(
        `The tests use objects that no recorded request creates, such as fixtures in the database: ${missingNouns.join(', ')}. ` +
          'Add those to the initial data.',
      );
    return notes;
  }
}
