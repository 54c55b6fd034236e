import { computed } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { Answer } from '@/api/types';

export type Version = Answer<'get', '/api/v1/pipelines/{id}/versions'>['versions'][number];

/** The pipelines of the tenant, also as the items of a `Choice`. */
export function usePipelines() {
  const asked = useAnswer(() => request('get', '/api/v1/pipelines', { query: { limit: 1000 } }));
  const items = computed(() => asked.data?.pipelines.map(({ id, name }) => ({ value: id, title: name })) ?? []);
  return { asked, items };
}

export const usePipeline = (id: () => string) =>
  useAnswer(() => (id() ? request('get', '/api/v1/pipelines/{id}', { path: { id: id() } }) : null));

/** The oldest first; the last one runs. */
export const useVersions = (id: () => string) =>
  useAnswer(() => (id() ? request('get', '/api/v1/pipelines/{id}/versions', { path: { id: id() } }) : null));
