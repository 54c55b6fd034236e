import type { ApiRequest } from './client';

const quoted = (text: string) => `'${text.replaceAll("'", `'\\''`)}'`;

/** A command line cannot hold a file. */
const withoutFile = (name: string, value: unknown) =>
  name === 'files' && Array.isArray(value) && JSON.stringify(value).length > 20_000
    ? value.map((file) => ({ path: file?.path, base64: '...' }))
    : value;

/** The request as a command for a POSIX shell. It names the key by a variable, so that it can be passed on. */
export function curlOf(asked: ApiRequest, needsKey: boolean): string {
  const lines = [
    `curl ${asked.method === 'get' ? '' : `-X ${asked.method.toUpperCase()} `}${quoted(location.origin + asked.url)}`,
  ];
  const isAdministration = /^\/api\/v1\/(admin|tenants)\b/.test(asked.url);
  if (needsKey) lines.push(`-H "${isAdministration ? 'x-admin-key' : 'x-api-key'}: $VARPULIS_API_KEY"`);
  if (asked.body !== undefined) lines.push(`-d ${quoted(JSON.stringify(asked.body, withoutFile))}`);
  return lines.join(' \\\n  ');
}
