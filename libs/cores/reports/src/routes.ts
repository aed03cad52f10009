/** The kinds of work, by the names under which agents report them. */

export const isHandler = (route: string): boolean => route.startsWith('handler ');
/** Nobody waits for its reply, and no consumer group judges it. */
export const isOfQueue = (route: string): boolean => route.startsWith('handler of queue ');
/** A sender or a consumer group may be waiting for it. */
export const isAwaitedHandler = (route: string): boolean => isHandler(route) && !isOfQueue(route);
export const isJob = (route: string): boolean => route.startsWith('job ');
/** A member's totals leave out its jobs and its plain consumers, whose failures take no requests away from it. */
export const isInTotals = (route: string): boolean => !isJob(route) && !route.startsWith('handler of ');
/** Histograms name calls by their target. */
export const isTarget = (name: string): boolean => /^[a-z-]+:\/\/|^other targets$/.test(name);
export const isRequest = (name: string): boolean => !isHandler(name) && !isJob(name) && !isTarget(name);
