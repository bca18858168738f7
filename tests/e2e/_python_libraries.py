"""Python libraries with their default settings, on the server at AIKV_TEST_URL.

The argument names the function to run. A failed check ends the program with an error.
"""

import operator
import os
import sys

URL = os.environ["AIKV_TEST_URL"]
WAIT_SECONDS = 120
ENTRIES = {f"item:{index}": index for index in range(30)}


def check(actual, expected):
    if actual != expected:
        raise AssertionError(f"expected {expected!r}, got {actual!r}")


def use_celery():
    from celery import Celery, chord
    from celery.contrib.testing.worker import start_worker

    app = Celery("tasks", broker=URL, backend=URL)

    @app.task(name="divide")
    def divide(dividend, divisor):
        return dividend // divisor

    @app.task(name="total")
    def total(numbers):
        return sum(numbers)

    with start_worker(app, perform_ping_check=False, shutdown_timeout=WAIT_SECONDS):
        check(divide.delay(6, 3).get(WAIT_SECONDS), 2)
        check(divide.apply_async((8, 2), priority=6).get(WAIT_SECONDS), 4)
        failure = divide.delay(1, 0).get(WAIT_SECONDS, propagate=False)
        check(type(failure), ZeroDivisionError)
        halves = [divide.s(2 * number, 2) for number in range(10)]
        check(chord(halves)(total.s()).get(WAIT_SECONDS), 45)


def use_rq():
    from redis import Redis
    from rq import Queue, Worker

    redis = Redis.from_url(URL)
    high, low = Queue("high", connection=redis), Queue("low", connection=redis)
    first = low.enqueue(operator.add, 1, 2)
    dependent = high.enqueue(operator.mul, 3, 4, depends_on=first)
    failing = high.enqueue(operator.floordiv, 1, 0)
    check(dependent.get_status(), "deferred")
    Worker([high, low], connection=redis).work(burst=True)
    check([first.result, dependent.result], [3, 12])
    check(high.failed_job_registry.get_job_ids(), [failing.id])
    check([len(high), len(low)], [0, 0])


def use_django():
    from django.conf import settings

    backend = {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": URL}
    settings.configure(CACHES={"default": backend})
    from django.core.cache import cache

    cache.set_many({**ENTRIES, "other": "stays"})
    check(dict(cache.get_many(ENTRIES)), ENTRIES)
    cache.delete_many(list(ENTRIES)[:10])
    check(cache.delete_pattern("item:*"), 20)
    check(dict(cache.get_many([*ENTRIES, "other"])), {"other": "stays"})


globals()[sys.argv[1]]()
