/**
 * SASL options for kafkajs.
 *
 * The password is read at each log-in, so a new one needs no restart. OAUTHBEARER is implemented here because kafkajs
 * treats a rejected token as success, and fails only when the broker disconnects.
 */
import { Buffer } from 'node:buffer';
import type { KafkaConfig, Mechanism } from 'kafkajs';
import type { KafkaSasl } from '../../shared/kafka-options.js';

const SEPARATOR = '\u0001';
const SIZE_BYTES = 4;

export function logInOf(sasl: KafkaSasl): NonNullable<KafkaConfig['sasl']> {
  if (sasl.mechanism === 'oauthbearer') return bearer(sasl.token);
  const { mechanism, username, password } = sasl;
  return {
    mechanism,
    username,
    get password() {
      return typeof password === 'string' ? password : password();
    },
  } as NonNullable<KafkaConfig['sasl']>;
}

/** RFC 7628, without an authorization identity. */
function bearer(token: () => string | Promise<string>): Mechanism {
  return {
    mechanism: 'oauthbearer',
    authenticationProvider: ({ saslAuthenticate }) => ({
      authenticate: async () => {
        const message = `n,,${SEPARATOR}auth=Bearer ${(await token()).trim()}${SEPARATOR}${SEPARATOR}`;
        const refusal = await saslAuthenticate({
          request: { encode: () => sized(Buffer.from(message)) },
          response: { decode: (answer) => answer.subarray(SIZE_BYTES), parse: (answer) => answer.toString() },
        });
        if (refusal !== '' && refusal !== undefined)
          throw new Error(`SASL OAUTHBEARER authentication failed: the broker answers ${refusal}`);
      },
    }),
  };
}

function sized(bytes: Buffer): Buffer {
  const size = Buffer.alloc(SIZE_BYTES);
  size.writeInt32BE(bytes.length);
  return Buffer.concat([size, bytes]);
}
