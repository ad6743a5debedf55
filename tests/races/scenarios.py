"""Pairs of concurrent requests, and the invariants that tell from the stored data whether a race struck."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Round:
    """The stores after both requests have ended."""

    number: int
    accepted: int
    postgres: Any
    redis: Any

    def select(self, query: str) -> Any:
        return self.postgres.execute(f"SELECT {query}", {"n": self.number, "accepted": self.accepted}).fetchone()[0]


@dataclass(frozen=True)
class Invariant:
    # The table, or a part of the key, that a report of the race has to name.
    table: str
    damage: str
    holds: Callable[[Round], bool]


@dataclass(frozen=True)
class Scenario:
    # One route that is requested twice, or two that are joined by "+".
    routes: str
    invariant: Invariant
    is_racy: bool = False


def in_sql(table: str, damage: str, query: str) -> Invariant:
    return Invariant(table, damage, lambda round_: bool(round_.select(query)))


def of_account(damage: str, condition: str) -> Invariant:
    return in_sql("accounts", damage, f"{condition} FROM accounts WHERE id = %(n)s")


def one_row(table: str, damage: str, condition: str) -> Invariant:
    return in_sql(table, damage, f"count(*) = 1 FROM {table} WHERE {condition}")


def has_all_likes(round_: Round) -> bool:
    return int(round_.redis.get(f"likes:{round_.number}")) == round_.accepted


def has_all_items(round_: Round) -> bool:
    return sum(map(int, round_.redis.hvals(f"cart:{round_.number}"))) == round_.accepted


def has_fresh_cache(round_: Round) -> bool:
    cached = round_.redis.get(f"product:{round_.number}")
    return cached is None or int(cached) == int(round_.select("price FROM products WHERE id = %(n)s"))


BALANCE = of_account("a deposit is lost", "balance = 100 + 10 * %(accepted)s")
UNCHANGED = of_account("a preview has changed the balance", "balance = 100")
BOTH_COLUMNS = of_account("one change has undone the other", "balance = 110 AND nickname = 'new'")
TENANTS = in_sql(
    "accounts",
    "a deposit is lost",
    "a.balance + b.balance = 220 FROM tenant_1.accounts a JOIN tenant_2.accounts b USING (id) WHERE id = %(n)s",
)
STOCK = in_sql("products", "the last item is sold twice", "count(*) = 1 FROM orders WHERE product_id = %(n)s")
ORDER = in_sql("idempotency", "an order is placed twice", "count(*) = 1 FROM orders WHERE product_id = %(n)s")
COUPON = in_sql("coupons", "a coupon is credited twice", "balance = 110 FROM accounts WHERE id = %(n)s")
NUMBERS = in_sql("invoices", "a number repeats", "count(DISTINCT number) = 2 FROM invoices WHERE account_id = %(n)s")
JOBS = in_sql("jobs", "two workers have one job", "count(worker) = %(accepted)s FROM jobs WHERE queue_id = %(n)s")
VIEWS = in_sql("page_views", "a view is lost", "views = %(accepted)s FROM page_views WHERE page_id = %(n)s")
TAGS = in_sql("documents", "a tag is lost", "jsonb_array_length(tags) = 2 FROM documents WHERE number = %(n)s")
SALES = in_sql("events", "a sale is lost", "sold = %(accepted)s FROM events WHERE id = %(n)s")
MEMBER = one_row("members", "an address has two rows", "email = 'user' || %(n)s || '@example.com'")
SUBSCRIBER = one_row("subscribers", "an address has two rows", "email = 'user' || %(n)s || '@example.com'")
ROOM = one_row("bookings", "two bookings overlap", "room_id = %(n)s")
ON_CALL = one_row("doctors", "no doctor is on call", "shift_id = %(n)s AND on_call")
SEATS = one_row("tickets", "there are more tickets than seats", "event_id = %(n)s")
LIKES = Invariant("likes", "a like is lost", has_all_likes)
CART = Invariant("cart", "an item is lost", has_all_items)
CACHE = Invariant("product", "the cache keeps an old price", has_fresh_cache)

# By the application's file in apps/.
SCENARIOS = {
    "on_sequelize.js": [
        Scenario("deposit", BALANCE, is_racy=True),
        Scenario("deposit-locked", BALANCE),
        Scenario("deposit-versioned", BALANCE),
        Scenario("deposit-atomic", BALANCE),
        Scenario("deposit+rename", BOTH_COLUMNS),
        Scenario("deposit+deposit-locked", BALANCE, is_racy=True),
        Scenario("buy", STOCK, is_racy=True),
        Scenario("buy-guarded", STOCK),
        Scenario("join", MEMBER, is_racy=True),
        Scenario("subscribe", SUBSCRIBER),
        Scenario("invoice", NUMBERS, is_racy=True),
        Scenario("invoice-parent-locked", NUMBERS),
    ],
    "on_knex.js": [
        Scenario("deposit-same-tenant", TENANTS, is_racy=True),
        Scenario("deposit-own-tenant", TENANTS),
        Scenario("book", ROOM, is_racy=True),
        Scenario("book-advisory-lock", ROOM),
        Scenario("book-serializable", ROOM),
        Scenario("claim", JOBS, is_racy=True),
        Scenario("claim-skip-locked", JOBS),
        Scenario("view", VIEWS, is_racy=True),
        Scenario("view-upsert", VIEWS),
    ],
    "on_sqlalchemy.py": [
        Scenario("deposit", BALANCE, is_racy=True),
        Scenario("deposit-versioned", BALANCE),
        Scenario("deposit+deposit-declined", BALANCE),
        Scenario("tag", TAGS, is_racy=True),
        Scenario("tag-locked", TAGS),
        Scenario("leave", ON_CALL, is_racy=True),
        Scenario("leave-serializable", ON_CALL),
        Scenario("join", MEMBER, is_racy=True),
        Scenario("subscribe", SUBSCRIBER),
        Scenario("subscribe-upsert", SUBSCRIBER),
    ],
    "on_django.py": [
        Scenario("rename+deposit-atomic", BOTH_COLUMNS, is_racy=True),
        Scenario("rename-one-column+deposit-atomic", BOTH_COLUMNS),
        Scenario("deposit-atomic", BALANCE),
        Scenario("deposit-preview", UNCHANGED),
        Scenario("redeem", COUPON, is_racy=True),
        Scenario("redeem-guarded", COUPON),
        Scenario("reserve", SEATS, is_racy=True),
        Scenario("reserve-locked", SEATS),
        Scenario("sell-lock-released", SALES, is_racy=True),
        Scenario("join", MEMBER, is_racy=True),
        Scenario("subscribe", SUBSCRIBER),
    ],
    "on_ioredis.js": [
        Scenario("like", LIKES, is_racy=True),
        Scenario("like-atomic", LIKES),
        Scenario("like-watched", LIKES),
        Scenario("like-lock-expires", LIKES, is_racy=True),
        Scenario("like-locked", LIKES),
        Scenario("cart-same-field", CART, is_racy=True),
        Scenario("cart-own-field", CART),
        Scenario("order", ORDER, is_racy=True),
        Scenario("order-set-nx", ORDER),
        Scenario("price+reprice", CACHE, is_racy=True),
        Scenario("price+reprice-write-through", CACHE),
    ],
}
