// What the front and the services behind it share.
const { readFileSync } = require('node:fs');
const express = require('express');

const { env } = process;

/** The corpus switches bugs on while the services run. */
exports.hasBug = (name) => readFileSync(env.BUG_FILE, 'utf8') === name;

/** Nobody waits for the answer, and nothing is lost without it. */
exports.ping = (url) =>
  void fetch(url, { method: 'POST' })
    .then((answer) => answer.text())
    .catch(String);

/** `finish` is awaited before the process exits. */
exports.serve = (routes, finish) => {
  const server = express().use(express.json(), routes).listen(env.PORT, env.LISTEN_HOST);
  process.once('SIGTERM', () => server.close(() => void finish().then(() => process.exit(0))));
};
