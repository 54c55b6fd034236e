// Questions before a change, and a word after it. The shell shows both.
import { shallowRef } from 'vue';
import { asApiError, send, type ApiError, type ApiRequest } from '@/api/client';

export interface Question {
  title: string;
  /** The effect in words: "Ends 3 pipelines of `north`; their state is removed." */
  text: string;
  /** The verb on the button. */
  action: string;
  /** Something is lost by it. */
  danger?: boolean;
  /** Offered as a command. */
  request?: ApiRequest;
}

interface OpenQuestion extends Question {
  /** Does it; the question stays open with the error that this returns. */
  accept(): Promise<ApiError | undefined>;
  cancel(): void;
}

export const question = shallowRef<OpenQuestion>();
export const notice = shallowRef<{ text: string }>();

function ask<T>(asked: Question, act: () => Promise<T>): Promise<T | undefined> {
  question.value?.cancel();
  return new Promise((resolve) => {
    const close = (outcome: T | undefined) => {
      question.value = undefined;
      resolve(outcome);
      return undefined;
    };
    question.value = { ...asked, accept: () => act().then(close, asApiError), cancel: () => close(undefined) };
  });
}

/** Whether the reader agrees. */
export const confirm = async (asked: Question): Promise<boolean> => (await ask(asked, async () => true)) ?? false;

/** Asks, then sends the request. A refusal is shown in the question. Gives the answer, or nothing if it was called off. */
export const confirmAndSend = <T>(request: ApiRequest<T>, asked: Question): Promise<T | undefined> =>
  ask({ ...asked, request }, () => send(request));

/** Says for some seconds that something is done. */
export function notify(text: string): void {
  notice.value = { text };
}
