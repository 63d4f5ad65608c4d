"""Checks the reference solutions as a learner would."""

from pathlib import Path

from workspaces import FULL, LANGUAGES, Workspace


def test_the_reference_passes_its_stages(starter: Workspace, tmp_path: Path) -> None:
    reference = starter.copy_with(LANGUAGES / starter.language / "reference", tmp_path / "my store")
    # A check includes every earlier stage.
    last_stage = "8" if starter.language == "go" else "2"
    reference.project("check", last_stage, "--seeds", "200" if FULL else "2")
