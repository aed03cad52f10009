/** Longer paths are told apart by their beginning. */
const LENGTH_MAX = 96;
/** A segment with a digit, unless it is a version such as `v2`. */
const ID = /\/(?!v\d{1,2}(?:\/|$))[^/\d]*\d[^/]*/g;

/** Tells the requests of a service apart by their method and path, without the query and without ids. */
export function routeName(method: string, url: string): string {
  const queryAt = url.indexOf('?');
  const path = url.slice(0, Math.min(queryAt === -1 ? url.length : queryAt, LENGTH_MAX));
  return `${method} ${path.replace(ID, '/:id')}`;
}
