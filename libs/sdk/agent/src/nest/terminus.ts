/** Makes a check of the health controller of an application. Loads nothing of `@nestjs/terminus`. */
import type { ModulesContainer } from '@nestjs/core';
import type { CheckFunction } from '../vitals/checks.js';

interface HealthCheckService {
  check: (indicators: unknown) => Promise<unknown>;
}

const METHODS = ['readiness', 'ready', 'check'];
const SILENT = { value: { error: (): void => {} } };

export function terminusCheck(modules: ModulesContainer, controller: { readonly name: string }): CheckFunction {
  const all = [...modules.values()];
  const wrapper = all.flatMap((one) => [...one.controllers.values()]).find(({ metatype }) => metatype === controller);
  if (wrapper === undefined || !wrapper.isDependencyTreeStatic())
    throw new Error(
      `terminus is ${controller.name}: give it a controller of this application that is not request-scoped`,
    );
  const instance = wrapper.instance as Record<string, unknown>;
  const method = METHODS.map((name) => instance[name]).find((one) => typeof one === 'function');
  if (method === undefined || method.length > 0)
    throw new Error(
      `terminus: ${controller.name} needs a method without parameters, named one of ${METHODS.join(', ')}`,
    );
  const services = all
    .flatMap((one) => [...one.providers.values()])
    .filter(({ name }) => name === 'HealthCheckService')
    .map((one) => one.instance as HealthCheckService);
  // The check fails exactly when the endpoint would.
  return async () => {
    await quietly(services, () => method.call(instance) as unknown);
    return true;
  };
}

/** Terminus logs an error at every failure. The checks that `run` begins before it first waits get a silent logger. */
function quietly(services: readonly HealthCheckService[], run: () => unknown): unknown {
  // Reads no method from the instance: tracing tools wrap it at each read, and the wrappers would pile up.
  const originals = services.map((service) => ({ service, own: Object.getOwnPropertyDescriptor(service, 'check') }));
  for (const { service, own } of originals) {
    const check = (own?.value ??
      (Object.getPrototypeOf(service) as HealthCheckService).check) as HealthCheckService['check'];
    service.check = (indicators) => check.call(Object.create(service, { logger: SILENT }), indicators);
  }
  try {
    return run();
  } finally {
    for (const { service, own } of originals)
      if (own === undefined) Reflect.deleteProperty(service, 'check');
      else Object.defineProperty(service, 'check', own);
  }
}
