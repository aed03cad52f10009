// What the front and the services behind it share.
const { readFileSync } = require('node:fs');
const express = require('express');

const { env } = process;

/** A bug comes with a release, or is switched on while the services run. */
exports.hasBug = (name) => [env.BUG, readFileSync(env.BUG_FILE, 'utf8')].includes(`${env.MUSTER_SERVICE}-${name}`);

exports.bodyOf = async (answer) => {
  const text = await answer.text();
  if (!answer.ok) throw new Error(`Unexpected status ${answer.status}`);
  return text;
};

/** `routes` has the work for each path. Any error is answered with 500. */
exports.serve = (routes) => {
  const app = express().get('/', (_, response) => response.send('ok'));
  for (const [path, work] of Object.entries(routes))
    app.get(path, (_, response) => work().then(() => response.json({})));
  const server = app.use((_error, _request, response, _next) => response.sendStatus(500)).listen(env.PORT);
  // A virtual IP balances connections, so with few callers one pod would get all requests.
  server.maxRequestsPerSocket = 5;
  process.once('SIGTERM', () => server.close(() => process.exit(0)));
};
