<!-- Fields beside each other, as far as there is room. -->
<template>
  <div class="grid"><slot /></div>
</template>

<style scoped>
.grid {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(min(240px, 100%), 1fr));
  gap: 14px 12px;
  padding: 6px 16px 16px;
}
</style>
