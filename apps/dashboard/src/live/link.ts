/** How the page is connected to its gateway. */
export type Link =
  /** No message has arrived yet. */
  | { readonly state: 'opening' }
  | { readonly state: 'open' }
  /** `why`: what the gateway said when it refused; null when it is not reached at all. */
  | { readonly state: 'lost'; readonly sinceUnixMs: number; readonly why: string | null }
  /** The gateway requires a sign-in. */
  | { readonly state: 'signed-out' };

/** What goes from the shared worker to each tab. */
export type ToTab =
  | { readonly kind: 'message'; readonly message: import('./brief-message.js').BriefMessage; readonly quietMs: number }
  | { readonly kind: 'link'; readonly link: Link }
  /** The user has changed. */
  | { readonly kind: 'forget' };

/** What a tab sends to the shared worker. */
export type ToWorker = 'hello' | 'again' | 'bye';
