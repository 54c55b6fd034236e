import { formatDuration, formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import type { Dataset } from '../data/dataset';
import { subjectOf } from './program';
import { retentionOf, storesLatest, tableOf, type Settings } from './questions';

const quoted = (name: string) => `\`${name.replaceAll('`', "'")}\``;

/** The columns of a key, for `Words`. */
export const keyInWords = (key: string[]) => key.map(quoted).join(' + ');

/** The rule in the reader's language, for `Words`. */
export function sentenceOf(data: Dataset, settings: Settings): string {
  const [field, subject] = [settings.field, subjectOf(data, settings)].map((name) => name.replaceAll('`', "'"));
  const table = tableOf(settings);
  const values = {
    field,
    subject,
    limit: table
      ? t('start.limits.inSentence', { column: quoted(table.column), file: quoted(table.file.path) })
      : formatNumber(settings.limit, 20),
    duration: formatDuration(settings.duration),
    events: settings.count,
  };
  const sentences = [
    t(`start.questions.${settings.question}.sentence`, values),
    settings.key.length > 0 && t('start.question.perKey', { key: keyInWords(settings.key) }),
    storesLatest(settings) && t('start.question.retention', { days: retentionOf(data, settings) / 86_400_000 }),
  ];
  return sentences.filter(Boolean).join(' ');
}
