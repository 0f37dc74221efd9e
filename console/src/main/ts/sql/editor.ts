/** The SQL editor, which is CodeMirror. */

import {
  acceptCompletion,
  autocompletion,
  closeBrackets,
  closeBracketsKeymap,
  completionKeymap,
  type Completion,
  type CompletionSource,
} from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, insertNewlineKeepIndent } from "@codemirror/commands";
import { keywordCompletionSource, PostgreSQL, schemaCompletionSource } from "@codemirror/lang-sql";
import { bracketMatching, HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { EditorView, keymap, lineNumbers, placeholder } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import type { Relation } from "./catalog";
import { splitScript, statementAt, type Statement } from "./script";

const highlighting = HighlightStyle.define([
  { tag: tags.keyword, color: "var(--syntax-keyword)" },
  { tag: [tags.string], color: "var(--syntax-string)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--syntax-number)" },
  { tag: [tags.typeName, tags.standard(tags.name), tags.special(tags.string)], color: "var(--syntax-type)" },
  { tag: tags.comment, color: "var(--muted)", fontStyle: "italic" },
]);

const theme = EditorView.theme({
  "&": { height: "100%", fontSize: "var(--editor-font-size)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.6" },
  ".cm-content": { padding: "10px 0", caretColor: "var(--text)" },
  ".cm-gutters": { background: "var(--surface)", color: "var(--muted)", border: "none", paddingLeft: "8px" },
  ".cm-placeholder": { color: "var(--muted)" },
  ".cm-tooltip": { background: "var(--surface)", border: "1px solid var(--line)", borderRadius: "6px", boxShadow: "var(--shadow-high)" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": { fontFamily: "var(--mono)" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li": { padding: "3px 10px" },
  ".cm-tooltip-autocomplete ul li[aria-selected]": { background: "var(--accent-soft)", color: "var(--text)" },
  ".cm-completionDetail": { color: "var(--muted)", fontStyle: "normal" },
});

/** Chromium would give typed text the colour of the selection that it replaces, by an inline style, which the policy forbids. */
const typingOverSelection = EditorView.domEventHandlers({
  beforeinput({ inputType, data: text }, view) {
    const { from, to, empty } = view.state.selection.main;
    if (empty || inputType !== "insertText" || text === null) return false;
    const insert = () => view.state.update(view.state.replaceSelection(text), { userEvent: "input.type", scrollIntoView: true });
    const handlers = view.state.facet(EditorView.inputHandler);
    if (!handlers.some((handle) => handle(view, from, to, text, insert))) view.dispatch(insert());
    return true;
  },
});

function columnsOf(relation: Relation): Completion[] {
  return relation.columns.map(({ name, quoted, type }) => ({ label: name, apply: quoted, detail: type, boost: 2 }));
}

/** Completes schemas, tables, and the columns after `table.` or `alias.` */
function qualifiedNames(relations: readonly Relation[]): CompletionSource {
  // CodeMirror takes a dot in a key for a separator, so tables with one are completed only in the schema browser.
  const plain = relations.filter(({ schema, name }) => !`${schema}${name}`.includes("."));
  const schema = Object.fromEntries(plain.map((relation) => [`${relation.schema}.${relation.name}`, columnsOf(relation)]));
  return schemaCompletionSource({ dialect: PostgreSQL, schema, defaultSchema: "public" });
}

/** Completes the columns of the tables that the statement at the cursor names. */
function plainColumns(relations: readonly Relation[]): CompletionSource {
  return (context) => {
    const word = context.matchBefore(/[\w$."']*/);
    if (!word || /[."']/.test(word.text) || (word.text === "" && !context.explicit)) return null;
    const statement = statementAt(splitScript(context.state.doc.toString()), context.pos);
    const words = new Set(statement?.text.toLowerCase().split(/[^\p{L}\p{N}_$]+/u));
    const named = relations.filter((relation) => words.has(relation.name.toLowerCase()));
    return { from: word.from, options: named.flatMap(columnsOf), validFor: /^[\w$]*$/ };
  };
}

/** What the editor tells its page. */
export interface EditorEvents {
  onRun(): void;
  onChange(script: string): void;
}

/** An editor in the shadow root of its host. There CodeMirror needs no `<style>` element, which the content security policy forbids. */
export class Editor {
  readonly #view: EditorView;
  #names: CompletionSource[] = [];

  constructor(host: HTMLElement, script: string, events: EditorEvents) {
    const root = host.attachShadow({ mode: "open" });
    const run = () => {
      events.onRun();
      return true;
    };
    const names = [0, 1].map(
      (i): CompletionSource =>
        (context) =>
          this.#names[i]?.(context) ?? null,
    );
    this.#view = new EditorView({
      root,
      parent: root,
      doc: script,
      extensions: [
        keymap.of([
          { key: "Mod-Enter", run },
          // Enter never accepts a completion, so what is typed comes out as typed.
          { key: "Enter", run: insertNewlineKeepIndent },
          { key: "Tab", run: acceptCompletion },
          ...completionKeymap,
          ...closeBracketsKeymap,
          ...defaultKeymap,
          ...historyKeymap,
        ]),
        PostgreSQL.language,
        autocompletion({ override: [...names, keywordCompletionSource(PostgreSQL, true)], icons: false, defaultKeymap: false }),
        syntaxHighlighting(highlighting),
        typingOverSelection,
        [history(), lineNumbers(), bracketMatching(), closeBrackets(), EditorView.lineWrapping, theme],
        placeholder("SELECT version();"),
        EditorView.contentAttributes.of({ "aria-label": "SQL", tabindex: "0" }),
        EditorView.updateListener.of((update) => {
          if (update.docChanged) events.onChange(update.state.doc.toString());
        }),
      ],
    });
  }

  /** Sets the tables and columns to complete. */
  complete(relations: readonly Relation[]): void {
    this.#names = [qualifiedNames(relations), plainColumns(relations)];
  }

  /** The selected text, or the whole script if nothing is selected. */
  chosenText(): Statement {
    const { state } = this.#view;
    const { from, to } = state.selection.main.empty ? { from: 0, to: state.doc.length } : state.selection.main;
    return { text: state.sliceDoc(from, to), from };
  }

  /** The statement of the chosen text in which the cursor is. */
  currentStatement(): Statement | undefined {
    const { text, from } = this.chosenText();
    const statement = statementAt(splitScript(text), this.#view.state.selection.main.from - from);
    return statement && { text: statement.text, from: from + statement.from };
  }

  /** The number of the line at an offset, from 1. */
  lineAt(offset: number): number {
    const { doc } = this.#view.state;
    return doc.lineAt(Math.min(offset, doc.length)).number;
  }

  /** Adds a statement at the end of the script, and selects it. */
  append(statement: string): void {
    const script = this.#view.state.doc.toString().trimEnd();
    const insert = script === "" ? statement : `\n\n${statement}`;
    const end = script.length + insert.length;
    this.#view.dispatch({
      changes: { from: script.length, to: this.#view.state.doc.length, insert },
      selection: { anchor: end - statement.length, head: end },
      scrollIntoView: true,
    });
  }

  /** Replaces the script. Undo brings the former one back. */
  replace(script: string): void {
    this.#view.dispatch({ changes: { from: 0, to: this.#view.state.doc.length, insert: script } });
    this.moveTo(script.length);
  }

  /** Puts the cursor at an offset, and the focus into the editor. */
  moveTo(offset: number): void {
    this.#view.dispatch({ selection: { anchor: Math.min(offset, this.#view.state.doc.length) }, scrollIntoView: true });
    this.#view.focus();
  }

  destroy(): void {
    this.#view.destroy();
  }
}
