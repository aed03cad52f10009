/** The sentence about a partition that stands still, the same from inside and from outside. */
import type { TopicPartition } from '@muster/contracts';

/** A check carries 256 characters: long names must leave room for the cause. */
const NAME_LENGTH_MAX = 40;

export const shortened = (text: string, lengthMax: number): string =>
  text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1).toWellFormed()}…`;

export const quoted = (name: string): string => `"${shortened(name, NAME_LENGTH_MAX)}"`;

export const duration = (ms: number): string =>
  ms < 120_000 ? `${Math.round(ms / 1000)} s` : `${Math.round(ms / 60_000)} min`;

export const place = ({ topic, partition }: TopicPartition): string => `partition ${partition} of ${quoted(topic)}`;

export const recordsWait = (count: number): string =>
  count === 1 ? '1 record waits' : `${count.toLocaleString('en-US')} records wait`;

export function standstill(group: string, at: TopicPartition, stillMs: number, waiting: number): string {
  const holds = `it holds ${place(at)} for group ${quoted(group)}`;
  const still = `has not moved for ${duration(stillMs)}`;
  return waiting > 0 ? `${holds}, ${still}, and ${recordsWait(waiting)}` : `${holds} and ${still}`;
}
