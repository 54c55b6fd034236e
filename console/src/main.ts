import 'vuetify/styles';
import './frame/style.css';
import { createPinia } from 'pinia';
import { createApp } from 'vue';
import { router } from './frame/router';
import { useSession } from './frame/session';
import App from './frame/shell/App.vue';
import { loadTexts } from './frame/texts';
import { vuetify } from './frame/vuetify';

const app = createApp(App).use(createPinia()).use(vuetify).use(router);
void useSession().identify();
void loadTexts('frame').then(() => app.mount('#console'));
