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

const formatInstant = (ms: number) => formatTime(ms, { dated: true, precise: ms % 1000 !== 0 });

function formatNanoseconds(ns: bigint, type: ValueType): string {
  if (type === 'time') return formatInstant(millisecondsOf(ns));
  if (ns < 0n) return `−${formatNanoseconds(-ns, type)}`;
  if (ns === 0n || ns >= 1_000_000n) return formatDuration(Number(ns) / 1e6);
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
  // Event times, and the times in a pipeline's state, are RFC 3339.
  if (typeof value === 'string')
    return type === 'time' && !Number.isNaN(Date.parse(value)) ? formatInstant(Date.parse(value)) : value;
  if (typeof value === 'number') return String(rounded(value)).replace('.', formatNumber(0.5).charAt(1));
  return JSON.stringify(value, (_name, each) => (typeof each === 'number' ? rounded(each) : each)) ?? '';
}

function exactSeconds(ns: bigint): string {
  if (ns < 0n) return `-${exactSeconds(-ns)}`;
  const fraction = `.${String(ns % 1_000_000_000n).padStart(9, '0')}`.replace(/\.?0*$/, '');
  return `${ns / 1_000_000_000n}${fraction}`;
}

/** Without loss: a time in RFC 3339, a duration in seconds, and a number with all its digits. */
export function exactValue(value: unknown, type?: ValueType, secondsUnit = '\u00a0s'): string {
  if (type && Array.isArray(value)) return `[${value.map((each) => exactValue(each, type, secondsUnit)).join(', ')}]`;
  const ns = type && nanosecondsOf(value);
  if (ns === undefined) return textOf(value);
  if (type === 'duration') return exactSeconds(ns) + secondsUnit;
  const ms = millisecondsOf(ns);
  const belowMs = String(ns - BigInt(ms) * 1_000_000n).padStart(6, '0');
  return `${`${new Date(ms).toISOString().slice(0, -1)}${belowMs}`.replace(/\.?(000)+$/, '')}Z`;
}
