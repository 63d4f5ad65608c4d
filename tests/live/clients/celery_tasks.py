"""A Celery application for test_libraries.py. Run it to submit tasks and print their results."""

import os

from celery import Celery, chord  # type: ignore[import-untyped]

app = Celery(broker=os.environ["REDIS_URL"] + "/0", backend=os.environ["REDIS_URL"] + "/1")


def multiply(a: int, b: int) -> int:
    return a * b


def total(numbers: list[int]) -> int:
    return sum(numbers)


multiply_task, total_task = app.task(multiply, name="multiply"), app.task(total, name="total")

if __name__ == "__main__":
    print(multiply_task.delay(6, 7).get(timeout=90))
    print(chord(multiply_task.s(number, number) for number in range(4))(total_task.s()).get(timeout=90))
