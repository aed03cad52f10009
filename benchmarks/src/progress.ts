/** Prints progress to stderr, so that stdout holds only the report. */

const EVERY_MS = 10_000;
let printedAtMs = -Infinity;

/** Prints a permanent line. */
export function printLine(text: string): void {
  process.stderr.write(process.stderr.isTTY ? `\r\u001b[K${text}\n` : `${text}\n`);
}

/** Overwrites the current line on a terminal. Elsewhere prints at most one line per ten seconds. */
export function printProgress(text: string): void {
  const nowMs = performance.now();
  if (process.stderr.isTTY) process.stderr.write(`\r\u001b[K${text}`);
  else if (nowMs - printedAtMs >= EVERY_MS) {
    printedAtMs = nowMs;
    process.stderr.write(`${text}\n`);
  }
}
