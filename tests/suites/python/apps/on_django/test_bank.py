from urllib.request import ProxyHandler, build_opener

from bank.models import Account
from django.db import connection
from django.test import Client, LiveServerTestCase, TestCase, TransactionTestCase


class Cases:
    def setUp(self):
        Account.objects.create(owner="ann")

    def test_deposit(self):
        assert self.client.post("/accounts/ann/deposit").status_code == 200

    def test_duplicate(self):
        assert self.client.post("/accounts/ann").status_code == 409

    async def test_asgi(self):
        assert (await self.async_client.get("/count")).content == b"1"

    def test_export(self):
        with self.assertNumQueries(1):
            assert self.client.get("/export").getvalue() == b"ann"

    def test_export_chain(self) -> None:
        assert self.client.get("/export/chain").getvalue() == b"owner:ann"

    async def test_export_async(self) -> None:
        assert [chunk async for chunk in await self.async_client.get("/export/async")] == [b"1"]

    def test_unread(self):
        Cases.kept_response = self.client.get("/export")

    def test_lock(self):
        assert self.client.post("/lock").content == b"1"

    def test_generic(self):
        assert self.client.get("/generic").status_code == 302

    def test_bulk(self):
        self.client.post("/bulk")
        assert Account.objects.count() == 3


class Wrapped(Cases, TestCase):
    @classmethod
    def setUpTestData(cls):
        assert Client().get("/missing").status_code == 404


class Unwrapped(Cases, TransactionTestCase):
    def test_reconnect(self) -> None:
        connection.close()
        assert self.client.get("/count").content == b"1"


class Live(LiveServerTestCase):
    host = "127.0.0.1"

    def test_live(self):
        with build_opener(ProxyHandler({})).open(f"{self.live_server_url}/count") as response:
            assert response.read() == b"0"
