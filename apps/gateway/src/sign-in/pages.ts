/** The page of sign-in: a form that needs no script. Pure. */

export interface LoginPage {
  /** The redirect target, already checked by `safeNext`. */
  readonly next: string;
  /** The name as typed, to refill the form. */
  readonly name?: string;
  readonly fault?: string;
  readonly notice?: string;
  /** False: nobody has a password. */
  readonly hasUsers: boolean;
  /** Text of the button for another provider. */
  readonly provider?: string;
  /** The path of a proxy in front, already checked by `prefixOf`. */
  readonly prefix: string;
}

export interface SignedInPage {
  readonly user: string;
  readonly role: string;
  readonly csrfToken: string;
  readonly prefix: string;
}

/** Allows no external resources, scripts or framing. Forms may post only to this origin. */
export const PAGE_HEADERS = {
  'content-type': 'text/html; charset=utf-8',
  'cache-control': 'no-store',
  'content-security-policy':
    "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  // Not `no-referrer`: browsers would then hide the origin of the form from us too.
  'referrer-policy': 'same-origin',
} as const;

export function loginPage({ next, name = '', fault, notice, hasUsers, provider, prefix }: LoginPage): string {
  const target = next === '/' ? '' : `<input type="hidden" name="next" value="${escaped(next)}">`;
  const form = `<form method="post" action="${prefix}/login">
${target}<label for="name">Name</label>
<input id="name" name="name" value="${escaped(name)}" autocomplete="username" autocapitalize="none" spellcheck="false" required${name === '' ? ' autofocus' : ''}${describedBy(fault)}>
<label for="password">Password</label>
<input id="password" name="password" type="password" autocomplete="current-password" required${name === '' ? '' : ' autofocus'}${describedBy(fault)}>
<button>Sign in</button>
</form>`;
  const other =
    provider === undefined
      ? ''
      : `<p><a class="button" href="${prefix}/login/oidc${next === '/' ? '' : `?next=${encodeURIComponent(next)}`}">${escaped(provider)}</a></p>`;
  const nobody = `<p>Nobody can sign in here yet. Whoever runs this gateway adds the first one:</p>
<pre>muster user add NAME --role operator</pre>`;
  return page(
    'Sign in',
    [
      fault === undefined ? '' : `<p id="fault" class="fault" role="alert">${escaped(fault)}</p>`,
      notice === undefined ? '' : `<p role="status">${escaped(notice)}</p>`,
      hasUsers ? form : provider === undefined ? nobody : '',
      other,
    ].join('\n'),
  );
}

export const signedInPage = ({ user, role, csrfToken, prefix }: SignedInPage): string =>
  page(
    'Signed in',
    `<p>You are signed in as <strong>${escaped(user)}</strong>, ${role === 'operator' ? 'an operator' : 'a viewer'}.</p>
<p><a class="button" href="${prefix}/ui/">See the cluster</a></p>
<form method="post" action="${prefix}/logout"><input type="hidden" name="csrfToken" value="${escaped(csrfToken)}"><button>Sign out</button></form>`,
  );

const describedBy = (fault: string | undefined): string =>
  fault === undefined ? '' : ' aria-invalid="true" aria-describedby="fault"';

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};
export const escaped = (text: string): string => text.replaceAll(/[&<>"']/g, (sign) => ENTITIES[sign] ?? sign);

const page = (title: string, content: string): string => `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<title>${title} · Muster</title>
<link rel="icon" href="data:,">
<style>${STYLE}</style>
</head>
<body>
<main>
<p class="brand">Muster</p>
<h1>${title}</h1>
${content}
</main>
</body>
</html>
`;

/** The colours of the other pages; each pair has a contrast of 4.5 or more. */
const STYLE = `
:root{--ground:#f8f8f5;--raised:#fff;--line:#e2e2dc;--edge:#81898f;--ink:#1c2126;--ink2:#5a646d;--out:#bd1f2d;--accent:#22587a;--on-accent:#fff}
@media(prefers-color-scheme:dark){:root{--ground:#121518;--raised:#1a1e22;--line:#2b3137;--edge:#78828a;--ink:#e7eaec;--ink2:#9ba6af;--out:#ff7a70;--accent:#8cc4e4;--on-accent:#121518}}
*{box-sizing:border-box}
body{margin:0;min-height:100vh;display:grid;place-items:center;background:var(--ground);color:var(--ink);font:16px/1.5 system-ui,sans-serif}
main{width:min(23rem,100vw);padding:24px}
.brand{margin:0;color:var(--ink2)}
h1{margin:0 0 24px;font-size:30px;line-height:1.2}
form{display:grid}
label{margin-bottom:4px}
input{min-width:0;margin-bottom:16px;padding:10px 12px;border:1px solid var(--edge);border-radius:4px;background:var(--raised);color:inherit;font:inherit}
input[aria-invalid]{border-color:var(--out)}
button,.button{display:block;margin-top:8px;padding:10px 16px;border:1px solid var(--accent);border-radius:4px;font:inherit;font-weight:600;text-align:center;text-decoration:none;cursor:pointer}
button{background:var(--accent);color:var(--on-accent)}
.button{color:var(--accent)}
:focus-visible{outline:3px solid var(--accent);outline-offset:2px}
.fault{margin:0 0 16px;color:var(--out)}
pre{padding:12px;border:1px solid var(--line);background:var(--raised);white-space:pre-wrap}`;
