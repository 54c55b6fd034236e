// The state of the guided start. It outlives the page, but not the tab or the sign-in: the file is stored nowhere.
import { defineStore } from 'pinia';
import { computed, ref, shallowRef, watch } from 'vue';
import { asApiError, request, send, type ApiError } from '@/api/client';
import { notify } from '@/frame/dialogs';
import { formatBytes } from '@/frame/numbers';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { byFrequency, datasetOf, type FieldType, type Inference } from './data/dataset';
import { eventTypeOf, uploadBytesMax, uploadOf, type Upload } from './data/upload';
import { newDestination } from './deploy/destination';
import type { History } from './deploy/history';
import { newSource } from './deploy/source';
import { programOf, type Live } from './question/program';
import { firstSettings, tableOf, type Settings } from './question/questions';

const detectedOptions = (fileName = '') => ({
  event_type: eventTypeOf(fileName),
  type_field: 'auto' as 'auto' | 'none',
  time_field: '',
  time_format: '',
  time_zone: '',
  decimal: 'auto' as 'auto' | 'comma' | 'point',
  header_line: undefined as number | undefined,
  sheet: '',
});

export const useGuide = defineStore('start', () => {
  const session = useSession();
  const upload = shallowRef<Upload>();
  const refusal = ref('');
  const options = ref(detectedOptions());
  const types = ref(new Map<string, FieldType>());
  const inference = shallowRef<Inference>();
  const error = shallowRef<ApiError>();
  const isReading = ref(false);
  const chosenType = ref('');
  const settings = shallowRef<Settings>();
  const source = ref(newSource());
  const destination = ref(newDestination());
  const deployed = shallowRef<{ id: string; name: string; history?: History }>();

  function reset(next?: Upload): void {
    upload.value = next;
    options.value = detectedOptions(next?.name);
    types.value = new Map();
    source.value = newSource();
    destination.value = newDestination();
    inference.value = error.value = deployed.value = undefined;
    refusal.value = chosenType.value = '';
  }
  watch(
    () => session.me?.org_id,
    () => reset(),
  );

  async function open(file: File): Promise<void> {
    const importing = deployed.value?.history?.state;
    if (importing && !importing.isComplete && !importing.error) return notify(t('start.done.busy'));
    const next = await uploadOf(file).catch(() => null);
    reset(next ?? undefined);
    const values = { name: file.name, size: formatBytes(file.size), most: formatBytes(uploadBytesMax) };
    if (!next) refusal.value = t(next === null ? 'rules.sample.unreadable' : 'start.data.tooLarge', values);
  }

  const reading = computed(() => {
    if (!upload.value) return undefined;
    const { events, kind } = upload.value;
    const columns = kind === 'other' ? [] : [...types.value].map(([name, type]) => ({ name, type }));
    const format = kind === 'csv' ? kind : undefined;
    return request('post', '/api/v1/sandbox/infer', {
      body: { events, format, ...options.value, columns, limit: 100_000 },
    });
  });

  async function read(): Promise<void> {
    const asked = reading.value;
    isReading.value = asked !== undefined;
    if (!asked) return;
    const outcome = await send(asked).catch(asApiError);
    if (asked !== reading.value) return;
    const file = upload.value!;
    const isUnread = !(outcome instanceof Error) && outcome.bad_record_count > outcome.events.length;
    if (isUnread && file.kind === 'other' && !/\.(jsonl?|ndjson|evt|xml|parquet|arrow|avro)\b/i.test(file.name)) {
      // Detection by content takes a header such as `Temp (°C)` for the .evt format.
      upload.value = { ...file, kind: 'csv' };
      return;
    }
    // After an error the last columns stay, so that the faulty correction can be undone.
    error.value = outcome instanceof Error ? outcome : undefined;
    if (!(outcome instanceof Error)) inference.value = outcome;
    isReading.value = false;
  }
  watch(reading, read);

  const eventTypes = computed(() => byFrequency(inference.value?.events.map(({ event_type }) => event_type) ?? []));
  const timeField = computed(() => options.value.time_field || inference.value?.time_field || '');
  const data = computed(() => {
    const type = eventTypes.value.find(([name]) => name === chosenType.value) ?? eventTypes.value.at(0);
    return type && datasetOf(inference.value!, type[0], timeField.value, types.value);
  });
  watch(data, (now) => (settings.value = now && firstSettings(now)));
  const isReady = computed(() => Boolean(data.value && settings.value) && !isReading.value && !error.value);

  function program(live?: Live): string {
    if (!data.value || !settings.value) return '';
    const message = t(`start.questions.${settings.value.question}.message`);
    return programOf(data.value, settings.value, { message, noLimit: t('start.limits.message') }, live);
  }
  const tableFile = computed(() => settings.value && tableOf(settings.value)?.file);
  /** The files that the program reads. */
  const files = computed(() => (tableFile.value ? [tableFile.value] : []));

  return {
    upload,
    refusal,
    options,
    types,
    reading,
    inference,
    error,
    isReading,
    eventTypes,
    chosenType,
    timeField,
    data,
    settings,
    isReady,
    source,
    destination,
    files,
    deployed,
    open,
    read,
    program,
  };
});
