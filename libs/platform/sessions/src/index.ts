export { CurrentSession, SessionsModule, type SessionsModuleOptions } from './nest/sessions.module.js';
export * from './without-nest.js';
