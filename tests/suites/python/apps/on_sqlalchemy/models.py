import os

from sqlalchemy import Column, Integer, Text, create_engine, event
from sqlalchemy.orm import declarative_base, sessionmaker

Base = declarative_base()


class Account(Base):
    __tablename__ = "accounts"

    owner = Column(Text, primary_key=True)
    balance = Column(Integer, default=0)


if "ON_POSTGRES" in os.environ:
    URL = ASYNC_URL = os.environ["DATABASE_URL"].replace("postgresql:", "postgresql+psycopg:")
    engine = create_engine(URL, isolation_level="REPEATABLE READ")
else:
    URL = f"sqlite:///bank-{os.getpid()}.db"
    ASYNC_URL = URL.replace("sqlite:", "sqlite+aiosqlite:")
    engine = create_engine(URL, connect_args={"isolation_level": None, "check_same_thread": False})
    event.listen(engine, "begin", lambda connection: connection.exec_driver_sql("BEGIN"))

Session = sessionmaker(engine)
