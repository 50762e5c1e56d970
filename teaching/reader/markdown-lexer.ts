import { getDefaults, Lexer, Tokenizer, type Token, type TokensList } from 'marked';
import { UsageError } from '../../engine/index.js';

/** Parsing and rendering are recursive, so deeper text could overflow the stack. */
const NESTING_MAX = 100;

/** Recognizes no HTML, so that a tag is ordinary text, which the renderer escapes. */
class TokenizerWithoutHtml extends Tokenizer {
  override html(): undefined {}
  override tag(): undefined {}
}

/** Reads GitHub's Markdown without its HTML. Throws a `UsageError` for text that is nested too deeply. */
export class MarkdownLexer extends Lexer {
  private depth = 0;

  constructor() {
    super({ ...getDefaults(), tokenizer: new TokenizerWithoutHtml() });
  }

  override blockTokens(source: string, tokens?: Token[], isClipped?: boolean): TokensList {
    return this.nested(() => super.blockTokens(source, tokens, isClipped) as TokensList);
  }

  override inlineTokens(source: string, tokens?: Token[]): Token[] {
    return this.nested(() => super.inlineTokens(source, tokens));
  }

  private nested<Tokens>(read: () => Tokens): Tokens {
    if (++this.depth > NESTING_MAX) {
      const message = `the lesson has more than ${NESTING_MAX} levels of nested quotes, lists or emphasis`;
      throw new UsageError('lesson', message, 'use fewer levels, or put the text in a code block');
    }
    const tokens = read();
    this.depth--;
    return tokens;
  }
}
