/** What the agent reads of AMQP 0-9-1. */
const methodId = (classId: number, method: number): number => (classId << 16) + method;

export const METHODS = {
  declareQueue: methodId(50, 10),
  deleteQueue: methodId(50, 40),
  consume: methodId(60, 20),
  cancel: methodId(60, 30),
  ack: methodId(60, 80),
  reject: methodId(60, 90),
  recover: methodId(60, 110),
  nack: methodId(60, 120),
};

/** Further messages of a channel are not followed until earlier ones are acknowledged. */
export const UNSETTLED_MAX = 10_000;

export interface Acknowledgement {
  readonly deliveryTag: number;
  readonly multiple?: boolean;
}

export const ALL: Acknowledgement = { deliveryTag: 0, multiple: true };

/** Removes and returns what it acknowledges. `open` is in the order of its tags. */
export function takeSettled<T>(open: Map<number, T>, { deliveryTag, multiple }: Acknowledgement): T[] {
  const settled: T[] = [];
  for (const tag of multiple ? open.keys() : [deliveryTag]) {
    if (deliveryTag > 0 && tag > deliveryTag) break;
    const one = open.get(tag);
    if (one !== undefined) settled.push(one);
    open.delete(tag);
  }
  return settled;
}

/** Named by the broker, meant for replies, or with a generated id. */
const TEMPORARY = /^$|^amq\.|repl(?:y|ies)|(?=[a-f]*\d)[\da-f]{8}/i;

export const isWorkQueue = (name: unknown): name is string => typeof name === 'string' && !TEMPORARY.test(name);
