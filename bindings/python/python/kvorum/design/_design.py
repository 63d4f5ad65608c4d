"""The ``Design`` class."""

import os
from collections.abc import Iterable, Mapping
from copy import copy
from pathlib import Path
from typing import Any, Self, Unpack

from kvorum.design import _html, names
from kvorum.design._calls import Setting, call, decode, format_settings, part_names, require_strings
from kvorum.design._results import CheckReport, ClaimResult, DesignReview, LoadRun
from kvorum.design.records import DesignContents, ReviewQuestions, StoreFigure, StorePart

_DRAWING_HEIGHT_PIXELS = 340
_OPEN_STORE_HEIGHT_PIXELS = 560


class Design:
    """A system design: boxes, the arrows between them, a workload and some claims. A notebook shows its drawing.

    A design is immutable, so each ``with_`` method returns a new one. Kinds and settings are those of a design file.
    A value is text such as "50k", a number, a bool or a timedelta, and None restores the default. An unfinished design
    is allowed, so a wrong setting raises InvalidArgument only when the design runs. An existing box can be named by
    its ID or its label. ``Kind``, ``Claim`` and ``Example`` have constants for the names.
    """

    # The drawing as its author wrote it, with its groups and other diagrams, until the design changes.
    _source: str | None = None

    def __init__(self, text: str = "") -> None:
        """Parses a design file, a Mermaid flowchart or an Excalidraw drawing. By default, the design is empty."""
        self._contents: dict[str, Any] = call("parse", text=text)
        self._catalog: str | None = None
        self._source = text

    @classmethod
    def load(cls, path: str | os.PathLike[str]) -> Self:
        """Reads a file in any of those formats."""
        try:
            return cls(Path(path).read_text(encoding="utf-8"))
        except UnicodeDecodeError as error:
            error.add_note("Kvorum doesn't read pictures. Use a design file, Mermaid or an .excalidraw file, in UTF-8.")
            raise

    @classmethod
    def example(cls, name: str) -> Self:
        """Returns one of the whiteboard's examples, such as "cache-aside". The error for a wrong name lists them."""
        return cls(call("example", name=name)["text"])

    @property
    def contents(self) -> DesignContents:
        """A copy of the boxes, arrows, operations, attributes, tables, claims and settings."""
        return decode(DesignContents, self._contents)

    def with_box(self, box: str, /, kind: str | None = None, **settings: Unpack[names.BoxSettings]) -> Self:
        """Adds or changes the box with this ID, as in ``with_box("db", "raft", nodes=9)``. A new box needs a kind."""
        return self._edit("box", id=box, settings=format_settings({"kind": kind, **settings}))

    def without_box(self, box: str) -> Self:
        """Removes a box and its arrows."""
        return self._edit("remove_box", id=box)

    def parts(self, store: str) -> list[StorePart]:
        """Returns the parts of the store with this ID, whether or not its box lists them."""
        return decode(list[StorePart], self._call("parts", id=store))

    def with_parts(self, store: str, /, *parts: str | StorePart | Iterable[str | StorePart]) -> Self:
        """Adds parts in any usual wording, as in ``with_parts("db", "commit log", "consistent hashing")``.

        An argument can also be a list, or a part that ``parts`` returned. Such a part brings no settings with it.

        The store keeps its other parts, except those that a new one replaces. To start from a hash map in memory, use
        ``with_box("db", "store", parts=[])``. Raises InvalidArgument if a part is unknown, or another one excludes it.
        """
        return self._edit("add_parts", id=store, parts=part_names(parts))

    def without_parts(self, store: str, /, *parts: str | StorePart | Iterable[str | StorePart]) -> Self:
        """Removes parts and their settings. Raises InvalidArgument if the store doesn't have one of them."""
        return self._edit("remove_parts", id=store, parts=part_names(parts))

    def with_arrows(self, *path: str, **settings: Unpack[names.ArrowSettings]) -> Self:
        """Adds or changes the arrow from each box to the next, as in ``with_arrows("users", "api", "db", retries=2)``.

        With ``async_=True``, the caller doesn't wait for the result.
        """
        require_strings(path, "box", 'with_arrows("users", "db") or with_arrows(*path)')
        return self._edit("arrows", path=path, settings=format_settings(settings))

    def without_arrow(self, source: str, target: str) -> Self:
        """Removes every arrow from one box to another."""
        return self._edit("remove_arrow", source=source, target=target)

    def with_operation(self, name: str, /, **settings: Unpack[names.OperationSettings]) -> Self:
        """Adds or changes an operation, as in ``with_operation("view", kind="count")``. Yours replace get and put."""
        return self._edit("operation", name=name, settings=format_settings(settings))

    def with_attribute(self, name: str, /, **settings: Unpack[names.AttributeSettings]) -> Self:
        """Adds or changes an attribute that keys can use, as in ``with_attribute("chat", values="600M", skew=0.5)``."""
        return self._edit("attribute", name=name, settings=format_settings(settings))

    def with_table(self, name: str, /, **settings: Unpack[names.TableSettings]) -> Self:
        """Adds or changes a table, as in ``with_table("chats", holds="message", store="db", partition=["chat"])``."""
        return self._edit("table", name=name, settings=format_settings(settings))

    def without_table(self, name: str) -> Self:
        """Removes a table."""
        return self._edit("remove_table", name=name)

    def with_workload(self, **settings: Unpack[names.WorkloadSettings]) -> Self:
        """Changes the traffic, as in ``with_workload(rate="50k", reads="95%")``."""
        return self._edit("workload", settings=format_settings(settings))

    def with_regions(self, **settings: Unpack[names.RegionSettings]) -> Self:
        """Changes the regions, as in ``with_regions(count=2)``."""
        return self._edit("regions", settings=format_settings(settings))

    def with_events(self, *events: str) -> Self:
        """Replaces the faults and spikes of the load run, as in ``with_events("10s..20s: fail zone 1")``."""
        require_strings(events, "event", "with_events(*events)")
        return self._edit("events", events=events)

    def with_claims(self, *claims: str) -> Self:
        """Replaces the claims, as in ``with_claims("durable", "p99 get under 10ms")``."""
        require_strings(claims, "claim", 'check("durable") or check(*claims)')
        return self._edit("claims", claims=claims)

    def with_scenario(self, scenario: str) -> Self:
        """Makes the design an answer to an interview scenario, such as "kv", which has its own requirements."""
        return self._edit("scenario", id=scenario)

    def with_fix(self, result: ClaimResult) -> Self:
        """Applies the fix that a check of this design found. Raises InvalidArgument if the result has none."""
        return self._edit("fix", fix=result.fix)

    def with_catalog(self, text: str) -> Self:
        """Uses your own hardware and prices, in the format of ``kvorum estimate --print-catalog``."""
        changed = copy(self)
        changed._catalog = text
        return changed

    def run_load(self) -> LoadRun:
        """Runs the workload and its events through the load model."""
        return decode(LoadRun, self._call("run_load"))

    def check(self, *claims: str) -> CheckReport:
        """Searches for a counterexample to each of these claims, or by default to each of the design's own.

        A failed claim raises nothing, so a test must call ``assert_passed()`` on the report.
        """
        design = self.with_claims(*claims) if claims else self
        return CheckReport(decode(list[ClaimResult], design._call("check_claims")), design._render_page)

    def check_requirements(self, twists: int = 0) -> CheckReport:
        """Checks what ``kvorum design --requirements`` checks.

        The results are the scenario's requirements after this many twists, with its load and the built-in prices.
        Without a scenario, they are those of a store that lists its parts. The report also has such a store's
        trade-offs and figures, which don't affect whether it passes.
        """
        reply = self._call("report_requirements", twists=twists)
        return CheckReport(
            decode(list[ClaimResult], reply["results"]),
            self._render_page,
            extra_requirements=decode(list[ClaimResult], reply["extra_requirements"]),
            trade_offs=decode(list[ClaimResult], reply["trade_offs"]),
            figures=decode(list[StoreFigure], reply["figures"]),
        )

    def questions(self, answers: Mapping[str, Setting] | None = None, /, **named: Setting) -> ReviewQuestions:
        """Returns the questions of a review, with their suggested answers. It takes the arguments of ``review``."""
        return decode(ReviewQuestions, self._ask("questions", {**(answers or {}), **named}))

    def review(self, answers: Mapping[str, Setting] | None = None, /, **named: Setting) -> DesignReview:
        """Finds the worst failures, as in ``review({"db.write": 2}, problem="kv", values="db", rate="20k")``.

        A drawing gets no findings until each field of ``questions`` with ``is_required`` has an answer. Any other
        field gets its suggested one, and the review lists what it assumed.
        """
        return decode(DesignReview, self._ask("review", {**(answers or {}), **named}))

    def to_toml(self) -> str:
        """Returns the design file. A design that has been changed no longer has its file's comments."""
        return str(self._contents["text"])

    def to_mermaid(self) -> str:
        """Returns a Mermaid flowchart that imports as the same design."""
        return str(self._call("mermaid"))

    def to_html(self) -> str:
        """Returns the drawing as a page that works offline."""
        return self._render_page([])

    def _call(self, action: str, **arguments: object) -> Any:
        return call(action, text=self.to_toml(), catalog=self._catalog, **arguments)

    def _ask(self, action: str, answers: Mapping[str, Setting]) -> Any:
        given = {name: value for name, value in format_settings(answers).items() if value is not None}
        return call(action, text=self._source or self.to_toml(), catalog=self._catalog, answers=given)

    def _edit(self, edit: str, **arguments: object) -> Self:
        changed = copy(self)
        changed._contents = call("edit", text=self.to_toml(), edit=edit, **arguments)
        changed._source = None
        return changed

    def _render_page(self, results: list[ClaimResult]) -> str:
        return str(self._call("page", results=results))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Design) and (self.to_toml(), self._catalog) == (other.to_toml(), other._catalog)

    def __hash__(self) -> int:
        return hash(self.to_toml())

    def __str__(self) -> str:
        return self.to_toml()

    def __repr__(self) -> str:
        return f"<Design with the boxes {[box.id for box in self.contents.boxes]}>"

    def _repr_html_(self) -> str:
        is_open = any("parts" in box.settings for box in self.contents.boxes)
        return _html.frame(self.to_html(), _OPEN_STORE_HEIGHT_PIXELS if is_open else _DRAWING_HEIGHT_PIXELS)
