from collections.abc import AsyncIterator
from contextlib import suppress
from itertools import chain

from django.db import IntegrityError, connection, transaction
from django.http import HttpRequest, HttpResponse, StreamingHttpResponse
from django.urls import path, re_path
from django.views import View
from django.views.generic import RedirectView

from bank.models import Account


class Deposit(View):
    def post(self, request, owner):
        account = Account.objects.get(owner=owner)
        with transaction.atomic():
            Account.objects.filter(owner=owner).update(balance=account.balance + 5)
            with suppress(IntegrityError), transaction.atomic():
                Account.objects.create(owner=owner)
        with transaction.atomic(savepoint=False):
            Account.objects.create(owner="fees")
        return HttpResponse()


def create(request, owner):
    try:
        with transaction.atomic():
            Account.objects.create(owner=owner)
    except IntegrityError:
        return HttpResponse(status=409)
    return HttpResponse(status=201)


async def count(request):
    return HttpResponse(str(await Account.objects.acount()))


def export(request):
    def lines():
        yield from Account.objects.values_list("owner", flat=True)

    return StreamingHttpResponse(lines())


def export_chain(request: HttpRequest) -> StreamingHttpResponse:
    return StreamingHttpResponse(chain(["owner:"], Account.objects.values_list("owner", flat=True).iterator()))


async def export_async(request: HttpRequest) -> StreamingHttpResponse:
    async def lines() -> AsyncIterator[str]:
        yield str(await Account.objects.acount())

    return StreamingHttpResponse(lines())


def bulk(request):
    with connection.cursor() as cursor:
        rows = ((owner,) for owner in ("bob", "eve"))
        cursor.executemany("INSERT INTO bank_account (owner, balance) VALUES (%s, 0)", rows)
    return HttpResponse()


@transaction.atomic
def lock(request):
    Account.objects.select_for_update().get(owner="ann")
    connection.connection.cursor().execute("UPDATE bank_account SET balance = 1")
    return HttpResponse(Account.objects.count())


class Generic(RedirectView):
    url = "/count"


def crash(request):
    raise KeyError("a private value")


urlpatterns = [
    path("accounts/<owner>/deposit", Deposit.as_view()),
    path("accounts/<owner>", create),
    re_path(r"^count$", count),
    path("export", export),
    path("export/chain", export_chain),
    path("export/async", export_async),
    path("bulk", bulk),
    path("lock", lock),
    re_path(r"^(?:v1/)?generic$", Generic.as_view()),
    path("crash", crash),
]
