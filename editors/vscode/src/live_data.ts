// What a running engine has told: the newest of each kind.

export interface Message {
  type: string;
  [member: string]: unknown;
}
export interface Stream {
  name: string;
  program: string;
  events: number;
}
export interface Occurrence {
  title: string;
  time: string;
  text: string;
}
export interface Metric {
  name: string;
  value: string;
}

export const eventsMax = 100;
export const alertsMax = 50;

export type Part = 'streams' | 'events' | 'alerts' | 'metrics';

export class LiveData {
  streams: Stream[] = [];
  events: Occurrence[] = []; // the newest first
  alerts: Occurrence[] = [];
  metrics: Metric[] = [];

  /** What has changed by it; undefined: nothing. */
  take(message: Message): Part | undefined {
    switch (message.type) {
      case 'streams': {
        const counted = new Map((message['streams'] as { name: string; event_count: number }[]).map((stream) => [stream.name, stream.event_count]));
        this.streams = (message['data'] as { name: string; source: string }[]).map((stream) => ({
          name: stream.name,
          program: stream.source,
          events: counted.get(stream.name) ?? 0,
        }));
        return 'streams';
      }
      case 'metrics':
        this.metrics = metricsOf(message);
        return 'metrics';
      case 'output_event':
        add(this.events, eventsMax, { title: String(message['event_type']), time: String(message['timestamp']), text: fieldsText(message['data']) });
        return 'events';
      case 'alert':
        add(this.alerts, alertsMax, { title: String(message['title']), time: String(message['timestamp']), text: String(message['message']) });
        return 'alerts';
      default:
        return undefined;
    }
  }

  clear(): void {
    this.streams = [];
    this.metrics = [];
  }
}

function add(to: Occurrence[], max: number, occurrence: Occurrence): void {
  to.unshift(occurrence);
  to.length = Math.min(to.length, max);
}

export function fieldsText(data: unknown): string {
  if (typeof data !== 'object' || data === null) return '';
  return Object.entries(data)
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}`)
    .join(', ');
}

function metricsOf(message: Message): Metric[] {
  const number = (name: string) => Number(message[name] ?? 0);
  const data = (message['data'] ?? {}) as Record<string, number>;
  const whole = (value: number) => Math.round(value).toLocaleString('en');
  return [
    { name: 'Events processed', value: whole(number('events_processed')) },
    { name: 'Results', value: whole(number('output_events_emitted')) },
    { name: 'Malformed records', value: whole(data['errors'] ?? 0) },
    { name: 'Streams', value: whole(number('active_streams')) },
    { name: 'Events per second (average since start)', value: (data['throughput_eps'] ?? 0).toFixed(1) },
    { name: 'Average latency', value: `${(data['avg_latency_ms'] ?? 0).toFixed(2)} ms` },
    { name: 'Memory', value: `${whole(number('memory_usage') / 2 ** 20)} MB` },
    { name: 'CPU usage', value: `${number('cpu_usage').toFixed(1)} %` },
    { name: 'Uptime', value: `${whole(number('uptime'))} s` },
  ];
}
