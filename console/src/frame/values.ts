// Field values for display. The API sends times and durations as integer nanoseconds, and names them in `types`.
import { textOf } from '../api/json';
import { formatDuration, formatNumber } from './numbers';
import { formatTime } from './time';

export type ValueType = 'time' | 'duration';
export type ValueTypes = Record<string, ValueType>;

/** A field may be named `constructor`. */
export const typeOf = (types: ValueTypes | null | undefined, name: string): ValueType | undefined =>
  types && Object.hasOwn(types, name) ? types[name] : undefined;

function nanosecondsOf(value: unknown): bigint | undefined {
  const text = typeof value === 'string' ? '' : textOf(value);
  return /^-?\d+$/.test(text) ? BigInt(text) : undefined;
}

/** Rounds down, also before 1970. */
const millisecondsOf = (ns: bigint) => Number((ns < 0n ? ns - 999_999n : ns) / 1_000_000n);

function formatNanoseconds(ns: bigint, type: ValueType): string {
  const ms = millisecondsOf(ns);
  if (type === 'time') return formatTime(ms, { dated: true, precise: ms % 1000 !== 0 });
  if (ns <= 0n || ms > 0) return formatDuration(Number(ns) / 1e6);
  return ns < 1000n ? `${ns}\u00a0ns` : `${formatNumber(Number(ns) / 1000)}\u00a0µs`;
}

/** Six significant digits and at least two decimals. Short numbers, such as coordinates and prices, stay exact. */
function rounded(value: number): number {
  if (Number.isInteger(value) || Number(value.toPrecision(9)) === value) return value;
  return Number(Math.abs(value) < 10_000 ? value.toPrecision(6) : value.toFixed(2));
}

/** Integers have no digit grouping, because they may be identifiers. The type of an array is that of its elements. */
export function formatValue(value: unknown, type?: ValueType): string {
  if (type && Array.isArray(value)) return `[${value.map((each) => formatValue(each, type)).join(', ')}]`;
  const ns = type && nanosecondsOf(value);
  if (type && ns !== undefined) return formatNanoseconds(ns, type);
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return String(rounded(value)).replace('.', formatNumber(0.5).charAt(1));
  return JSON.stringify(value, (_name, each) => (typeof each === 'number' ? rounded(each) : each)) ?? '';
}

/** Without loss: a time in RFC 3339, a duration in nanoseconds, and a number with all its digits. */
export function exactValue(value: unknown, type?: ValueType): string {
  if (type && Array.isArray(value)) return `[${value.map((each) => exactValue(each, type)).join(', ')}]`;
  const ns = type && nanosecondsOf(value);
  if (ns === undefined) return textOf(value);
  if (type === 'duration') return `${ns}ns`;
  const ms = millisecondsOf(ns);
  const belowMs = String(ns - BigInt(ms) * 1_000_000n).padStart(6, '0');
  return `${`${new Date(ms).toISOString().slice(0, -1)}${belowMs}`.replace(/\.?(000)+$/, '')}Z`;
}
