export { type HabitName, HABITS } from './consumers/habits.js';
export { simulateConsumer } from './consumers/simulate-consumer.js';
export { feedDamagedPackets } from './gossip/damaged-packets.js';
export { falseFailures, propagation, quietBytesPerSecond } from './gossip/scenarios.js';
