/**
 * A client for `channel_binding=require`: it logs in only by SCRAM that is bound to the TLS connection.
 *
 * The driver merely prefers that. It would give the password to a server that asks for it in another way, and accept
 * one that asks for none, which is what somebody in between would do.
 */
import pg from 'pg';

const BOUND_MECHANISM = 'SCRAM-SHA-256-PLUS';
const REFUSAL =
  'database.url has channel_binding=require, but the server offers no log-in that is bound to TLS: let it use scram-sha-256, or write channel_binding=prefer';

export class BoundClient extends pg.Client {
  constructor(config?: pg.ClientConfig) {
    super(config);
    const { connection } = this;
    const emit = connection.emit.bind(connection);
    let state: 'logging-in' | 'bound' | 'failed' = 'logging-in';
    connection.emit = (event: string, ...args: unknown[]): boolean => {
      if (event === 'error') state = 'failed';
      if (!/^(authentication|readyForQuery)/.test(event)) return emit(event, ...args);
      if (state === 'failed') return false;
      if (state === 'logging-in' && !isStepOfBinding(event, args[0])) {
        state = 'failed';
        connection.stream.destroy(new Error(REFUSAL));
        return false;
      }
      // The driver checks the server's proof in this event, and emits an error if it is wrong.
      if (event === 'authenticationSASLFinal') state = 'bound';
      return emit(event, ...args);
    };
  }
}

function isStepOfBinding(event: string, message: unknown): boolean {
  if (event === 'authenticationSASL') return (message as { mechanisms: string[] }).mechanisms.includes(BOUND_MECHANISM);
  return event === 'authenticationSASLContinue' || event === 'authenticationSASLFinal';
}
