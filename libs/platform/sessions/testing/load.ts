/**
 * A process that writes sessions as fast as it can, for `npm run bench -- sessions`. Run by Node as it is, asked over IPC:
 * `begin` makes sessions, `write` adds one to each in turn, `count` tells what is there.
 */
import { openStore } from '@muster/shared-store';
import { Sessions } from '../dist/index.js';

type Question = { readonly id: number } & (
  | { readonly call: 'begin'; readonly sessions: number }
  | { readonly call: 'write'; readonly tokens: readonly string[]; readonly writes: number }
  | { readonly call: 'count'; readonly tokens: readonly string[] }
);

const [url = '', namespace = 'load'] = process.argv.slice(2);
const store = await openStore({ url, namespace, timeoutMs: 60_000 });
const sessions = new Sessions({ store, outageMs: 0 });

async function answer(question: Question): Promise<unknown> {
  switch (question.call) {
    case 'begin': {
      const users = Array.from({ length: question.sessions }, (_, at) => `user-${at}`);
      return Promise.all(users.map(async (user) => (await sessions.signIn({ user })).token));
    }
    case 'write':
      return Promise.all(
        Array.from({ length: question.writes }, async (_, at) => {
          const startedMs = performance.now();
          await sessions.change(question.tokens[at % question.tokens.length] ?? '', ({ sum }) => ({
            sum: Number(sum ?? 0) + 1,
          }));
          return performance.now() - startedMs;
        }),
      );
    case 'count': {
      const found = await Promise.all(question.tokens.map((token) => sessions.read(token)));
      return found.reduce((sum, one) => sum + Number(one?.session.data['sum'] ?? 0), 0);
    }
  }
}

process.on('message', (question: Question) => {
  answer(question).then(
    (value) => process.send?.({ id: question.id, value }),
    (error: Error) => process.send?.({ id: question.id, error: error.message }),
  );
});
