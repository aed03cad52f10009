/** Confirms each purchase. One without an address makes its handler throw, and Kafka delivers it again until `DEFAULT_EMAIL` is set. */
import { Controller } from '@nestjs/common';
import { EventPattern, Payload, Transport } from '@nestjs/microservices';
import { brokers, createApp, database, env, host, port } from './common.js';

@Controller()
class MailController {
  @EventPattern('purchases')
  async confirm(@Payload() { id, email }: { id: number; email: string }): Promise<void> {
    await database.query('INSERT INTO shop.mails VALUES ($1, $2)', [id, (email ?? env.DEFAULT_EMAIL).toLowerCase()]);
  }
}

const app = await createApp({ controllers: [MailController] });
app.connectMicroservice({
  transport: Transport.KAFKA,
  options: { client: { brokers }, consumer: { groupId: 'mailer' } },
});
await app.startAllMicroservices();
await app.listen(port, host);
