// Monaco with the parts that the language server can feed, and no other language.
import 'monaco-editor/esm/vs/base/browser/ui/codicons/codiconStyles';
import 'monaco-editor/esm/vs/editor/browser/coreCommands';
import 'monaco-editor/esm/vs/editor/contrib/bracketMatching/browser/bracketMatching';
import 'monaco-editor/esm/vs/editor/contrib/codeAction/browser/codeActionContributions';
import 'monaco-editor/esm/vs/editor/contrib/comment/browser/comment';
import 'monaco-editor/esm/vs/editor/contrib/find/browser/findController';
import 'monaco-editor/esm/vs/editor/contrib/format/browser/formatActions';
import 'monaco-editor/esm/vs/editor/contrib/gotoError/browser/gotoError';
import 'monaco-editor/esm/vs/editor/contrib/hover/browser/hoverContribution';
import 'monaco-editor/esm/vs/editor/contrib/linesOperations/browser/linesOperations';
import 'monaco-editor/esm/vs/editor/contrib/snippet/browser/snippetController2';
import 'monaco-editor/esm/vs/editor/contrib/suggest/browser/suggestController';
import 'monaco-editor/esm/vs/editor/contrib/toggleTabFocusMode/browser/toggleTabFocusMode';
import 'monaco-editor/esm/vs/editor/contrib/wordOperations/browser/wordOperations';
import * as monaco from 'monaco-editor/esm/vs/editor/editor.api';
import EditorWorker from 'monaco-editor/esm/vs/editor/editor.worker?worker';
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
