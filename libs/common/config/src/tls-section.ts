/** TLS settings of Muster's services: own certificate, trusted CAs and client certificates. */
import { z } from 'zod';

const file = (doc: string) => z.string().min(1).optional().meta({ doc });
const lowerCase = (value: unknown): unknown => (typeof value === 'string' ? value.toLowerCase() : value);

const fields = z.strictObject({
  certFile: file(
    'PEM file of the certificate of this service, with any intermediate certificates. Enables HTTPS, and serves as client certificate in calls to others. Reloaded when it changes, as are the next two files. See [security](../operating/security.md#tls).',
  ),
  keyFile: file('PEM file of the unencrypted key of that certificate.'),
  caFile: file(
    'PEM file of the CA certificates to trust for other services and for callers; by default those of Node.',
  ),
  serverName: z
    .string()
    .regex(/^[A-Za-z0-9._-]{1,253}$/, 'must be a host name')
    .optional()
    .meta({
      doc: 'Name to verify in the certificates of other services, instead of the host that was called. For services whose addresses change.',
    }),
  clientCerts: z
    .preprocess(lowerCase, z.enum(['off', 'ask', 'require']))
    .prefault('off')
    .meta({
      doc: 'Whether client certificates are verified against `tls.caFile`: `ask` refuses invalid ones, `require` also refuses callers without one. Health and metrics stay open.',
      range: 'off, ask, require',
    }),
  allowPlain: z.boolean().default(false).meta({
    doc: 'Whether the HTTP port, and the Raft port of a coordinator, also accept connections without TLS. For moving a running cluster to TLS.',
  }),
  redirectBrowsers: z.boolean().optional().meta({
    doc: 'Whether a gateway that takes both sends a browser on another machine to HTTPS before it shows the page or the sign-in form. Requests through a proxy are never redirected.',
    defaultDoc: 'true for `muster server` in a new folder, else false',
  }),
});

export type TlsSettings = z.output<typeof fields>;

export const tls = fields.superRefine(({ certFile, keyFile, caFile, clientCerts, allowPlain }, context) => {
  const refuse = (name: keyof TlsSettings, message: string): void =>
    context.addIssue({ code: 'custom', path: [name], message });
  if (certFile !== undefined && keyFile === undefined) refuse('keyFile', 'must name the key of tls.certFile');
  if (keyFile !== undefined && certFile === undefined) refuse('certFile', 'must name the certificate of tls.keyFile');
  if (clientCerts === 'off') return;
  if (certFile === undefined)
    refuse('clientCerts', 'must be "off" without tls.certFile: nobody shows a certificate over plain HTTP');
  else if (caFile === undefined)
    refuse('clientCerts', 'must be "off" without tls.caFile, which names the authorities of callers');
  if (clientCerts === 'require' && allowPlain)
    refuse(
      'clientCerts',
      'must be "ask" or "off" while tls.allowPlain is true: nobody shows a certificate over plain HTTP',
    );
});
