/** Reads the span of a message or task: its handler, and how it has ended. */
import type { Span, SpanAttributes } from '@muster/contracts';
import { handlerOfQueue } from '@muster/counting';
import { readText } from '../attributes.js';
import { readPackage, type SpanError } from '../errors/span-error.js';
import { PRINTABLE } from './route.js';
import { failedWith, type WorkSpan } from './work.js';

/** These instrumentations wrap the application's handler. Others only time the loop that polls, and see no error. */
const WRAPS_HANDLER =
  /^io\.opentelemetry\.(?:spring-(?:kafka|rabbit|jms)|jms|rabbitmq|vertx-kafka)|^opentelemetry\.instrumentation\.aio_pika/;
/** pika wraps only a callback. The spans of its generator, which end before the handler begins, have no address. */
const PIKA = /^opentelemetry\.instrumentation\.pika\b/;
/** In Java and JavaScript, `receive` is the poll, and the handler has a span of its own. */
const RECEIVES_IN_POLL = /^(?:io\.opentelemetry\.|@opentelemetry\/)/;
const HANDLING: ReadonlySet<unknown> = new Set(['process', 'receive']);
/** A task that the application turns down counts like a request with the status 400. */
const REFUSAL = { status: 400, outcome: { is: 'succeeded' } } as const;

/** RQ catches the error of a job, so only this span below its consumer's has it. */
export const isRunOfJob = ({ attributes }: Span): boolean =>
  readText(attributes, 'messageStep') === 'perform' && readText(attributes, 'task') !== undefined;

/** `error` is that of the span, or else of a span below it. `hasFailedCall` is true if a call of the work has failed. */
export function readMessage(
  { attributes, scope, hasError }: Span,
  error: SpanError | undefined,
  hasFailedCall: boolean,
): WorkSpan | 'unknown' | undefined {
  const [task, operation] = [readText(attributes, 'task'), readText(attributes, 'messageOperation')];
  const isHandled = task !== undefined || HANDLING.has(operation);
  if (operation === 'settle' || (operation === 'receive' && RECEIVES_IN_POLL.test(scope))) return undefined;
  const destination = readText(attributes, 'destination') ?? (task && 'default') ?? '';
  const queue = task === undefined ? destination : `${destination} (${task})`;
  if (!isHandled || !PRINTABLE.test(queue)) return 'unknown';

  const isTopic = readText(attributes, 'broker') === 'kafka';
  const work = {
    name: isTopic ? `handler of topic ${destination}` : handlerOfQueue(queue),
    kind: 'message',
    status: 200,
    topic: isTopic ? destination : undefined,
    wrapsHandler: task !== undefined || wrapsHandler({ attributes, scope }),
  } as const;
  if (task !== undefined && !hasFailedCall && isDeliberate(error, task)) return { ...work, ...REFUSAL };
  const hasFailed = hasError || (error !== undefined && isCaughtByQueue(attributes));
  return { ...work, ...(hasFailed ? { outcome: failedWith() } : readQuietEnd(attributes)) };
}

/** Reads how a message has ended whose span shows no error. Only Celery marks its successes, so only it needs a sign. */
function readQuietEnd(attributes: SpanAttributes): Pick<WorkSpan, 'outcome'> & Partial<Pick<WorkSpan, 'status'>> {
  if (readText(attributes, 'celeryTask') === undefined) return { outcome: { is: 'succeeded' } };
  switch (readText(attributes, 'taskState')) {
    // A task that hands its work to another one is ignored.
    case 'SUCCESS':
    case 'IGNORED':
      return { outcome: { is: 'succeeded' } };
    // A failure has no error status only if the task has declared its exception in `throws`.
    case 'FAILURE':
      return REFUSAL;
    // Celery has ended the process before the task had a state, as it does at the hard time limit.
    case undefined:
      return { outcome: failedWith('killed') };
    default:
      return { outcome: { is: 'unknown' } };
  }
}

/** True if the span of a failed task has no error status, as with every job of RQ and a task that Celery retries. */
const isCaughtByQueue = (attributes: SpanAttributes): boolean =>
  readText(attributes, 'task') !== undefined &&
  (readText(attributes, 'retryReason') ?? readText(attributes, 'messageStep')) !== undefined;

const wrapsHandler = ({ attributes, scope }: Pick<Span, 'attributes' | 'scope'>): boolean =>
  WRAPS_HANDLER.test(scope) || (PIKA.test(scope) && readText(attributes, 'host') !== undefined);

/** A task answers "sold out" by raising a class of its application. An installed application is known by its package. */
const isDeliberate = (error: SpanError | undefined, task: string): boolean =>
  error?.package !== undefined && (error.isRaisedByApplication || error.package === readPackage(task));
