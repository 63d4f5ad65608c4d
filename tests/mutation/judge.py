"""Runs an exercise's checks on mutants through `kvorum exercise judge`, and caches the verdicts."""

import hashlib
import json
import subprocess
from enum import Enum
from pathlib import Path


class Verdict(Enum):
    # A test that doesn't depend on the seed fails.
    DIRECTED = "directed"
    # Only random tests fail, but they fail on every seed.
    RANDOM = "random"
    # The mutant passes on at least one seed.
    SURVIVED = "survived"


class Judge:
    """One `kvorum` process. With `resume`, a failure that an earlier build found isn't checked again."""

    def __init__(self, command: Path, cache: Path, resume: bool) -> None:
        self.build = hashlib.sha256(command.read_bytes()).hexdigest()[:16]
        self.cache = cache
        self.failures: dict[str, str | None] = {}
        cache.parent.mkdir(parents=True, exist_ok=True)
        cache.touch()
        for line in cache.read_text(encoding="utf-8").splitlines():
            build, key, failure = json.loads(line)
            if build == self.build or (resume and failure):
                self.failures[key] = failure
        self.process = subprocess.Popen(
            [command, "exercise", "judge"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8"
        )

    def close(self) -> None:
        self.process.communicate()

    def verdict(self, exercise: str, code: str, seeds: int) -> Verdict:
        if self.failure(exercise, code, "directed", 1):
            return Verdict.DIRECTED
        if all(self.failure(exercise, code, "all", seed) for seed in range(1, seeds + 1)):
            return Verdict.RANDOM
        return Verdict.SURVIVED

    def failure(self, exercise: str, code: str, scope: str, seed: int) -> str | None:
        """Returns the report of the first test that fails, or `None` if `code` passes."""
        request = json.dumps({"exercise": exercise, "code": code, "scope": scope, "seed": seed})
        key = hashlib.sha256(request.encode()).hexdigest()[:32]
        if key not in self.failures:
            self.failures[key] = self.ask(request)
            with self.cache.open("a", encoding="utf-8") as cache:
                print(json.dumps([self.build, key, self.failures[key]]), file=cache)
        return self.failures[key]

    def ask(self, request: str) -> str | None:
        assert self.process.stdin and self.process.stdout
        print(request, file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        if not line:
            raise SystemExit("`kvorum exercise judge` stopped. Rebuild the command if it is older than the exercises.")
        failure = json.loads(line)
        return failure and "\n".join([failure["test"], *failure["report"], *failure["program"]])
