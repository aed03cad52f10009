/** Lets a long search take turns with other work on the one connection of the embedded database. */
import type { Statement } from './log-statements.js';

export type Run = <Row>(statement: Statement) => Promise<Row[]>;
export type InSnapshot = <T>(work: (run: Run) => Promise<T>) => Promise<T>;

/** A page of the newest records needs less, so it waits for the connection only once. */
const TURN_MS = 25;

interface Request {
  readonly statement: Statement;
  readonly answer: (rows: never[]) => void;
}

/** Runs the statements of `work`, which must follow one another. Each turn has a snapshot of its own. */
export async function inTurns<T>(inSnapshot: InSnapshot, work: (run: Run) => Promise<T>, turnMs = TURN_MS): Promise<T> {
  let next = Promise.withResolvers<Request>();
  const result = work((statement) => new Promise((answer) => next.resolve({ statement, answer })));
  const takeRequest = async (): Promise<Request | null> => {
    const taken = await Promise.race([next.promise, result.then(() => null)]);
    next = Promise.withResolvers();
    return taken;
  };
  const takeTurn = async (run: Run, first: Request): Promise<Request | null> => {
    const endMs = performance.now() + turnMs;
    let request: Request | null = first;
    do {
      request.answer(await run(request.statement));
      request = await takeRequest();
    } while (request !== null && performance.now() < endMs);
    return request;
  };
  for (let waiting = await takeRequest(); waiting !== null;) {
    const first: Request = waiting;
    waiting = await inSnapshot((run) => takeTurn(run, first));
  }
  return result;
}
