// Events have integers of 64 bits, numbers of JavaScript only 53: larger ones stay the digits that the server sent.
const { rawJSON } = JSON as { rawJSON?: (text: string) => unknown };

function keepDigits(_name: string, value: unknown, context?: { source?: string }): unknown {
  const isRounded = typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(context?.source ?? '');
  return isRounded ? rawJSON!(context!.source!) : value;
}

/** As `JSON.parse`; `JSON.stringify` gives large integers back exactly, in browsers that have `JSON.rawJSON`. */
export function parseJson(text: string): unknown {
  return rawJSON && /[:,[]\s*-?\d{16}/.test(text) ? JSON.parse(text, keepDigits) : JSON.parse(text);
}

/** The value of a field as people read it. */
export const textOf = (value: unknown): string => (typeof value === 'string' ? value : (JSON.stringify(value) ?? ''));

/** The members of what should be an object. */
export const membersOf = (fields: unknown): [string, unknown][] =>
  fields !== null && typeof fields === 'object' ? Object.entries(fields) : [];
