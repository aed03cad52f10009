// A Kafka consumer that only parses each record. `GET /N` is answered once it has handled N records.
const { createServer } = require('node:http');
const { Kafka, logLevel } = require('kafkajs');

const { KAFKA_BROKER, PORT } = process.env;
const topic = `orders-${PORT}`;
const consumer = new Kafka({ brokers: [KAFKA_BROKER], logLevel: logLevel.NOTHING }).consumer({ groupId: topic });
let handled = 0;
let cents = 0;
let waiting;

function answerIfDue() {
  if (waiting === undefined || handled < waiting.count) return;
  waiting.response.end(JSON.stringify({ handled, cents }));
  waiting = undefined;
}

async function eachMessage({ message }) {
  cents += JSON.parse(message.value).cents;
  handled += 1;
  answerIfDue();
}

async function main() {
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage });
  createServer((request, response) => {
    waiting = { count: Number(request.url.slice(1)), response };
    answerIfDue();
  }).listen(PORT, '127.0.0.1');
}

void main();
