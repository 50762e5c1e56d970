import type { JSX } from 'preact';

/** The URL fragment of the start page. */
export const CATALOGUE = '#catalogue';
/** The URL fragment of the start page, with its list of lessons in view. */
export const ALL_LESSONS = '#lessons';

export function BrandLink(): JSX.Element {
  return (
    <a href={CATALOGUE} class="brand-link" title="All scenarios and lessons">
      <Brand />
      <span class="visually-hidden">all scenarios and lessons</span>
    </a>
  );
}

/** The logo: a circle split in two. */
export function Brand(): JSX.Element {
  return (
    <svg class="brand" viewBox="0 0 40 40" width="38" height="38" role="img" aria-label="splitbrain">
      <path d="M18 4 A16 16 0 0 0 18 36 L14.5 27 L19 20 L14.5 12 Z" fill="var(--follower)" />
      <path d="M23 4 A16 16 0 0 1 23 36 L19.5 28 L24 20 L19.5 12.5 Z" fill="var(--leader)" />
    </svg>
  );
}
