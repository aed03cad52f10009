/**
 * Finds subclasses of `EventEmitter` that no loader reveals: those of ES modules and of minified packages. Each new
 * emitter passes `EventEmitter.init`, which `node:domain` wraps too.
 */
import { EventEmitter } from 'node:events';
import { callingFolderOf } from './decorated.js';
import { before, oncePerClass } from './guards.js';

type Take = (prototype: object, folder: string) => void;

const wanted: (readonly [module: string, method: string, take: Take])[] = [];

/** Calls `take` at the first instance of each class of that package that defines `method`. */
export function whenConstructed(module: string, method: string, take: Take): void {
  if (wanted.push([module, method, take]) === 1) before(EventEmitter, 'init', oncePerClass(recognise));
}

function recognise(prototype: object): void {
  for (const [module, method, take] of wanted) {
    const folder = Object.hasOwn(prototype, method) ? callingFolderOf(`/node_modules/${module}/`) : undefined;
    if (folder !== undefined) take(prototype, folder);
  }
}
