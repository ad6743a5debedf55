from pathlib import Path

import pytest

tomllib = pytest.importorskip("tomllib")

PACKAGE = Path(__file__).resolve().parents[1]


def test_the_pure_package_is_the_full_one_without_its_command() -> None:
    full, pure, crate = (
        tomllib.loads((PACKAGE / name).read_text())
        for name in ("pyproject.toml", "src/pyproject.toml", "../../Cargo.toml")
    )

    assert pure["project"].pop("version") == crate["workspace"]["package"]["version"]
    assert pure["project"] == {
        key: value for key, value in full["project"].items() if key not in ("dynamic", "readme", "license-files")
    }
