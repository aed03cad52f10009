/** A member that serves gRPC with `@grpc/grpc-js`, and a caller of the same service. Messages are plain text. */
import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';

const method = (
  name: string,
  requestStream: boolean,
  responseStream: boolean,
): grpc.MethodDefinition<string, string> => ({
  path: `/shop.Prices/${name}`,
  requestStream,
  responseStream,
  requestSerialize: (text) => Buffer.from(text),
  requestDeserialize: String,
  responseSerialize: (text) => Buffer.from(text),
  responseDeserialize: String,
});
const PRICES = {
  get: method('Get', false, false),
  watch: method('Watch', false, true),
  upload: method('Upload', true, false),
  talk: method('Talk', true, true),
};

export interface Handlers {
  get: grpc.handleUnaryCall<string, string>;
  watch: grpc.handleServerStreamingCall<string, string>;
  upload: grpc.handleClientStreamingCall<string, string>;
  talk: grpc.handleBidiStreamingCall<string, string>;
}

export class GrpcMember {
  callCount = 0;
  port = 0;
  /** A test may replace each handler at any time. */
  readonly handlers: Handlers;
  readonly server: grpc.Server;

  private constructor(name: string, options: grpc.ServerOptions) {
    this.server = new grpc.Server(options);
    this.handlers = {
      get: (_, reply) => reply(null, name),
      watch: () => undefined,
      upload: () => undefined,
      talk: (call) => void call.on('data', (text: string) => call.write(`${name} ${text}`)).on('end', () => call.end()),
    };
    const counted = (key: keyof Handlers) => (call: never, reply: never) => {
      this.callCount += 1;
      this.handlers[key](call, reply);
    };
    const keys = Object.keys(PRICES) as (keyof Handlers)[];
    this.server.addService(
      PRICES,
      Object.fromEntries(keys.map((key) => [key, counted(key) as grpc.UntypedHandleCall])),
    );
  }

  static async start(name: string, options: grpc.ServerOptions = {}): Promise<GrpcMember> {
    const member = new GrpcMember(name, options);
    const bind = promisify(member.server.bindAsync.bind(member.server));
    member.port = await bind('127.0.0.1:0', grpc.ServerCredentials.createInsecure());
    return member;
  }
}

export class GrpcCaller {
  readonly client: grpc.Client;

  constructor(port: number, credentials = grpc.credentials.createInsecure()) {
    const options = {
      'grpc.enable_http_proxy': 0,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.ssl_target_name_override': 'localhost',
    };
    this.client = new grpc.Client(`127.0.0.1:${port}`, credentials, options);
  }

  /** Resolves with the answer, or with the name of the status and its details. */
  get(
    text = 'price?',
    { path = PRICES.get.path, timeoutMs = 60_000, metadata = new grpc.Metadata() } = {},
  ): Promise<string> {
    const options = { deadline: Date.now() + timeoutMs };
    return new Promise((resolve) =>
      this.client.makeUnaryRequest(
        path,
        PRICES.get.requestSerialize,
        String,
        text,
        metadata,
        options,
        (error, answer) => resolve(error === null ? String(answer) : `${grpc.status[error.code]}: ${error.details}`),
      ),
    );
  }

  watch(): grpc.ClientReadableStream<string> {
    return this.client
      .makeServerStreamRequest(PRICES.watch.path, PRICES.watch.requestSerialize, String, 'prices?')
      .on('error', ignore);
  }

  upload(done: grpc.requestCallback<string> = ignore): grpc.ClientWritableStream<string> {
    return this.client.makeClientStreamRequest(PRICES.upload.path, PRICES.upload.requestSerialize, String, done);
  }

  talk(metadata = new grpc.Metadata()): grpc.ClientDuplexStream<string, string> {
    return this.client
      .makeBidiStreamRequest(PRICES.talk.path, PRICES.talk.requestSerialize, String, metadata)
      .on('error', ignore);
  }
}

/** Tests read the event `status` instead. */
const ignore = (): void => undefined;
