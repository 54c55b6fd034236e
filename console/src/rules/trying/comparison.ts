// What a program gains, loses and changes against another one. The server compares them.
import { request } from '@/api/client';
import type { Answer } from '@/api/types';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import type { Sample } from './sample';
import { withUploads, type Uploads } from './uploads';

export type Comparison = Answer<'post', '/api/v1/sandbox/compare'>;

export const comparisonOf = (earlier: string, source: string, sample: Sample, uploads: Uploads, limit?: number) =>
  request('post', '/api/v1/sandbox/compare', withUploads(uploads, { old_source: earlier, source, ...sample, limit }));

export const comparisonInWords = (compared: Comparison): string =>
  t('rules.comparison.sums', {
    gained: formatNumber(compared.gained_count),
    lost: formatNumber(compared.lost_count),
    changed: formatNumber(compared.changed_count),
    same: formatNumber(compared.same_count),
  });
