"""The capacity estimate of ``kvorum estimate``."""

from typing import Unpack

from kvorum.design import records
from kvorum.design._calls import call, decode, format_settings


class CapacityEstimate(records.CapacityEstimate):
    """The number of nodes that a workload needs. It prints as a worksheet."""

    def __repr__(self) -> str:
        return self.description


def estimate_capacity(
    *, hardware: str | None = None, catalog: str | None = None, **inputs: Unpack[records.CapacityInputs]
) -> CapacityEstimate:
    """Estimates how many nodes a workload needs, as in ``estimate_capacity(users="200m", item="2KB")``.

    hardware  the hardware profile: "ssd" (the default), "nvme", "cache", or a name from your catalog
    catalog   the text of a catalog of hardware, such as the one from ``kvorum estimate --print-catalog``
    inputs    see ``records.CapacityInputs``; the defaults are the 100 million shopping carts of lesson 10
    """
    reply = call("estimate", hardware=hardware, catalog=catalog, inputs=format_settings(inputs))
    return decode(CapacityEstimate, reply)
