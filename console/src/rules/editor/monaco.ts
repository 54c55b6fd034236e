// Monaco with the parts that the language server can feed, and no other language.
import * as monaco from 'monaco-editor/editor';
import 'monaco-editor/features/bracketMatching/register';
import 'monaco-editor/features/codeAction/register';
import 'monaco-editor/features/codicon/register';
import 'monaco-editor/features/comment/register';
import 'monaco-editor/features/find/register';
import 'monaco-editor/features/format/register';
import 'monaco-editor/features/gotoError/register';
import 'monaco-editor/features/hover/register';
import 'monaco-editor/features/linesOperations/register';
import 'monaco-editor/features/snippet/register';
import 'monaco-editor/features/toggleTabFocusMode/register';
import 'monaco-editor/features/wordOperations/register';
// `features/suggest/register` registers only inline suggestions, not the list of completions.
import 'monaco-editor/editor/contrib/suggest/browser/suggestController';
import EditorWorker from 'monaco-editor/editor/editor.worker?worker';
import { sqlBrackets, sqlTokens } from './sql-colours';
import { brackets, themes, tokens } from './vpl-colours';

declare global {
  interface Window {
    /** Scripts that drive the editor expect it here. */
    monaco: typeof monaco;
  }
}

self.MonacoEnvironment = { getWorker: () => new EditorWorker() };
window.monaco = monaco;

// Monaco calls off what it has begun by rejecting promises that it does not await.
window.addEventListener('unhandledrejection', (event) => event.reason?.name === 'Canceled' && event.preventDefault());

export const language = 'vpl';
monaco.languages.register({ id: language });
monaco.languages.setLanguageConfiguration(language, brackets);
monaco.languages.setMonarchTokensProvider(language, tokens);
monaco.languages.register({ id: 'sql' });
monaco.languages.setLanguageConfiguration('sql', sqlBrackets);
monaco.languages.setMonarchTokensProvider('sql', sqlTokens);
for (const [name, theme] of Object.entries(themes)) monaco.editor.defineTheme(name, theme);

export { monaco };
