const LOSS = 0.01;
const LATENCY_MS_MIN = 1;
const LATENCY_MS_MAX = 10;

/** A network on `setTimeout`, with seeded latencies and losses. Endpoints are numbers. */
export class Network<Message> {
  /** The number of messages that have reached a receiver. */
  delivered = 0;
  /** The receiver of each endpoint. An endpoint without one is down. */
  readonly receivers = new Map<number, (message: Message, from: number) => void>();
  /** Returns true if a partition separates two endpoints. */
  isPartitioned: (from: number, to: number) => boolean = () => false;
  private state: number;

  constructor(seed: number) {
    this.state = seed;
  }

  /** Returns a number in [0, 1), by the algorithm Mulberry32. */
  random(): number {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let bits = Math.imul(this.state ^ (this.state >>> 15), this.state | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return ((bits ^ (bits >>> 14)) >>> 0) / 2 ** 32;
  }

  /** Sends a message, which is lost if its link is partitioned when it leaves or arrives. */
  send(from: number, to: number, message: Message): void {
    if (this.isPartitioned(from, to) || this.random() < LOSS) return;
    // Fake timers drop fractions of a millisecond, which would lower the mean.
    const latencyMs = Math.round(LATENCY_MS_MIN + this.random() * (LATENCY_MS_MAX - LATENCY_MS_MIN));
    setTimeout(() => {
      const receive = this.receivers.get(to);
      if (receive === undefined || this.isPartitioned(from, to)) return;
      this.delivered++;
      receive(message, from);
    }, latencyMs);
  }
}
