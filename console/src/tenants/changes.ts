import { api, asApiError, request, type ApiRequest } from '@/api/client';
import type { Shape } from '@/api/types';
import { confirmAndSend, notify } from '@/frame/dialogs';
import { t } from '@/frame/texts';

export const isServed = ({ status }: Shape<'Tenant'>): boolean => status === 'active' || status === 'trial';

/** Asks, with the number of pipelines that the tenant has at this moment. */
export async function changeTenant(
  kind: 'suspend' | 'activate' | 'remove',
  { id, name }: Shape<'Tenant'>,
): Promise<void> {
  const path = { id };
  const now = await api.get('/api/v1/tenants/{id}', { path }).catch((thrown) => notify(asApiError(thrown).message));
  if (!now) return;
  const status = kind === 'suspend' ? 'suspended' : 'active';
  const asked: ApiRequest<{ pending_worker_ids?: string[] | null }> =
    kind === 'remove'
      ? request('delete', '/api/v1/tenants/{id}', { path })
      : request('put', '/api/v1/admin/tenants/{id}/status', { path, body: { status } });
  const answer = await confirmAndSend(asked, {
    title: t(`tenants.${kind}.title`, { name }),
    text: t(`tenants.${kind}.effect`, { name, count: now.pipeline_count ?? 0 }),
    action: t(`tenants.${kind}.action`),
    danger: kind !== 'activate',
  });
  if (answer?.pending_worker_ids) notify(t('tenants.pending', { workers: answer.pending_worker_ids.join(', ') }));
  else if (answer) notify(t(`tenants.${kind}.done`, { name }));
}
