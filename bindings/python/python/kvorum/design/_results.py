"""The results of running and checking a design."""

from collections.abc import Callable
from dataclasses import asdict, dataclass, field
from html import escape
from typing import Any

from kvorum.design import _html, records
from kvorum.design.records import ClaimVerdict

_PLAYER_HEIGHT_PIXELS = 560
_MARKS = {
    ClaimVerdict.HOLDS: '<b style="color:#2e9e63">✓</b>',
    ClaimVerdict.FAILS: '<b style="color:#e5534b">✕</b>',
    ClaimVerdict.UNKNOWN: '<b style="color:#c68400">?</b>',
}


class LoadRun(records.LoadRun):
    """A design's latency, errors and cost under its workload, from a queueing model. A notebook shows its charts."""

    def to_row(self) -> dict[str, Any]:
        """Returns the main figures as one row of a table that compares runs."""
        return asdict(self.overall) | {
            "cost_usd": self.cost.total_usd,
            "bottleneck": self.bottleneck.id,
            "utilization": self.bottleneck.utilization,
            "is_overloaded": self.is_overloaded,
            "recovery_seconds": self.recovery_seconds,
        }

    def __repr__(self) -> str:
        return self.description

    def _repr_html_(self) -> str:
        return _html.charts(self.svg, self.description)


class DesignReview(records.DesignReview):
    """A design's worst failures, its verdicts, and the stated and assumed values that they rest on."""

    def __repr__(self) -> str:
        return self.description

    def _repr_html_(self) -> str:
        return _html.text(self.description)


class ClaimResult(records.ClaimResult):
    """The result of checking one claim or requirement. It is true only if the claim holds."""

    def __bool__(self) -> bool:
        return self.verdict == ClaimVerdict.HOLDS

    def __repr__(self) -> str:
        return self.description

    def _repr_html_(self) -> str:
        title, _, details = self.description.partition("\n")
        svg = self.counterexample and self.counterexample.svg
        return (
            f'<details{"" if self else " open"}><summary style="cursor:pointer">'
            f"{_MARKS[self.verdict]} <b>{escape(title)}</b></summary>"
            f'<div style="margin:4px 32px">{_html.charts(svg, details) if svg else _html.text(details)}</div></details>'
        )


@dataclass(frozen=True, repr=False)
class CheckReport:
    """The results of a check. It is true only if all of them hold. A notebook can play its counterexamples."""

    results: list[ClaimResult]
    """One result for each claim or requirement."""
    _render_page: Callable[[list[ClaimResult]], str] = field(compare=False)
    extra_requirements: list[ClaimResult] = field(default_factory=list, kw_only=True)
    """The requirements of a store with parts that the design's scenario doesn't count."""
    trade_offs: list[ClaimResult] = field(default_factory=list, kw_only=True)
    """The guarantees that a sound store with parts can give up. They don't affect ``passed``."""
    figures: list[records.StoreFigure] = field(default_factory=list, kw_only=True)
    """The measurements of a store with parts, such as its write latency."""

    @property
    def passed(self) -> bool:
        """Whether every result holds. An unknown result never passes."""
        return bool(self.results) and all(self.results)

    @property
    def failures(self) -> list[ClaimResult]:
        """The results that fail or are unknown."""
        return [result for result in self.results if not result]

    def assert_passed(self) -> None:
        """Raises AssertionError unless every result holds. The message has each counterexample and any fix."""
        __tracebackhide__ = True
        if not self.passed:
            title = f"The design didn't pass {len(self.failures)} of {len(self.results)} checks."
            raise AssertionError("\n".join([title, *map(str, self.failures)]))

    def to_html(self) -> str:
        """Returns a page that works offline, and plays each simulated counterexample on the design's drawing."""
        return self._render_page(self.failures)

    def __bool__(self) -> bool:
        return self.passed

    def __repr__(self) -> str:
        return "\n".join(map(str, self.results))

    def _repr_html_(self) -> str:
        examples = [result.counterexample for result in self.results]
        can_play = any(it and (it.steps or it.script) for it in examples)
        player = _html.frame(self.to_html(), _PLAYER_HEIGHT_PIXELS) if can_play else ""
        return "".join(result._repr_html_() for result in self.results) + player
