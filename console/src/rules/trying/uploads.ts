// A pipeline's source is shown without its uploaded files, so a sandbox request names the pipeline that has them.
import { inject, provide, type InjectionKey } from 'vue';

/** The query of a sandbox request. The default version is the running one. */
export interface Uploads {
  pipeline?: string;
  version?: number;
}

const uploadsKey: InjectionKey<() => Uploads> = Symbol('uploads');

/** For the sandbox requests of all components below the caller. */
export const provideUploads = (uploads: () => Uploads): void => provide(uploadsKey, uploads);

export const useUploads = (): (() => Uploads) => inject(uploadsKey, () => ({}));
