<!-- The destination of the alerts, and a test notification to it. -->
<script setup lang="ts">
import {
  mdiBellOffOutline,
  mdiBellRingOutline,
  mdiCellphoneMessage,
  mdiEmailOutline,
  mdiSendOutline,
  mdiSlack,
  mdiTextBoxOutline,
  mdiWebhook,
} from '@mdi/js';
import { computed, nextTick, ref, shallowRef, watch } from 'vue';
import { api, ApiError, asApiError } from '@/api/client';
import type { Answer } from '@/api/types';
import FieldGrid from '@/controls/FieldGrid.vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import CardChoice from '../CardChoice.vue';
import { connectorOf, destinationKinds, faultOf, forms, inputsOf, isSecret } from './destination';
import type { Destination, DestinationKind, Input } from './destination';

const props = defineProps<{ isSubmitted: boolean }>();
const destination = defineModel<Destination>({ required: true });

const icons: Record<DestinationKind, string> = {
  none: mdiBellOffOutline,
  webhook: mdiWebhook,
  email: mdiEmailOutline,
  slack: mdiSlack,
  push: mdiCellphoneMessage,
  alertmanager: mdiBellRingOutline,
  syslog: mdiTextBoxOutline,
};
const kinds = computed(() =>
  destinationKinds.map((value) => ({
    value,
    title: t(`start.destination.kinds.${value}.title`),
    text: t(`start.destination.kinds.${value}.text`),
    icon: icons[value],
  })),
);

const fields = ref<HTMLElement>();
const wasTested = ref(false);
function complaint(input: Input): string {
  const fault = (props.isSubmitted || wasTested.value) && faultOf(destination.value, input);
  return fault ? t(fault === 'required' ? 'start.deploy.required' : `start.destination.invalid.${fault}`) : '';
}

const connector = computed(() => connectorOf(destination.value));
const outcome = shallowRef<Answer<'post', '/api/v1/notifications/test'> | ApiError>();
const isSending = ref(false);
// A result says nothing about other settings.
watch(connector, () => (outcome.value = undefined));
watch(
  () => destination.value.kind,
  () => (wasTested.value = false),
);
const tones = { delivered: 'success', unconfirmed: 'warning', failed: 'error' } as const;

async function sendTest(): Promise<void> {
  wasTested.value = true;
  await nextTick();
  const invalid = fields.value!.querySelector<HTMLElement>('.v-input--error input');
  if (invalid || isSending.value) return invalid?.focus();
  const tested = connector.value;
  const source = `connector Notify = ${tested}\nstream Test = Event .alert(to: Notify)\n`;
  [isSending.value, outcome.value] = [true, undefined];
  const answer = await api
    .post('/api/v1/notifications/test', { body: { source, message: t('start.destination.testMessage') } })
    .catch(asApiError);
  isSending.value = false;
  if (tested === connector.value) outcome.value = answer;
}
</script>

<template>
  <Panel :title="t('start.destination.title')" flush>
    <CardChoice v-model="destination.kind" class="px-4 pb-4" :label="t('start.destination.title')" :items="kinds" />
    <div v-if="connector" ref="fields">
      <FieldGrid class="align-start">
        <v-text-field
          v-for="input in inputsOf(destination.kind)"
          :key="`${destination.kind} ${input}`"
          v-model="destination.values[destination.kind][input]"
          :class="{ wide: input === 'url' }"
          :label="t(`start.destination.inputs.${input}`)"
          :placeholder="forms[destination.kind].required[input]"
          persistent-placeholder
          :type="isSecret(input) ? 'password' : 'text'"
          :autocomplete="isSecret(input) ? 'new-password' : 'off'"
          :error-messages="complaint(input)"
        />
      </FieldGrid>
      <div class="stack test px-4 pb-4">
        <div class="row">
          <v-btn variant="tonal" :prepend-icon="mdiSendOutline" @click="sendTest">
            {{ t('start.destination.test') }}
          </v-btn>
          <span class="muted" role="status">{{ isSending ? t('start.destination.sending') : '' }}</span>
        </div>
        <Trouble v-if="outcome instanceof ApiError" :error="outcome" />
        <v-alert v-else-if="outcome" :type="tones[outcome.outcome]" data-test="test-outcome">
          <strong>{{ t(`start.destination.outcomes.${outcome.outcome}`) }}</strong>
          <p v-if="outcome.cause"><Words lang="en" :text="outcome.cause" /></p>
        </v-alert>
      </div>
    </div>
  </Panel>
</template>

<style scoped>
.test {
  gap: 10px;
  overflow-wrap: anywhere;
}
@media (min-width: 700px) {
  .wide {
    grid-column: span 2;
  }
}
</style>
