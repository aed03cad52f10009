export { type HabitName, HABITS } from './consumers/habits.js';
export { simulateConsumer } from './consumers/simulate-consumer.js';
export { feedDamagedPackets } from './gossip/damaged-packets.js';
export { coordinateErrors, falseAlarms, losses, propagation, quietBytesPerSecond } from './gossip/scenarios.js';
export { crashKnownMs, pairedRuns, settingsOf } from './gossip/with-coordinator.js';
export { SeededRandom } from './seeded-random.js';
export { simulateRollout } from './incidents/rollouts.js';
export { type IncidentOutcome, largeIncident, simulateIncident } from './incidents/simulate-incident.js';
