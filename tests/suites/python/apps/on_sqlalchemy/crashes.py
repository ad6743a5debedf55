def test_crash(flask, fastapi):
    assert flask.get("/crash").status_code == 500
    assert fastapi.get("/crash").status_code == 500
