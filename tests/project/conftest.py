"""Creates each starter once. The tests of the `kvorum-project` crate cover Python."""

import pytest
from workspaces import Workspace


@pytest.fixture(scope="session", params=["go", "java", "rust", "typescript"])
def starter(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Workspace:
    """A new starter, which must build, pass its linter, and fail stage 1 only because it implements nothing."""
    workspace = Workspace(request.param, tmp_path_factory.mktemp(request.param) / "my store")
    workspace.folder.mkdir()
    workspace.project("start", "--language", workspace.language)
    assert "n1 doesn't support" in workspace.project("check", exit_code=1)
    workspace.lint()
    return workspace
