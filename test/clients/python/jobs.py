"""The judge's application of Celery, with default settings. A worker imports this file; run by itself, it adds jobs.
judge_queues_test.go describes the environment and the output."""

import itertools
import os
import time

from celery import Celery

app = Celery("jobs", broker=os.environ["REDIS_URL"])


def finishing():
    return os.path.exists(os.environ["FINISH"])


def say(line):
    os.write(1, f"{line}\n".encode())  # a worker redirects print to its log


@app.task(name="job")
def job(number):
    if not finishing():
        time.sleep(0.1)
    say(f"ran {number}")


def add(number):
    began = time.monotonic()
    try:
        job.delay(number)
    except Exception as error:
        say(f"failed {number} {error}")
        return False
    say(f"added {number} {time.monotonic() - began}")
    return True


if __name__ == "__main__":
    for number in itertools.count(1):
        last = finishing()
        if add(number) and last:
            break
        if number >= int(os.environ["BACKLOG"]):
            time.sleep(0.1)
