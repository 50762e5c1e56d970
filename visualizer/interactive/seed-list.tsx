import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import type { SeedVerdict } from '../live/live-engine.js';
import { writeAddress } from '../source/address.js';
import { useRun } from '../view/view-context.js';
import { updateSignal } from '../widgets/update-signal.js';
import { MARKS } from '../../analysis/report/html/verdict-marks.js';

const SEEDS = 60;

/** Runs the scenario with other seeds, and lists their verdicts. Clicking a seed opens its run. */
export function SeedList(): JSX.Element {
  const { live, model } = useRun();
  const verdicts = useSignal<readonly SeedVerdict[]>([]);
  useEffect(() => {
    if (live === null) return;
    let isCancelled = false;
    void (async () => {
      for (let seed = 1; seed <= SEEDS && !isCancelled; seed += 1) {
        const verdict = await live.checkSeed(String(seed));
        if (!isCancelled) updateSignal(verdicts, (all) => all.push(verdict));
      }
    })().catch((error: unknown) => (live.problem.value = (error as Error).message));
    return () => {
      isCancelled = true;
      verdicts.value = [];
    };
  }, [live]);
  return (
    <ol aria-label="Seeds and their verdicts">
      {verdicts.value.map(({ seed, shown: verdict, expected, says }) => (
        <li key={seed}>
          <a
            class={expected && verdict !== 'undecided' ? 'ok' : verdict}
            href={addressOf(model.record.repro!, seed)}
            aria-current={seed === model.record.header.seed ? 'true' : undefined}
            aria-label={`seed ${seed}: ${verdict}${says === null ? '' : `, ${says}`}`}
            title={says ?? verdict}
          >
            {MARKS[verdict]} {seed}
          </a>
        </li>
      ))}
    </ol>
  );
}

function addressOf(repro: string, seed: string): string {
  const text = JSON.stringify({ ...(JSON.parse(repro) as object), seed });
  return writeAddress({ repro: text, view: {} });
}
