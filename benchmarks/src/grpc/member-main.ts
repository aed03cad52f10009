/** A member that serves the benchmark's gRPC service: `node member-main.js SERVICE PORT USUAL_MS`. */
import { type handleServerStreamingCall, type handleUnaryCall, Server, ServerCredentials, status } from '@grpc/grpc-js';
import { type Fault, methodOf } from './service.js';

const [service = '', port, usualMs = '0'] = process.argv.slice(2);
const ANSWER = 'x'.repeat(100);
let fault: Fault | null = null;

const get: handleUnaryCall<string, string> = (_, reply) => {
  if (fault === 'UNAVAILABLE' || fault === 'INTERNAL') reply({ code: status[fault] });
  else if (usualMs === '0') reply(null, ANSWER);
  else if (fault === null) setTimeout(() => reply(null, ANSWER), Number(usualMs));
};
const watch: handleServerStreamingCall<string, string> = (call) => void call.write(ANSWER);
const breakDown: handleUnaryCall<string, string> = ({ request }, reply) => {
  fault = request as Fault;
  if (fault === 'killed') process.kill(process.pid, 'SIGKILL');
  reply(null, request);
};

const server = new Server();
server.addService(
  { get: methodOf(service, 'Get'), watch: methodOf(service, 'Watch'), breakDown: methodOf(service, 'Break') },
  { get, watch, breakDown },
);
server.bindAsync(`127.0.0.1:${port}`, ServerCredentials.createInsecure(), (error) => {
  if (error !== null) throw error;
});
process.once('SIGTERM', () => server.tryShutdown(() => process.exit()));
