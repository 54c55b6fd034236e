// Names and values as VPL source. All text from a file or a form passes through here.
import { keywords } from '@/rules/editor/vpl-colours';

const reserved = new Set(keywords.map((word) => word.toLowerCase()));

export const identifier = (name: string): string =>
  /^[A-Za-z_]\w*$/.test(name) && !reserved.has(name.toLowerCase()) ? name : `\`${name.replaceAll('`', '``')}\``;

const escapes: Record<string, string> = { '"': '\\"', '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' };
export const stringLiteral = (text: string): string => `"${text.replace(/["\\\n\r\t]/g, (each) => escapes[each])}"`;

/** An exponent needs a decimal point, and an integer must fit 64 bits. */
export const numberLiteral = (value: number): string =>
  (Math.abs(value) > Number.MAX_SAFE_INTEGER ? value.toExponential() : String(value)).replace(/^(-?\d+)e/, '$1.0e');

/** Placeholders that `constants` names become literal text; the others are evaluated for each alert, as is `prefix`. */
export function formatString(template: string, constants: Record<string, string | undefined>, prefix = ''): string {
  const filled = template.replace(
    /\{(\w+)\}/g,
    (all, name: string) => constants[name]?.replace(/[{}]/g, '$&$&') ?? all,
  );
  return `f${stringLiteral(prefix + filled)}`;
}

export const durationUnits = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000, ms: 1 };
export type DurationUnit = keyof typeof durationUnits;
export const unitOf = (ms: number): DurationUnit =>
  (Object.keys(durationUnits) as DurationUnit[]).find((unit) => ms % durationUnits[unit] === 0) ?? 'ms';
export const durationLiteral = (ms: number): string => `${ms / durationUnits[unitOf(ms)]}${unitOf(ms)}`;

type Argument = string | number | boolean | string[];
const literalOf = (value: Argument): string =>
  Array.isArray(value)
    ? `[${value.map(stringLiteral).join(', ')}]`
    : typeof value === 'string'
      ? stringLiteral(value)
      : String(value);

/** Named arguments, without those that are empty, zero or false. */
export const argumentsOf = (values: Record<string, Argument>): string =>
  Object.entries(values)
    .flatMap(([name, value]) => (value ? `${name}: ${literalOf(value)}` : []))
    .join(', ');
