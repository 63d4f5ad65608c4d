"""The installed package has its own licenses, and the notices of the software that it contains."""

from importlib.metadata import distribution

import pytest


@pytest.mark.parametrize(
    ("name", "phrases"),
    [
        ("LICENSE-APACHE", ["Apache License"]),
        ("LICENSE-MIT", ["Permission is hereby granted"]),
        (
            "THIRD-PARTY-NOTICES.txt",
            ["\npyo3 ", "PUC-Rio", "here is a blessing", "BoringSSL", "Mozilla Public License Version 2.0"],
        ),
    ],
)
def test_the_wheel_installs_its_license_files(name: str, phrases: list[str]) -> None:
    package = distribution("kvorum")
    assert name in package.metadata.get_all("License-File", [])
    text = package.read_text(f"licenses/{name}") or ""
    assert [phrase for phrase in phrases if phrase not in text] == []
