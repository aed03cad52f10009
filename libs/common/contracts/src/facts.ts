/** The building blocks of facts: the typed form that travels beside a sentence. */
import { z } from 'zod';

export const variant = <const Kind extends string, Shape extends z.ZodRawShape = Record<never, never>>(
  kind: Kind,
  description: string,
  shape: Shape = {} as Shape,
) => z.object({ kind: z.literal(kind), ...shape }).describe(description);

/**
 * A field with facts. It is absent in what release 2.0 wrote. A reader drops facts that it does not know, such as a kind
 * of a later release, and keeps the record with its sentence.
 */
export const factsField = <Facts extends z.ZodType>(facts: Facts) => facts.optional().catch(undefined).optional();
