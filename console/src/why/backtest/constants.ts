/** The top-level constants of a program with their values as written, as candidates for the form. */
export function constantsOf(source: string): { name: string; written: string }[] {
  const declarations = source.matchAll(/^(?:let|const|var)\s+([\p{L}\p{N}_]+)[^=\n]*=\s*("[^"\n]*"|[^#\n]*)/gmu);
  return [...declarations].map(([, name, written]) => ({ name, written: written.trim() }));
}
