"""Handlers on Flask, SQLAlchemy and psycopg2. scenarios.py says which of them race."""

import os
from uuid import UUID

from common import Conflict, Handler, pattern_of, start_tracing, work
from flask import Flask
from opentelemetry.instrumentation.flask import FlaskInstrumentor
from opentelemetry.instrumentation.psycopg2 import Psycopg2Instrumentor
from opentelemetry.instrumentation.sqlalchemy import SQLAlchemyInstrumentor
from psycopg2.errors import SerializationFailure
from sqlalchemy import create_engine, func, select, update
from sqlalchemy.dialects.postgresql import JSONB, insert
from sqlalchemy.exc import IntegrityError, OperationalError
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column
from sqlalchemy.orm.exc import StaleDataError

start_tracing()
app = Flask(__name__)
engine = create_engine(os.environ["DATABASE_URL"])
FlaskInstrumentor().instrument_app(app)
Psycopg2Instrumentor().instrument(capture_parameters=True)
SQLAlchemyInstrumentor().instrument(engine=engine)


class Base(DeclarativeBase):
    pass


class Account(Base):
    __tablename__ = "accounts"
    id: Mapped[int] = mapped_column(primary_key=True)
    balance: Mapped[int]
    version: Mapped[int]


class VersionedAccount(Base):
    __table__ = Account.__table__
    __mapper_args__ = {"version_id_col": __table__.c.version}  # noqa: RUF012
    balance: Mapped[int]


class Document(Base):
    __tablename__ = "documents"
    id: Mapped[UUID] = mapped_column(primary_key=True)
    number: Mapped[int]
    tags: Mapped[list[str]] = mapped_column(JSONB)


class Doctor(Base):
    __tablename__ = "doctors"
    id: Mapped[int] = mapped_column(primary_key=True)
    shift_id: Mapped[int]
    user_id: Mapped[int]
    on_call: Mapped[bool]


class Member(Base):
    __tablename__ = "members"
    id: Mapped[int] = mapped_column(primary_key=True)
    email: Mapped[str]


class Subscriber(Base):
    __tablename__ = "subscribers"
    id: Mapped[int] = mapped_column(primary_key=True)
    email: Mapped[str] = mapped_column(unique=True)


def route(handler: Handler) -> Handler:
    def view(number: int, user: int) -> tuple[str, int]:
        try:
            handler(number, user)
        except (Conflict, StaleDataError):
            return "", 409
        return "", 200

    app.add_url_rule("/" + pattern_of(handler), handler.__name__, view, methods=["POST"])
    return handler


@route
def deposit(number: int, user: int) -> None:
    with Session(engine) as session, session.begin():
        account = session.get_one(Account, number)
        work()
        account.balance += 10


@route
def deposit_versioned(number: int, user: int) -> None:
    with Session(engine) as session, session.begin():
        account = session.get_one(VersionedAccount, number)
        work()
        account.balance += 10


@route
def deposit_declined(number: int, user: int) -> None:
    with Session(engine) as session, session.begin():
        account = session.get_one(Account, number)
        work()
        account.balance += 10
        session.flush()
        raise Conflict


@route
def tag(number: int, user: int) -> None:
    with Session(engine) as session, session.begin():
        document = session.query(Document).filter_by(number=number).one()
        work()
        document.tags = [*document.tags, f"tag{user}"]


@route
def tag_locked(number: int, user: int) -> None:
    with Session(engine) as session, session.begin():
        document = session.query(Document).filter_by(number=number).with_for_update().one()
        work()
        document.tags = [*document.tags, f"tag{user}"]


def leave_shift(shift: int, user: int, isolation: str) -> None:
    with Session(engine.execution_options(isolation_level=isolation)) as session, session.begin():
        on_call = select(func.count()).where(Doctor.shift_id == shift, Doctor.on_call)
        if session.scalars(on_call).one() < 2:
            raise Conflict
        work()
        session.execute(update(Doctor).filter_by(shift_id=shift, user_id=user).values(on_call=False))


@route
def leave(number: int, user: int) -> None:
    leave_shift(number, user, "REPEATABLE READ")


@route
def leave_serializable(number: int, user: int) -> None:
    while True:
        try:
            return leave_shift(number, user, "SERIALIZABLE")
        except OperationalError as error:
            if not isinstance(error.orig, SerializationFailure):
                raise


def register(model: type[Member | Subscriber], email: str) -> None:
    with Session(engine) as session, session.begin():
        if session.scalar(select(select(model).filter_by(email=email).exists())):
            raise Conflict
        work()
        session.add(model(email=email))


@route
def join(number: int, user: int) -> None:
    register(Member, f"user{number}@example.com")


@route
def subscribe(number: int, user: int) -> None:
    try:
        register(Subscriber, f"user{number}@example.com")
    except IntegrityError as error:
        raise Conflict from error


@route
def subscribe_upsert(number: int, user: int) -> None:
    email = f"user{number}@example.com"
    with Session(engine) as session, session.begin():
        if not session.scalar(select(Subscriber).filter_by(email=email)):
            work()
            session.execute(insert(Subscriber).values(email=email).on_conflict_do_nothing())


app.run("127.0.0.1", int(os.environ["PORT"]))
