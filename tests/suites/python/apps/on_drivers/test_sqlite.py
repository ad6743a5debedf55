import asyncio
import sqlite3
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from unittest import mock

import aiosqlite
import pytest
from serving import serve, serve_async
from sqlalchemy import column, create_engine, select, table, text
from sqlalchemy.orm import Session


@pytest.fixture
def db():
    with closing(sqlite3.connect(":memory:", check_same_thread=False)) as db:
        db.execute("CREATE TABLE notes (id int PRIMARY KEY)")
        yield db


def test_transactions(db):
    @serve
    def handler():
        db.execute("SELECT id FROM notes WHERE id = ?", [7])
        with db:
            db.cursor().executemany("INSERT INTO notes VALUES (?)", ([id] for id in range(3)))
            assert len(db.execute("SELECT id FROM notes").fetchall()) == 3
        db.execute("begin immediate")
        db.execute("DELETE FROM notes")
        db.rollback()
        db.commit()


def test_script(db):
    @serve
    def handler():
        db.execute("INSERT INTO notes VALUES (1)")
        db.executescript("DELETE FROM notes")


def test_unchanged(db):
    class Own(sqlite3.Connection):
        pass

    @serve
    def handler():
        traced = []
        db.set_trace_callback(traced.append)
        assert type(db) is sqlite3.Connection
        assert type(db.execute("SELECT 1")) is sqlite3.Cursor
        assert traced == ["SELECT 1"]

        with closing(sqlite3.connect(":memory:", factory=Own)) as own:
            assert type(own) is Own
            own.execute("SELECT 2")
        own.close()

        with pytest.raises(TypeError):
            db.execute(None)
        mock.create_autospec(sqlite3.Connection, instance=True).execute("SELECT 3")


def test_thread(db):
    with ThreadPoolExecutor() as pool:
        serve(lambda: pool.submit(lambda: db.execute("SELECT 1")).result())


def test_aiosqlite():
    async def handler():
        async with aiosqlite.connect(":memory:") as db:
            await db.execute("SELECT 1")

    asyncio.run(serve_async(handler))


def test_beside_an_orm(db):
    engine = create_engine("sqlite://", creator=lambda: db)
    notes = table("notes", column("id"))

    @serve
    def handler():
        with Session(engine) as session, session.begin():
            session.query(notes).with_for_update().first()
            session.execute(select(notes).with_for_update(read=True))
            session.execute(select(notes))
            db.execute("INSERT INTO notes VALUES (1)")
            session.execute(text("DELETE FROM notes"))
