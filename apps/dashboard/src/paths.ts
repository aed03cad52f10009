/** Where the gateway is, as the browser sees it. A proxy in front may serve it below a path, such as `/muster`. */

/** Every script of the page lies below `/ui/`, also that of its worker. */
const PREFIX = /^(.*)\/ui\/(?:assets|src)\//.exec(new URL(import.meta.url).pathname)?.[1] ?? '';

export const atGateway = (path: string): string => PREFIX + path;

export const PAGE = atGateway('/ui');

/** Leads back to the current view afterwards. */
export const signInLink = (): string =>
  atGateway(`/login?next=${encodeURIComponent(location.pathname.slice(PREFIX.length) + location.search)}`);
