// The key of this tab. Who signs in by name has a cookie instead, which no script sees.
import { reactive } from 'vue';

const place = 'varpulis-key';

export const credentials = reactive({
  key: sessionStorage.getItem(place) ?? '',
  /** The key is the one with which the server was started. */
  isServerKey: false,
  /** Why the server has last refused them; the session watches it. */
  refusal: null as Error | null,
});

export function keepKey(key: string): void {
  Object.assign(credentials, { key, isServerKey: false });
  if (key) sessionStorage.setItem(place, key);
  else sessionStorage.removeItem(place);
}

/** Routes of tenants ignore `x-admin-key`, and those of the administration prefer it: both can always go. */
export function credentialHeaders(): Record<string, string> {
  if (!credentials.key) return {};
  return { 'x-api-key': credentials.key, ...(credentials.isServerKey ? { 'x-admin-key': credentials.key } : {}) };
}

/** A WebSocket to a path of the server. Pages cannot set its headers, so the key goes as a protocol. */
export function openSocket(path: string): WebSocket {
  const address = location.origin.replace(/^http/, 'ws') + path;
  if (!credentials.key) return new WebSocket(address);
  // A protocol has fewer characters to choose from than the key of a server.
  if (/^[\w!#$%&'*+.^`|~-]+$/.test(credentials.key)) {
    return new WebSocket(address, ['varpulis-v1', `varpulis-auth.${credentials.key}`]);
  }
  return new WebSocket(`${address}${path.includes('?') ? '&' : '?'}api_key=${encodeURIComponent(credentials.key)}`);
}
