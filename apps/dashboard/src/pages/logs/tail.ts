/** Follows the live tail. It uses `fetch`, because `EventSource` hides why a stream was refused. */
import type { StoredLog } from '@muster/contracts';
import { asSentence } from '@muster/explain';
import { createParser, type EventSourceMessage } from 'eventsource-parser';
import { type Fault, refusalIn } from '../../data/requests.js';
import { atGateway } from '../../paths.js';
import { formatFault } from './texts.js';

/** Pulses come every five seconds. */
const SILENCE_MS_MAX = 15_000;
const PAUSES_MS = [500, 1000, 2000];
const PAUSE_MS_MAX = 5000;

export interface TailListener {
  /** Called once. From now on no record is missed. */
  onStart(): void;
  onRecord(record: StoredLog): void;
  /** Why no records arrive; empty while they do. */
  onTrouble(text: string): void;
}

/** Reconnects, and resumes after the last event, until the returned function is called. */
export function followTail(filter: string, listener: TailListener): () => void {
  let lastId = '';
  let failures = 0;
  let isStopped = false;
  let connection: AbortController;
  let timer: ReturnType<typeof setTimeout>;

  const after = (ms: number, work: () => void): void => {
    clearTimeout(timer);
    timer = setTimeout(work, ms);
  };
  const expectData = (): void => after(SILENCE_MS_MAX, () => connection.abort());
  const take = ({ id = '', event, data: json }: EventSourceMessage): void => {
    if (id === '') return;
    if (lastId === '') listener.onStart();
    lastId = id;
    failures = 0;
    const data: unknown = JSON.parse(json);
    if (event === 'log') listener.onRecord(data as StoredLog);
    else if (event === 'pulse') listener.onTrouble(asSentence((data as { fault: string | null }).fault ?? ''));
  };
  const read = async (): Promise<Fault | null> => {
    const headers: Record<string, string> = lastId === '' ? {} : { 'last-event-id': lastId };
    const response = await fetch(atGateway(`/api/logs/tail?${filter}`), {
      headers,
      signal: connection.signal,
      cache: 'no-store',
    });
    if (!response.ok || response.body === null)
      return { kind: 'fault', ...refusalIn(await response.text(), response.status) };
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    const parser = createParser({ onEvent: take });
    for (;;) {
      const { value } = await reader.read();
      if (value === undefined || isStopped) return null;
      expectData();
      parser.feed(value);
    }
  };
  const connect = async (): Promise<void> => {
    connection = new AbortController();
    expectData();
    const fault = await read().catch(() => null);
    connection.abort();
    if (isStopped) return;
    const isFinal = fault?.statusCode === 400;
    listener.onTrouble(
      `${fault === null ? 'The connection was lost.' : formatFault(fault)}${isFinal ? '' : ' Reconnecting…'}`,
    );
    clearTimeout(timer);
    if (!isFinal) after(PAUSES_MS[failures++] ?? PAUSE_MS_MAX, () => void connect());
  };
  void connect();
  return () => {
    isStopped = true;
    clearTimeout(timer);
    connection.abort();
  };
}
