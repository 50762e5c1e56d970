import * as fc from 'fast-check';
import { marked } from 'marked';
import { describe, expect, it } from 'vitest';
import { readLesson, readText } from '../../teaching/reader/read-lesson.js';
import { inlineRichText, plainText, type TextNode } from '../../teaching/reader/rich-text.js';

const htmlOf = (words: readonly TextNode[]): string => words.map(({ html }) => html).join('');

describe('the text of a lesson', () => {
  it.each([
    ['~~two~~ three', '<del>two</del>'],
    ['3. third\n4. fourth', '<ol start="3">'],
    ['a\n\n---\n\nb', '<hr>'],
    ['R &amp; W&nbsp;> N', 'R &amp; W&nbsp;&gt; N'],
    ['### Votes in `Raft`', '<h3>Votes in <code>Raft</code></h3>'],
    ['a  \nb', '<br>'],
    ['| a | b |\n| - | -: |\n| *1* | 2 \\| 3 |', '<td align="right">2 | 3</td>'],
  ])('renders %j as the library does', (markdown, expected) => {
    expect(htmlOf(readText(markdown))).toBe(marked.parse(markdown));
    expect(htmlOf(readText(markdown))).toContain(expected);
  });

  it('keeps the text before the first step, and the markup of headings and answers', () => {
    const block = 'scenario: raft/intro\nquestion: Which?\nanswers: { "`Vote`": "Yes", "> 3": "No" }\nright: "`Vote`"';
    const lesson = readLesson(`# In \`Raft\` & Zab\n\nFirst.\n\n## *Ask*\n\n\`\`\`step\n${block}\n\`\`\`\n`, 'x.md');
    const { heading, question } = lesson.steps[0]!;
    expect([lesson.title, htmlOf(lesson.introduction)]).toEqual(['In Raft & Zab', '<p>First.</p>\n']);
    expect(htmlOf(heading)).toBe('<em>Ask</em>');
    expect(question!.answers.map(({ words }) => htmlOf(words)).toSorted()).toEqual(['&gt; 3', '<code>Vote</code>']);
  });

  it('renders a list in a field of several lines', () => {
    expect(htmlOf(inlineRichText('Two things:\n\n- one\n- two\n'))).toContain('<li>two</li>');
  });

  it('lists its images and linked files, also by reference', () => {
    const [block] = readText('![a "b"](a.svg) [c][notes] [d](https://example.org) [e](#lesson=cap)\n\n[notes]: n.pdf');
    expect(block).toMatchObject({ images: ['a.svg'], linkedFiles: ['n.pdf'] });
    expect(block!.html).toContain('<img data-src="a.svg" alt="a &quot;b&quot;">');
    expect(block!.html.match(/href="[^"]*"/g)).toEqual([
      'href="n.pdf"',
      'href="https://example.org"',
      'href="#lesson=cap"',
    ]);
  });

  it.each([
    '<img src=x onerror=alert(1)>',
    '<script>alert(1)</script>',
    'a <code><img src=x onerror=alert(1) b',
    '<!-- a comment -->',
    '[a](javascript:alert(1))',
    '[a](JaVa&#115;cript&colon;alert(1))',
    '[a](data:text/html,x)',
    '<javascript:alert(1)>',
  ])('shows %s as it is written', (markdown) => {
    const words = readText(markdown);
    expect(plainText(words)).toBe(markdown);
    expect(htmlOf(words).replaceAll(/<\/?(p|code)>/g, '')).not.toContain('<');
  });

  it('has only the elements and attributes of Markdown, whatever is written', async () => {
    // oxfmt-ignore
    const part = fc.constantFrom(
      '<pre>', '<kbd>', '<svg onload=x>', '<', '>', '"', '[', '![', '](', ')', ' "', 'javascript', ':', '&colon;', '&#58;',
      'https://a', '\n', '\n\n', '`', '```', '*', '\\', ' ', '\t', 'a', '/', '[a]: ', '[a]', '- [ ] ', '|', '\n|-|\n',
    );
    const attribute = '(rel|href|title|data-src|alt|class|start|align|aria-label|checked|disabled|type)="[^"<>]*"';
    const names = 'p|a|img|em|strong|code|pre|blockquote|[ou]l|li|input|[hb]r|h\\d|table|thead|tbody|t[rhd]';
    const tag = new RegExp(`</?(${names})( ${attribute})*>`, 'g');
    await fc.assert(
      fc.property(fc.array(part, { maxLength: 14, size: 'max' }), (parts) => {
        const html = htmlOf(readText(parts.join('')));
        expect(html.replaceAll(tag, '')).not.toContain('<');
        expect(html).not.toMatch(/ href="\s*javascript(:|&colon;|&#58;)/);
      }),
      { seed: 1, numRuns: 2_000 },
    );
  });

  it('announces no header for an empty corner of a table', () => {
    expect(htmlOf(readText('| | R |\n| - | - |\n| a | b |'))).toContain('<td></td>\n<th>R</th>');
  });

  it('shows a table with too many cells as its source', () => {
    const source = `${'|a'.repeat(100)}|\n${'|-'.repeat(100)}|\n${'|b|\n'.repeat(100)}`;
    expect(htmlOf(readText(source))).toBe(`<pre><code>${source}</code></pre>\n`);
  });
});
