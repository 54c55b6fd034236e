// The files of tables and lookups that go with a program.

/** As the API takes it, with exactly one of `content` and `base64`. */
export interface TableFile {
  path: string;
  content?: string;
  base64?: string;
}

/** Of all files of a pipeline. */
export const tableBytesMax = 8 << 20;

export const bytesOf = ({ content, base64 = '' }: TableFile): number =>
  content === undefined ? Math.floor((base64.replace(/=+$/, '').length * 3) / 4) : new Blob([content]).size;

/** The server rejects a file that the program does not name. */
export const isNamedIn = (source: string, path: string): boolean =>
  path !== '' && (source.includes(`"${path}"`) || source.includes(`'${path}'`));

/** The path at which the program expects a file of this name, such as `data/limits.csv` for `limits.csv`. */
export function pathOf(name: string, source: string): string {
  const quoted = [...source.matchAll(/"([^"\n]*)"|'([^'\n]*)'/g)].map((found) => found[1] ?? found[2]);
  return quoted.find((path) => path === name) ?? quoted.find((path) => path.endsWith(`/${name}`)) ?? name;
}

/** The bytes stay as they are, because the server detects the format and the encoding. */
export function base64Of(file: Blob): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).split(',')[1] ?? '');
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(new Blob([file]));
  });
}
