<!-- The live source, the destination and the name of the pipeline. -->
<script setup lang="ts">
import { mdiAccessPoint, mdiApacheKafka, mdiRocketLaunchOutline, mdiTransitConnectionVariant, mdiWeb } from '@mdi/js';
import { computed, nextTick, ref } from 'vue';
import FieldGrid from '@/controls/FieldGrid.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { deployPipeline } from '@/rules/deployment';
import CardChoice from '../CardChoice.vue';
import type { Dataset } from '../data/dataset';
import { wordsOf } from '../data/upload';
import { useGuide } from '../guide';
import type { Settings } from '../question/questions';
import { sentenceOf } from '../question/sentence';
import { connectorOf, masked } from './destination';
import DestinationPanel from './DestinationPanel.vue';
import { exampleFields } from './example-event';
import { historyOf } from './history';
import { connectionOf, exampleAddresses, type Source } from './source';

const props = defineProps<{ data: Dataset; settings: Settings }>();
const guide = useGuide();
const session = useSession();
const { source } = guide;

const icons = { http: mdiWeb, mqtt: mdiAccessPoint, kafka: mdiApacheKafka, nats: mdiTransitConnectionVariant };
const kinds = computed(() =>
  (Object.keys(icons) as Source['kind'][]).map((value) => ({
    value,
    title: value === 'kafka' ? 'Kafka' : value.toUpperCase(),
    text: t(`start.deploy.kinds.${value}`),
    icon: icons[value],
  })),
);
const name = ref([...wordsOf(guide.upload!.name), props.settings.question].join('-').toLowerCase());
const endsInFuture = props.data.times.at(-1)! > Date.now();
const importsFile = ref(!endsInFuture);
const message = computed(() =>
  JSON.stringify({
    event_type: props.data.eventType,
    ...exampleFields(props.data, props.settings, { withTime: true }),
  }),
);

/** The file's last rows would otherwise make every key look silent as soon as live events arrive. */
const skipsGap = computed(
  () => importsFile.value && props.settings.question === 'silence' && guide.destination.kind !== 'none',
);

function program({ hidesSecrets = false } = {}): string {
  const { time_format, time_zone } = guide.options;
  const time = props.data.hasTimes ? { time_field: guide.timeField, time_format, time_zone } : undefined;
  const password = hidesSecrets ? source.password && '***' : source.password;
  return guide.program({
    connection: connectionOf({ ...source, password }, time ?? {}),
    destination: connectorOf(hidesSecrets ? masked(guide.destination) : guide.destination),
    gap: skipsGap.value ? [props.data.timestamps.at(-1)!, new Date().toISOString()] : undefined,
  });
}

const form = ref<HTMLFormElement>();
const isSubmitted = ref(false);
const required = (text: string) => (isSubmitted.value && !text.trim() ? t('start.deploy.required') : '');

async function deploy(): Promise<void> {
  isSubmitted.value = true;
  await nextTick();
  const invalid = form.value!.querySelector<HTMLElement>('.v-input--error input');
  if (invalid) return invalid.focus();
  const backfill = importsFile.value ? t('start.deploy.confirmImport', { count: props.data.rows.length }) : undefined;
  const id = await deployPipeline(name.value.trim(), program(), backfill, guide.files);
  if (!id) return;
  guide.deployed = { id, name: name.value.trim(), history: backfill ? historyOf(id, props.data) : undefined };
  await guide.deployed.history?.resume();
}
</script>

<template>
  <v-alert v-if="!session.may('deploy')" type="info" :text="t('start.deploy.forbidden')" />
  <form v-else ref="form" class="stack" @submit.prevent="deploy">
    <Panel :title="t('start.deploy.source')" flush>
      <CardChoice v-model="source.kind" class="px-4 pb-4" :label="t('start.deploy.source')" :items="kinds" />
      <p v-if="source.kind === 'http'" class="muted px-4 pb-4">{{ t('start.deploy.http') }}</p>
      <template v-else>
        <FieldGrid class="align-start">
          <v-text-field
            v-model="source.address"
            :label="t('start.deploy.address')"
            :placeholder="exampleAddresses[source.kind]"
            persistent-placeholder
            :error-messages="required(source.address)"
          />
          <v-text-field
            v-model="source.topic"
            :label="source.kind === 'nats' ? 'Subject' : 'Topic'"
            :error-messages="required(source.topic)"
          />
          <v-text-field v-model="source.username" :label="t('start.deploy.username')" autocomplete="off" />
          <v-text-field
            v-model="source.password"
            :label="t('start.deploy.password')"
            type="password"
            autocomplete="new-password"
          />
          <v-checkbox v-model="source.tls" :label="t('start.deploy.tls')" />
        </FieldGrid>
        <div class="px-4 pb-4">
          <p class="muted mb-2">{{ t('start.deploy.message') }}</p>
          <pre class="block" tabindex="0">{{ message }}</pre>
        </div>
      </template>
    </Panel>
    <DestinationPanel v-model="guide.destination" :is-submitted="isSubmitted" />
    <Panel :title="t('start.deploy.pipeline')">
      <div class="stack">
        <p><Words :text="sentenceOf(data, settings)" /></p>
        <v-text-field v-model="name" :label="t('rules.deploy.name')" :error-messages="required(name)" max-width="480" />
        <div>
          <v-checkbox v-model="importsFile" :label="t('start.deploy.import', { count: data.rows.length })" />
          <p class="muted">{{ t('start.deploy.importHint') }}</p>
          <p v-if="skipsGap" class="muted">{{ t('start.deploy.gap') }}</p>
        </div>
        <v-alert v-if="endsInFuture" type="warning" :text="t('start.deploy.future')" />
        <details>
          <summary class="muted cursor-pointer">{{ t('start.trial.program') }}</summary>
          <pre class="block mt-2" tabindex="0">{{ program({ hidesSecrets: true }) }}</pre>
        </details>
      </div>
    </Panel>
    <div class="row">
      <v-btn variant="text" :active="false" to="/start?step=question">{{ t('start.back') }}</v-btn>
      <v-btn type="submit" class="ml-auto" color="primary" :prepend-icon="mdiRocketLaunchOutline">{{
        t('rules.deploy.action')
      }}</v-btn>
    </div>
  </form>
</template>
