import { SERVER_WAIT_MS, TestServer } from '@muster/test-cluster';
import { until } from '@muster/testing';
import { mailServer } from '../testing/mail-server.js';

test(
  'the bundled coordinator of `muster server` loads the mail library, and sends a problem',
  async () => {
    const [server, smtp] = await Promise.all([
      TestServer.plan(),
      mailServer({ disabledCommands: ['STARTTLS', 'AUTH'] }),
    ]);
    try {
      await server.start({
        MUSTER_NOTIFY_SMTP_URL: `smtp://${smtp.address}`,
        MUSTER_NOTIFY_EMAIL_FROM: 'muster@example.com',
        MUSTER_NOTIFY_EMAIL_TO: 'ops@example.com',
        MUSTER_NOTIFY_WAIT_MS: '0',
        MUSTER_PROBLEMS_MIN_MEMBERS: 'mailer=1',
        MUSTER_PROBLEMS_GRACE_MS: '0',
      });
      const mail = await until('a mail arrives', () => smtp.mails.find(({ text }) => text?.includes('service/mailer')));
      expect(mail.recipients).toEqual(['ops@example.com']);
    } finally {
      await Promise.all([server.close(), smtp.close()]);
    }
  },
  SERVER_WAIT_MS,
);
