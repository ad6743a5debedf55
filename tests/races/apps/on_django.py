"""Handlers on Django and psycopg 3. scenarios.py says which of them race."""

import os
from typing import Any

from common import Conflict, Handler, pattern_of, start_tracing, work
from django.conf import settings
from django.core.servers.basehttp import run
from django.core.wsgi import get_wsgi_application
from django.db import models, transaction
from django.http import HttpRequest, HttpResponse
from django.urls import URLPattern, path
from opentelemetry.instrumentation.django import DjangoInstrumentor
from opentelemetry.instrumentation.psycopg import PsycopgInstrumentor
from psycopg.conninfo import conninfo_to_dict

DATABASE = {
    "ENGINE": "django.db.backends.postgresql",
    "NAME": "postgres",
    "OPTIONS": conninfo_to_dict(os.environ["DATABASE_URL"]),
}
settings.configure(ROOT_URLCONF=__name__, DATABASES={"default": DATABASE}, TIME_ZONE="UTC", DEBUG=True)
start_tracing()
DjangoInstrumentor().instrument()
PsycopgInstrumentor().instrument(capture_parameters=True)
application = get_wsgi_application()
urlpatterns: list[URLPattern] = []


class Shop:
    app_label = "shop"


class Account(models.Model):
    email = models.TextField(unique=True)
    nickname = models.TextField()
    balance = models.IntegerField()

    class Meta(Shop):
        db_table = "accounts"


class Coupon(models.Model):
    code = models.TextField(unique=True)
    redeemed_by = models.IntegerField(null=True)

    class Meta(Shop):
        db_table = "coupons"


class Event(models.Model):
    seats = models.IntegerField()
    sold = models.IntegerField()

    class Meta(Shop):
        db_table = "events"


class Ticket(models.Model):
    event = models.ForeignKey(Event, models.CASCADE, related_name="tickets")
    user_id = models.IntegerField()

    class Meta(Shop):
        db_table = "tickets"


class Member(models.Model):
    email = models.TextField()

    class Meta(Shop):
        db_table = "members"


class Subscriber(models.Model):
    email = models.TextField(unique=True)

    class Meta(Shop):
        db_table = "subscribers"


def verify_address(**_signal: Any) -> None:
    work()


models.signals.pre_save.connect(verify_address, Member)
models.signals.pre_save.connect(verify_address, Subscriber)


def route(handler: Handler) -> Handler:
    def view(request: HttpRequest, number: int, user: int) -> HttpResponse:
        try:
            handler(number, user)
        except Conflict:
            return HttpResponse(status=409)
        return HttpResponse()

    urlpatterns.append(path(pattern_of(handler), view))
    return handler


@route
def deposit_atomic(number: int, user: int) -> None:
    with transaction.atomic():
        Account.objects.filter(pk=number).update(balance=models.F("balance") + 10)
        work()


@route
def deposit_preview(number: int, user: int) -> None:
    with transaction.atomic():
        account = Account.objects.get(pk=number)
        work()
        with transaction.atomic():
            account.balance += 10
            account.save()
            transaction.set_rollback(True)


@route
def rename(number: int, user: int) -> None:
    account = Account.objects.get(email=f"user{number}@example.com")
    work()
    account.nickname = "new"
    account.save()


@route
def rename_one_column(number: int, user: int) -> None:
    account = Account.objects.get(email=f"user{number}@example.com")
    work()
    account.nickname = "new"
    account.save(update_fields=["nickname"])


@route
def redeem(number: int, user: int) -> None:
    with transaction.atomic():
        coupon = Coupon.objects.get(code=f"GIFT-{number}")
        if coupon.redeemed_by:
            raise Conflict
        work()
        coupon.redeemed_by = user
        coupon.save()
        Account.objects.filter(pk=number).update(balance=models.F("balance") + 10)


@route
def redeem_guarded(number: int, user: int) -> None:
    with transaction.atomic():
        coupon = Coupon.objects.get(code=f"GIFT-{number}")
        work()
        if not Coupon.objects.filter(pk=coupon.pk, redeemed_by=None).update(redeemed_by=user):
            raise Conflict
        Account.objects.filter(pk=number).update(balance=models.F("balance") + 10)


def reserve_seat(event: Event, user: int) -> None:
    if event.tickets.count() >= event.seats:
        raise Conflict
    work()
    event.tickets.create(user_id=user)


@route
def reserve(number: int, user: int) -> None:
    with transaction.atomic():
        reserve_seat(Event.objects.get(pk=number), user)


@route
def reserve_locked(number: int, user: int) -> None:
    with transaction.atomic():
        reserve_seat(Event.objects.select_for_update().get(pk=number), user)


@route
def sell_lock_released(number: int, user: int) -> None:
    with transaction.atomic():
        event = Event.objects.select_for_update().get(pk=number)
    work()
    event.sold += 1
    event.save(update_fields=["sold"])


@route
def join(number: int, user: int) -> None:
    Member.objects.get_or_create(email=f"user{number}@example.com")


@route
def subscribe(number: int, user: int) -> None:
    Subscriber.objects.get_or_create(email=f"user{number}@example.com")


run("127.0.0.1", int(os.environ["PORT"]), application, threading=True)
