/**
 * Reloads the page once if one of its files is missing. During a rolling update, a browser can get the document from a
 * new gateway and then ask an old one for the script.
 *
 * This file is built alone and imports nothing, so its name stays the same across releases and every gateway has it.
 */
{
  const KEY = 'muster-again';
  const isOfPage = (target: EventTarget | null): boolean =>
    target instanceof HTMLScriptElement || (target instanceof HTMLLinkElement && target.rel === 'stylesheet');

  /** Allows one reload in a row, and none without session storage. */
  const mayLoadAgain = (): boolean => {
    try {
      const isFirst = sessionStorage.getItem(KEY) === null;
      if (isFirst) sessionStorage.setItem(KEY, 'yes');
      else sessionStorage.removeItem(KEY);
      return isFirst;
    } catch {
      return false;
    }
  };

  let isMissing = false;
  addEventListener(
    'error',
    ({ target }) => {
      if (isMissing || !isOfPage(target)) return;
      isMissing = true;
      if (mayLoadAgain()) location.reload();
      else
        addEventListener('load', () => {
          document.body.textContent =
            'A part of this page could not be loaded. Its gateways may be in the middle of an update: reload it in a minute.';
        });
    },
    true,
  );
  addEventListener('load', () => {
    try {
      if (!isMissing) sessionStorage.removeItem(KEY);
    } catch {
      // Without storage there is nothing to clear.
    }
  });
}
