import { Lexer, type Token, type Tokens } from 'marked';

/**
 * A node of rich text: a string, or an element with children. The visualizer renders this tree and never parses HTML.
 */
export type TextNode = string | { readonly tag: Tag; readonly href?: string; readonly words: readonly TextNode[] };

export type Tag = 'p' | 'ul' | 'ol' | 'li' | 'pre' | 'blockquote' | 'em' | 'strong' | 'code' | 'a';

const TAGS: Readonly<Record<string, Tag>> = {
  paragraph: 'p',
  blockquote: 'blockquote',
  list_item: 'li',
  em: 'em',
  strong: 'strong',
};

/** Converts Markdown tokens to rich text. Embedded HTML is treated as plain text. */
export function richTextOf(tokens: readonly Token[]): readonly TextNode[] {
  return tokens.flatMap((token): readonly TextNode[] => {
    switch (token.type) {
      case 'space':
        return [];
      case 'code':
        return [{ tag: 'pre', words: [(token as Tokens.Code).text] }];
      case 'codespan':
        return [{ tag: 'code', words: [(token as Tokens.Codespan).text] }];
      case 'list': {
        const { ordered, items } = token as Tokens.List;
        return [{ tag: ordered ? 'ol' : 'ul', words: richTextOf(items) }];
      }
      case 'link': {
        const { href, tokens: inner } = token as Tokens.Link;
        const words = richTextOf(inner);
        return /^(https?:|#)/.test(href) ? [{ tag: 'a', href, words }] : words;
      }
      default: {
        const tag = TAGS[token.type];
        const inner = 'tokens' in token && token.tokens !== undefined ? richTextOf(token.tokens) : [token.raw];
        return tag === undefined ? inner : [{ tag, words: inner }];
      }
    }
  });
}

/** Converts inline Markdown to rich text. */
export function inlineRichText(sentence: string): readonly TextNode[] {
  return richTextOf(Lexer.lexInline(sentence));
}

export function plainText(words: readonly TextNode[]): string {
  return words.map((one) => (typeof one === 'string' ? one : plainText(one.words))).join('');
}
