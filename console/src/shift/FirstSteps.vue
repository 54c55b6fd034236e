<!-- For a tenant without pipelines. -->
<script setup lang="ts">
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import DropZone from '@/start/DropZone.vue';

const session = useSession();
const example = `stream Hot = Reading
    .where(celsius > 90)
    .alert(message: "{machine} is at {celsius} °C")`;
</script>

<template>
  <Panel :title="t('shift.first.title')">
    <div v-if="session.may('deploy')" class="stack">
      <DropZone />
      <div>
        <v-btn variant="tonal" to="/rules">{{ t('shift.first.write') }}</v-btn>
      </div>
      <p><Words :text="t('shift.first.file')" /></p>
      <pre class="block" tabindex="0">{{ example }}</pre>
      <p>{{ t('shift.first.deploy') }}</p>
      <pre class="block" tabindex="0">varpulis deploy -f rules.vpl</pre>
    </div>
    <p v-else>{{ t('shift.first.others') }}</p>
  </Panel>
</template>
