// What an author has written and not deployed. It stays with the tab, by tenant, so that whoever signs in there next
// sees only their own.
import { useSession } from '@/frame/session';

export const newPipeline = 'new';

export interface Draft {
  /** Missing: it is the text that runs. */
  source?: string;
  /** The version from which `source` was begun. */
  begunFrom?: number;
  /** Of a new pipeline. */
  name?: string;
  /** Scenarios. The server keeps none, so they stay after a deployment. */
  tests?: string[];
}

const placeOf = (pipeline: string) => `varpulis-draft ${useSession().me?.org_id} ${pipeline}`;

export const draftOf = (pipeline: string): Draft => JSON.parse(sessionStorage.getItem(placeOf(pipeline)) ?? '{}');

/** False: the browser has no room for it. */
export function keepDraft(pipeline: string, draft: Draft): boolean {
  try {
    sessionStorage.setItem(placeOf(pipeline), JSON.stringify(draft));
    return true;
  } catch {
    return false;
  }
}
