// Where the new pipeline sends its alerts.
import { argumentsOf } from '../question/vpl';

export type DestinationKind = 'none' | 'webhook' | 'email' | 'slack' | 'push' | 'alertmanager' | 'syslog';
export type Input = 'url' | 'token' | 'host' | 'port' | 'from' | 'to' | 'username' | 'password';
type Values = Record<Input, string>;

export interface Destination {
  kind: DestinationKind;
  /** By kind, so that a credential is never sent to the address of another kind. */
  values: Record<DestinationKind, Values>;
}

interface Form {
  /** The required inputs, with an example of each. */
  required: Partial<Values>;
  optional: Input[];
  connector(values: Values): string | undefined;
}

const recipients = (text: string) => text.split(/[\s,;]+/).filter(Boolean);

export const forms: Record<DestinationKind, Form> = {
  none: { required: {}, optional: [], connector: () => undefined },
  webhook: {
    required: { url: 'https://example.com/alerts' },
    optional: ['token'],
    connector: ({ url, token }) => `http(${argumentsOf({ url, token })})`,
  },
  email: {
    required: { host: 'smtp.example.com', from: 'rules@example.com', to: 'ann@example.com, bob@example.com' },
    optional: ['port', 'username', 'password'],
    connector: ({ host, port, username, password, from, to }) =>
      `email(${argumentsOf({ host, port: Number(port), username, password, from, to: recipients(to) })})`,
  },
  slack: {
    required: { url: 'https://hooks.slack.com/services/…' },
    optional: [],
    connector: ({ url }) => `slack(${argumentsOf({ webhook_url: url })})`,
  },
  push: {
    required: { url: 'https://ntfy.example.com/alerts' },
    optional: ['token'],
    connector: ({ url, token }) => `http(${argumentsOf({ url, token, format: 'raw' })})`,
  },
  alertmanager: {
    required: { url: 'https://alertmanager.example.com' },
    optional: ['token'],
    connector: ({ url, token }) => `alertmanager(${argumentsOf({ url, token })})`,
  },
  syslog: {
    required: { host: 'logs.example.com' },
    optional: ['port'],
    connector: ({ host, port }) => `syslog(${argumentsOf({ host, port: Number(port), transport: 'tcp' })})`,
  },
};
export const destinationKinds = Object.keys(forms) as DestinationKind[];

const empty = (): Values => ({ url: '', token: '', host: '', port: '', from: '', to: '', username: '', password: '' });
export const newDestination = (): Destination => ({
  kind: 'none',
  values: Object.fromEntries(destinationKinds.map((kind) => [kind, empty()])) as Destination['values'],
});

export const inputsOf = (kind: DestinationKind) => [
  ...(Object.keys(forms[kind].required) as Input[]),
  ...forms[kind].optional,
];
export const isSecret = (input: Input) => input === 'token' || input === 'password';

export function faultOf({ kind, values }: Destination, input: Input): 'required' | 'url' | 'port' | 'to' | undefined {
  const text = values[kind][input].trim();
  if (!text) return input in forms[kind].required ? 'required' : undefined;
  if (input === 'url' && !/^https?:\/\/[^\s/]\S*$/.test(text)) return 'url';
  if (input === 'port' && (!/^\d+$/.test(text) || Number(text) < 1 || Number(text) > 65_535)) return 'port';
  if (input === 'to' && !recipients(text).every((each) => /^[^@<>]+@[^@<>]+$/.test(each))) return 'to';
  return undefined;
}

/** The declaration's right-hand side. Undefined if alerts are only stored. */
export function connectorOf({ kind, values }: Destination): string | undefined {
  const trimmed = Object.entries(values[kind]).map(([name, text]) => [name, name === 'password' ? text : text.trim()]);
  return forms[kind].connector(Object.fromEntries(trimmed));
}

/** For display. The URL of a Slack webhook is its credential. */
export function masked({ kind, values }: Destination): Destination {
  const own = { ...values[kind] };
  for (const input of inputsOf(kind)) if (own[input] && (isSecret(input) || kind === 'slack')) own[input] = '***';
  return { kind, values: { ...values, [kind]: own } };
}
