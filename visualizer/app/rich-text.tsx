import type { JSX } from 'preact';
import type { Words } from '../../teaching/reader/words.js';

/** Renders the rich text of a lesson. */
export function Text(props: { readonly words: readonly Words[] }): JSX.Element {
  return (
    <>
      {props.words.map((one, index) => {
        if (typeof one === 'string') return one;
        const { tag: Tag, words, href } = one;
        return (
          <Tag key={index} {...(href === undefined ? {} : { href, rel: 'noreferrer' })}>
            <Text words={words} />
          </Tag>
        );
      })}
    </>
  );
}
