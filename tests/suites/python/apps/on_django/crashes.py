def test_crash(client):
    client.raise_request_exception = False
    assert client.get("/crash").status_code == 500
