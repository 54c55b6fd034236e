import type { Result } from '@/controls/results/columns';
import type { Run } from './trial';

export interface Outputs {
  /** Those that a deployment would store. */
  alerts: Run['stored_alerts'];
  hasMoreAlerts: boolean;
  results: (Result & { event_type: string })[];
}

export function outputsOf({ stored_alerts, stored_alert_count, results }: Run): Outputs {
  return {
    alerts: stored_alerts,
    hasMoreAlerts: stored_alerts.length < stored_alert_count,
    results: results.map(({ event_type, timestamp, fields, types, _types }) => {
      // The fields also appear beside `types`, and take precedence over it.
      const isField = (name: string) => Object.hasOwn(fields as object, name);
      return { event_type, timestamp, fields, types: !isField('types') ? types : isField('_types') ? null : _types };
    }),
  };
}

export const isIncomplete = (run: Run): boolean =>
  run.results.length < run.result_count || run.stored_alerts.length < run.stored_alert_count;
