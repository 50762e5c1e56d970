/**
 * Other names of what is listed. On the left the words that a user types, in the plain form that `plainWords` gives; on the right
 * the words that are looked for as well.
 */
const ALSO: Readonly<Record<string, readonly string[]>> = {
  '2pc': ['two phase commit'],
  '3pc': ['three phase commit'],
  'atomic broadcast': ['zab'],
  'distributed lock': ['lease'],
  etcd: ['raft'],
  failover: ['takes over', 'switch over', 'primary crash', 'leader crash'],
  fsync: ['sync disk'],
  'gc pause': ['garbage collection'],
  kafka: ['partitioned log'],
  master: ['leader', 'primary'],
  'merkle tree': ['hash tree', 'anti entropy'],
  mutex: ['lease'],
  netsplit: ['partition'],
  'power failure': ['power fails', 'crash disk'],
  rabbitmq: ['message queue'],
  replica: ['backup'],
  shard: ['consistent hashing'],
  slave: ['follower', 'backup'],
  sqs: ['message queue'],
  vr: ['viewstamped replication'],
  vsr: ['viewstamped replication'],
};

/** A text to find: in names as it is written, in longer texts by its words, whatever their case, order and endings. */
export class Search {
  private readonly wordings: readonly (readonly string[])[];

  constructor(private readonly text: string) {
    const words = plainWords(text);
    const plain = words.join(' ');
    const others = Object.entries(ALSO)
      .filter(([called]) => ` ${plain} `.includes(` ${plainWords(called).join(' ')} `))
      .flatMap(([called, alike]) => alike.map((other) => plain.replace(plainWords(called).join(' '), other)));
    this.wordings = [words, ...others.map(plainWords)].filter((wording) => wording.length > 0);
  }

  inName(name: string): boolean {
    return name.includes(this.text) || name.includes(this.text.toLowerCase().replace(/\s+/g, '-'));
  }

  /** Do these texts have all words of one of the wordings? */
  inTexts(...texts: readonly (string | undefined)[]): boolean {
    const there = plainWords(texts.join(' '));
    return this.wordings.some((wording) => wording.every((word) => there.some((one) => one.startsWith(word))));
  }
}

/** `Sharding`, `shards` and `shard` are one word; so are `leases` and `lease`, `linearisable` and `linearizable`. */
function plainWords(text: string): string[] {
  const words = text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  return words.map((word) => word.replace(/is(?=abl|ation|e|ing)/, 'iz').replace(/(?<=.{3})(ing|ed|es|s|e)$/, ''));
}
