import asyncio
import os
from contextlib import closing
from urllib.parse import urlsplit

import asyncpg
import psycopg
import psycopg2.extras
import pymysql
import pytest
from serving import serve, serve_async
from sqlalchemy import text
from sqlalchemy.ext.asyncio import create_async_engine

URL = os.environ["DATABASE_URL"]
TABLE = "CREATE TEMP TABLE notes (id int)"


@pytest.mark.parametrize("mode", ["wrapped", "unwrapped"])
def test_psycopg(mode):
    with psycopg.connect(URL, autocommit=True) as db:
        db.execute(TABLE)
        if mode == "wrapped":
            db.execute("BEGIN")

        @serve
        def handler():
            db.execute(psycopg.sql.SQL("SELECT id FROM notes WHERE id = %s"), [7])
            with db.transaction():
                db.cursor().executemany("INSERT INTO notes VALUES (%s)", [[1], [2]])
                with db.transaction(), db.cursor("named") as cursor:
                    assert len(cursor.execute("SELECT id FROM notes").fetchall()) == 2
            with db.transaction(force_rollback=True):
                db.execute("DELETE FROM notes")


@pytest.mark.parametrize("mode", ["wrapped", "unwrapped"])
def test_asyncpg(mode):
    async def run():
        db = await asyncpg.connect(URL)
        await db.execute(TABLE)
        if mode == "wrapped":
            await db.transaction().start()

        async def handler():
            await (await db.prepare("SELECT id FROM notes WHERE id = $1")).fetch(7)
            async with db.transaction():
                await db.executemany("INSERT INTO notes VALUES ($1)", [[1], [2]])
                async with db.transaction():
                    assert len([row async for row in db.cursor("SELECT id FROM notes", prefetch=1)]) == 2
            transaction = db.transaction()
            await transaction.start()
            await db.execute("DELETE FROM notes")
            await transaction.rollback()

        await serve_async(handler)
        await db.close()

    asyncio.run(run())


def test_pipeline():
    async def handler():
        async with await psycopg.AsyncConnection.connect(URL) as db, db.pipeline():
            await db.execute("SELECT 1")
            await db.execute("SELECT 2")

    asyncio.run(serve_async(handler))


def test_pool():
    async def handler():
        async with asyncpg.create_pool(URL, min_size=1) as pool:
            await pool.fetchval("SELECT int4range(1, 2)")
            async with pool.acquire() as db, db.transaction(isolation="serializable"):
                await db.fetchrow("SELECT 1")

    asyncio.run(serve_async(handler))


def test_below_an_orm():
    async def handler():
        engine = create_async_engine(URL.replace("postgresql:", "postgresql+asyncpg:"), pool_pre_ping=True)
        for number in range(2):
            async with engine.begin() as db:
                await db.execute(text(f"SELECT {number}"))
        await engine.dispose()

    asyncio.run(serve_async(handler))


def test_psycopg2():
    @serve
    def handler():
        with closing(psycopg2.connect(URL)) as db:
            db.set_session(isolation_level="SERIALIZABLE")
            with db:
                db.cursor(cursor_factory=psycopg2.extras.DictCursor).execute("SELECT %s", vars=[1])
            db.cursor().execute("SELECT 2")


def test_pymysql():
    url = urlsplit(os.environ["MYSQL_URL"])
    with pymysql.connect(host=url.hostname, port=url.port, user=url.username) as db:
        serve(lambda: db.cursor().execute("SELECT 1"))
