"""Starts services that use Django, FastAPI, pydantic, SQLAlchemy and Prometheus again and again."""
import json
import unittest

from projects_test import Case

SHOP = {"conf.py": """
INSTALLED_APPS, SECRET_KEY, OWN = ["shop.apps.Shop"], "key", uuid.uuid4().hex
""", "shop/__init__.py": "", "shop/apps.py": """
import django.apps, django.dispatch
from django.conf import settings
elected, HEARD = django.dispatch.Signal(), []
class Shop(django.apps.AppConfig):
    name = "shop"
    def ready(self): HEARD.append(settings.OWN)
def work():
    elected.connect(lambda **_: HEARD.append(1), weak=False)
    elected.send(None)
    return [settings.OWN, HEARD == [settings.OWN, 1]]
""", "shop/models.py": """
from django.db import models
class Item(models.Model): name = models.CharField(max_length=9)
"""}
SETUP = "os.environ['DJANGO_SETTINGS_MODULE'] = 'conf'; import django; django.setup()"
API = {"api.py": """
import fastapi, prometheus_client, pydantic, sqlalchemy as sa, sqlalchemy.orm
class Settings(pydantic.BaseModel):
    own: str = pydantic.Field(default_factory=lambda: uuid.uuid4().hex)
    starts: int = 0
settings = functools.lru_cache(lambda: Settings())
app, Base = fastapi.FastAPI(title=settings().own), sa.orm.declarative_base()
app.state.votes, engine = [], sa.create_engine("sqlite://")
ROUNDS = prometheus_client.Counter("rounds", "Counts the rounds.")
@app.post("/settings")
def change(new: Settings): return new
def work():
    import rows
    ROUNDS.inc(), app.state.votes.append(str(sa.select(rows.Row)))
    settings().starts += 1
    return [settings().own, len(app.state.votes) == settings().starts == 1]
""", "rows.py": """
from api import Base, sa
BEGIN = time.time()
class Row(Base):
    __tablename__, id = "rows", sa.Column(sa.Integer, primary_key=True)
"""}
ENGINE = {"db.py": """
import sqlalchemy as sa
from unittest import mock
class Link:
    def __init__(self): HEARD.append("opened")
    def __getattr__(self, name): return mock.Mock()
HEARD, engine = [], sa.create_engine("sqlite:///file", creator=Link, poolclass=sa.pool.QueuePool)
sa.event.listen(engine, "first_connect", lambda *_: HEARD.append("first"))
sa.event.listen(engine, "connect", lambda *_: HEARD.append("once"), once=True)
engine.dialect.initialize = lambda _: HEARD.append("asks for the version")
def work():
    for _ in range(2): engine.connect().close()
    return sorted(HEARD)
"""}


class Services(Case):
    def require_fresh_starts(self, run):
        first, other, again = (self.first(run, node) for node in ("n1", "n2", "n1"))
        self.assertEqual(first, again)
        self.assertEqual(first.keys() & {"bound", "panic", "unsupported"}, set(), first)
        self.assertLess(len(json.dumps(first["state"])), 10_000)
        seen = [one["view"]["seen"] for one in (first, other, self.simulated())]
        self.assertEqual(len({own for own, is_fresh in seen if is_fresh}), 3, seen)

    def test_django_is_set_up_by_the_import_or_by_the_start(self):
        for top, start in (SETUP, "pass"), ("", SETUP):
            self.project(top, start, files=SHOP)
            self.require_fresh_starts("sys.modules['shop.apps'].work()")

    def test_an_api_with_settings_models_and_metrics(self):
        self.project("import api", files=API)
        self.require_fresh_starts("api.work()")

    def test_each_start_finds_an_engine_that_has_never_connected(self):
        for top, start in ("import db", "pass"), ("", "import db"):
            self.project(top, start, files=ENGINE)
            for node in "n1", "n2", "n1":
                self.assertEqual(self.seen("sys.modules['db'].work()", node),
                                 ["asks for the version", "first", "once", "opened"])


if __name__ == "__main__":
    unittest.main()
