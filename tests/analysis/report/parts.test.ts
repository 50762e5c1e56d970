import { describe, expect, it } from 'vitest';
import { ms, readTrace, writeTrace, type PartFigures } from '../../../engine/index.js';
import { listCatalogue } from '../../../host/tasks/catalogue/listing.js';
import { reportOf } from '../../../host/workers/jobs/report-of.js';
import { EXPORTS } from '../../../analysis/report/exports/exports.js';
import { latencyPage } from '../../../analysis/report/html/pages/latency-page.js';
import { runShape, type RunReport } from '../../../analysis/report/json/reports.js';
import { plottedWindows } from '../../../analysis/report/model/parts.js';
import { buildRunModel } from '../../../analysis/report/model/run-model.js';
import { describeEvent, isCallTimeout } from '../../../analysis/diagnosis/event-in-words.js';
import { listScreen } from '../../../analysis/report/text/list-screen.js';
import { partLines } from '../../../analysis/report/text/part-lines.js';
import { runScreen } from '../../../analysis/report/text/run-screen.js';
import type { Terminal } from '../../../analysis/report/text/terminal.js';
import { runScenario, withSettings, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { traceLayout } from '../../../harness/run/trace-layout.js';
import { shop, shopRecord } from './composed-run.js';

const terminal = { columns: 100, paint: (_: string, text: string) => text } as unknown as Terminal;
const record = shopRecord();
const model = buildRunModel(record);
const whole = { from: 0, until: model.endTime };

function report(scenario: Scenario): RunReport {
  const run = runScenario(scenario, { seed: '1', trace: scenario.history === 'measured' ? 'off' : 'events' });
  return reportOf(run, {}, 'events', { colour: false, columns: 100 }, { reproduce: '', look: '' });
}

describe('the trace of a composed system', () => {
  it('keeps the layout and the measurements', () => {
    const { header, footer } = readTrace(writeTrace(record.header, record.events, null, record.footer));
    expect(header.layout!.entry).toBe('app');
    expect(header.layout!.parts.map(({ name, uses }) => [name, uses])).toEqual([
      ['app', { backend: ['route'] }],
      ['route', { shards: ['db'] }],
      ['db', {}],
    ]);
    expect(header.layout!.parts[2]!.copies[1]).toEqual({ name: 'db2', nodes: ['db2-1', 'db2-2', 'db2-3'] });
    expect(footer.parts!.map(({ windows }) => windows.length)).toEqual([10, 10, 10]);
  });

  it('lists a part after all of its callers, and parts that clients do not reach last', () => {
    const scenario = shop({
      'parts.idle': '{"protocol":"app-server"}',
      'parts.edge': '{"protocol":"load-balancer","uses":{"backends":["route","app"]}}',
      'clients.to': 'edge',
    });
    expect(traceLayout(scenario)!.parts.map(({ name }) => name)).toEqual(['edge', 'app', 'route', 'db', 'idle']);
  });

  it('describes timeouts, and does not mistake calls for heartbeats', () => {
    expect(describeEvent(record.events.find(isCallTimeout)!)).toMatch(/^app-\d’s call on the port backend times out$/);
    const folded = new Set(model.messages.legs.filter((leg) => model.background.has(leg)).map(({ type }) => type));
    expect([...folded].filter((type) => type.includes(':'))).toEqual([]);
    expect(folded).toContain('AppendEntries');
  });
});

describe('the report of a composed system', () => {
  const shown = report(shop());

  it('has the same figures of parts with a measured history, in the published shape', () => {
    expect(runShape.parse(shown).parts).toEqual(shown.parts);
    expect(report(shop({ history: 'measured' })).parts).toEqual(shown.parts);
    expect(runScreen(shown, terminal)).toMatch(/\n +app +app-server +2 .*\n +route .*\n +db +raft +2×3 /);
  });

  it('does not report the leaders of different copies as a split brain', () => {
    const elections = shown.story.filter(({ text }) => text.includes('becomes leader'));
    expect(elections.length).toBeGreaterThan(1);
    expect(elections.filter(({ text }) => text.includes('still leads'))).toEqual([]);
  });

  it('draws offered load and goodput on one scale', () => {
    const [part] = shown.parts!;
    const rates = [
      [100, 100],
      [400, 50],
      [700, 0],
    ] as const;
    const windows = rates.map(([offered, goodput], i) => ({ ...part!.windows[i]!, offered, goodput }));
    expect(partLines([{ ...part!, windows }], terminal).at(-1)).toMatch(/^ +app +▂▅█ +▂▂· /);
  });

  it('does not plot a last window that is too short for a meaningful rate', () => {
    const windows = [
      [0, 100],
      [100, 200],
      [200, 201],
    ].map(([from, to]) => ({ from, to }) as PartFigures);
    expect(plottedWindows(windows)).toEqual(windows.slice(0, 2));
  });

  it('names the boundary of a violation, and draws each history under its own heading', () => {
    const scenario = withSettings(scenarioNamed('app-server/leader-crash') as Scenario, {
      'parts.db.protocol': 'quorum',
      'parts.db.check': '{"consistency":"linearizable","model":"kv"}',
      faults: '[]',
      until: '1.2s',
    });
    const screen = runScreen(report(scenario), terminal);
    expect(screen).toMatch(/violation: .*not linearizable \(key \w\) in db, db\/linearizable/);
    expect(screen.replaceAll(/\s+/g, ' ')).toContain('it first appears at the boundary of db');
    expect(screen).toMatch(/the clients' operations\n +app-\d \|[^]*the calls to db\n +db-\d +\|/);
  });

  it('plots every part on the page of a measured run, with the fault shaded', () => {
    const faults = [{ from: ms(500), to: ms(800) }];
    const page = latencyPage({
      title: '',
      summary: '',
      reproduce: '',
      until: ms(1000),
      faults,
      latencies: shown.latencies,
      parts: model.parts,
    });
    expect(page.match(/aria-label="[^"]* of (app|route|db) over time"/g)).toHaveLength(9);
    expect(page).toContain('<path class="plot-period"');
  });
});

describe('the exports of a composed system', () => {
  it('writes a CSV row for each part and each window in the range', () => {
    const [heading, ...rows] = EXPORTS['parts-csv']
      .text(model, { from: ms(500), until: ms(700) })
      .trim()
      .split('\r\n');
    const { offered, throughput, goodput } = model.parts[0]!.windows[5]!;
    expect(heading).toContain('"part","fromUs","toUs","offered","throughput","goodput"');
    expect(rows).toHaveLength(6);
    expect(rows[0]).toContain(`"app",500000,600000,${offered},${throughput},${goodput},`);
  });

  it('draws three plots for each part, and names the faults', () => {
    const svg = EXPORTS['parts-svg'].text(model, whole);
    expect(svg.match(/<svg class="plot"/g)).toHaveLength(9);
    expect(svg).toMatch(/crash db2-\d at 0.50 s/);
    expect(svg).not.toMatch(/NaN|var\(/);
  });

  it('gives Perfetto a counter for each part', () => {
    const { traceEvents } = JSON.parse(EXPORTS.perfetto.text(model, whole)) as {
      traceEvents: { ph: string; name: string }[];
    };
    expect([...new Set(traceEvents.filter(({ ph }) => ph === 'C').map(({ name }) => name))]).toEqual([
      'app',
      'route',
      'db',
    ]);
  });
});

it('lists the ports of a component and the parts of its scenarios', () => {
  const screen = listScreen(listCatalogue('app-server', false), 'app-server', [], terminal).replaceAll(/\s+/g, ' ');
  expect(screen).toContain('Parts: app (app-server), db (raft).');
  expect(screen).toMatch(/Ports of app-server .* backend .*: optional; one backend; forwards any request/);
});
