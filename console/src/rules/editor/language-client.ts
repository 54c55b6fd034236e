// One document of the editor at the server's language server, by the Language Server Protocol over a WebSocket.
import { ref, shallowRef } from 'vue';
import { openSocket } from '@/api/credentials';

/** Both count from 0. */
export interface Position {
  line: number;
  character: number;
}
export interface Range {
  start: Position;
  end: Position;
}
export interface Finding {
  range: Range;
  /** 1 is an error, 2 a warning, 3 a note. */
  severity: number;
  code: string;
  message: string;
}

/** What the client needs of the editor's model. */
export interface Text {
  getValue(): string;
  getVersionId(): number;
}

export const uri = 'file:///program.vpl';
const retryMsMin = 1000;
const retryMsMax = 15_000;
/** The server closes the connection on a message above 1 MiB. */
const textBytesMax = (1 << 20) - 1024;

export class LanguageClient {
  readonly state = ref<'connecting' | 'open' | 'lost'>('connecting');
  /** Of the text as it was when they came; undefined before that. */
  readonly findings = shallowRef<Finding[]>();
  /** What the server wants the author to know, such as that the text is too long. */
  readonly message = ref('');
  readonly isTooLarge = ref(false);
  private socket!: WebSocket;
  private readonly waiting = new Map<number, (result: unknown) => void>();
  private lastId = 0;
  private toldVersion = 0;
  private retryMs = retryMsMin;
  private retry?: number;

  constructor(private readonly text: Text) {
    this.connect();
  }

  /** Tells the server of the text, if that has changed. */
  tellText(): void {
    if (this.state.value !== 'open' || this.toldVersion === this.text.getVersionId()) return;
    const [text, version] = [this.text.getValue(), (this.toldVersion = this.text.getVersionId())];
    this.isTooLarge.value = new Blob([JSON.stringify(text)]).size > textBytesMax;
    if (this.isTooLarge.value) {
      this.findings.value = undefined;
      return;
    }
    // Opening it anew is a change of all of it, and also brings back a text that was too long.
    this.send({ method: 'textDocument/didOpen', params: { textDocument: { uri, languageId: 'vpl', version, text } } });
  }

  /** A request about the document. Null where the server has no answer, or is away. */
  async ask<T>(method: string, params: object = {}): Promise<T | null> {
    if (this.state.value !== 'open') return null;
    this.tellText();
    if (this.isTooLarge.value) return null;
    return (await this.request(`textDocument/${method}`, { textDocument: { uri }, ...params })) as T | null;
  }

  close(): void {
    clearTimeout(this.retry);
    this.socket.onclose = this.socket.onmessage = this.socket.onopen = null;
    this.socket.close();
    this.giveUpWaiting();
  }

  private connect(): void {
    this.socket = openSocket('/api/v1/lsp');
    this.socket.onmessage = ({ data }) => this.hear(JSON.parse(data));
    this.socket.onopen = async () => {
      if (!(await this.request('initialize', { processId: null, rootUri: null, capabilities: {} }))) return;
      this.send({ method: 'initialized', params: {} });
      this.state.value = 'open';
      this.toldVersion = 0;
      this.tellText();
    };
    this.socket.onclose = () => {
      this.state.value = 'lost';
      this.findings.value = undefined;
      this.giveUpWaiting();
      this.retry = window.setTimeout(() => this.connect(), this.retryMs);
      this.retryMs = Math.min(2 * this.retryMs, retryMsMax);
    };
  }

  private send(message: object): void {
    if (this.socket.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify({ jsonrpc: '2.0', ...message }));
  }

  private request(method: string, params: object): Promise<unknown> {
    this.send({ id: ++this.lastId, method, params });
    return new Promise((resolve) => this.waiting.set(this.lastId, resolve));
  }

  private hear({
    id,
    method,
    params,
    result,
  }: {
    id: number;
    method?: string;
    params?: unknown;
    result?: unknown;
  }): void {
    if (method === 'textDocument/publishDiagnostics') {
      const { version, diagnostics } = params as { version: number; diagnostics: Finding[] };
      this.retryMs = retryMsMin;
      this.message.value = '';
      if (version === this.text.getVersionId()) this.findings.value = diagnostics;
    } else if (method === 'window/showMessage') {
      this.message.value = (params as { message: string }).message;
    } else if (!method) {
      this.waiting.get(id)?.(result ?? null);
      this.waiting.delete(id);
    }
  }

  private giveUpWaiting(): void {
    for (const resolve of this.waiting.values()) resolve(null);
    this.waiting.clear();
  }
}
