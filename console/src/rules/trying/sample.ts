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
/** Parquet, Arrow file, Arrow stream, Avro and Excel. */
const tableMagics = ['PAR1\x15', 'ARROW1\0', '\xff\xff\xff\xff', 'Obj\x01', 'PK\x03\x04'];
export const isTable = (events: string): boolean => events.startsWith(dataUrl);

/** The text of a file, or a data URL if it is a binary table. */
export async function eventsOf(file: Blob): Promise<string> {
  const bytes = new Uint8Array(await file.arrayBuffer());
  const part = (begin: number) => String.fromCharCode(...bytes.subarray(begin, begin + 8192));
  if (!tableMagics.some((magic) => part(0).startsWith(magic))) return file.text();
  let binary = '';
  while (binary.length < bytes.length) binary += part(binary.length);
  return dataUrl + btoa(binary);
}
