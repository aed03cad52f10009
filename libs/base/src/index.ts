export { type BackOff, backOffMs, jitteredBackOffMs } from './back-off.js';
export { LogThrottle } from './log-throttle.js';
export { withinMs, withinMsOrThrow } from './within-ms.js';
