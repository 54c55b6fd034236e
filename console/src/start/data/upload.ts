// A file as the sandbox accepts it. The bytes stay as they are, so that the server detects format and encoding.
import { dataUrlOf, isBinary, utf16Of } from '@/rules/trying/sample';

export const uploadBytesMax = 11 * 2 ** 20; // Base64 adds a third, and a request holds 16 MB

export interface Upload {
  name: string;
  size: number;
  events: string;
  kind: 'csv' | 'workbook' | 'other';
  /** Only the first lines fit. */
  isTruncated: boolean;
}

/** The length of the complete lines. */
function linesEnd(bytes: Uint8Array): number {
  const encoding = utf16Of(bytes);
  if (!encoding) return bytes.lastIndexOf(10) + 1;
  const view = new DataView(bytes.buffer);
  let end = bytes.length;
  while (end > 0 && view.getUint16(end - 2, encoding === 'utf-16le') !== 10) end -= 2;
  return end;
}

/** Undefined if the file is too large and cannot be cut between two lines. */
export async function uploadOf(file: File): Promise<Upload | undefined> {
  const { name, size } = file;
  const bytes = new Uint8Array(await file.slice(0, uploadBytesMax).arrayBuffer());
  const isTruncated = size > uploadBytesMax;
  const end = isTruncated ? linesEnd(bytes) : size;
  if (isTruncated && (isBinary(bytes) || end === 0)) return undefined;
  const isWorkbook = isBinary(bytes) && bytes[0] === 0x50 && bytes[1] === 0x4b;
  const isCsv = isBinary(bytes) ? /\.[ct]sv\.(gz|zst)$/i.test(name) : /\.[ct]sv$/i.test(name);
  const kind = isWorkbook ? 'workbook' : isCsv ? 'csv' : 'other';
  return { name, size, events: dataUrlOf(bytes.subarray(0, end)), kind, isTruncated };
}

/** `Hall 2 readings.csv.gz` has the words Hall, 2 and readings. */
export const wordsOf = (fileName: string): string[] =>
  fileName
    .normalize()
    .replace(/\.\w+(\.(gz|zst))?$/i, '')
    .slice(0, 48)
    .match(/[\p{L}\d]+/gu) ?? [];

export function eventTypeOf(fileName: string): string {
  const words = wordsOf(fileName).map((word) => word.replace(/^./u, (first) => first.toUpperCase()));
  return words.join('').replace(/^\d+/, '') || 'Reading';
}
