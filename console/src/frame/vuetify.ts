import { createVuetify } from 'vuetify';
import { aliases, mdi } from 'vuetify/iconsets/mdi-svg';
import { de, en } from 'vuetify/locale';

// Each colour has a contrast of 4.5 or more as text on both backgrounds, and on its own tint.
const light = {
  background: '#f5f6f8',
  surface: '#ffffff',
  'surface-light': '#eef0f4',
  'on-background': '#171b22',
  'on-surface': '#171b22',
  primary: '#1f55b8',
  secondary: '#4b5565',
  success: '#17663a',
  warning: '#844b00',
  error: '#b01f1a',
  info: '#0f5f87',
};
const dark = {
  background: '#11141a',
  surface: '#1a1e26',
  'surface-light': '#252b36',
  'on-background': '#e8ebf0',
  'on-surface': '#e8ebf0',
  primary: '#8fb6ff',
  secondary: '#aeb7c6',
  success: '#6fd39a',
  warning: '#f2bb62',
  error: '#ff9a92',
  info: '#7cc8ee',
  ...Object.fromEntries(
    ['primary', 'secondary', 'success', 'warning', 'error', 'info'].map((name) => [`on-${name}`, '#11141a']),
  ),
};
const variables = { 'high-emphasis-opacity': 1, 'medium-emphasis-opacity': 0.74 };
const field = { variant: 'outlined', density: 'compact', hideDetails: 'auto', color: 'primary' };

export const vuetify = createVuetify({
  // The navigation stays open from `md` on, and the pages need this much room beside it.
  display: { thresholds: { md: 960 } },
  icons: { defaultSet: 'mdi', aliases, sets: { mdi } },
  locale: { messages: { en, de } },
  theme: { themes: { light: { colors: light, variables }, dark: { dark: true, colors: dark, variables } } },
  defaults: {
    global: { ripple: false },
    VBtn: { variant: 'flat' },
    VCard: { variant: 'flat', border: true, rounded: 'lg' },
    VAlert: { variant: 'tonal', density: 'compact' },
    VChip: { size: 'small', label: true },
    VTable: { density: 'compact' },
    VTabs: { color: 'primary' },
    VTextField: field,
    VTextarea: field,
    VSelect: field,
    VAutocomplete: field,
    VCombobox: field,
    VCheckbox: { density: 'compact', hideDetails: 'auto', color: 'primary' },
    VSwitch: { density: 'compact', hideDetails: 'auto', color: 'primary' },
  },
});
