import { fileURLToPath } from 'node:url';
import vue from '@vitejs/plugin-vue';
import { defineConfig, type Plugin } from 'vite';
import vuetify from 'vite-plugin-vuetify';

/** `en.json?titles` is only the member `titles` of that file: the navigation needs it before the page is loaded. */
const titlesAlone: Plugin = {
  name: 'titles-alone',
  enforce: 'pre',
  transform: (code, id) =>
    /\.json\?(.*&)?titles\b/.test(id) ? JSON.stringify({ titles: JSON.parse(code).titles ?? {} }) : null,
};

// The Host header stays that of the page, since the server takes changes by cookie only from its own pages.
const server = { target: process.env.VARPULIS_URL ?? 'http://127.0.0.1:9000', ws: true };

export default defineConfig({
  base: '/console/',
  plugins: [titlesAlone, vue(), vuetify()],
  resolve: { alias: { '@': fileURLToPath(new URL('src', import.meta.url)) } },
  build: {
    outDir: '../build/console',
    emptyOutDir: true,
    target: 'es2022',
    assetsInlineLimit: 0, // the policy of the server allows fonts and workers from its own files alone
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    chunkSizeWarningLimit: 4000, // the editor, which loads when it is opened
  },
  worker: { format: 'es' },
  server: { host: '127.0.0.1', proxy: { '/api': server, '/auth': server, '/health': server, '/ws': server } },
});
