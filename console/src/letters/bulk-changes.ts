// What is done to all dead letters that a filter takes.
import { shallowRef, type Ref } from 'vue';
import type { Asked } from '@/api/answer';
import { request } from '@/api/client';
import type { Answer, Shape } from '@/api/types';
import { confirmAndSend, notify } from '@/frame/dialogs';
import { t } from '@/frame/texts';

export function useBulkChanges(
  program: () => Shape<'ProgramOverview'>,
  filter: Ref<{ cause: string; connector: string; from: string; until: string }>,
  letters: Asked<{ total: number }>,
) {
  const outcome = shallowRef<Answer<'post', '/api/v1/pipelines/{id}/dlq/replay'>>();
  const parts = () => ({ path: { id: program().id }, query: filter.value });

  function question(kind: 'sendAll' | 'removeAll') {
    const values = { count: letters.data?.total ?? 0, name: program().name };
    return {
      title: t(`letters.${kind}.title`, values),
      text: t(`letters.${kind}.effect`, values),
      action: t(`letters.${kind}.action`),
      danger: kind === 'removeAll',
    };
  }

  async function sendAll(): Promise<void> {
    const asked = request('post', '/api/v1/pipelines/{id}/dlq/replay', parts());
    outcome.value = await confirmAndSend(asked, question('sendAll'));
    await letters.reload();
  }

  async function removeAll(): Promise<void> {
    const done = await confirmAndSend(request('delete', '/api/v1/pipelines/{id}/dlq', parts()), question('removeAll'));
    if (!done) return;
    outcome.value = undefined;
    notify(t('letters.removed', { count: done.removed }));
    await letters.reload();
  }

  return { outcome, sendAll, removeAll };
}
