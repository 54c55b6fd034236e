import type { Run } from './trial';

/** A result or an alert. */
export interface Output {
  timestamp: string;
  /** The type of a result, or the stream of an alert. */
  name: string;
  fields?: unknown;
  message?: string;
  severity?: string | null;
}

/** In the order of their times, an alert before the result that it tells of. */
export function outputsOf({ alerts, results }: Run): Output[] {
  const all: Output[] = [
    ...alerts.map(({ timestamp, stream, message, severity }) => ({ timestamp, name: stream, message, severity })),
    ...results.map(({ timestamp, event_type, fields }) => ({ timestamp, name: event_type, fields })),
  ];
  return all.sort((one, other) => Date.parse(one.timestamp) - Date.parse(other.timestamp));
}
