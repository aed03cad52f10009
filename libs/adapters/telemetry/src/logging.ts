/**
 * The logger of a process: JSON lines for machines, or one readable line each for a terminal.
 *
 * Writes are asynchronous. If standard output blocks (a paused terminal, a full log driver), entries are dropped and
 * counted, and heartbeats are never delayed.
 */
import { activeSpan } from '@muster/base';
import { destination, type Logger as PinoLogger, pino } from 'pino';
import { prettyLine } from './pretty-line.js';

export interface LoggingOptions {
  readonly service: string;
  readonly nodeId: string;
  readonly level: string;
  readonly format: 'json' | 'pretty';
  /** Called for every entry that is dropped because the buffer is full. */
  readonly onDrop?: () => void;
  /** Called with every entry as JSON, whatever the format. */
  readonly onLine?: (line: string) => void;
  /** Where to write. Default: standard output. */
  readonly fd?: number;
  /** How long `close` waits for a slow reader or disk. Milliseconds, > 0. Default 500. */
  readonly closeMsMax?: number;
}

export interface Logging {
  readonly logger: PinoLogger;
  /** Flushes for at most `closeMsMax`; later entries are lost. */
  readonly close: () => Promise<void>;
}

/** Buffer limit for a slow reader. Bytes. */
const WAITING_BYTES_MAX = 1024 * 1024;
const CLOSE_MS_MAX = 500;

/** The field names are those that OpenTelemetry specifies for JSON logs. */
function traceIds(): object {
  const span = activeSpan();
  return span === undefined ? {} : { trace_id: span.traceId, span_id: span.spanId };
}

export function createLogging({
  service,
  nodeId,
  level,
  format,
  onDrop,
  onLine,
  fd = 1,
  closeMsMax = CLOSE_MS_MAX,
}: LoggingOptions): Logging {
  const out = destination({ fd, sync: false, maxLength: WAITING_BYTES_MAX });
  if (onDrop !== undefined) out.on('drop', onDrop);
  let closing: Promise<void> | null = null;
  const write = (line: string): void => {
    onLine?.(line);
    if (closing === null) out.write(format === 'json' ? line : prettyLine(line));
  };
  const logger = pino(
    {
      level,
      base: { service, nodeId },
      mixin: traceIds,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    { write },
  );
  return {
    logger,
    // Repeated calls share one promise: a second fault must not cut off what the first one logged.
    close: () =>
      (closing ??= new Promise((resolve) => {
        const giveUp = setTimeout(() => {
          out.destroy();
          resolve();
        }, closeMsMax);
        out.once('close', () => {
          clearTimeout(giveUp);
          resolve();
        });
        out.end();
      })),
  };
}
