// Syntax highlighting for programs in SQL.
import type { languages } from 'monaco-editor/editor';
import { tokens } from './vpl-colours';

/** Only selects the highlighting: the server decides how the text is compiled. */
export function isSql(text: string): boolean {
  const start = text.slice(0, 10_000).replace(/\/\*[^]*?(\*\/|$)/g, ' ');
  return /^[\s(]*(--|(select|with|create)\b(?!\s*:=))/i.test(start);
}

export const sqlBrackets: languages.LanguageConfiguration = {
  comments: { lineComment: '--', blockComment: ['/*', '*/'] },
  brackets: [['(', ')']],
  autoClosingPairs: ['()', "''", '""'].map(([open, close]) => ({ open, close, notIn: ['string', 'comment'] })),
};

const words = `select from where group by having order asc desc with as create view table distinct case when then else
  end and or not in is like between null true false interval match_recognize partition measures one all row rows per
  match after skip past to show omit empty matches unmatched pattern permute within subset define running final`;

export const sqlTokens: languages.IMonarchLanguage = {
  unicode: true,
  ignoreCase: true,
  keywords: words.split(/\s+/),
  tokenizer: {
    root: [
      [/--.*$/, 'comment'],
      [/\/\*/, 'comment', '@comment'],
      [/'[^']*'?/, 'string'],
      [/"[^"]*"|`[^`]*`/, 'identifier'],
      [/\d+(\.\d+)?(e[+-]?\d+)?/, 'number'],
      [/\w+(?=\()/, { cases: { '@keywords': 'keyword', '@default': 'function' } }],
      [/(first|last|next)\b/, 'keyword'],
      [/[\p{L}_][\p{L}\p{N}_]*/u, { cases: { '@keywords': 'keyword', '@default': 'identifier' } }],
    ],
    comment: tokens.tokenizer.comment,
  },
  tokenPostfix: '.vpl', // Monaco's themes have their own colors for `.sql`
};
