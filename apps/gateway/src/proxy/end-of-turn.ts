/**
 * Collects work until the event loop has read all sockets that are ready, and then does it in one run.
 *
 * Running the same code for many requests in a row is much cheaper than alternating between reading, routing and
 * writing, and peers are woken less often. Nothing waits for a timer, so a lone request is not held up.
 */
let due: (() => void)[] = [];

/** `work` must not throw. */
export function atEndOfTurn(work: () => void): void {
  if (due.push(work) === 1) setImmediate(runDue);
}

function runDue(): void {
  const batch = due;
  due = [];
  for (const work of batch) work();
}
