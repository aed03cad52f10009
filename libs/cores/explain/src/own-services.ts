/** Whether it is one of the services of which Muster itself consists. */
export const isOwnService = (service: string): boolean =>
  ['coordinator', 'gateway', 'producer', 'consumer'].includes(service);
