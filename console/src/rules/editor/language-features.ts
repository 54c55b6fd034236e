// What Monaco asks for, in the words of the language server, and back.
import { uri, type Finding, type LanguageClient, type Position, type Range } from './language-client';
import { language, monaco } from './monaco';
import { plainMarkdown } from './plain-markdown';

interface TextEdit {
  range: Range;
  newText: string;
}
interface Completion {
  label: string;
  kind: number;
  sortText: string;
  detail?: string;
  documentation?: { value: string };
  insertText?: string;
  insertTextFormat?: number;
}
interface CodeAction {
  title: string;
  kind: string;
  isPreferred?: boolean;
  edit: { changes: Record<string, TextEdit[]> };
}

const positionOf = (at: monaco.IPosition): Position => ({ line: at.lineNumber - 1, character: at.column - 1 });
export const rangeOf = ({ start, end }: Range) =>
  new monaco.Range(start.line + 1, start.character + 1, end.line + 1, end.character + 1);
const editOf = ({ range, newText }: TextEdit) => ({ range: rangeOf(range), text: newText });

export function markerOf({ range, severity, code, message }: Finding): monaco.editor.IMarkerData {
  const { Error, Warning, Info } = monaco.MarkerSeverity;
  return { ...rangeOf(range), code, message, severity: [Error, Warning][severity - 1] ?? Info };
}

const { CompletionItemKind: Kind, CompletionItemInsertTextRule: InsertRule } = monaco.languages;
/** By their numbers in the protocol. */
const kinds: Record<number, monaco.languages.CompletionItemKind> = {
  2: Kind.Method,
  3: Kind.Function,
  5: Kind.Field,
  6: Kind.Variable,
  7: Kind.Class,
  9: Kind.Module,
  10: Kind.Property,
  12: Kind.Value,
  14: Kind.Keyword,
  15: Kind.Snippet,
  25: Kind.TypeParameter,
};
const snippetFormat = 2;

function completions(client: LanguageClient): monaco.languages.CompletionItemProvider {
  return {
    triggerCharacters: ['.', '@', '('],
    async provideCompletionItems(model, at) {
      const word = model.getWordUntilPosition(at);
      const range = new monaco.Range(at.lineNumber, word.startColumn, at.lineNumber, word.endColumn);
      const items = await client.ask<Completion[]>('completion', { position: positionOf(at) });
      const suggestions = (items ?? []).map((item) => ({
        ...item,
        range,
        kind: kinds[item.kind] ?? Kind.Text,
        documentation: item.documentation && plainMarkdown(item.documentation.value),
        insertText: item.insertText ?? item.label,
        insertTextRules: item.insertTextFormat === snippetFormat ? InsertRule.InsertAsSnippet : undefined,
      }));
      return { suggestions };
    },
  };
}

function hovers(client: LanguageClient): monaco.languages.HoverProvider {
  return {
    async provideHover(_model, at) {
      const hover = await client.ask<{ contents: { value: string }; range?: Range }>('hover', {
        position: positionOf(at),
      });
      return hover && { contents: [plainMarkdown(hover.contents.value)], range: hover.range && rangeOf(hover.range) };
    },
  };
}

/** The remedies for the findings at a place. */
export async function remediesAt(client: LanguageClient, range: Range) {
  const actions = await client.ask<CodeAction[]>('codeAction', { range, context: { diagnostics: [] } });
  return (actions ?? [])
    .filter(({ kind }) => kind === 'quickfix')
    .map(({ edit, ...action }) => ({ ...action, edits: edit.changes[uri].map(editOf) }));
}

function quickFixes(client: LanguageClient): monaco.languages.CodeActionProvider {
  return {
    async provideCodeActions(model, at) {
      const versionId = model.getVersionId();
      const range = { start: positionOf(at.getStartPosition()), end: positionOf(at.getEndPosition()) };
      const actions = (await remediesAt(client, range)).map(({ title, kind, isPreferred, edits }) => ({
        title,
        kind,
        isPreferred,
        edit: { edits: edits.map((textEdit) => ({ resource: model.uri, versionId, textEdit })) },
      }));
      return { actions, dispose: () => undefined };
    },
  };
}

function formatting(client: LanguageClient): monaco.languages.DocumentFormattingEditProvider {
  return {
    provideDocumentFormattingEdits: async (_model, options) =>
      (await client.ask<TextEdit[]>('formatting', { options }))?.map(editOf),
  };
}

export const offerFeatures = (client: LanguageClient): monaco.IDisposable[] => [
  monaco.languages.registerCompletionItemProvider(language, completions(client)),
  monaco.languages.registerHoverProvider(language, hovers(client)),
  monaco.languages.registerCodeActionProvider([language, 'sql'], quickFixes(client)),
  monaco.languages.registerDocumentFormattingEditProvider(language, formatting(client)),
];
