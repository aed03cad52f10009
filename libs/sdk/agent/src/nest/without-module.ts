/**
 * Observes a NestJS application that does not import `AgentModule`. NestJS 12 consists of ES modules, which Node's
 * CommonJS loader never sees. But its decorators call `reflect-metadata`, and that shows each class as it is defined.
 */
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { after, safely } from '../hooks/guards.js';
import { whenLoaded } from '../hooks/libraries.js';
import type { StreamClass } from '../integrations/nest-microservices.js';
import { observeHandlers } from './exception-handlers.js';
import { CONTEXT_CREATOR_FILES, observeGuardsAndPipes } from './guards-and-pipes.js';
import { type Count, countMessagesOf, GATEWAY_METADATA } from './messages.js';
import { observeReplies, SERVER_FILE } from './replies.js';

export interface NestObserver {
  /** Names a file of the application, from which the application's copy of NestJS is resolved. */
  readonly from: string;
  readonly onLoaded: () => void;
  readonly onFatal: (error: unknown) => void;
  readonly count: Count;
}

const HANDLER_FILES = [
  '@nestjs/core/errors/exception-handler.js',
  '@nestjs/core/exceptions/exceptions-handler.js',
  '@nestjs/core/exceptions/external-exceptions-handler.js',
];
/** Maps the metadata that marks a class with message handlers to the file that binds its guards and pipes. */
const CREATOR_FILES = new Map<unknown, string>([
  ['__controller__', CONTEXT_CREATOR_FILES.controller],
  [GATEWAY_METADATA, CONTEXT_CREATOR_FILES.gateway],
]);

export function observeNest({ from, onLoaded, onFatal, count }: NestObserver): void {
  let Observable: StreamClass | undefined;
  const observed = new Set<string>();
  const observe = (file: string, classes: unknown): void => {
    if (!observed.has(file)) observeHandlers(classes, onFatal);
    observed.add(file);
  };
  const importFile = (file: string, take: (classes: unknown) => void): void =>
    void import(pathToFileURL(createRequire(from).resolve(file)).href).then(take).catch(() => undefined);
  const importHandlers = (): void => {
    for (const file of HANDLER_FILES.filter((handlerFile) => !observed.has(handlerFile)))
      importFile(file, (classes) => observe(file, classes));
  };
  const observeCreator = (file: string, classes: unknown): void => {
    observed.add(file);
    observeGuardsAndPipes(classes);
  };
  const importCreator = (file: string): void => {
    if (observed.has(file)) return;
    importFile(file, (classes) => observeCreator(file, classes));
    if (file === CONTEXT_CREATOR_FILES.controller) importFile(SERVER_FILE, observeReplies);
  };
  for (const file of CREATOR_FILES.values()) whenLoaded(file, (classes) => observeCreator(file, classes));
  whenLoaded(SERVER_FILE, observeReplies);
  for (const file of HANDLER_FILES) whenLoaded(file, (classes) => observe(file, classes));
  whenLoaded('rxjs/dist/cjs/index.js', (rxjs: { Observable: StreamClass }) => (Observable ??= rxjs.Observable));
  whenLoaded('reflect-metadata/Reflect.js', () =>
    after(Reflect, 'defineMetadata', (_, __, [key, , target]) => {
      const { name, prototype } = target as { name: string; prototype: object };
      const creatorFile = CREATOR_FILES.get(key);
      if (creatorFile !== undefined && Observable !== undefined && countMessagesOf(prototype, Observable, count))
        queueMicrotask(() => safely(() => importCreator(creatorFile)));
      if (key !== 'providers' || name !== 'InternalCoreModule') return;
      onLoaded();
      // The import waits for a microtask, because by then the application has loaded these files itself.
      queueMicrotask(() => safely(importHandlers));
    }),
  );
}
