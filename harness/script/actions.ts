/** The actions of a script, with the argument syntax and description that `--help` prints. */
export const ACTIONS = {
  tick: {
    form: '[NODE …] TIME | until ROLE | until TIMER',
    says: "advance only these nodes' clocks, firing their timers as they become due",
  },
  deliver: { form: 'MESSAGE …', says: 'deliver messages that are in flight; any replies stay in flight' },
  lose: { form: 'MESSAGE …', says: 'drop messages' },
  double: { form: 'MESSAGE …', says: 'duplicate messages' },
  hold: { form: '[NODE …]', says: "from now on, keep these nodes' messages to themselves in flight, like any others" },
  release: { form: '[NODE …]', says: "end hold, and deliver these nodes' messages to themselves" },
  lie: { form: 'MESSAGE FIELD: VALUE, …', says: 'change messages in flight, which makes their senders Byzantine' },
  twin: { form: 'NODE [with NODE …]', says: "start a copy, such as n1', that talks to these nodes in place of n1" },
  settle: { form: '[NODE …]', says: 'deliver messages among these nodes, including replies, until none remain' },
  ask: { form: 'NODE REQUEST [ARGUMENTS]', says: 'send a request from a new client: ask n1 write key: x, value: 1' },
  crash: {
    form: 'NODE … [unsynced: lost | unsynced: kept]',
    says: 'crash nodes, keeping their disks; by default, the seed decides which unsynced writes are lost',
  },
  wipe: { form: 'NODE …', says: 'crash nodes and erase their disks' },
  restart: { form: 'NODE …', says: 'restart nodes' },
  pause: { form: 'NODE …', says: 'pause nodes; incoming messages are queued' },
  resume: { form: 'NODE …', says: 'resume paused nodes' },
  start: { form: 'NODE …', says: 'start standby nodes' },
  stop: { form: 'NODE …', says: 'stop nodes permanently' },
  cut: {
    form: 'NODE … | NODE … "|" NODE … | NODE>NODE',
    says: 'isolate nodes, partition groups from each other, or cut one link in one direction',
  },
  heal: { form: '[as for cut]', says: 'heal this partition, or all partitions' },
  fault: {
    form: 'do: KIND, …',
    says: 'inject any fault, written as in a scenario: fault do: disk, target: n1, how: corrupt',
  },
  wait: { form: 'TIME', says: "advance simulation time for disks and clients; the nodes' clocks do not move" },
  show: {
    form: '[NODE.]FIELD … | NODE | messages | timers',
    says: 'print part of the state: show n1.log.*.term commitIndex',
  },
  judge: { form: '', says: "end the run and perform the scenario's checks" },
} as const satisfies Readonly<Record<string, { readonly form: string; readonly says: string }>>;

export type ActionName = keyof typeof ACTIONS;

/** The syntax for selecting messages in `deliver`, `lose` and `double`. */
export const MESSAGES = 'all | n1>n2 | n1> | >n2 | Vote | n1>n2 Vote | n1>n2 Vote#3';

/** The result of an action, apart from the events that it caused. */
export interface Result {
  readonly lines: readonly string[];
  /** True if a node never reached the role or timer that a `tick … until` action was waiting for. */
  readonly inVain?: boolean;
  /**
   * If the action matched nothing, the reason why. In that case, the action's output is not evidence of how the
   * protocol behaves.
   */
  readonly unmatched?: string;
  /** If a part of the action had no effect, the reason why. The action's output still counts. */
  readonly ineffective?: string;
}
