import { formatDuration, formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import type { Dataset } from '../data/dataset';
import { subjectOf } from './program';
import type { Settings } from './questions';

/** The rule in the reader's language, for `Words`. */
export function sentenceOf(data: Dataset, settings: Settings): string {
  const [field, key, subject] = [settings.field, settings.key, subjectOf(data, settings)].map((name) =>
    name.replaceAll('`', "'"),
  );
  const values = {
    field,
    subject,
    limit: formatNumber(settings.limit, 20),
    duration: formatDuration(settings.duration),
    events: settings.count,
  };
  const rule = t(`start.questions.${settings.question}.sentence`, values);
  return key ? `${rule} ${t('start.question.perKey', { key })}` : rule;
}
