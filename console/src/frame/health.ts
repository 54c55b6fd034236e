// Presentation of the server's health levels.
import type { Health, Shape } from '@/api/types';

export const levelTones = {
  inactive: 'secondary',
  ok: 'success',
  unknown: 'secondary',
  warning: 'warning',
  critical: 'error',
} as const satisfies Record<Shape<'HealthLevel'>, string>;

/** `health`, unless that word would hide an issue. */
export function stateOf({ health, level }: Shape<'ProgramOverview'>): Health | 'unknown' | 'warning' | 'critical' {
  if (level === 'ok' || level === 'inactive') return health;
  return health === 'fine' || (health === 'silent' && level !== 'unknown') ? level : health;
}
