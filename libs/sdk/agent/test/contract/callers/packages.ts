/** Lists the packages that the subjects load, in the versions on which the suite was last written. */
export const PACKAGES_OF_SUBJECTS = `express@5.3.0 compression@1.8.2 fastify@5.12.13 @fastify/compress@9.4.3 koa@4.0.0
  @koa/router@16.1.0 koa-compress@5.3.0 graphql@17.2.0 @apollo/server@6.0.1 @as-integrations/express5@1.1.2 graphql-yoga@6.2.1
  graphql-jit@0.10.2 grafast@1.3.0 @trpc/server@11.37.7 @trpc/client@11.37.2 superjson@2.2.7 @grpc/grpc-js@1.14.7
  @grpc/proto-loader@0.8.1 @nestjs/common@12.9.0 @nestjs/core@12.9.0 @nestjs/microservices@12.9.0 @nestjs/websockets@12.9.0
  @nestjs/platform-express@12.9.0 @nestjs/platform-socket.io@12.9.0 reflect-metadata@0.2.2 rxjs@7.8.2 socket.io-client@4.8.4
  ioredis@6.2.0 bull@4.16.5 bullmq@6.9.14 amqplib@2.4.6 kafkajs@2.2.4 @platformatic/kafka@2.20.0`.split(/\s+/);
