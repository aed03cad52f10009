export { type HabitName, HABITS } from './consumers/habits.js';
export { simulateConsumer } from './consumers/simulate-consumer.js';
