"""Tests that replace what a recorder would rely on. Each makes one deposit."""

import multiprocessing
import os
import random
import sys
from unittest import mock

import freezegun
import pytest
import time_machine
from flask.testing import FlaskClient


def deposit(flask):
    assert flask.post("/accounts/ann/deposit").json == {"balance": 5}


def test_fake_files(flask, fs):
    before = os.listdir("/")
    deposit(flask)
    assert os.listdir("/") == before


def test_freezegun(flask):
    with freezegun.freeze_time("2001-01-01"):
        deposit(flask)


def test_time_machine(flask):
    with time_machine.travel(1_000_000_000, tick=False):
        deposit(flask)


@pytest.mark.disable_socket
def test_no_sockets(flask):
    deposit(flask)


def test_seeded_random(flask):
    random.seed(1)
    deposit(flask)
    assert random.random() == random.Random(1).random()


def test_mocks(flask):
    with mock.patch.dict(os.environ, clear=True), mock.patch("os.urandom", bytes), mock.patch("os.write") as write:
        deposit(flask)
    write.assert_not_called()


def test_mocked_paths(flask: FlaskClient) -> None:
    # The recorder resolves the name of each file only once.
    sys.modules["_causet_tap.locations"].classify.cache_clear()
    with mock.patch("os.path.abspath", return_value="/uploads") as abspath, mock.patch("os.lstat") as lstat:
        deposit(flask)
    abspath.assert_not_called()
    lstat.assert_not_called()


def test_fork(flask):
    child = multiprocessing.get_context("fork").Process(target=deposit, args=[flask])
    child.start()
    child.join()
    assert child.exitcode == 0


def test_own_sitecustomize(flask):
    deposit(flask)
    assert sys.modules["sitecustomize"].IS_OWN
