/** Eight requests a second to the shop. One in ten is a mistake of the customer, and one purchase in fifty meets a bug. */
import type { ShopDeployment } from './deployment.js';

const EVERY_MS = 125;
const TIMEOUT_MS = 20_000;

export class Customers {
  sent = 0;
  private readonly timer = setInterval(() => void this.next(), EVERY_MS);

  constructor(private readonly shop: Pick<ShopDeployment, 'webUrls'>) {}

  /** Tries the other instance of `web` if one cannot be reached. Never rejects. */
  async ask(path: string, body?: object): Promise<void> {
    const webs = this.shop.webUrls();
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const post = body && {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    };
    for (const url of this.sent % 2 === 0 ? webs : webs.toReversed()) {
      const answer = fetch(url + path, { ...post, signal }).then((one) => one.text());
      if ((await answer.catch(() => null)) !== null) return;
    }
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private next(): Promise<void> {
    const at = ++this.sent;
    const id = at % 10 === 1 ? 999_999 : 1;
    if (at % 3 === 1) return this.ask(`/products/${id}`);
    if (at % 3 === 2) return this.ask(`/orders/${id}`);
    return this.ask('/orders', { productId: id, email: 'a@example.com', country: at % 150 === 0 ? 'xx' : 'de' });
  }
}
