"""A driver whose use can't be seen, with its test."""

from serving import serve

paramstyle = "qmark"
connect = object


class Error(Exception):
    pass


def test_request():
    serve(connect)
