/** Reads `MUSTER_DISABLE_HOOKS`, which lists the hooks that the user has switched off. They are never installed. */
const HOOKS = [
  'express',
  'fastify',
  'koa',
  'next',
  'nestjs',
  '@nestjs/microservices',
  '@nestjs/schedule',
  'graphql',
  '@graphql-tools/executor',
  'graphql-jit',
  'grafast',
  'trpc',
  'pg',
  'knex',
  'sequelize-pool',
  'mysql2',
  'mariadb',
  'mongodb',
  'mongoose',
  'ioredis',
  '@redis/client',
  'bull',
  'bullmq',
  'amqplib',
  'nodemailer',
  'jsonwebtoken',
  '@grpc/grpc-js',
  'kafkajs',
  '@platformatic/kafka',
  '@confluentinc/kafka-javascript',
  'http-server',
  'identity',
  'http-client',
  'fetch',
  'undici',
  'net',
  'context',
  'operations',
  'clients',
  'loggers',
  'files',
  'signals',
  'stalls',
  'hot-function',
  'thread-pool',
  'variables',
] as const;

export type Hook = (typeof HOOKS)[number];

const givenNames = (): string[] => process.env['MUSTER_DISABLE_HOOKS']?.toLowerCase().match(/[^\s,;"']+/g) ?? [];

export const isEnabled = (hook: Hook): boolean => !givenNames().includes(hook);

export const disabledHooks = (): Hook[] => HOOKS.filter((hook) => !isEnabled(hook));

/** Returns a warning about unknown names, because a misspelt name would otherwise leave its hook on unnoticed. */
export function unknownHooksWarning(): string | undefined {
  const unknown = givenNames().filter((name) => !HOOKS.some((hook) => hook === name));
  if (unknown.length === 0) return undefined;
  return `MUSTER_DISABLE_HOOKS has no hook '${unknown.join("', '")}': choose from ${HOOKS.join(', ')}`;
}
