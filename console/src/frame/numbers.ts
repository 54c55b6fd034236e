// Numbers in the language of the reader.
import { preferences } from './preferences';

const formats = new Map<string, Intl.NumberFormat>();

export function formatNumber(value: number, decimalsMax = Math.abs(value) < 10 ? 1 : 0): string {
  const name = `${preferences.language} ${decimalsMax}`;
  if (!formats.has(name)) {
    formats.set(name, new Intl.NumberFormat(preferences.language, { maximumFractionDigits: decimalsMax }));
  }
  return formats.get(name)!.format(value);
}

export function formatBytes(bytes: number): string {
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), 4);
  return `${formatNumber(bytes / 1024 ** power)}\u00a0${['B', 'KB', 'MB', 'GB', 'TB'][power]}`;
}

const units = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
] as const;

/** 250 ms, 4.5 s, 3 min 20 s, 2 h: the two largest units. */
export function formatDuration(ms: number): string {
  if (ms < 0) return `−${formatDuration(-ms)}`;
  if (ms === 0) return '0\u00a0s';
  if (ms < 1000) return `${formatNumber(ms)}\u00a0ms`;
  const index = units.findIndex(([, size]) => ms >= size);
  if (index < 0) return `${formatNumber(ms / 1000, 1)}\u00a0s`;
  const [name, size] = units[index];
  const [smallerName, smallerSize] = units[index + 1] ?? ['s', 1000];
  const rest = Math.floor((ms % size) / smallerSize);
  return `${formatNumber(Math.floor(ms / size))}\u00a0${name}${rest ? ` ${rest}\u00a0${smallerName}` : ''}`;
}
