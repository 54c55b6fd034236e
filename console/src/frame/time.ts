// Times in the zone of the reader, or in UTC. The order is that of ISO 8601 in every language: it sorts, and day and
// month cannot be confused.
import { preferences } from './preferences';

export const ownZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
export const zone = (): string => (preferences.utc ? 'UTC' : ownZone);

/** `2026-03-01T14:05:09.250`, as the clocks of the zone show it; empty for what is no time. */
export function wallClock(time: string | number): string {
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return '';
  const offsetMs = preferences.utc ? 0 : date.getTimezoneOffset() * 60_000;
  return new Date(date.getTime() - offsetMs).toISOString().slice(0, -1);
}

/** The other way: RFC 3339 in UTC, or empty. */
export function fromWallClock(text: string): string {
  const date = new Date(preferences.utc ? `${text}Z` : text);
  return text === '' || Number.isNaN(date.getTime()) ? '' : isoTime(date.getTime());
}

export const isoTime = (ms: number): string => new Date(ms).toISOString().replace('.000Z', 'Z');

/** By language and offset: asking `Intl` for each row would slow a list down. */
const zoneNames = new Map<string, string>();

/** CET, GMT-5, UTC: at that time, since summer has another. */
export function zoneName(time: string | number): string {
  if (preferences.utc) return 'UTC';
  const { language } = preferences;
  const date = new Date(time);
  const place = `${language} ${date.getTimezoneOffset()}`;
  if (!zoneNames.has(place)) {
    const tag = navigator.languages.find((each) => each.startsWith(language)) ?? language;
    const parts = new Intl.DateTimeFormat(tag, { timeZoneName: 'short' }).formatToParts(date);
    zoneNames.set(place, parts.find(({ type }) => type === 'timeZoneName')?.value ?? ownZone);
  }
  return zoneNames.get(place)!;
}

export interface TimeStyle {
  /** With milliseconds. */
  precise?: boolean;
  /** With the day even where it is today. */
  dated?: boolean;
}

export function formatTime(time: string | number, style: TimeStyle = {}): string {
  const [day, clock] = wallClock(time).split('T');
  if (!clock) return String(time);
  const showsDay = style.dated || !wallClock(Date.now()).startsWith(day);
  return `${showsDay ? `${day} ` : ''}${style.precise ? clock : clock.slice(0, 8)} ${zoneName(time)}`;
}
