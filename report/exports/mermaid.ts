import { mermaidOf, type DiagramLink } from '../../search/explain/mermaid.js';
import { inWords } from '../../search/explain/words.js';
import type { RunModel } from '../model/run-model.js';
import type { Stretch } from './stretch.js';

/** More than this is no diagram any more, and GitHub refuses to draw it. */
const LINKS_MAX = 150;

/** The messages of a stretch but for heartbeats, with faults, changes of role, marks and violations: a sequence diagram for an issue. */
export function mermaidText(
  { events, messages, heartbeats, story, timeOf }: RunModel,
  { from, until }: Stretch,
): string {
  const sent = messages.legs
    .filter((leg) => leg.outcome !== 'open' && !heartbeats.has(leg))
    .map(({ from: sender, to, type, sentAt, endedAt, outcome }) => {
      const says = inWords(type, events[sentAt]!.body);
      const message = { from: [sender], says, isLost: outcome === 'lost' };
      return { place: endedAt, link: { at: [to], message, did: '' } };
    });
  const told = story.map(({ at, node, text, kind }) => ({
    place: at,
    link: { at: node === null ? [] : [node], did: kind === 'violation' ? `✗ ${text}` : text },
  }));
  const links = [...sent, ...told]
    .sort((a, b) => a.place - b.place)
    .map(({ place, link }): DiagramLink => ({ time: timeOf(place), ...link }))
    .filter(({ time }) => time >= from && time <= until);
  const more = links.length - LINKS_MAX;
  const ending: DiagramLink = {
    time: links[LINKS_MAX]?.time ?? until,
    at: [],
    did: `${more} more: take a shorter stretch`,
  };
  return `${mermaidOf({ links: more > 0 ? [...links.slice(0, LINKS_MAX), ending] : links })}\n`;
}
