// The changes that an author makes, each behind a question that says what becomes of the state.
import { api, asApiError, request, send } from '@/api/client';
import type { Shape } from '@/api/types';
import { confirmAndSend, notify } from '@/frame/dialogs';
import { t } from '@/frame/texts';
import type { TableFile } from './files/table-files';
import { comparisonInWords, comparisonOf } from './trying/comparison';
import type { Sample } from './trying/sample';
import type { Uploads } from './trying/uploads';

type Report = { changes: Shape<'StreamChange'>[]; state_lost: string[]; uncertainty?: string | null };

const uncertaintyInWords = ({ uncertainty }: Report) =>
  uncertainty ? [t('rules.plan.uncertain', { cause: uncertainty })] : [];

const filesInWords = (files: TableFile[]) =>
  files.length ? [t('rules.files.uploads', { paths: files.map(({ path }) => `\`${path}\``).join(', ') })] : [];

const losesState = (report: Report) => report.state_lost.length > 0 || Boolean(report.uncertainty);

/** A sentence for each fate that some streams have, the worst first. */
function stateInWords(report: Report): string[] {
  const namedMax = 8;
  const sentences = ['begins_anew', 'gone', 'goes_on', 'new', 'unchanged'].flatMap((fate) => {
    const names = report.changes.filter(({ state }) => state === fate).map(({ stream }) => `\`${stream}\``);
    const streams =
      names.slice(0, namedMax).join(', ') + (names.length > namedMax ? ` (+${names.length - namedMax})` : '');
    return names.length ? [t(`rules.plan.words.${fate}`, { streams, count: names.length })] : [];
  });
  return [...sentences, ...uncertaintyInWords(report)];
}

/** Shows `done`, and names each stream that has lost its state. A paused pipeline loses it when it resumes. */
function notifyOfChange(done: string, report: Report, { status }: Shape<'Pipeline'>): void {
  const tense = status === 'paused' ? 'words' : 'done';
  const losses = ['begins_anew', 'gone'].flatMap((fate) => {
    const names = report.changes
      .filter(({ stream, state }) => state === fate && report.state_lost.includes(stream))
      .map(({ stream }) => `\`${stream}\``);
    return names.length ? [t(`rules.plan.${tense}.${fate}`, { streams: names.join(', '), count: names.length })] : [];
  });
  notify([done, ...losses, ...uncertaintyInWords(report)].join(' '));
}

/** What the text would have done to the alerts of the sample. One that cannot be tried may still be deployed. */
async function alertsInWords(uploads: Uploads, running: string, source: string, sample?: Sample): Promise<string> {
  if (!sample) return t('rules.comparison.noSample');
  return send(comparisonOf(running, source, sample, uploads, 0)).then(
    (compared) => `${t('rules.comparison.ofSample', { count: compared.events })} ${comparisonInWords(compared)}`,
    (thrown) => t('rules.comparison.failed', { cause: asApiError(thrown).message }),
  );
}

/** The id of the new pipeline, if the author agrees. `backfill` describes history that the caller then has to send. */
export async function deployPipeline(
  name: string,
  source: string,
  backfill?: string,
  files: TableFile[] = [],
): Promise<string | undefined> {
  const body = { name, source, backfill: backfill ? true : undefined, files: files.length ? files : undefined };
  const deployed = await confirmAndSend(request('post', '/api/v1/pipelines', { body }), {
    title: t('rules.deploy.newTitle', { name }),
    text: [backfill ?? t('rules.deploy.newText'), ...filesInWords(files)].join('\n'),
    action: t('rules.deploy.action'),
  });
  if (deployed) notify(t('rules.deploy.done', { name }));
  return deployed?.id;
}

/** Whether it was deployed. Throws where there is no plan, as for a program with mistakes. */
export async function deployVersion(
  pipeline: Shape<'Pipeline'>,
  source: string,
  { begunFrom, running, sample, files }: { begunFrom?: number; running: string; sample?: Sample; files: TableFile[] },
) {
  const { id, name } = pipeline;
  const parts = { path: { id }, body: { source, files: files.length ? files : undefined } };
  const planned = await api.post('/api/v1/pipelines/{id}/plan', parts);
  const version = planned.from_version;
  const alerts = await alertsInWords({ pipeline: id, files }, running, source, sample);
  const overtaken =
    begunFrom && begunFrom !== version ? [t('rules.draft.overtaken', { begun: begunFrom, version })] : [];
  const done = await confirmAndSend(request('post', '/api/v1/pipelines/{id}/reload', parts), {
    title: t('rules.deploy.versionTitle', { name, version: version + 1 }),
    text: [
      ...overtaken,
      t('rules.deploy.versionText', { version }),
      ...filesInWords(files),
      ...stateInWords(planned),
      alerts,
    ].join('\n'),
    action: t('rules.deploy.action'),
    danger: losesState(planned) || overtaken.length > 0,
  });
  if (done) notifyOfChange(t('rules.deploy.done', { name }), done, pipeline);
  return done !== undefined;
}

/** Likewise for the text of an earlier version. */
export async function goBack(pipeline: Shape<'Pipeline'>, version: number, running: number) {
  const { id, name } = pipeline;
  const path = '/api/v1/pipelines/{id}/rollback';
  const body = { version, from_version: running };
  const planned = await api.post(path, { path: { id }, body: { ...body, dry_run: true } });
  const done = await confirmAndSend(request('post', path, { path: { id }, body }), {
    title: t('rules.versions.backTitle', { name, version }),
    text: [t('rules.versions.backText', { version, next: running + 1 }), ...stateInWords(planned)].join('\n'),
    action: t('rules.versions.back', { version }),
    danger: losesState(planned),
  });
  if (done) notifyOfChange(t('rules.versions.wentBack', { name, version }), done, pipeline);
  return done !== undefined;
}
