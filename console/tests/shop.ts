// A pipeline with an uploaded table, partial matches and open windows.
import type { Caller, Event } from './fixture';

const source = `table Limits = file("data/limits.csv") .key(customer)
table Stock = Count .key(item)
stream Over = Payment .where(amount > Limits[customer].highest) .emit(amount: amount)
stream Late = Order as o -> NOT Delivered .partition_by(id) .within(o.hours * 1h) .emit(id: id)
stream Spent = Payment .partition_by(customer) .window(1h) .aggregate(total: sum(amount)) .emit(total: total)`;

export const limits = (highest: number) => `customer,highest\nada,${highest}\nbob,70\n`;
export const event = (event_type: string, fields: Event['fields']): Event => ({
  event_type,
  timestamp: '2026-05-04T08:00:00Z',
  fields,
});

export async function deployShop(tenant: Caller): Promise<string> {
  const files = [{ path: 'data/limits.csv', content: limits(100) }];
  return (await tenant.call('POST', '/api/v1/pipelines', { name: 'shop', source, files })).id;
}
