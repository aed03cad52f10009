/** Light or dark: as the system says, until somebody chooses. */

const KEY = 'muster-theme';

/** Storage may be forbidden; then the choice lasts as long as the page. */
function stored(): string | null {
  try {
    return localStorage.getItem(KEY);
  } catch {
    return null;
  }
}

export function showTheme(): void {
  const theme = stored();
  if (theme === 'light' || theme === 'dark') document.documentElement.dataset.theme = theme;
}

export function switchTheme(): void {
  const now = document.documentElement.dataset.theme ?? (isSystemDark() ? 'dark' : 'light');
  const next = now === 'dark' ? 'light' : 'dark';
  document.documentElement.dataset.theme = next;
  try {
    localStorage.setItem(KEY, next);
  } catch {
    // Without storage, the choice lasts until the next page load.
  }
}

const isSystemDark = (): boolean => matchMedia('(prefers-color-scheme: dark)').matches;
