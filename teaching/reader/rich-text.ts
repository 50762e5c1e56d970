import { Parser, Renderer, type Token, type Tokens } from 'marked';
import { MarkdownLexer } from './markdown-lexer.js';

/** A block or a line of Markdown, rendered. All its elements come from Markdown's own syntax, so a page may insert it. */
export interface TextNode {
  /** An image has its address in `data-src`, because only the page knows whether it contains that file. */
  readonly html: string;
  readonly isBlock: boolean;
  /** The addresses of the images, as the author wrote them. */
  readonly images: readonly string[];
  /** The addresses of the links that lead to files beside the text. */
  readonly linkedFiles: readonly string[];
}

/** Markdown pads short rows, so a few kilobytes can describe a million cells. A larger table is shown as its source. */
const TABLE_CELLS_MAX = 2_000;

const WEB_ADDRESS = /^(https?:|mailto:|#|\/\/)/i;
/** Matches a path. A colon would end a scheme such as `javascript:`, and an entity could stand for a colon. */
const FILE_ADDRESS = /^[^:&/?#]+([/?#]|$)|^\//;

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'", nbsp: ' ' };

/** The library's renderer, for a page that runs no script of the author and makes no requests. */
class LessonRenderer extends Renderer {
  readonly images: string[] = [];
  readonly linkedFiles: string[] = [];

  override link(link: Tokens.Link): string {
    const isWeb = WEB_ADDRESS.test(link.href);
    if (!isWeb && !FILE_ADDRESS.test(link.href)) return this.codespan({ ...link, type: 'codespan', text: link.raw });
    if (!isWeb) this.linkedFiles.push(link.href);
    return super.link(link).replace(/^<a /, '<a rel="noreferrer" ');
  }

  override image({ href, text }: Tokens.Image): string {
    this.images.push(href);
    return `<img data-src="${quoted(href)}" alt="${quoted(text)}">`;
  }

  override checkbox(box: Tokens.Checkbox): string {
    return super.checkbox(box).replace('<input ', `<input aria-label="${box.checked ? 'done' : 'to do'}" `);
  }

  override table(table: Tokens.Table): string {
    const isTooLarge = table.header.length * (table.rows.length + 1) > TABLE_CELLS_MAX;
    return isTooLarge ? this.code({ type: 'code', raw: table.raw, text: table.raw }) : super.table(table);
  }

  override tablecell(cell: Tokens.TableCell): string {
    // An empty corner cell heads no column, so screen readers must not announce it as a header.
    return super.tablecell({ ...cell, header: cell.header && cell.tokens.length > 0 });
  }
}

/** Escapes the value of an attribute. */
function quoted(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('"', '&quot;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

function rendered(tokens: Token[], isBlock: boolean): TextNode {
  const renderer = new LessonRenderer();
  const parser = new Parser({ gfm: true, renderer });
  const html = isBlock ? parser.parse(tokens) : parser.parseInline(tokens);
  return { html, isBlock, images: renderer.images, linkedFiles: renderer.linkedFiles };
}

/** Renders the blocks of a text, which a `MarkdownLexer` has read. */
export function richTextOf(blocks: readonly Token[]): readonly TextNode[] {
  return blocks.map((block) => rendered([block], true)).filter(({ html }) => html !== '');
}

/** Renders the content of a heading. */
export function headingText({ tokens }: Tokens.Heading): readonly TextNode[] {
  return [rendered(tokens, false)];
}

/** Renders a field of a step. A single line is never a block, so that an answer such as `> 3` stays as it is. */
export function inlineRichText(text: string): readonly TextNode[] {
  const blocks = text.trim().includes('\n') ? new MarkdownLexer().lex(text) : [];
  const hasBlocks = blocks.some(({ type }, index) => type !== 'space' && (type !== 'paragraph' || index > 0));
  return hasBlocks ? richTextOf(blocks) : [rendered(new MarkdownLexer().inlineTokens(text), false)];
}

/** Returns the text without its markup, for a search or the title of a window. */
export function plainText(words: readonly TextNode[]): string {
  return words
    .map(({ html }) => html.replaceAll(/<[^>]*>/g, ''))
    .join('')
    .replaceAll(/&(#?\w+);/g, (entity, name: string) => (Object.hasOwn(ENTITIES, name) ? ENTITIES[name]! : entity))
    .replaceAll(/\s+/g, ' ')
    .trim();
}
