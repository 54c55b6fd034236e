// What a reader has chosen, kept in this browser.
import { reactive, watch } from 'vue';

export const languages = { en: 'English', de: 'Deutsch' } as const;
export type Language = keyof typeof languages;
export const themes = ['system', 'light', 'dark'] as const;

const isLanguage = (code: string | null): code is Language => code !== null && Object.hasOwn(languages, code);
const kept = (name: string) => localStorage.getItem(`varpulis-${name}`);

export const preferences = reactive({
  language: [kept('language'), ...navigator.languages.map((tag) => tag.slice(0, 2))].find(isLanguage) ?? 'en',
  theme: themes.find((theme) => theme === kept('theme')) ?? 'system',
  utc: kept('utc') === 'true',
});

for (const name of ['language', 'theme', 'utc'] as const) {
  watch(
    () => preferences[name],
    (value) => localStorage.setItem(`varpulis-${name}`, String(value)),
  );
}
