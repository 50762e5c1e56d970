import type { JSX } from 'preact';
import type { TextNode } from '../../teaching/reader/rich-text.js';
import { ownLesson } from '../source/own-lesson.js';

/** Shows the rendered Markdown of a lesson. */
export function RichText(props: { readonly words: readonly TextNode[] }): JSX.Element {
  return (
    <>
      {props.words.map(({ html, isBlock, images }, index) => {
        const Tag = isBlock ? 'div' : 'span';
        const content = { __html: images.length === 0 ? html : withImages(html) };
        return <Tag key={index} class="rich-text" dangerouslySetInnerHTML={content} />;
      })}
    </>
  );
}

/** The page makes no requests, so it can show only the images that it contains. */
function withImages(html: string): string {
  const embedded = ownLesson?.images ?? {};
  const template = Object.assign(document.createElement('template'), { innerHTML: html });
  for (const image of template.content.querySelectorAll('img')) {
    const address = image.dataset['src']!;
    const url = Object.hasOwn(embedded, address) ? embedded[address]! : address;
    const textContent = `[image not shown: ${image.alt || address}]`;
    if (url.startsWith('data:image/')) Object.assign(image, { className: 'lesson-image', src: url });
    else image.replaceWith(Object.assign(document.createElement('em'), { textContent }));
  }
  return template.innerHTML;
}
