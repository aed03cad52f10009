/** OpenAPI description of sign-in and orders, which are not Nest routes. */
import { answerOf, OPERATOR_ORDERS, operatorResultSchema } from '@muster/contracts';

const text = { type: 'string' };
const json = (schema: object): object => ({ content: { 'application/json': { schema } } });
const objectOf = (properties: Readonly<Record<string, object>>, required = Object.keys(properties)): object => ({
  type: 'object',
  properties,
  // OpenAPI forbids an empty `required` list.
  ...(required.length === 0 ? {} : { required }),
});

const SESSION = objectOf({
  user: text,
  role: { type: 'string', enum: ['viewer', 'operator'] },
  csrfToken: { type: 'string', description: 'Send it in X-CSRF-Token with every request that changes something.' },
  expiresAtUnixMs: { type: 'integer', nullable: true, description: 'Null for callers that need no session.' },
});
const REFUSED = {
  401: { description: 'nobody is signed in, or the credential is wrong' },
  403: { description: 'the role or X-CSRF-Token is missing, or a foreign page asks' },
  503: { description: 'the session store is unavailable' },
};
const NO_PROVIDER = {
  404: { description: 'this gateway knows no provider' },
  503: { description: 'the provider does not answer' },
};
const tags = ['sign-in'];

export const signInPaths = (): Record<string, object> => ({
  '/login': {
    get: {
      tags,
      operationId: 'showSignIn',
      summary: 'The sign-in page.',
      responses: { 200: { description: 'a form that needs no script', content: { 'text/html': { schema: text } } } },
    },
    post: {
      tags,
      operationId: 'signIn',
      summary: 'Signs in, by JSON or as a form.',
      requestBody: {
        required: true,
        ...json(objectOf({ name: text, password: text, next: text }, ['name', 'password'])),
      },
      responses: {
        200: { description: 'signed in; the response sets the cookie', ...json(SESSION) },
        303: { description: 'the same for a form: leads to `next`' },
        ...REFUSED,
        429: { description: 'too many tries; Retry-After says how long to wait' },
      },
    },
  },
  '/logout': {
    post: {
      tags,
      operationId: 'signOut',
      summary: 'Ends the session.',
      responses: { 204: { description: 'signed out' }, 303: { description: 'the same for a form' }, ...REFUSED },
    },
  },
  '/login/oidc': {
    get: {
      tags,
      operationId: 'signInAtProvider',
      summary: 'Redirects to the OpenID Connect provider.',
      responses: { 303: { description: 'the page of the provider' }, ...NO_PROVIDER },
    },
  },
  '/login/oidc/callback': {
    get: {
      tags,
      operationId: 'returnFromProvider',
      summary: 'Where the provider sends people back to.',
      responses: { 303: { description: 'signed in' }, ...NO_PROVIDER, ...REFUSED },
    },
  },
  '/api/session': {
    get: {
      tags,
      operationId: 'getSession',
      summary: 'The signed-in user and their permissions.',
      responses: { 200: { description: 'the session', ...json(SESSION) }, ...REFUSED },
    },
  },
  ...Object.fromEntries(OPERATOR_ORDERS.map((order) => [`/cluster/members/{nodeId}/${order}`, orderPath(order)])),
});

const orderPath = (order: string): object => ({
  post: {
    tags: ['cluster'],
    operationId: `${order}Member`,
    summary: 'Forwarded to a coordinator on behalf of the signed-in user.',
    parameters: [{ name: 'nodeId', in: 'path', required: true, schema: text }],
    requestBody: {
      required: true,
      ...json({
        ...objectOf({ reason: { ...text, maxLength: 256 }, by: { ...text, maxLength: 128 } }, []),
        additionalProperties: false,
      }),
    },
    responses: {
      200: answerOf('the member as it is now', operatorResultSchema),
      ...REFUSED,
      404: { description: 'no member has that name' },
      409: { description: 'the state of the member does not allow that' },
    },
  },
});
