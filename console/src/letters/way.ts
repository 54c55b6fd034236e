import type { Shape } from '@/api/types';
import { t } from '@/frame/texts';

/** "to Desk", "from In" */
export const wayOf = ({ kind, connector }: Shape<'DeadLetter'>): string => t(`letters.ways.${kind}`, { connector });
