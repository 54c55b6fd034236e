// The interface of a running engine: its WebSocket, which says what comes out of its programs, and requests over HTTP.
import { WebSocket } from 'ws';

import type { Message } from './live_data';

export interface Address {
  host: string;
  port: number;
  key?: string | undefined;
}

/** Bytes of one message; the engine sends none that is longer. */
const messageBytesMax = 1 << 20;
const retryMs = 5000;
const questionsMs = 2000;

export function urlOf({ host, port }: Address, protocol = 'http'): string {
  // An engine listens at 127.0.0.1 unless told otherwise, while `localhost` may be ::1 first.
  const name = host === 'localhost' ? '127.0.0.1' : host.includes(':') ? `[${host}]` : host;
  return `${protocol}://${name}:${port}`;
}

const headersOf = (address: Address): Record<string, string> => (address.key ? { 'x-api-key': address.key } : {});

/** Hands events to all programs of the engine. Resolves to a sentence about what came of it; fails with the engine's own words. */
export async function sendEvents(address: Address, events: readonly object[]): Promise<string> {
  const ask = async (path: string, body?: object): Promise<Record<string, unknown>> => {
    const answer = await fetch(urlOf(address) + path, {
      method: body ? 'POST' : 'GET',
      headers: { ...headersOf(address), 'content-type': 'application/json' },
      ...(body ? { body: JSON.stringify(body) } : {}),
    });
    const json = (await answer.json()) as Record<string, unknown>;
    if (!answer.ok) throw new Error(String(json['error'] ?? answer.statusText));
    return json;
  };
  const programs = (await ask('/api/v1/pipelines?limit=1000'))['pipelines'] as { id: string; status: string }[];
  const running = programs.filter((program) => program.status === 'running');
  if (running.length === 0) throw new Error('no pipeline is running on the engine. Hint: use Run This File on the Engine first');
  let outputs = 0;
  const refused: string[] = [];
  for (const program of running) {
    const answer = await ask(`/api/v1/pipelines/${program.id}/events-batch`, { events });
    outputs += (answer['output_events'] as object[]).length;
    refused.push(...(answer['errors'] as string[]));
  }
  if (refused.length > 0) throw new Error(`${refused.length} of the events were rejected: ${refused[0]}`);
  const count = (n: number, what: string) => `${n} ${what}${n === 1 ? '' : 's'}`;
  return `${count(events.length, 'event')} sent to ${count(running.length, 'pipeline')}, ${count(outputs, 'result')}`;
}

/** Keeps the WebSocket open while it is wanted, asks for numbers, and hands on what comes. */
export class Connection {
  private socket: WebSocket | undefined;
  private timer: NodeJS.Timeout | undefined;
  private wanted = false;

  constructor(
    private readonly address: () => Promise<Address>,
    private readonly hear: (message: Message) => void,
    private readonly change: (isOpen: boolean) => void,
  ) {}

  /** Opens it, now and whenever it is lost, until close(). */
  open(): void {
    this.wanted = true;
    if (!this.socket) void this.connect();
  }

  close(): void {
    this.wanted = false;
    clearTimeout(this.timer);
    this.socket?.close();
  }

  private async connect(): Promise<void> {
    clearTimeout(this.timer);
    const address = await this.address();
    if (!this.wanted || this.socket) return;
    const socket = new WebSocket(`${urlOf(address, 'ws')}/ws`, { headers: headersOf(address), maxPayload: messageBytesMax, handshakeTimeout: retryMs });
    this.socket = socket;
    const ask = () => {
      for (const type of ['get_streams', 'get_metrics']) socket.send(JSON.stringify({ type }));
      this.timer = setTimeout(ask, questionsMs);
    };
    socket.on('open', () => {
      this.change(true);
      ask();
    });
    socket.on('message', (text) => this.hear(JSON.parse(String(text)) as Message));
    socket.on('error', () => undefined); // `close` follows
    socket.on('close', () => {
      clearTimeout(this.timer);
      this.socket = undefined;
      this.change(false);
      if (this.wanted) this.timer = setTimeout(() => void this.connect(), retryMs);
    });
  }
}
