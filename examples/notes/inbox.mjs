// Stands in for your team's chat: prints each message that Muster sends to its webhook.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

createServer((request, response) => {
  json(request)
    .then(({ data }) => console.log(`\n${data.text}\n`))
    .catch(() => (response.statusCode = 400))
    .finally(() => response.end());
}).listen(Number(process.env.PORT ?? 9401), '127.0.0.1');
