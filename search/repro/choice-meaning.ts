/** What happens to a message that is chosen, beside how long it takes. */
const HAPPENS: Readonly<Record<string, string>> = {
  'net.loss': 'is lost',
  'net.duplicate': 'arrives twice',
  'net.corrupt': 'arrives damaged',
};

/**
 * What a choice means, for who reads a repro.
 *
 * @param key e.g. `net.duplicate n2>n3 Vote#3`
 * @param value in [0, 1), or `dull`
 * @example
 * choiceMeaning('net.duplicate n2>n3 Vote#3', 0);       // 'the 3rd Vote from n2 to n3 arrives twice'
 * choiceMeaning('node.election-timeout n1#2', 0.9);     // 'the 2nd election-timeout of n1 is higher than 90 % of them are'
 */
export function choiceMeaning(key: string, value: number | 'default' | 'dull'): string {
  const [, label = key, scope = '', number = ''] = /^(\S+)(?: (.*))?#(\d+)$/.exec(key) ?? [];
  const [, from, to, type] = /^(\S+)>(\S+) (.+)$/.exec(scope) ?? [];
  const what =
    type === undefined
      ? `the ${ordinal(number)} ${label.replace(/^node\./, '')}${scope === '' ? '' : ` of ${scope}`}`
      : `the ${ordinal(number)} ${type} from ${from} to ${to}`;
  if (typeof value !== 'number') return `${what} takes its default value`;
  const share = `${Number((value * 100).toPrecision(2))} %`;
  const happens = HAPPENS[label];
  // A thing of probability p happens where the choice is below p.
  if (happens !== undefined) return `${what} ${happens}${value === 0 ? '' : `, if more than ${share} are`}`;
  const [least, more] =
    label === 'net.latency' ? ['takes the shortest time', 'takes longer'] : ['is the lowest', 'is higher'];
  return value === 0 ? `${what} ${least}` : `${what} ${more} than ${share} of them`;
}

export function ordinal(number: string): string {
  const ending = /(?<!1)[123]$/.exec(number)?.[0];
  return `${number}${ending === undefined ? 'th' : ['st', 'nd', 'rd'][Number(ending) - 1]!}`;
}
