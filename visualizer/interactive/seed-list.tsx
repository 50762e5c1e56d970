import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import type { SeedVerdict } from '../live/other-seed.js';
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
  const { header, footer } = model.record;
  const isOneRun = verdicts.value.length === SEEDS && new Set(verdicts.value.map(({ digest }) => digest)).size === 1;
  return (
    <ol aria-label="Seeds and their verdicts">
      {isOneRun ? <li class="one-run">All these seeds give the same run, which no random choice affects.</li> : null}
      {verdicts.value.map(({ seed, repro, digest, shown: verdict, expected, says }) => (
        <li key={seed}>
          <a
            class={expected && verdict !== 'undecided' ? 'ok' : verdict}
            href={writeAddress({ repro, view: {} })}
            aria-current={seed === header.seed && digest === footer.digest ? 'true' : undefined}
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
