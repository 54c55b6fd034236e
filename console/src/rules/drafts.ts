// What an author has written and not deployed. It stays with the tab, by tenant, so that whoever signs in there next
// sees only their own.
import { useSession } from '@/frame/session';
import type { TableFile } from './files/table-files';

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

/** Files can be larger than the browser's storage, and then last until the page is reloaded. */
const filesInMemory = new Map<string, TableFile[]>();

export function filesOf(pipeline: string): TableFile[] {
  const place = `${placeOf(pipeline)} files`;
  return filesInMemory.get(place) ?? JSON.parse(sessionStorage.getItem(place) ?? '[]');
}

/** The table files of a draft. False: they will not survive a reload. */
export function keepFiles(pipeline: string, files: TableFile[]): boolean {
  const place = `${placeOf(pipeline)} files`;
  sessionStorage.removeItem(place);
  filesInMemory.delete(place);
  try {
    if (files.length) sessionStorage.setItem(place, JSON.stringify(files));
    return true;
  } catch {
    filesInMemory.set(place, files);
    return false;
  }
}
