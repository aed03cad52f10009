export { abstractPath, hasAbstractSockets, knowsAbstractNames, listenAbstract } from './abstract-sockets.js';
export { ClientTls, type ClientTlsOptions, type TlsConnectOptions } from './client-tls.js';
export { BUSY_CONNECTIONS, CONNECT_TIMEOUT, type ConnectLimit, limitConnect, ownShortageOf } from './connect-limit.js';
export { connectionFault } from './connection-fault.js';
export { coordinatorAddresses, coordinatorSource, type Lookup } from './coordinator-addresses.js';
export { egressFetch } from './egress-fetch.js';
export { exchange, type ExchangeOptions, type HttpAnswer } from './exchange.js';
export { LineSplitter } from './line-splitter.js';
export {
  bindHostFor,
  hostTowards,
  isHost,
  isLoopback,
  isProbePortReachable,
  plainHost,
  withScheme,
} from './own-address.js';
export { asLookupOption, memberLookup, memberResolver } from './names/member-lookups.js';
export { isOwn, markOwn, publishedCall, SERVICE_CALLS, type ServiceCall } from './own-calls.js';
export { readPem, secureContextOf } from './pem.js';
export { type EgressProxy, ProxyError, proxyFaults, proxyOf } from './proxy-of.js';
export { bearer, Connections, requestOf, secureHttp } from './request-of.js';
export { noWeakerThan, type SendOptions, sendRequest, withHttps } from './send-request.js';
export { pinOfAuthority, signedCertificateOf, whyUnproven } from './server-proof.js';
export { pinOf, withoutPin, withPin } from './token-pin.js';
export { tlsFault } from './tls-fault.js';
