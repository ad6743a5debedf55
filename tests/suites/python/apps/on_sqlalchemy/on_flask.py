from flask import Flask, g, stream_with_context
from models import Account, Session
from sqlalchemy.exc import IntegrityError

app = Flask(__name__)


@app.before_request
def open_session():
    g.session = Session()


@app.teardown_request
def close_session(error):
    g.session.close()


@app.post("/accounts/<owner>/deposit")
def deposit(owner):
    account = g.session.get(Account, owner)
    account.balance += 5
    g.session.commit()
    return {"balance": account.balance}


@app.post("/accounts/<owner>")
def create(owner):
    g.session.add(Account(owner=owner))
    try:
        g.session.commit()
    except IntegrityError:
        return "", 409
    return "", 201


@app.get("/export")
def export():
    def lines():
        for account in g.session.query(Account):
            yield account.owner

    return stream_with_context(lines())


@app.get("/crash")
def crash():
    raise KeyError("a private value")
