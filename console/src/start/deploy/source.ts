// The live source of the new pipeline.
import type { Connection } from '../question/program';
import { argumentsOf, stringLiteral } from '../question/vpl';

export const exampleAddresses = {
  mqtt: 'broker.example.com:1883',
  kafka: 'kafka.example.com:9092',
  nats: 'nats.example.com:4222',
};

export interface Source {
  kind: 'http' | keyof typeof exampleAddresses;
  address: string;
  topic: string;
  username: string;
  password: string;
  tls: boolean;
}

export const newSource = (): Source => ({
  kind: 'http',
  address: '',
  topic: '',
  username: '',
  password: '',
  tls: false,
});

/** Undefined for HTTP, which every pipeline accepts. `time` holds the connector's options for timestamps. */
export function connectionOf(source: Source, time: Record<string, string>): Connection | undefined {
  const { kind, username, password, tls } = source;
  if (kind === 'http') return undefined;
  const address = source.address.trim();
  const scheme = kind === 'mqtt' && tls ? 'mqtts' : kind;
  const place: Record<string, string | boolean> =
    kind === 'kafka'
      ? { brokers: address, security_protocol: `${username && 'sasl_'}${tls ? 'ssl' : 'plaintext'}` }
      : { url: address.includes('://') ? address : `${scheme}://${address}`, tls };
  return {
    connector: `${kind}(${argumentsOf({ ...place, username, password })})`,
    from: [`topic: ${stringLiteral(source.topic.trim())}`, argumentsOf(time)].filter(Boolean).join(', '),
  };
}
