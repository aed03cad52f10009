/**
 * Finds subclasses of `EventEmitter` in ES modules and minified packages, which the CommonJS loader does not reveal. It
 * wraps `EventEmitter.init`, which every new emitter calls, and which `node:domain` wraps too.
 */
import { EventEmitter } from 'node:events';
import { callingFolderOf } from './decorated.js';
import { type Method, oncePerPrototype, wrap } from './guards.js';

type Take = (prototype: object, folder: string) => void;

const wanted: (readonly [method: string, take: (prototype: object) => void])[] = [];
/** Holds the prototypes that were searched for all the methods that are wanted by now. */
let searched = new WeakSet<object>();

/** Calls `take` at the first instance of each class of the package `module` that defines `method`. */
export function whenConstructed(module: string, method: string, take: Take): void {
  whenConstructedAnywhere(method, (prototype) => {
    const folder = Object.hasOwn(prototype, method) ? callingFolderOf(`/node_modules/${module}/`) : undefined;
    if (folder !== undefined) take(prototype, folder);
  });
}

/** Calls `take` at the first instance of each class that defines or inherits `method`, also inside a bundle. */
export function whenConstructedAnywhere(method: string, take: (prototype: object) => void): void {
  searched = new WeakSet();
  if (wanted.push([method, take]) === 1) wrap(EventEmitter, 'init', wrapInit);
}

const recogniseOnce = oncePerPrototype(recognise);

/**
 * This wrapper must be fast, because each request creates several emitters. So it shares no code with other hooks,
 * which lets V8 specialise it, and it searches each class only once.
 */
const wrapInit = (init: Method): Method =>
  function (...args) {
    try {
      const prototype = Object.getPrototypeOf(this) as object;
      if (!searched.has(prototype)) search(prototype);
    } catch {
      // A fault of the agent must never reach the application, so the error is ignored as in `safely`.
    }
    return init.apply(this, args);
  };

function search(prototype: object): void {
  searched.add(prototype);
  if (wanted.some(([method]) => method in prototype)) recogniseOnce(prototype);
}

function recognise(prototype: object): void {
  for (const [method, take] of wanted) if (method in prototype) take(prototype);
}
