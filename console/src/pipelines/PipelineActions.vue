<script setup lang="ts">
import { computed, ref } from 'vue';
import { useRouter } from 'vue-router';
import { request, type ApiRequest } from '@/api/client';
import type { Shape } from '@/api/types';
import { confirmAndSend, notify } from '@/frame/dialogs';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import MoveDialog from './MoveDialog.vue';
import { runs } from './runs';

const props = defineProps<{ program: Shape<'ProgramOverview'>; isOwn: boolean }>();
const session = useSession();
const router = useRouter();
const isMoving = ref(false);
const parts = computed(() => ({ path: { id: props.program.id } }));

async function change(kind: 'pause' | 'resume' | 'remove', asked: ApiRequest): Promise<void> {
  const { name, sums } = props.program;
  const isDone = await confirmAndSend(asked, {
    title: t(`pipelines.${kind}.title`, { name }),
    text: t(`pipelines.${kind}.effect`, { name, matches: sums.open_matches, letters: sums.dead_letters }),
    action: t(`pipelines.${kind}.action`),
    danger: kind === 'remove',
  });
  if (!isDone) return;
  notify(t(`pipelines.${kind}.done`, { name }));
  if (kind === 'remove') await router.push('/pipelines');
}
</script>

<template>
  <v-btn :to="`/rules/${program.id}`" variant="text">{{ t('pipelines.program') }}</v-btn>
  <template v-if="session.may('deploy') && isOwn">
    <v-btn
      v-if="runs(program)"
      variant="tonal"
      @click="change('pause', request('post', '/api/v1/pipelines/{id}/pause', parts))"
    >
      {{ t('pipelines.pause.action') }}
    </v-btn>
    <v-btn v-else color="primary" @click="change('resume', request('post', '/api/v1/pipelines/{id}/resume', parts))">
      {{ t('pipelines.resume.action') }}
    </v-btn>
    <v-btn v-if="runs(program) && !program.survives" variant="tonal" @click="isMoving = true">
      {{ t('pipelines.move.action') }}
    </v-btn>
    <v-btn variant="tonal" color="error" @click="change('remove', request('delete', '/api/v1/pipelines/{id}', parts))">
      {{ t('pipelines.remove.action') }}
    </v-btn>
    <MoveDialog v-if="isMoving" :program="program" @close="isMoving = false" />
  </template>
</template>
