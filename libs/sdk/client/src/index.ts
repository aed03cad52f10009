/** Calls healthy instances of a service, from any Node process. */
export { type BodyGiven } from './call/body.js';
export { ClientError, type ClientErrorCode } from './client-error.js';
export { type ClientStatus, connect, Muster } from './muster.js';
export { type AxiosConfig } from './libraries/axios-config.js';
export { type NestClientOptions, type TcpClientClass } from './libraries/nest-client.js';
export { type Interceptor } from './libraries/undici-interceptor.js';
export { type ClientOptions } from './options.js';
export { type CallInit, type InstancesListener, Service } from './service.js';
export { type Instance } from './view/instance.js';
export { type ServiceOptions } from './call/callee.js';
export { type Grpc } from './libraries/grpc-resolver.js';
