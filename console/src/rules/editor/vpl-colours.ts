// What the editor knows of the language by itself, so that a text has its colours before the server has answered.
import type { editor, languages } from 'monaco-editor/editor';

export const brackets: languages.LanguageConfiguration = {
  comments: { lineComment: '#', blockComment: ['/*', '*/'] },
  brackets: [
    ['(', ')'],
    ['[', ']'],
    ['{', '}'],
  ],
  autoClosingPairs: ['()', '[]', '{}', '""'].map(([open, close]) => ({ open, close, notIn: ['string', 'comment'] })),
};

const words = `stream table event type fn let var const connector pattern context config import if elif else then for while
  return break continue and or xor not in is AND OR NOT SEQ as where on all within partition by PARTITION BY WITHIN
  extends from asc desc emit merge join left_join right_join full_join asof_join sequence timer true false null`;
export const keywords = words.split(/\s+/);

export const tokens: languages.IMonarchLanguage = {
  unicode: true,
  keywords,
  tokenizer: {
    root: [
      [/(#|\/\/).*$/, 'comment'],
      [/\/\*/, 'comment', '@comment'],
      [/r"[^"]*"?/, 'string'],
      [/f?"([^"\\]|\\.)*"?/, 'string'],
      [/`[^`]*`/, 'identifier'],
      [/\.\s*[\p{L}_][\p{L}\p{N}_]*(?=\s*\()/u, 'function'],
      [/[@]\d[\w:.+-]*|\d+(\.\d+([eE][+-]?\d+)?)?(ns|us|ms|s|mo|m|h|d|w|y)?/, 'number'],
      [/\p{Lu}[\p{L}\p{N}_]*/u, { cases: { '@keywords': 'keyword', '@default': 'type' } }],
      [/[\p{L}_][\p{L}\p{N}_]*/u, { cases: { '@keywords': 'keyword', '@default': 'identifier' } }],
      [/->|=>/, 'keyword'],
    ],
    comment: [
      [/\*\//, 'comment', '@pop'],
      [/[^*]+|\*/, 'comment'],
    ],
  },
};

function theme(
  base: editor.BuiltinTheme,
  background: string,
  colours: Record<string, string>,
): editor.IStandaloneThemeData {
  return {
    base,
    inherit: true,
    rules: Object.entries(colours).map(([token, foreground]) => ({ token, foreground })),
    colors: {
      'editor.background': background,
      'editorLineNumber.dimmedForeground': `#${colours.comment}`,
      'editorLineNumber.foreground': `#${colours.comment}`,
      'editorSuggestWidget.selectedBackground': '#123a73', // Monaco's own is too light for the details on it
    },
  };
}

export const themes = {
  'vpl-light': theme('vs', '#ffffff', {
    keyword: '7a2fb5',
    type: '0f5f87',
    function: '1f55b8',
    string: '17663a',
    number: '844b00',
    comment: '5c6675',
  }),
  'vpl-dark': theme('vs-dark', '#1a1e26', {
    keyword: 'd2a8ff',
    type: '7cc8ee',
    function: '8fb6ff',
    string: '6fd39a',
    number: 'f2bb62',
    comment: '9aa4b4',
  }),
};
