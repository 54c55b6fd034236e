import { fileURLToPath } from 'node:url';
import vue from '@vitejs/plugin-vue';
import type { Plugin as PostcssPlugin } from 'postcss';
import { defineConfig, normalizePath, type Plugin } from 'vite';
import vuetify from 'vite-plugin-vuetify';

/** `en.json?titles` is only the member `titles` of that file: the navigation needs it before the page is loaded. */
const titlesAlone: Plugin = {
  name: 'titles-alone',
  enforce: 'pre',
  transform: {
    filter: { id: /\.json\?(.*&)?titles\b/ },
    handler: (code) => ({
      code: `export default ${JSON.stringify({ titles: JSON.parse(code).titles ?? {} })}`,
      moduleType: 'js',
    }),
  },
};

const sources = normalizePath(fileURLToPath(new URL('src', import.meta.url)));

/** Styles outside a layer would beat utility classes such as `text-wrap`. This layer is between those and components. */
const belowUtilities: PostcssPlugin = {
  postcssPlugin: 'below-utilities',
  Once(root, { AtRule }) {
    if (!normalizePath(root.source?.input.file ?? '').startsWith(`${sources}/`)) return;
    const unlayered = root.nodes.filter((node) => !(node.type === 'atrule' && node.name === 'layer'));
    root.append(new AtRule({ name: 'layer', params: 'vuetify-overrides' }).append(unlayered));
  },
};

// The Host header stays that of the page, since the server takes changes by cookie only from its own pages.
const server = { target: process.env.VARPULIS_URL ?? 'http://127.0.0.1:9000', ws: true };

export default defineConfig({
  base: '/console/',
  plugins: [titlesAlone, vue(), vuetify()],
  resolve: { alias: { '@': sources } },
  css: { postcss: { plugins: [belowUtilities] } },
  build: {
    outDir: '../build/console',
    emptyOutDir: true,
    assetsInlineLimit: 0, // the policy of the server allows fonts and workers from its own files alone
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    chunkSizeWarningLimit: 4000, // the editor, which loads when it is opened
  },
  worker: { format: 'es' },
  server: { host: '127.0.0.1', proxy: { '/api': server, '/auth': server, '/health': server, '/ws': server } },
});
