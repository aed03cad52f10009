"""One piece of work, as a task of Celery, a job of RQ and a consumer of RabbitMQ. Its argument says how it ends."""

import os
import sys

import pika
import redis
import rq
from celery import Celery

celery = Celery("tasks", broker=os.environ["REDIS_URL"])
store = redis.Redis.from_url(os.environ["REDIS_URL"])


class AllLent(Exception):
    pass


def remind(outcome, reader):
    store.incr("reminders")
    if outcome == "refuses":
        raise AllLent(reader)
    if outcome != "good":
        return {}["street"]


@celery.task(name="tasks.remind", bind=True)
def remind_task(self, outcome, reader):
    try:
        remind(outcome, reader)
    except KeyError as error:
        raise self.retry(exc=error, countdown=3600) if outcome == "retries" else error


def open_channel():
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.queue_declare("reminders", durable=True)
    return channel


def consume():
    channel = open_channel()
    channel.basic_consume("reminders", lambda *given: remind(*given[3].decode().split()), auto_ack=True)
    print("is ready", flush=True)
    while True:
        try:
            channel.connection.process_data_events(None)
        except KeyError:
            pass


if __name__ == "__main__":
    if sys.argv[1] == "pika":
        consume()
    # No entry point loads this instrumentation.
    from opentelemetry_instrumentation_rq import RQInstrumentor

    RQInstrumentor().instrument()
    rq.Worker(["reminders"], connection=store).work()
