import { ms } from '../../../engine/index.js';
import { quorum } from '../../../protocols/quorum/protocol.js';
import { quantile } from '../../../harness/statistics.js';
import { percent } from '../../../harness/experiment/binomial.js';
import {
  defineExperiment,
  type ExperimentContext,
  type ExperimentReport,
} from '../../../harness/experiment/experiment.js';
import { Bench, isCustom, sampleSize } from '../../../harness/experiment/measure.js';
import { sampleModel, visibleAfter } from './latency-legs.js';
import { measureVisibility } from './measure-visibility.js';
import { customPbsReport, PBS_PARAMETERS } from './pbs-custom.js';
import { againstModel, MODEL_SAMPLES, visibilityCharts } from './pbs-model.js';
import { againstPaper, PBS_SETTINGS, type PbsSetting } from './pbs-published.js';

/** @param settings the configurations to measure; normally `PBS_SETTINGS`. */
export function pbsReport(settings: readonly PbsSetting[], context: ExperimentContext): ExperimentReport {
  const { seed, progress } = context;
  const { writes } = context.settings;
  const bench = new Bench(context);
  const all = settings.map((setting, s) =>
    measureVisibility(bench, setting, writes!, seed, (done) => progress((s + done) / settings.length)),
  );
  const models = settings.map((setting) =>
    sampleModel(setting.legs, setting, MODEL_SAMPLES, `${seed} ${setting.name}`, 'arbitrary'),
  );
  return {
    tables: [
      {
        title: '99.9th percentiles in ms, N = 3: measured / published',
        columns: ['', 'read latency', 'write latency', 'visible at published t'],
        rows: all.map(({ setting: { name, ts, published }, ...counts }) => [
          name,
          `${(quantile(counts.readLatencies, 0.999) / 1_000).toFixed(2)} / ${published.read.toFixed(2)}`,
          `${(quantile(counts.writeLatencies, 0.999) / 1_000).toFixed(2)} / ${published.write.toFixed(2)}`,
          `${percent(counts.found[ts.indexOf(published.t)]! / counts.writes)} at ${published.t} ms`,
        ]),
      },
      {
        title: 't-visibility: reads that start t after the acknowledgement and see the write',
        columns: ['', 't', 'measured', 'model', 'published'],
        rows: all.flatMap(({ setting, found, writes }, s) =>
          setting.ts.map((t, i) => [
            i === 0 ? setting.name : '',
            `${t} ms`,
            percent(found[i]! / writes),
            percent(visibleAfter(models[s]!, ms(t))),
            publishedAt(setting, t),
          ]),
        ),
      },
    ],
    // Pairs of charts come first, so that each pair is side by side.
    charts: all
      .map((counts, s) => visibilityCharts(counts, models[s]!, counts.setting.published))
      .sort((a, b) => b.length - a.length)
      .flat(),
    comparisons: all.flatMap((counts, s) => [...againstPaper(counts), ...againstModel(counts, models[s]!)]),
    notes: [
      `${all[0]!.writes} writes per configuration, each read once at every t. The 99.99% intervals combine our sampling error with that of the paper’s 50,000 samples or the model’s ${MODEL_SAMPLES}, and allow for rounding in the paper.`,
      'Each published t is the first point at which a noisy curve reaches 99.9%, so it slightly underestimates the true delay. The tolerance is widened by 0.05% to allow for this.',
      'As in the model, the coordinator stores no keys, and read repair, hinted handoff and anti-entropy are off.',
    ],
    ...bench.totals(),
  };
}

function publishedAt({ published }: PbsSetting, t: number): string {
  if (t === published.t) return t === 0 ? '100 %' : '99.9 %';
  return t === 0 && published.atOnce !== null ? percent(published.atOnce, 1) : '';
}

export const pbs = defineExperiment({
  name: 'quorum/pbs',
  summary: 'The staleness of partial-quorum reads, measured on the protocol with LinkedIn’s production latencies.',
  teaches:
    'With R = W = 1, a read can miss the latest write, but rarely for long: about 2 ms with SSDs and 50 ms with spinning ' +
    'disks. Waiting for one more reply makes reads fresher but slower.',
  protocol: quorum,
  source: 'Bailis, Venkataraman, Franklin, Hellerstein, Stoica, Probabilistically Bounded Staleness, VLDB 2012',
  settings: { writes: sampleSize(10_000, 'Writes per configuration') },
  parameters: PBS_PARAMETERS,
  run: (context) => (isCustom(context) ? customPbsReport(context) : pbsReport(PBS_SETTINGS, context)),
});
