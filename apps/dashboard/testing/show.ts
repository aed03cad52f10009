/**
 * Shows the page with made-up members, as it is being written:
 *
 *     npm run page -- [--members 120] [--scene failures] [--port 8090]
 */
import { parseArgs } from 'node:util';
import { createServer } from 'vite';
import { viteOptions } from '../tools/vite-options.mjs';
import { fleetOf, type Scene, SCENES } from './fleet.ts';
import { runGateway } from './gateway.ts';
import { StandIn } from './stand-in.ts';

const { values } = parseArgs({
  options: {
    members: { type: 'string', default: '120' },
    scene: { type: 'string', default: 'failures' },
    port: { type: 'string', default: '8090' },
  },
});
const scene = SCENES.find((one) => one === values.scene);
if (scene === undefined || !/^\d+$/.test(values.members)) {
  console.error(`give --members a number, and --scene one of ${SCENES.join(', ')}`);
  process.exit(2);
}
const port = Number(values.port);
const standIn = await StandIn.start(fleetOf(Number(values.members), scene satisfies Scene, Date.now()));
const gateway = await runGateway([standIn.url], port + 1);
const proxy = Object.fromEntries(
  ['/cluster', '/api', '/login', '/logout'].map((path) => [path, { target: gateway.url, changeOrigin: false }]),
);
const server = await createServer({
  ...viteOptions,
  clearScreen: false,
  server: { host: '127.0.0.1', port, strictPort: true, proxy },
});
await server.listen();
console.log(`\n  http://127.0.0.1:${port}/ui/   the page, anew with every change of its sources`);
console.log(`  ${gateway.url}/ui/   as it was built last, served by the gateway\n  Ctrl-C ends it.\n`);
process.once('SIGINT', () => void end()).once('SIGTERM', () => void end());

async function end(): Promise<void> {
  await Promise.all([server.close(), gateway.close(), standIn.close()]);
  process.exit(0);
}
