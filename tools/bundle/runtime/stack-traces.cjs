/**
 * Makes stack traces name our source files instead of chunks. A source map is read when a trace first needs it;
 * `--enable-source-maps` would read all of them at the start.
 */
'use strict';
const { readFileSync } = require('node:fs');
const { SourceMap } = require('node:module');

/** Decoded maps take megabytes, so the garbage collector may drop them. */
const maps = new Map();

function mapOf(file) {
  const map = maps.get(file)?.deref() ?? new SourceMap(JSON.parse(readFileSync(`${file}.map`, 'utf8')));
  maps.set(file, new WeakRef(map));
  return map;
}

/** `line` and `column` count from 1. Null for third-party code, which has no mappings. */
function originOf(file, line, column) {
  try {
    const entry = mapOf(file).findEntry(line - 1, column - 1);
    if (entry.generatedLine !== line - 1 || entry.originalSource === undefined) return null;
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
