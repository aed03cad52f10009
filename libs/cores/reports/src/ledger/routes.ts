/** This file tells requests, message handlers, jobs and outgoing calls apart, by the names that agents give them. */

import { UNCOUNTED_WORK } from '@muster/counting';

const OF_QUEUE = 'handler of queue ';

/** An agent counts the errors that are logged outside of all work under this name. Its unit of work is the second. */
export const isUncountedWork = (route: string): boolean => route === UNCOUNTED_WORK;

/** True for a root field of GraphQL, whose errors have no status of their own. */
export const isGraphqlField = (route: string): boolean => /^(?:Query|Mutation)\./.test(route);

/** An agent counts the routes beyond its limit under one name, which they leave again when they become busy. */
export const isOverflow = (route: string): boolean => route === 'other routes';

export const isHandler = (route: string): boolean => route.startsWith('handler ');

/** True for the handler of a job queue. No sender waits for its reply, and no consumer group measures its lag. */
export const isOfQueue = (route: string): boolean => route.startsWith(OF_QUEUE);

export const findQueueName = (route: string): string | undefined =>
  isOfQueue(route) ? route.slice(OF_QUEUE.length) : undefined;

/** True for a message handler that a sender or a consumer group may be waiting for. */
export const isAwaitedHandler = (route: string): boolean => isHandler(route) && !isOfQueue(route);

export const isJob = (route: string): boolean => route.startsWith('job ');

/**
 * True if the route counts in the request totals of a member. Jobs and plain message consumers do not count, because
 * their failures are no reason to send fewer requests to the member.
 */
export const isInTotals = (route: string): boolean => !isJob(route) && !route.startsWith('handler of ');

/**
 * True if a histogram with this name measures outgoing calls. Such a histogram is named after the target of the calls.
 */
export const isTarget = (name: string): boolean => /^[a-z-]+:\/\/|^other targets$/.test(name);

/**
 * Returns the method and the first segment of a route's path, such as `GET /orders`. A request that is answered before it
 * reaches its route is counted under a name that begins in the same way.
 */
export const findRouteStart = (route: string): string => /^\S+ (?:\/api|\/v\d+)*\/?[^/]*/.exec(route)?.[0] ?? route;

export const isRequest = (name: string): boolean =>
  !isHandler(name) && !isJob(name) && !isTarget(name) && !isUncountedWork(name);
