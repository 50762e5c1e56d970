import { describe, expect, it } from 'vitest';
import type { CapListing } from '../../../analysis/report/json/cap-report.js';
import { capScreen } from '../../../analysis/report/text/cap-screen.js';
import { table } from '../../../analysis/report/text/table.js';
import { silentTerminal } from '../../../analysis/report/text/terminal.js';
import { capStores } from '../../../scenarios/index.js';

const widest = (lines: readonly string[]): number => Math.max(...lines.map(({ length }) => length));

describe('a table', () => {
  const rows = [['raft', 'reads go through the log, and writes wait for a majority of the nodes', 12]];

  it('that fits keeps each row on one line', () => {
    expect(table(['store', 'configuration', 'lost'], rows, silentTerminal(120))).toHaveLength(2);
  });

  it('gives a wide character two columns, and a combining one none', () => {
    const cities = [
      ['東京', 1],
      ['Malmo\u0308', 2],
      ['🙈', 3],
    ];
    expect(table(['site', 'n'], cities, silentTerminal(120))).toEqual([
      '    site    n',
      '    東京    1',
      '    Malmo\u0308   2',
      '    🙈      3',
    ]);
  });

  it('that is too wide wraps its prose', () => {
    expect(table(['store', 'configuration', 'lost'], rows, silentTerminal(64))).toEqual([
      '    store  configuration                                    lost',
      '    raft   reads go through the log, and writes wait for a    12',
      '           majority of the nodes',
    ]);
  });

  it('that cannot be wrapped continues below, and loses no cell', () => {
    const numbers = Array.from({ length: 12 }, (_, i) => 1_000_000 + i);
    const lines = table(['store', ...numbers.map(() => 'ms')], [['raft', ...numbers]], silentTerminal(80));
    expect(widest(lines)).toBeLessThanOrEqual(80);
    const body = lines.filter((line) => line.startsWith('    raft'));
    expect(body.flatMap((line) => line.trim().split(/ +/).slice(1))).toEqual(numbers.map(String));
  });
});

it.each([80, 120])('the table of cap fits %i columns, with each result on one line', (columns) => {
  const answered = { reads: { asked: 10, ok: 1 }, writes: { asked: 10, ok: 1 } };
  const silent = { reads: { asked: 10, ok: 0 }, writes: { asked: 10, ok: 0 } };
  const rows = capStores.map(({ protocol, configuration }) => ({
    store: protocol.name,
    configuration,
    kind: 'store',
    class: 'read-only',
    pacelc: 'PA/EL',
    else: { class: 'L' },
    noFault: answered,
    majority: answered,
    minority: answered,
    losses: { lost: 123, acknowledged: 1234 },
    cuts: [answered, silent].map((side) => ({ cut: 'one-way', groups: [['n1', 'n2'], ['n3']], bySide: [side, side] })),
    seeds: ['1'],
  }));
  const listing = { rows, boundUs: 1e6, settlingUs: 5e6, control: true } as unknown as CapListing;
  const lines = capScreen(listing, silentTerminal(columns)).split('\n');
  expect(widest(lines)).toBeLessThanOrEqual(columns);
  expect(lines.filter((line) => /read-only .* everything\* .* 123 of 1234$/.test(line))).toHaveLength(capStores.length);
});
