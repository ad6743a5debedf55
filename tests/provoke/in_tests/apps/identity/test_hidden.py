"""Races that a lesser one could hide: in the same request, or further up in the report."""

import secrets

import pytest
from flask import Flask, abort, make_response, request, session
from flask_sqlalchemy import SQLAlchemy

app = Flask(__name__)
app.config.update(SQLALCHEMY_DATABASE_URI="sqlite://", SECRET_KEY="for tests only")
db = SQLAlchemy(app)


class Member(db.Model):
    id = db.Column(db.Integer, primary_key=True)
    code = db.Column(db.String, default="plum")
    visits = db.Column(db.Integer, default=0)


class Badge(db.Model):
    name = db.Column(db.String, primary_key=True)


class Tag(db.Model):
    name = db.Column(db.String, primary_key=True)


class Claim(db.Model):
    id = db.Column(db.Integer, primary_key=True)
    reason = db.Column(db.String)


class Link(db.Model):
    id = db.Column(db.Integer, primary_key=True)
    browser = db.Column(db.String)


def create_tag():
    if not db.session.get(Tag, "new"):
        db.session.add(Tag(name="new"))
        db.session.commit()


def award_badge():
    if not db.session.get(Badge, "first"):
        if "tag" in request.args:
            create_tag()
        db.session.add(Badge(name="first"))
        db.session.commit()


def count_visit():
    db.session.get(Member, 1).visits += 1
    db.session.commit()


@app.post("/page")
def page():
    count_visit()
    if "badge" in request.args:
        award_badge()
    return {}


@app.post("/badge")
def badge():
    award_badge()
    return {}


@app.post("/claim")
def claim():
    """The row of a rejected request may record the attempt, or be half of the work."""
    award_badge()
    seen = db.session.get(Member, 1).visits
    claimed = Member.query.filter_by(visits=seen).update({"visits": seen + 5})
    db.session.commit()
    db.session.add(Claim(reason="welcome"))
    db.session.commit()
    return {}, 200 if claimed else 409


@app.post("/link")
def link():
    if Link.query.count():
        abort(429)
    browser = secrets.token_hex()
    db.session.add(Link(browser=browser))
    db.session.commit()

    response = make_response({})
    response.set_cookie("browser", browser)
    return response


@app.post("/verify")
def verify():
    member = Member.query.filter_by(code=request.args["code"]).first() or abort(403)
    member.code = None
    session["member"] = member.id
    db.session.commit()
    return {}


TARGETS = {
    "old_page": "page",
    "new_page": "page?badge",
    "tagged_badge": "badge?tag",
    "claim": "claim",
    "login_link": "link",
    "login_code": "verify?code=plum",
}


@pytest.mark.parametrize("name", TARGETS)
def test_post(name):
    with app.app_context():
        db.drop_all()
        db.create_all()
        db.session.add(Member(id=1))
        db.session.commit()

    assert app.test_client().post(f"/{TARGETS[name]}").status_code == 200
