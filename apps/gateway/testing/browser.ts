/** A minimal browser: cookies and forms only. */

export class Browser {
  readonly cookies = new Map<string, string>();

  constructor(readonly base: string) {}

  async get(path: string, headers: Record<string, string> = {}): Promise<Response> {
    return this.send(path, {}, { accept: 'text/html', ...headers });
  }

  /** Submits a same-origin form. */
  async submit(
    path: string,
    fields: Readonly<Record<string, string>>,
    headers: Record<string, string> = {},
  ): Promise<Response> {
    return this.send(
      path,
      { method: 'POST', body: new URLSearchParams(fields) },
      { accept: 'text/html', origin: new URL(this.base).origin, 'sec-fetch-site': 'same-origin', ...headers },
    );
  }

  async post(path: string, body: object, headers: Record<string, string> = {}): Promise<Response> {
    return this.send(
      path,
      { method: 'POST', body: JSON.stringify(body) },
      { 'content-type': 'application/json', ...headers },
    );
  }

  private async send(path: string, init: RequestInit, headers: Record<string, string>): Promise<Response> {
    const cookie = [...this.cookies].map(([name, value]) => `${name}=${value}`).join('; ');
    const response = await fetch(new URL(path, this.base), {
      ...init,
      headers: cookie === '' ? headers : { ...headers, cookie },
      redirect: 'manual',
    });
    for (const line of response.headers.getSetCookie()) {
      const [pair = ''] = line.split(';', 1);
      const [name, value] = [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)];
      if (line.includes('Max-Age=0')) this.cookies.delete(name);
      else this.cookies.set(name, value);
    }
    return response;
  }
}
