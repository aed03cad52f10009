/**
 * Makes stack traces name our source files instead of chunks. Node formats the stack of every error, also of those that
 * nobody logs, so only the lines in a trace are decoded. A whole source map would take 0.1 s and 20 MB for a service.
 */
'use strict';
const { readFileSync } = require('node:fs');
const { SourceMap } = require('node:module');

/** The lines of the files that `../origins.mjs` writes. The garbage collector may drop them. */
const tables = new Map();

function tableOf(file) {
  const table = tables.get(file)?.deref() ?? readFileSync(`${file}.origins`, 'utf8').split('\n');
  tables.set(file, new WeakRef(table));
  return table;
}

/** `line` and `column` count from 1. Null for third-party code, which has no mappings. */
function originOf(file, line, column) {
  try {
    const table = tableOf(file);
    if (!table[line]) return null;
    const entry = new SourceMap({ sources: JSON.parse(table[0]), mappings: table[line] }).findEntry(0, column - 1);
    if (entry.originalSource === undefined) return null;
    return `${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
  } catch {
    return null;
  }
}

exports.mapStackTraces = function mapStackTraces(folder) {
  // oxlint-disable-next-line typescript/unbound-method -- Node's formatter does not use `this`.
  const format = Error.prepareStackTrace;
  // Bounded by the number of calls in the code.
  const origins = new Map();
  Error.prepareStackTrace = (error, calls) =>
    calls.reduce(
      (trace, call) => {
        const place = [call.getFileName(), call.getLineNumber(), call.getColumnNumber()];
        if (!place[0]?.startsWith(folder)) return trace;
        const text = place.join(':');
        if (!origins.has(text)) origins.set(text, originOf(...place) ?? text);
        return trace.replace(text, () => origins.get(text));
      },
      format(error, calls),
    );
};
