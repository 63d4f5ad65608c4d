"""Installs a conda-forge package into its own folder, without root or a conda installation."""

import argparse
import asyncio
import shutil
import tempfile
from pathlib import Path

import rattler


async def install(folder: Path, package: str, with_dependencies: bool) -> None:
    gateway = rattler.Gateway(cache_dir=folder.parent / "index")
    records = await rattler.solve(["conda-forge"], [package], gateway, virtual_packages=rattler.VirtualPackage.detect())
    chosen = [
        record for record in records if with_dependencies or record.name.normalized == package.split(maxsplit=1)[0]
    ]
    # An interrupted installation may have left files behind.
    shutil.rmtree(folder, ignore_errors=True)
    with tempfile.TemporaryDirectory(dir=folder.parent) as downloads:
        await rattler.install(chosen, folder, cache_dir=Path(downloads), show_progress=False)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="the folder to replace")
    parser.add_argument("package", help="a name and an optional version, such as 'nodejs 22.*'")
    parser.add_argument("--no-deps", action="store_true", help="don't install the package's dependencies")
    arguments = parser.parse_args()
    asyncio.run(install(arguments.folder, arguments.package, not arguments.no_deps))
