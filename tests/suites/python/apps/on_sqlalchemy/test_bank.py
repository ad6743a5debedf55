import pytest
import sqlalchemy
from models import Session, engine


@pytest.mark.xdist_group("deposits")
def test_deposit(flask):
    assert flask.post("/accounts/ann/deposit").json == {"balance": 5}


@pytest.mark.parametrize("mode", ["rollback_only", "create_savepoint"])
def test_wrapped(flask, monkeypatch, mode):
    with engine.connect() as connection, connection.begin() as transaction:
        monkeypatch.setitem(Session.kw, "bind", connection)
        if not sqlalchemy.__version__.startswith("1."):
            monkeypatch.setitem(Session.kw, "join_transaction_mode", mode)
        assert flask.post("/accounts/ann/deposit").json == {"balance": 5}
        transaction.rollback()


def test_duplicate(flask):
    assert flask.post("/accounts/ann").status_code == 409


def test_export(flask):
    assert flask.get("/export").text == "ann"


@pytest.mark.parametrize("ending", ["@a", "@b"])
def test_long(flask, ending):
    assert flask.post(f"/accounts/{'x' * 1000}{ending}").status_code == 201


def test_mounted(fastapi):
    assert fastapi.get("/branches/north/accounts/ann").json() == 0


def test_async(fastapi):
    assert fastapi.post("/accounts/ann/deposit").status_code == 200


def test_missing(fastapi):
    assert fastapi.get("/missing").status_code == 404
