/** The section `problems`. */
import { serviceSchema } from '@muster/contracts';
import { GRACE_MS_DEFAULT } from '@muster/problems';
import { addressIn } from '@muster/reports';
import { z } from 'zod';

const DAY_MS = 86_400_000;

const count = z.preprocess(
  (value) => (typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value),
  z.int().min(0).max(100_000),
);

const ADDRESS = /^(?:[\w.-]+|\[[\da-f:]+\]):\d{1,5}$/i;
const placeOf = (text: string): string => addressIn(`tcp://${text}`)?.place ?? text;

const aliases = z
  .record(z.string(), z.string())
  .superRefine((all, context) => {
    for (const [address, alias] of Object.entries(all))
      if (!ADDRESS.test(address) || !(ADDRESS.test(alias) || serviceSchema.safeParse(alias).success))
        context.addIssue({
          code: 'custom',
          message: 'each alias must be HOST:PORT=SERVICE or HOST:PORT=HOST:PORT',
        });
  })
  .overwrite((all) => Object.fromEntries(Object.entries(all).map((pair) => pair.map(placeOf))));

export const problems = z.strictObject({
  minMembers: z.record(serviceSchema, count).prefault({}).meta({
    doc: 'The least number of members that each service needs: `billing=3,web=2`. It overrides the tag `minMembers`, and holds also for a service that has no member at all.',
    defaultDoc: 'none',
  }),
  aliases: aliases.prefault({}).meta({
    doc: 'Who stands behind an address, where Muster cannot see it: a service, or another address of the same dependency. `api.example.com:443=billing,pooler:6432=db:5432`. It changes messages, and no routing.',
    defaultDoc: 'none',
  }),
  graceMs: z.int().min(0).max(DAY_MS).default(GRACE_MS_DEFAULT).meta({
    doc: 'How long these are no problem yet: too few members after an orderly stop, a member that is slow or not ready, a service whose members are all DEGRADED, a watched Kafka that does not answer, a bus that was never reached.',
    unit: 'ms',
    range: '0 to 86400000',
    raising: 'Slower rollouts stay silent; a service that was scaled down too far is told later.',
  }),
  closeAfterMs: z.int().min(0).max(DAY_MS).default(30_000).meta({
    doc: 'How long a problem must be over before its closing is told. Trouble that returns sooner is the same problem.',
    unit: 'ms',
    range: '0 to 86400000',
    raising: 'Fewer messages about trouble that comes and goes.',
  }),
});

export type ProblemSettings = z.output<typeof problems>;
