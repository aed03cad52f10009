/** The function that sends a request over the scheme of an address. */
import { request } from 'node:http';
import { secureHttp } from './secure-http.js';

export const requestOf = (protocol: string): typeof request => (protocol === 'http:' ? request : secureHttp().request);
