// Calls to other people's servers. Every name resolves to the benchmark's server on this machine.
const { get } = require('node:http');

function lookup(name, _, done) {
  const error = Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND' });
  setImmediate(() => (name.includes('gone') ? done(error) : done(null, [{ address: '127.0.0.1', family: 4 }])));
}

/** Resolves with the status. */
exports.call = (host, path = '/', timeoutMs = 3000) =>
  new Promise((resolve, reject) => {
    const options = { host, path, port: process.env.INTERNET_PORT, lookup, signal: AbortSignal.timeout(timeoutMs) };
    get(options, (answer) => resolve(answer.resume().statusCode)).on('error', reject);
  });
