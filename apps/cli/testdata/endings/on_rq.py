"""`serve` runs a worker, and `call ENDING` exits with 0 if that job succeeds."""

import os
import sys
import time

import redis
import rq

import endings

store = redis.Redis.from_url(os.environ["REDIS_URL"])

if sys.argv[1] == "serve":
    # No entry point loads this instrumentation.
    from opentelemetry_instrumentation_rq import RQInstrumentor

    RQInstrumentor().instrument()
    rq.Worker(["work"], connection=store).work()
else:
    ending = sys.argv[2]
    limit_s = endings.LIMIT_S if ending == "time_limit" else 60
    job = rq.Queue("work", connection=store).enqueue(f"endings.{ending}", job_timeout=limit_s)
    while job.get_status() not in ("finished", "failed"):
        time.sleep(0.1)
    sys.exit(job.get_status() != "finished" or not isinstance(job.return_value(), str))
