from unittest import mock


def test_deposit(flask):
    with mock.patch("_causet_tap.parameters.render", side_effect=ValueError("a private value")):
        assert flask.post("/accounts/ann/deposit").json == {"balance": 5}
