import { Resvg } from '@resvg/resvg-js';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { evidenceData, kv } from '../../../checkers/index.js';
import { EXPORTS } from '../../../analysis/report/exports/exports.js';
import { capacityPicture } from '../../../analysis/report/html/capacity-picture.js';
import { evidenceSvg } from '../../../analysis/report/html/evidence-svg.js';
import { pictureText } from '../../../analysis/report/html/picture.js';
import { studyFigures } from '../../../analysis/report/html/study-figures/study-figures.js';
import { buildRunModel } from '../../../analysis/report/model/run-model.js';
import { shopRecord } from './composed-run.js';

/** resvg reads its input with a strict XML parser. */
function parse(svg: string): unknown {
  return new Resvg(svg, { font: { loadSystemFonts: false }, logLevel: 'off' });
}

/** It starts each text, and shows that the text has reached the picture. */
const MARKER = 'Zq';
const SPECIAL = [']]>', '<![CDATA[', '<!--', '</text>', '&', '&nbsp;', '"', "'", '\0', '\uD83D', '\uFFFF', '😀', '\n'];
const userText = fc
  .array(fc.oneof(fc.constantFrom(...SPECIAL), fc.string({ unit: 'binary', maxLength: 3 })), { maxLength: 8 })
  .map((pieces) => MARKER + pieces.join(''));

const record = shopRecord();

function exported(format: 'svg' | 'parts-svg', text: string): string[] {
  const events = record.events.slice(0, 100).map((event) => (event.kind === 'send' ? { ...event, name: text } : event));
  const model = buildRunModel({ ...record, header: { ...record.header, scenario: text, seed: text }, events });
  return [EXPORTS[format].text(model, { from: 0, until: model.endTime })];
}

function evidence(text: string): string[] {
  const history = (['invoke', 'ok'] as const).map((type, index) => ({
    index,
    time: index,
    type,
    process: 0,
    f: 'write',
    key: text,
    value: text,
  }));
  return [evidenceSvg(evidenceData({ history, model: kv }))];
}

function capacity(label: string): string[] {
  const curve = { holdsAt: 1, failsAt: null, points: [{ rate: 1, goodput: 1, goodputMin: 1, goodputMax: 1 }] };
  return [
    capacityPicture({ seeds: ['1'], configurations: [{ label, withFault: curve, withoutFault: curve }] } as never),
  ];
}

function study(text: string): string[] {
  const configured = { scenario: text, settings: {} };
  const samples = [{ value: 1_000, weight: 1 }];
  const periods = [{ from: 0, to: 1_000 }];
  const example = { seed: 1, to: 2_000, outageAfter: 100, outages: periods, quorumLosses: [], unmeasured: [] };
  const figures = studyFigures({
    seeds: 3,
    firstRuns: [{ ...configured, seed: 1, window: 1_000, successes: [20, 0, 20], faults: [], isSampled: false }],
    metrics: [{ name: 'own', says: text, unit: 'ms' }],
    rows: [{ ...configured, runs: 3, estimates: { own: { mean: 2, low: 1, high: 3 } }, measuredRuns: { own: 3 } }],
    services: [
      {
        ...configured,
        machines: [{ label: text, periods }],
        isPartlyUnmeasured: false,
        outageLengths: samples,
        latencies: samples,
        sites: [
          {
            leaderSite: text,
            distributions: [
              { label: text, samples },
              { label: 'other', samples },
            ],
          },
        ],
        examples: [example],
      },
    ],
    experiments: [
      {
        name: text,
        source: text,
        notes: [text],
        rows: [
          { name: text, unit: 'ms', expected: 2, from: 1, to: 3, holds: true, estimate: { mean: 2, low: 1, high: 3 } },
        ],
      },
    ],
  });
  expect(figures).toHaveLength(7);
  return figures.map(({ svg }) => pictureText(svg));
}

const PICTURES = {
  evidence,
  capacity,
  study,
  run: (text: string) => exported('svg', text),
  parts: (text: string) => exported('parts-svg', text),
};

test.each(Object.entries(PICTURES))('the SVG of the %s is well-formed, whatever its text', async (_, draw) => {
  const isWellFormed = fc.property(userText, (text) => {
    for (const svg of draw(text)) {
      expect(svg).toContain(MARKER);
      parse(svg);
    }
  });
  await fc.assert(isWellFormed, { seed: 1, numRuns: 25, examples: SPECIAL.map((piece): [string] => [MARKER + piece]) });
});

test.each([']]>', '&nbsp;', '\0'])('the parser rejects %j in text', (text) => {
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="1" height="1"><title>${text}</title></svg>`;
  expect(() => parse(svg)).toThrow('parsing failed');
});
