import on_fastapi
import on_flask
import pytest
from fastapi.testclient import TestClient
from models import Account, Base, Session, engine


@pytest.fixture(autouse=True)
def database():
    Base.metadata.create_all(engine)
    with Session.begin() as session:
        session.add(Account(owner="ann"))
    yield
    Base.metadata.drop_all(engine)
    engine.dispose()


@pytest.fixture(scope="session")
def flask():
    client = on_flask.app.test_client()
    client.options("/missing")
    yield client
    client.options("/missing")


@pytest.fixture
def fastapi():
    with TestClient(on_fastapi.app, raise_server_exceptions=False) as client:
        yield client
