/** Names the route of a request. Django's routes may be regular expressions, which are rewritten to read like its paths. */

const METHODS = new Set('GET HEAD POST PUT PATCH DELETE OPTIONS QUERY'.split(' '));
export const PRINTABLE = /^[^\p{C}]+$/u;
const IS_EXPRESSION = /\(\?P<|(?:^|\/)\^|(?:\$|\\Z)$/;
/** Matches an escaped character, a set of characters, the start of a named group, or any other character. */
const TOKEN = /\\.|\[\^?\]?(?:\\.|[^\]\\])*\]|\(\?P<\w+>|./g;
const ANCHORS = new Set(['^', '$', '?', '\\A', '\\Z']);

export function nameRoute(method: string, pattern: string | undefined): string {
  const shownMethod = METHODS.has(method) ? method : 'HTTP';
  if (pattern === undefined || !PRINTABLE.test(pattern)) return `${shownMethod} /*`;
  const path = IS_EXPRESSION.test(pattern) ? rewriteExpression(pattern) : pattern;
  // Django's routes begin without a slash, and Go's may begin with their method.
  return `${shownMethod} ${path.replace(/^(?:[A-Z]+ )?\/?/, '/')}`;
}

/** Replaces each outermost group by its name, as in `books/<number>/`. */
function rewriteExpression(expression: string): string {
  let [path, depth] = ['', 0];
  for (const [token] of expression.matchAll(TOKEN)) {
    if (token.startsWith('(')) {
      if (depth++ === 0) path += token === '(' ? '<part>' : token.slice('(?P'.length);
    } else if (token === ')') depth = Math.max(0, depth - 1);
    else if (depth === 0 && !ANCHORS.has(token)) path += token.replace(/^\\(?=\W)/, '');
  }
  return path;
}
