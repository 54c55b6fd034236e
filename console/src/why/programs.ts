// The texts of a pipeline that can be run over its recording.
import { computed } from 'vue';
import { useQuery } from '@/frame/address';
import { t } from '@/frame/texts';
import { draftOf } from '@/rules/drafts';
import { usePipelines, useVersions, type Version } from '@/rules/pipelines';

export interface Program {
  source: string;
  /** What people call it: "Version 3". */
  title: string;
  /** Undefined for a draft. */
  version?: number;
}

export const programOf = ({ source, version }: Version): Program => ({
  source,
  version,
  title: t('rules.version', { version }),
});

/** The pipeline of the address, by default the first one, with its versions and its draft. */
export function useChosenPipeline() {
  const pipelines = usePipelines();
  const named = useQuery('pipeline');
  const id = computed(() => {
    const all = pipelines.items.value;
    if (!pipelines.asked.data) return '';
    return all.find(({ title }) => title === named.value)?.value ?? (named.value || all[0]?.value || '');
  });
  const asked = useVersions(() => id.value);
  const versions = computed(() => asked.data?.versions ?? []);
  const draft = computed((): Program | undefined => {
    const { source } = draftOf(id.value);
    return source === undefined ? undefined : { source, title: t('why.draft') };
  });

  /** That of this number, or else the one that ran at that time: the oldest where it is kept no more. */
  function versionAt(number: string, time: string | null | undefined): Version | undefined {
    const ranThen = ({ created_at }: Version) => !time || Date.parse(created_at) <= Date.parse(time);
    return (
      versions.value.find(({ version }) => version === Number(number)) ??
      versions.value.findLast(ranThen) ??
      versions.value[0]
    );
  }

  const versionItems = computed(() => [
    { value: '', title: t('why.asItWas') },
    ...versions.value.toReversed().map((each) => ({ value: String(each.version), title: programOf(each).title })),
  ]);
  const error = computed(() => pipelines.asked.error ?? asked.error);
  const retry = () => Promise.all([pipelines.asked.reload(), asked.reload()]);
  const hasNone = computed(() => pipelines.asked.data?.total === 0);
  return { id, items: pipelines.items, versions, versionItems, versionAt, draft, error, retry, hasNone };
}
