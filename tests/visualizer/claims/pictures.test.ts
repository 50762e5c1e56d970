import { expect, it } from 'vitest';
import { captionAt } from '../../../analysis/report/model/captions/captions.js';
import { withLeaderFailure } from '../../../visualizer/playback/with-leader-failure.js';
import { buildRunModel } from '../../../analysis/report/model/run-model.js';
import { engine, Lecture } from '../what-ifs/lecture.js';
import { byTier } from '../../optional.js';
import { pictureOf, type Picture } from './picture.js';

/** For each introduction, its sizes and its other options. Each size is tried with each option, and with none. */
const INTRODUCTIONS = [
  { protocol: 'raft', sizes: [3, 5, 7], options: ['preVote=true', 'checkQuorum=true', 'pipelineMax=4', 'batchMs=10'] },
  { protocol: 'zab', sizes: [3, 5, 7], options: ['synchronization=zookeeper', 'reads=local'] },
  { protocol: 'paxos', sizes: [3, 5, 7], options: ['cure=distinguished', 'cure=none'] },
  { protocol: 'bully', sizes: [5, 7], options: ['checkMs=200', 'callMs=40'] },
  { protocol: 'quorum', sizes: [3, 5], options: ['r=1', 'w=3', 'sloppy=true', 'readRepair=false'] },
  {
    protocol: 'two-generals',
    sizes: [undefined],
    options: ['acknowledgements=1', 'messengers=3', 'rule=first-message'],
  },
  { protocol: 'two-phase-commit', sizes: [3, 4, 6], options: ['presume=abort', 'presume=commit', 'cooperative=true'] },
];

/** Matches a number, a zxid or a ballot, but not the digits in a node's name. */
const NUMBER = /(?<![\w.])\d+(?:\.\w+)?/g;

/** A conclusion counts the messages and names the transactions of the whole run, and "2 others" shortens a list. */
const NOT_OF_ONE_PICTURE = /Messages (of|since) .*|^Transaction \S+ committed and|\d+ others/g;
/** The picture shows these counts as that many envelopes. */
const ENVELOPE_COUNT = /(\d+) (?:messengers|copies)/;

/** Returns what a caption says, but its picture lacks. */
function missingFrom(picture: Picture, caption: string): string[] {
  const count = Number(ENVELOPE_COUNT.exec(caption)?.[1] ?? 0);
  if (count > picture.envelopes.length) return [`${count} envelopes`];
  const text = caption.replaceAll(NOT_OF_ONE_PICTURE, '').replace(ENVELOPE_COUNT, '');
  const drawn = new Set(picture.all.match(NUMBER));
  const numbers = (text.match(NUMBER) ?? []).filter((number) => !drawn.has(number));
  // Small numbers occur in most pictures, so these must also be drawn as the same kind of thing.
  const named = (text.match(/\b(?:term|epoch|entry) \d+\b/g) ?? []).filter(
    (words) => !new RegExp(`${words}\\b`).test(picture.all),
  );
  const [, sender, index] =
    /(\w+) (?:appends entry|proposes .*transaction) ([\d.]*\d)(?!.* will send)/.exec(text) ?? [];
  const isSent = picture.envelopes.some(
    ({ from, text: label }) => from === sender && label.match(NUMBER)?.includes(index!),
  );
  return [...numbers, ...named, ...(sender === undefined || isSent ? [] : [`an envelope with ${index}`])];
}

/** No node of an introduction loses its disk, so none may be drawn in an earlier term than before. */
function fallenTerms(before: Picture | undefined, { terms }: Picture): string[] {
  return [...terms].flatMap(([node, term]) =>
    Number(term) < Number(before?.terms.get(node)) ? `the term of ${node}` : [],
  );
}

/** Returns the run, and the one on which the Stage continues with a crash of the leader. */
function storiesOf(lecture: Lecture): Lecture[] {
  const sequel = withLeaderFailure(lecture.model, (lecture.stops.at(-2)?.time ?? 0) + 1);
  return sequel === null ? [lecture] : [lecture, new Lecture(buildRunModel(engine.open(sequel)))];
}

it.each(INTRODUCTIONS)(
  'each number in a caption of $protocol is in the picture of its stop',
  ({ protocol, sizes, options }) => {
    for (const size of sizes) {
      for (const option of byTier([undefined], [undefined, ...options])) {
        const [name, value] = option?.split('=') ?? [];
        const settings = { ...(size && { nodes: `${size}` }), ...(option && { [`options.${name}`]: value! }) };
        const stories = storiesOf(Lecture.open(`#scenario=${protocol}/intro`).restart(settings));
        const mistakes = stories.flatMap(({ model, stops }) => {
          const pictures = stops.map(pictureOf);
          return stops.flatMap(({ at }, i) => {
            const { text } = captionAt(model, at);
            const missing = [...missingFrom(pictures[i]!, text), ...fallenTerms(pictures[i - 1], pictures[i]!)];
            return missing.length === 0 ? [] : `${text} [${missing.join(', ')}]`;
          });
        });
        expect(stories[0]!.stops.length).toBeGreaterThan(2);
        expect.soft(mistakes, JSON.stringify(settings)).toEqual([]);
      }
    }
  },
);
