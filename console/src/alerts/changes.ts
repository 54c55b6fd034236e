// State changes of one alert, a group or a rule. `through` protects the alerts that the user has not seen yet.
import { request, type ApiRequest } from '@/api/client';
import { notify } from '@/frame/dialogs';
import { ruleTitle } from '@/frame/rule-title';
import { t } from '@/frame/texts';
import type { AlertGroup, AlertRule, StoredAlert } from './alert';

export type Action = 'acknowledge' | 'resolve';
export interface Change {
  action: Action;
  subject: string;
  count: number;
  request(comment?: string): ApiRequest<{ changed: number }>;
}

export const subjectOf = ({ rule, key, pipeline }: { rule: string; key?: string | null; pipeline?: string }) =>
  [pipeline ? ruleTitle({ rule, pipeline }) : rule, key].filter(Boolean).join(' · ');

export const affectedBy = (action: Action, { open, acknowledged }: { open: number; acknowledged: number }) =>
  action === 'resolve' ? open + acknowledged : open;

export const alertChange = (action: Action, alert: StoredAlert): Change => ({
  action,
  subject: subjectOf(alert),
  count: 1,
  request: (comment) => request('post', `/api/v1/alerts/{id}/${action}`, { path: { id: alert.id }, body: { comment } }),
});

export const groupChange = (action: Action, group: AlertGroup): Change => ({
  action,
  subject: subjectOf(group),
  count: affectedBy(action, group),
  request: (comment) =>
    request('post', `/api/v1/alert-groups/{id}/${action}`, {
      path: { id: group.id },
      body: { comment, through: group.latest.id },
    }),
});

export const ruleChange = (action: Action, rule: AlertRule, through?: string): Change => ({
  action,
  subject: ruleTitle(rule),
  count: affectedBy(action, rule),
  request: (comment) =>
    request('post', `/api/v1/alert-rules/${action}`, {
      body: { pipeline: rule.pipeline_id, rule: rule.rule, comment, through },
    }),
});

export const reportChange = (action: Action, count: number) => notify(t(`alerts.${action}.done`, { count }));
