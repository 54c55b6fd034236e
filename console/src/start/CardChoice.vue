<!-- Radio buttons as cards. -->
<script setup lang="ts" generic="Value extends string">
import { useId } from 'vue';

defineProps<{
  label: string;
  items: { value: Value; title: string; text: string; icon: string; disabled?: boolean }[];
}>();
const chosen = defineModel<Value>({ required: true });
const group = useId();
</script>

<template>
  <div class="frame">
    <div class="cards" role="radiogroup" :aria-label="label">
      <label
        v-for="{ value, title, text, icon, disabled } in items"
        :key="value"
        :class="{ chosen: value === chosen, disabled }"
      >
        <input v-model="chosen" type="radio" :name="group" :value="value" :disabled="disabled" />
        <v-icon :icon="icon" :color="disabled ? undefined : 'primary'" />
        <span
          ><strong>{{ title }}</strong> <small class="muted">{{ text }}</small></span
        >
      </label>
    </div>
  </div>
</template>

<style scoped>
.frame {
  container-type: inline-size;
}
.cards {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: 8px;
}
label {
  position: relative;
  display: flex;
  gap: 4px 12px;
  padding: 10px 12px;
  border: 1px solid var(--line);
  border-radius: 8px;
  overflow-wrap: anywhere;
}
label:not(.disabled):hover,
label.chosen {
  border-color: rgb(var(--v-theme-primary));
}
.chosen {
  background: rgba(var(--v-theme-primary), 0.08);
  box-shadow: inset 0 0 0 1px rgb(var(--v-theme-primary));
}
label:has(:focus-visible) {
  outline: 2px solid rgb(var(--v-theme-primary));
  outline-offset: 2px;
}
.disabled {
  border-style: dashed;
  opacity: 0.7;
}
input {
  position: absolute;
  inset: 0;
  z-index: 1;
  width: 100%;
  height: 100%;
  opacity: 0;
}
input:enabled {
  cursor: pointer;
}
strong,
small {
  display: block;
}
strong {
  font-weight: 600;
}
small {
  font-size: 0.82rem;
  line-height: 1.35;
}
@container (min-width: 860px) {
  .cards {
    grid-template-columns: repeat(4, minmax(0, 1fr));
  }
}
@container (max-width: 460px) {
  label {
    flex-direction: column;
    padding: 8px 10px;
  }
  label:not(.disabled) small {
    display: none;
  }
}
</style>
