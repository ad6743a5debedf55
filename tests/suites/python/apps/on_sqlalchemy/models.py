import os

from sqlalchemy import Column, Integer, String, create_engine, event
from sqlalchemy.orm import declarative_base, sessionmaker

Base = declarative_base()


class Account(Base):
    __tablename__ = "accounts"
    # A key of this length is too long for MariaDB in UTF-8.
    __table_args__ = ({"mysql_charset": "latin1"},)

    owner = Column(String(1024), primary_key=True)
    balance = Column(Integer, default=0)


if "ON_POSTGRES" in os.environ:
    URL = ASYNC_URL = os.environ["DATABASE_URL"].replace("postgresql:", "postgresql+psycopg:")
    engine = create_engine(URL, isolation_level="REPEATABLE READ")
elif "ON_MARIADB" in os.environ:
    URL = os.environ["MYSQL_URL"].replace("mysql:", "mysql+pymysql:")
    ASYNC_URL = URL.replace("pymysql:", "aiomysql:")
    engine = create_engine(URL)
else:
    URL = f"sqlite:///bank-{os.getpid()}.db"
    ASYNC_URL = URL.replace("sqlite:", "sqlite+aiosqlite:")
    engine = create_engine(URL, connect_args={"isolation_level": None, "check_same_thread": False})
    event.listen(engine, "begin", lambda connection: connection.exec_driver_sql("BEGIN"))

Session = sessionmaker(engine)
