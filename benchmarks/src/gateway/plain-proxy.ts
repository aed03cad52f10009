/** A minimal proxy without discovery or retries: `node plain-proxy.js PORT BACKEND…`. */
import { Agent, createServer, request } from 'node:http';

const [port = '0', ...backends] = process.argv.slice(2);
const agent = new Agent({ keepAlive: true });
let next = 0;
createServer((asked, response) => {
  const [host, at] = (backends[(next += 1) % backends.length] ?? '').split(':');
  const { url: path, method, headers } = asked;
  const passed = request({ host, port: at, path, method, headers, agent }, (answer) => {
    response.writeHead(answer.statusCode ?? 502, answer.headers);
    answer.pipe(response);
  });
  passed.on('error', () => response.destroy());
  asked.pipe(passed);
}).listen(Number(port), '127.0.0.1');
