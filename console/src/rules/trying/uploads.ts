// The files that a program reads in the sandbox. A pipeline's source is shown without its uploaded files, so a request
// names the pipeline that has them.
import { inject, provide, type InjectionKey } from 'vue';
import type { TableFile } from '../files/table-files';

/** The default version is the running one. `files` replace those of the pipeline. */
export interface Uploads {
  pipeline?: string;
  version?: number;
  files?: TableFile[];
}

const uploadsKey: InjectionKey<() => Uploads> = Symbol('uploads');

/** For the sandbox requests of all components below the caller. */
export const provideUploads = (uploads: () => Uploads): void => provide(uploadsKey, uploads);

export const useUploads = (): (() => Uploads) => inject(uploadsKey, () => ({}));

/** The query and the body of a sandbox request. */
export const withUploads = <T extends object>({ files, ...query }: Uploads, body: T) => ({
  query,
  body: { ...body, files: files?.length ? files : undefined },
});
