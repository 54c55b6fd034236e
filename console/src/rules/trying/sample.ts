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
