// The program `varpulis`, run for an answer.
import { spawn } from 'node:child_process';

/** What is kept of each of its two outputs; a program that says more is ended. */
export const outputBytesMax = 16 << 20;

export interface Answer {
  /** -1: it could not be started, was stopped, or said too much. Then `errors` says why. */
  code: number;
  output: string;
  errors: string;
}

export interface Run {
  folder?: string | undefined;
  input?: string;
  variables?: Record<string, string>;
  signal?: AbortSignal;
}

export function runProgram(program: string, words: readonly string[], run: Run = {}): Promise<Answer> {
  return new Promise((resolve) => {
    const process_ = spawn(program, words, { cwd: run.folder, env: { ...process.env, ...run.variables }, stdio: 'pipe', ...(run.signal ? { signal: run.signal } : {}) });
    const parts: Record<'output' | 'errors', Buffer[]> = { output: [], errors: [] };
    let bytes = 0;
    let failure = '';
    const take = (name: 'output' | 'errors') => (part: Buffer) => {
      bytes += part.length;
      if (bytes <= outputBytesMax) parts[name].push(part);
      else if (failure === '') {
        failure = `${program} ${words[0] ?? ''} was terminated because its output exceeded ${outputBytesMax >> 20} MB`;
        process_.kill();
      }
    };
    process_.stdout.on('data', take('output'));
    process_.stderr.on('data', take('errors'));
    process_.stdin.on('error', () => undefined); // it ended without reading all; its code tells
    process_.on('error', (error: NodeJS.ErrnoException) => {
      failure = error.code === 'ENOENT' ? `executable not found: ${program}. Hint: install Varpulis or set varpulis.enginePath` : error.message;
      if (process_.pid === undefined) resolve({ code: -1, output: '', errors: failure });
    });
    process_.on('close', (code) => {
      const text = (name: 'output' | 'errors') => Buffer.concat(parts[name]).toString('utf8');
      resolve({ code: failure === '' ? (code ?? -1) : -1, output: text('output'), errors: failure === '' ? text('errors') : failure });
    });
    process_.stdin.end(run.input ?? '');
  });
}
