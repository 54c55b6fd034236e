// A request is a value: it can be sent, and shown as a command.
import { credentialHeaders, credentials } from './credentials';
import { parseJson } from './json';
import type { Answer, Method, Parts, PathOf } from './types';

export interface ApiRequest<T = unknown> {
  method: Method;
  /** Path and query. */
  url: string;
  body?: unknown;
  /** Never there: it carries the type of the answer. */
  answer?: T;
}

/** What the server has refused, or, with the status 0 and the code `unreachable`, that it did not answer. */
export class ApiError extends Error {
  constructor(
    message: string,
    readonly code: string,
    readonly status: number,
    /** The whole answer, which may have more, such as `diagnostics`. */
    readonly answer: Record<string, unknown> = {},
  ) {
    super(message);
  }
}

type PartsArgument<M extends Method, P extends PathOf<M>> = P extends `${string}{${string}`
  ? [parts: Parts<M, P>]
  : [parts?: Parts<M, P>];

/** Members of the query that are empty or undefined are left out. */
export function request<M extends Method, P extends PathOf<M>>(
  method: M,
  path: P,
  ...[parts]: PartsArgument<M, P>
): ApiRequest<Answer<M, P>> {
  const given = (parts ?? {}) as { path?: Record<string, string>; query?: Record<string, unknown>; body?: unknown };
  const filled = path.replace(/\{(\w+)\}/g, (_all, name: string) => encodeURIComponent(given.path?.[name] ?? ''));
  const query = Object.entries(given.query ?? {})
    .filter(([, value]) => value !== undefined && value !== null && value !== '')
    .map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`)
    .join('&');
  return { method, url: query ? `${filled}?${query}` : filled, body: given.body };
}

async function refusalOf(response: Response): Promise<ApiError> {
  // A proxy in between may answer with a page.
  const answer = (await response.json().catch(() => null)) ?? {};
  const message = answer.error ?? `${response.status} ${response.statusText}`;
  return new ApiError(String(message), String(answer.code ?? 'unknown'), response.status, answer);
}

const unreachable = (cause: unknown) => new ApiError(String(cause), 'unreachable', 0);

/** The response of a request that was not refused, with its body still to be read. */
export async function open(asked: ApiRequest, signal?: AbortSignal, headers = credentialHeaders()): Promise<Response> {
  const hasBody = asked.body !== undefined;
  const response = await fetch(asked.url, {
    method: asked.method.toUpperCase(),
    headers: hasBody ? { ...headers, 'content-type': 'application/json' } : headers,
    body: hasBody ? JSON.stringify(asked.body) : undefined,
    cache: 'no-store',
    signal,
  }).catch((cause) => Promise.reject(unreachable(cause)));
  if (response.ok) return response;
  const refusal = await refusalOf(response);
  if (refusal.code === 'invalid_api_key' || refusal.code === 'invalid_session') credentials.refusal = refusal;
  throw refusal;
}

/** The answer; throws an `ApiError`. */
export async function send<T>(asked: ApiRequest<T>, signal?: AbortSignal): Promise<T> {
  const response = await open(asked, signal);
  return parseJson(await response.text().catch((cause) => Promise.reject(unreachable(cause)))) as T;
}

const sender =
  <M extends Method>(method: M) =>
  <P extends PathOf<M>>(path: P, ...parts: PartsArgument<M, P>): Promise<Answer<M, P>> =>
    send(request(method, path, ...parts));

/** `await api.post('/api/v1/pipelines/{id}/pause', { path: { id } })` */
export const api = { get: sender('get'), post: sender('post'), put: sender('put'), delete: sender('delete') };

export const asApiError = (thrown: unknown): ApiError =>
  thrown instanceof ApiError
    ? thrown
    : new ApiError(thrown instanceof Error ? thrown.message : String(thrown), 'page', 0);
