"""Shows that every recorded release stays protected, whatever is recorded later."""

from pathlib import Path

import check
import examples
import pytest


@pytest.fixture
def run(tmp_path, monkeypatch):
    """Records two releases, and returns a function that runs the check on a checkout with the given names."""

    def run_check(names, *arguments, intended=None):
        monkeypatch.setattr(check, "list_api", lambda api, released: set(names.split()))
        released = {line for it in tmp_path.glob("released/*/rust.txt") for line in check.read_lines(it)}
        for api in ("http", "rust"):
            lines = set(names.split()) - released if intended is None else intended.split()
            (tmp_path / f"additions/{api}.txt").write_text("\n".join(lines))
        return check.main(list(arguments), tmp_path)

    monkeypatch.setattr(check, "ROOT", tmp_path)
    (tmp_path / "released").mkdir()
    (tmp_path / "additions").mkdir()
    assert run_check("get", "--record", "1.0") == 0
    assert run_check("get put", "--record", "2.0") == 0
    return run_check


def contents(folder: Path) -> dict[Path, str]:
    return {it: it.read_text() for it in folder.rglob("*.txt") if it.parent.name != "additions"}


@pytest.mark.parametrize(("names", "release"), [("put", "1.0"), ("get", "2.0")])
def test_a_break_names_its_release(run, names, release, capsys):
    assert run(names) == 1
    assert f"the rust API of release {release} changed" in capsys.readouterr().out


def test_recording_saves_the_new_lines_and_keeps_earlier_releases(run, tmp_path):
    before = contents(tmp_path) | {tmp_path / "released/3.0/examples.txt": ""}
    assert run("get put scan", "--record", "3.0") == 0
    assert contents(tmp_path) == before | {tmp_path / f"released/3.0/{api}.txt": "scan\n" for api in check.APIS}


@pytest.mark.parametrize("arguments", [["1.0"], ["."], [""], ["1.0/new"], ["3.0", "--only", "rust"]])
def test_recording_rejects_a_used_name_a_path_and_a_partial_release(run, arguments, tmp_path):
    before = contents(tmp_path)
    with pytest.raises(SystemExit, match="2"):
        run("get put scan", "--record", *arguments)
    assert contents(tmp_path) == before


def test_a_checkout_with_a_break_is_not_recorded(run, tmp_path):
    before = contents(tmp_path)
    assert run("put scan", "--record", "3.0") == 1
    assert contents(tmp_path) == before


@pytest.mark.parametrize("name", ["http.txt", "examples.txt"])
def test_a_missing_listing_fails(run, name, tmp_path):
    (tmp_path / "released/1.0" / name).unlink()
    with pytest.raises(FileNotFoundError):
        run("get put")


def test_a_known_change_is_reported_and_excuses_only_itself_until_it_is_repaired(run, tmp_path, capsys):
    (tmp_path / "known-changes").mkdir()
    (tmp_path / "known-changes/rust.txt").write_text(check.checksum_line({"get"}) + "\n# The reason.\nget\n")
    assert run("put", "--only", "rust") == 0
    assert "1 in known-changes/rust.txt" in capsys.readouterr().out
    assert run("", "--only", "rust") == 1
    assert run("get put", "--only", "rust") == 1


def test_the_known_changes_can_shrink_but_not_grow_or_be_swapped(run, tmp_path, capsys):
    def run_with_list(header, known, names):
        (tmp_path / "known-changes/rust.txt").write_text("\n".join([header, *known.split()]))
        return run(names, "--only", "rust")

    (tmp_path / "known-changes").mkdir()
    assert run_with_list(check.checksum_line({"get", "put"}), "get put", "put") == 1
    header = capsys.readouterr().out.splitlines()[-1]
    assert run_with_list(header, "get", "put") == 0
    assert run_with_list(header, "get put", "") == 1
    assert run_with_list(header, "put", "get") == 1
    assert run_with_list("", "put", "get") == 1
    assert "Checksum" not in capsys.readouterr().out


def test_each_version_of_an_example_is_recorded_once_and_must_keep_compiling(run, tmp_path, monkeypatch):
    monkeypatch.setattr(examples, "compile_python", lambda programs, root: True)
    (tmp_path / "bindings/examples").mkdir(parents=True)
    for release, text in [("3.0", "old\n"), ("4.0", "old\n"), ("5.0", "new\n")]:
        (tmp_path / "bindings/examples/a.py").write_text(text)
        assert run("get put", "--record", release) == 0
    expected = {"3.0/bindings/examples/a.py": "old\n", "5.0/bindings/examples/a.py": "new\n"}
    assert examples.read_archives(tmp_path / "released") == expected
    monkeypatch.setattr(examples, "compile_python", lambda programs, root: "old\n" not in programs.values())
    assert run("get put") == 1


@pytest.mark.parametrize("api", ["http", "rust"])
def test_an_addition_fails_unless_it_is_listed(run, api, capsys):
    assert run("get put scan", "--only", api, intended="") == 1
    assert f"additions/{api}.txt:\nscan\n" in capsys.readouterr().out
    assert run("get put scan", "--only", api, intended="scan") == 0
    assert run("get put", "--only", api, intended="scan") == 1


def test_only_a_successful_recording_empties_the_intended_additions(run, tmp_path):
    assert run("get put scan watch", "--record", "3.0", intended="scan") == 1
    assert [it.read_text() for it in tmp_path.glob("additions/*")] == ["scan", "scan"]
    assert run("get put scan", "--record", "3.0", intended="scan") == 0
    assert [it.read_text() for it in tmp_path.glob("additions/*")] == ["", ""]
