/** The top-level constants of a program with their values as written, as candidates for the form. */
export function constantsOf(source: string): { name: string; written: string }[] {
  const declarations = source.matchAll(/^(?:let|const|var)\s+([\p{L}\p{N}_]+)[^=\n]*=\s*("[^"\n]*"|[^#\n]*)/gmu);
  // `#sql|` precedes the lines of imported SQL.
  const sqlDeclarations = source.matchAll(
    /(?<=^|^#sql\||;)[ \t]*(?:SET\s+(?:VARIABLE\s+)?|DECLARE\s+)[$@]?([\p{L}\p{N}_]+)(?:\s*=|(?:\s+\w+)?\s+DEFAULT)\s*((?:'[^'\n]*'|[^;'\n])+)/gimu,
  );
  return [...declarations, ...sqlDeclarations].map(([, name, written]) => ({ name, written: written.trim() }));
}
