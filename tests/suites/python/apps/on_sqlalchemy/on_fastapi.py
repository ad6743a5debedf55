from fastapi import APIRouter, FastAPI
from models import ASYNC_URL, Account, Session
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.pool import NullPool

engine = create_async_engine(ASYNC_URL, poolclass=NullPool)
accounts = APIRouter()


@accounts.get("/{owner}")
def show(owner: str):
    with Session() as session:
        return session.get(Account, owner).balance


@accounts.post("/{owner}/deposit")
async def deposit(owner: str):
    async with AsyncSession(engine) as session:
        account = await session.get(Account, owner)
        account.balance += 5
        await session.commit()


branch = FastAPI()
branch.include_router(accounts, prefix="/accounts")

app = FastAPI()
app.include_router(accounts, prefix="/accounts")
app.mount("/branches/{branch}", branch)


@app.middleware("http")
async def pass_on(request, call_next):
    return await call_next(request)


@app.get("/crash")
def crash():
    raise KeyError("a private value")
