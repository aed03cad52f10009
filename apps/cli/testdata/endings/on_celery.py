"""`call ENDING` exits with 0 if that task succeeds, or is refused by the application."""

import os
import sys

from celery import Celery

import endings

app = Celery("on_celery", broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])

for end in [*endings.PLAIN, endings.refusal]:
    limit_s = endings.LIMIT_S if end is endings.time_limit else None
    app.task(name=f"endings.{end.__name__}", time_limit=limit_s)(end)

if __name__ == "__main__":
    try:
        app.send_task(f"endings.{sys.argv[2]}").get(timeout=60)
    except endings.SoldOut:
        pass
