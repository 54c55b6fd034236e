import { formatNumber } from '@/frame/numbers';

/** A measured value, with about five significant digits at any scale. */
export const formatValue = (value: number): string =>
  formatNumber(value, Math.min(Math.max(4 - Math.floor(Math.log10(Math.abs(value) || 1)), 0), 20));

export const shortened = (text: string, length = 40): string =>
  text.length > length ? `${text.slice(0, length)}…` : text;

export const choicesOf = (values: string[]) => values.map((value) => ({ value, title: shortened(value, 60) || '""' }));
