"""A Flask application with its test, and without any tracing: docs/guide/ci.md."""

import sqlite3

from flask import Flask, request

app = Flask(__name__)
database = sqlite3.connect(":memory:")
database.execute("CREATE TABLE notes (id INTEGER PRIMARY KEY, owner TEXT, body TEXT)")
database.execute("INSERT INTO notes VALUES (1, 'ann', 'buy tea')")


@app.get("/notes/<int:note>")
def show_note(note: int) -> tuple[str, int]:
    values = {"id": note, "user": request.headers["User"]}
    row = database.execute("SELECT body FROM notes WHERE id = :id AND owner = :user", values).fetchone()
    return (row[0], 200) if row else ("no such note", 404)


def test_shows_a_note() -> None:
    assert app.test_client().get("/notes/1", headers={"User": "ann"}).text == "buy tea"
