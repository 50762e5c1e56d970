import { closeBrackets, closeBracketsKeymap } from '@codemirror/autocomplete';
import {
  defaultKeymap,
  history,
  historyField,
  historyKeymap,
  indentWithTab,
  isolateHistory,
  undo,
} from '@codemirror/commands';
import { typescriptLanguage } from '@codemirror/lang-javascript';
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { EditorState, StateEffect, StateField, type Extension, type Text } from '@codemirror/state';
import { Decoration, EditorView, keymap, lineNumbers, WidgetType, type DecorationSet } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { CodeProblem, type CodePosition } from './code-problem.js';
import { compile } from './compile.js';
import type { EditorContent } from './student-work.js';

/** The pause in typing after which the syntax is checked. */
const CHECK_DELAY_MS = 600;

const SAVED_FIELDS = { history: historyField };

/** The colours of these classes are in playground.css, so that they follow the page's light or dark theme. */
const HIGHLIGHTS = HighlightStyle.define([
  { tag: [tags.keyword, tags.modifier], class: 'code-keyword' },
  { tag: [tags.string, tags.regexp], class: 'code-string' },
  { tag: [tags.number, tags.bool, tags.null], class: 'code-literal' },
  { tag: [tags.typeName, tags.className], class: 'code-type' },
  { tag: tags.comment, class: 'code-comment' },
]);

/** The message of an error, shown below its line. Unlike a tooltip, it needs no mouse. */
class ProblemMessage extends WidgetType {
  constructor(private readonly text: string) {
    super();
  }

  override eq(other: ProblemMessage): boolean {
    return other.text === this.text;
  }

  toDOM(): HTMLElement {
    return Object.assign(document.createElement('div'), { className: 'code-message', textContent: this.text });
  }
}

const setProblem = StateEffect.define<CodeProblem | null>();

/** The error that is shown. Any edit removes it. */
const shownProblem = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(shown, { effects, docChanged, state }) {
    const problem = effects.findLast((effect) => effect.is(setProblem))?.value;
    if (problem === undefined) return docChanged ? Decoration.none : shown;
    if (problem === null) return Decoration.none;
    const from = offsetOf(problem.position, state.doc);
    const line = state.doc.lineAt(from);
    const to = Math.min(line.to, Math.max(from + 1, state.wordAt(from)?.to ?? 0));
    const message = Decoration.widget({ widget: new ProblemMessage(problem.message), block: true, side: 1 });
    const underline = to > from ? [Decoration.mark({ class: 'code-error' }).range(from, to)] : [];
    return Decoration.set([...underline, message.range(line.to)], true);
  },
  provide: (field) => EditorView.decorations.from(field),
});

function offsetOf({ line, column }: CodePosition, text: Text): number {
  const { from, to } = text.line(Math.min(line, text.lines));
  return Math.min(from + column - 1, to);
}

export interface CodeEditorOptions {
  readonly parent: HTMLElement;
  readonly content: EditorContent;
  readonly onChange: (content: EditorContent) => void;
  /** Called on Ctrl + Enter. */
  readonly onRun: () => void;
}

/** A TypeScript editor that shows syntax errors as the student types. */
export class CodeEditor {
  private readonly view: EditorView;
  private readonly extensions: Extension;
  private checkTimer: ReturnType<typeof setTimeout> | undefined;

  constructor({ parent, content, onChange, onRun }: CodeEditorOptions) {
    const changes = EditorView.updateListener.of(({ docChanged, state }) => {
      if (!docChanged) return;
      onChange({ code: state.doc.toString(), edits: JSON.stringify(state.toJSON(SAVED_FIELDS)) });
      clearTimeout(this.checkTimer);
      this.checkTimer = setTimeout(() => this.checkSyntax(), CHECK_DELAY_MS);
    });
    this.extensions = [editing(onRun), shownProblem, changes];
    this.view = new EditorView({ parent, state: this.stateOf(content) });
    this.checkSyntax();
  }

  /** Takes over the content of another tab, with its edits. */
  adopt(content: EditorContent): void {
    this.view.setState(this.stateOf(content));
  }

  /** Replaces all code, as one edit that can be undone. */
  replace(code: string): void {
    const changes = { from: 0, to: this.view.state.doc.length, insert: code };
    this.view.dispatch({
      changes,
      selection: { anchor: 0 },
      scrollIntoView: true,
      annotations: isolateHistory.of('full'),
    });
    this.view.focus();
  }

  /** Takes back the latest edit, as Ctrl + Z does. */
  undo(): void {
    undo(this.view);
  }

  /** Shows an error and scrolls to it, or removes the error that is shown. */
  show(problem: CodeProblem | null): void {
    clearTimeout(this.checkTimer);
    const { doc } = this.view.state;
    const scroll = problem && EditorView.scrollIntoView(offsetOf(problem.position, doc), { yMargin: 60 });
    this.view.dispatch({ effects: [setProblem.of(problem), ...(scroll === null ? [] : [scroll])] });
  }

  destroy(): void {
    clearTimeout(this.checkTimer);
    this.view.destroy();
  }

  /** Edits apply only to the code with which they were stored. */
  private stateOf({ code, edits }: EditorContent): EditorState {
    const { extensions } = this;
    const saved = edits ? (JSON.parse(edits) as { readonly doc: string }) : null;
    if (saved?.doc === code) return EditorState.fromJSON(saved, { extensions }, SAVED_FIELDS);
    return EditorState.create({ doc: code, extensions });
  }

  private checkSyntax(): void {
    try {
      compile(this.view.state.doc.toString());
    } catch (error) {
      if (!(error instanceof CodeProblem)) throw error;
      this.view.dispatch({ effects: [setProblem.of(error), EditorView.announce.of(error.message)] });
    }
  }
}

function editing(onRun: () => void): Extension {
  const run = (): boolean => {
    onRun();
    return true;
  };
  // Tab indents, so Escape is the keyboard's way out: CodeMirror lets the Tab that follows it move the focus.
  const keys = [{ key: 'Mod-Enter', run }, { key: 'Ctrl-Enter', run }, indentWithTab];
  return [
    typescriptLanguage,
    syntaxHighlighting(HIGHLIGHTS),
    lineNumbers(),
    history(),
    indentOnInput(),
    bracketMatching(),
    closeBrackets(),
    keymap.of([...keys, ...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap]),
    EditorState.tabSize.of(2),
    EditorView.lineWrapping,
    EditorView.contentAttributes.of({ 'aria-label': 'Code', 'aria-describedby': 'editor-help', tabindex: '0' }),
  ];
}
