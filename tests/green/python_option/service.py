"""A service with global loggers and a thread from its import. It renews by WATCH and MULTI."""
import logging.handlers
import os
import socket
import threading
import time

import redis
import structlog
from loguru import logger

BUG = os.environ.get("BUG")
KEY = "service:leader"
logger.add("loguru.log", enqueue=True, rotation="1 MB")
logging.basicConfig(level="INFO", handlers=[logging.handlers.RotatingFileHandler("logging.log")])
events = structlog.get_logger()
print("the import prints")


class Elector:
    def __init__(self):
        self.name, self.until = socket.gethostname(), 0.0
        self.server = redis.Redis(decode_responses=True)
        self.logs = [logger.bind(node=self.name), events.bind(node=self.name)]

    def is_leader(self):
        return time.monotonic() < self.until

    def take(self):
        with self.server.pipeline() as pipe:
            pipe.watch("another key" if BUG == "watch" else KEY)
            if pipe.get(KEY) not in (None, self.name):
                return False
            pipe.multi()
            pipe.set(KEY, self.name, ex=2)
            return pipe.execute()[0]

    def attempt(self):
        until = time.monotonic() + (3 if BUG == "deadline" else 2)
        try:
            if self.take():
                self.until = until
                logger.info("loguru: {} leads" + " {}" * (BUG == "log"), self.name)
                logging.info("logging: %s leads", self.name)
                events.info("structlog: it leads")
        except redis.RedisError:
            pass

    def start(self):
        def loop():
            while True:
                self.attempt()
                time.sleep(1)

        threading.Thread(target=loop, daemon=True).start()


elector = Elector()
elector.start()
