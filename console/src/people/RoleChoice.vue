<script setup lang="ts">
import { computed } from 'vue';
import Choice from '@/frame/components/Choice.vue';
import { t } from '@/frame/texts';

const role = defineModel<string>({ required: true });
const roles = computed(() =>
  ['viewer', 'operator', 'admin'].map((value) => ({ value, title: t(`people.roles.${value}.name`) })),
);
</script>

<template>
  <Choice v-model="role" :label="t('people.role')" :items="roles" />
</template>
