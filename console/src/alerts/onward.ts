// From an alert to the pages that run its pipeline again, with its stretch of time filled in.
import { membersOf, textOf } from '@/api/json';
import { isoTime } from '@/frame/time';
import type { AlertDetails } from './alert';

/** Around an alert whose rule names no time limit. */
const marginMsUsual = 5 * 60_000;

/** `machine == "press"`: by the field that has the key in all events, since an alert does not name it. */
function conditionOfKey({ alert, events, match }: AlertDetails): string | undefined {
  const having = (fields: unknown) =>
    membersOf(fields).filter(([name, value]) => /^[A-Za-z_]\w*$/.test(name) && textOf(value) === alert.key);
  const candidates = having(events[0]?.fields ?? alert.fields).filter(([name]) =>
    events.every(({ fields }) => having(fields).some(([other]) => other === name)),
  );
  const found = candidates.find(([name]) => match?.pattern.includes(`.partition_by(${name})`)) ?? candidates[0];
  return found && `${found[0]} == ${JSON.stringify(found[1])}`;
}

export function whyNotOf(details: AlertDetails) {
  const { pipeline_id, rule, timestamp } = details.alert;
  return { path: '/why', query: { pipeline: pipeline_id, rule, where: conditionOfKey(details), around: timestamp } };
}

/** It begins earlier, for steps that look back, and ends later, since only a further event tells that time has passed. */
export function replayOf({ alert, events, match }: AlertDetails) {
  const times = [alert, ...events].map(({ timestamp }) => Date.parse(timestamp));
  const marginMs = match?.within_ms ?? marginMsUsual;
  const from = isoTime(Math.floor((Math.min(...times) - marginMs) / 1000) * 1000);
  const until = isoTime(Math.ceil((Math.max(...times) + 1 + marginMs) / 1000) * 1000);
  return { path: '/replay', query: { pipeline: alert.pipeline_id, from, until, version: alert.version } };
}
