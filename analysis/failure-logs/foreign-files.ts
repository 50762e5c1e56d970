import { UsageError } from '../../engine/index.js';

interface ForeignKind {
  readonly pattern: RegExp;
  /** Completes "the file is …". */
  readonly says: string;
  readonly hint: string;
}

const AS_FAULTS = 'it plans faults rather than records them; write them under `faults` in a scenario';
const AS_BANDWIDTH =
  'a log of links needs a state, a loss or a latency; to limit bandwidth, write a `link` fault with `rule: { bandwidth }`';

const chaosTool = (pattern: RegExp, says: string): ForeignKind => ({ pattern, says, hint: AS_FAULTS });
const bandwidthTrace = (pattern: RegExp, says: string): ForeignKind => ({ pattern, says, hint: AS_BANDWIDTH });

const FOREIGN_KINDS: readonly ForeignKind[] = [
  chaosTool(/chaos-mesh\.org\//, 'an experiment of the chaos tool Chaos Mesh'),
  chaosTool(/litmuschaos\.io\//, 'an experiment of the chaos tool Litmus'),
  chaosTool(/chaosblade\.io\//, 'an experiment of the chaos tool ChaosBlade'),
  chaosTool(/steady-state-hypothesis/, 'an experiment of the chaos tool Chaos Toolkit'),
  chaosTool(/aws:(fis|network|ec2|ssm):[a-z-]+/, 'a template of the chaos tool AWS Fault Injection Service'),
  chaosTool(/"toxic(s|ity)"|toxiproxy-cli|"listen"[^]{0,200}"upstream"/, 'a configuration of the chaos tool Toxiproxy'),
  chaosTool(/\b(qdisc|pumba)\b.{0,200}\bnetem\b/, 'a list of commands for the network emulator netem'),
  {
    pattern: /"paris_id"/,
    says: 'a list of traceroutes of RIPE Atlas',
    hint: 'import the results of a ping measurement',
  },
  {
    pattern: /\bicmp_[sr]eq[= ]\d|^Reply from .*\bTTL=/m,
    says: 'the output of ping in an unknown form',
    hint: 'record it with `LC_ALL=C ping -D -O` on Linux or `ping --apple-time` on macOS, or put only a date before each line',
  },
  { pattern: /^HOST: .*\bLoss%/m, says: 'a report of mtr', hint: 'record it with `mtr --csv`' },
  bandwidthTrace(/"bits_per_second"|\b[KMG]?bits\/sec\b/, 'a bandwidth trace of iperf'),
  bandwidthTrace(/^(?:\d{1,9}\r?\n){20}/, 'probably a bandwidth trace of Mahimahi, with one time of delivery per line'),
  bandwidthTrace(/^(?:.*\n){0,3}?.*(bandwidth|throughput|bit_?rate|[kmg]bps|[kmg]bit)/i, 'a bandwidth trace'),
];

/** The number of characters at the start of a file that show its kind. */
export const FOREIGN_START_CHARS = 4_096;

/** Returns the error for a file that could not be read, if it is of a kind that is often mistaken for a failure log. */
export function foreignFileError(file: string, start: string): UsageError | undefined {
  const kind = FOREIGN_KINDS.find(({ pattern }) => pattern.test(start));
  return kind && new UsageError('record', `${file}: the file is ${kind.says}, which cannot be imported`, kind.hint);
}
