/** Events on which a program is tried, as the routes of trials take them. */
export interface Sample {
  events: string;
  format?: 'jsonl' | 'csv' | 'evt';
  /** Of records that name none. */
  event_type?: string;
}

export const sampleBytesMax = 12 * 2 ** 20; // as JSON it is longer, and a request has 16 MB

const formats: Record<string, Sample['format']> = { jsonl: 'jsonl', ndjson: 'jsonl', csv: 'csv', evt: 'evt' };
/** Undefined: the server tells it by the content. */
export const formatOf = (fileName: string) => formats[fileName.toLowerCase().split('.').at(-1)!];

export const linesOf = (text: string): string[] => (text.trim() ? text.trimEnd().split('\n') : []);

const dataUrl = 'data:application/octet-stream;base64,';
/** Parquet, Arrow file, Arrow stream, Avro, Excel, gzip and zstd. */
const binaryMagics = [
  'PAR1\x15',
  'ARROW1\0',
  '\xff\xff\xff\xff',
  'Obj\x01',
  'PK\x03\x04',
  '\x1f\x8b',
  '\x28\xb5\x2f\xfd',
];
export const isTable = (events: string): boolean => events.startsWith(dataUrl);

const latin1 = (bytes: Uint8Array): string => Reflect.apply(String.fromCharCode, undefined, bytes);
export const isBinary = (bytes: Uint8Array) =>
  binaryMagics.some((magic) => latin1(bytes.subarray(0, 8)).startsWith(magic));

/** By the byte order mark. */
export const utf16Of = (bytes: Uint8Array) =>
  ({ '\xff\xfe': 'utf-16le', '\xfe\xff': 'utf-16be' })[latin1(bytes.subarray(0, 2))];

export function dataUrlOf(bytes: Uint8Array): string {
  let binary = '';
  while (binary.length < bytes.length) binary += latin1(bytes.subarray(binary.length, binary.length + 8192));
  return dataUrl + btoa(binary);
}

/** The text of a file, or a data URL if it is binary. */
export async function eventsOf(file: Blob): Promise<string> {
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (isBinary(bytes)) return dataUrlOf(bytes);
  const text = new TextDecoder(utf16Of(bytes)).decode(bytes);
  // As on the server, the first non-ASCII character decides.
  return /[^\0-\x7f]/.exec(text)?.[0] === '\ufffd' ? new TextDecoder('windows-1252').decode(bytes) : text;
}

/** A sample that another page leaves for the editor, which removes it when it opens. */
export const handedOver: { file?: { name: string; events: string } } = {};
