// Descriptions quote the program, whose author may be another user: nothing in them may become a link or a picture.

const escaped = (text: string) => text.replace(/[!-/:-@[-`{-~]/g, '\\$&');

function prose(line: string): string {
  const bullet = line.startsWith('* ') ? '* ' : '';
  const parts = line.slice(bullet.length).replaceAll('**', '').split('`');
  return bullet + parts.map((part, index) => (index % 2 && part.trim() ? `\`${part}\`` : escaped(part))).join('');
}

/** The Markdown of the language server with its code and its lists, and all else as text. */
export function plainMarkdown(markdown: string): { value: string } {
  let isCode = false;
  const lines = markdown.split(/\r\n?|\n/).map((line) => {
    if (line.trimStart().startsWith('```')) return (isCode = !isCode) ? '```vpl' : '```';
    return isCode ? line : prose(line);
  });
  return { value: lines.join('\n') };
}
