// A match as lanes: its steps in the order of the pattern, each with its events or the time in which none came.
import type { AlertDetails } from './alert';

export type Match = NonNullable<AlertDetails['match']>;
type Step = Match['steps'][number];
/** `number` counts from 1; `ms` is the time since the first one. */
export type TakenEvent = AlertDetails['events'][number] & { number: number; ms: number };

export interface Lane {
  step: Step;
  events: TakenEvent[];
  /** Of an absent step, where the pattern says when; without `from` it looks back from the first event. */
  absence?: { from?: number; until: number };
}

export interface Course {
  lanes: Lane[];
  /** When the time limit was or would have been over, since the first event. */
  limitMs?: number;
  /** When the match was complete, or given up. */
  endMs: number;
}

export function takenEvents({ events }: AlertDetails): TakenEvent[] {
  const start = Math.min(...events.map(({ timestamp }) => Date.parse(timestamp)));
  return events.map((event, index) => ({ ...event, number: index + 1, ms: Date.parse(event.timestamp) - start }));
}

const withoutTexts = (text: string) => text.replace(/"(?:[^"\\]|\\.)*"/g, '""');
const written = ({ event_type, condition }: Step) =>
  withoutTexts(`NOT ${event_type}${condition ? ` where ${condition}` : ''} `);

/**
 * The server lists absent steps last; where they stand is told by its text of the pattern. Gives nothing where that is
 * more than a plain sequence. Steps of `.not(...)` are not in the result.
 */
function sequenceOf({ pattern, steps }: Match): Step[] | undefined {
  const text = withoutTexts(pattern);
  if (/ (AND|OR) /.test(text)) return undefined;
  const present = steps.filter(({ absent }) => !absent);
  // The longest first, since `NOT A` is also the beginning of `NOT A where ...`.
  const absent = steps.filter(({ absent }) => absent).sort((a, b) => written(b).length - written(a).length);
  const sequence = text.split(' -> ').map((part) => {
    if (!part.startsWith('NOT ')) return present.shift();
    const index = absent.findIndex((step) => `${part} `.startsWith(written(step)));
    return index < 0 ? undefined : absent.splice(index, 1)[0];
  });
  return present.length === 0 && sequence.every((step) => step !== undefined) ? sequence : undefined;
}

export function courseOf(details: AlertDetails, match: Match): Course {
  const events = takenEvents(details);
  const start =
    events.length > 0 ? Date.parse(events[0].timestamp) - events[0].ms : Date.parse(details.alert.timestamp);
  const deadlineMs = match.deadline ? Date.parse(match.deadline) - start : undefined;
  const endMs = Math.max(deadlineMs ?? 0, ...events.map(({ ms }) => ms));
  const sequence = sequenceOf(match);
  const lanes: Lane[] = [...new Set([...(sequence ?? []), ...match.steps])].map((step) => ({
    step,
    events: events.filter((event) => event.step === match.steps.indexOf(step)),
  }));
  lanes.forEach((lane, index) => {
    if (!lane.step.absent || !sequence) return;
    const before = lanes
      .slice(0, index)
      .flatMap((each) => each.events)
      .at(-1);
    const after = lanes
      .slice(index)
      .flatMap((each) => each.events)
      .at(0);
    if (index >= sequence.length) lane.absence = { from: 0, until: endMs };
    // A run that was given up has not come as far as what follows the step that it waited for.
    else if (!lanes.slice(0, index).some((each) => match.timed_out && !each.step.absent && each.events.length === 0)) {
      lane.absence = { from: before?.ms, until: after?.ms ?? endMs };
    }
  });
  return { lanes, limitMs: deadlineMs ?? match.within_ms ?? undefined, endMs };
}
