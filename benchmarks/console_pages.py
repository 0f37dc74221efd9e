#!/usr/bin/env python3
"""Polls like COUNT open pages of the console until it is killed or a call fails. Usage: console_pages.py COUNT URL..., with PGPASSWORD set."""

import http.client
import itertools
import json
import os
import sys
import time
from urllib.parse import urlsplit

# The calls of the pages Cluster and Activity, and the seconds between them. The other pages ask less.
VIEWS = [{"cluster": 2}, {"cluster": 5, "activity": 3}]


class Page:
    """One session of the console, on its own connection."""

    def __init__(self, url):
        self.connection = http.client.HTTPConnection(urlsplit(url).netloc, timeout=30)
        self.headers = {"OmniSQL-Console": "login"}
        response, body = self.call("POST", "login", json.dumps({"role": "app", "password": os.environ["PGPASSWORD"]}))
        self.headers = {"OmniSQL-Console": json.loads(body)["key"], "Cookie": response.headers["Set-Cookie"].split(";")[0]}

    def call(self, method, path, body=None):
        self.connection.request(method, f"/console/api/{path}", body, self.headers)
        response = self.connection.getresponse()
        answer = response.read()
        if response.status != 200:
            sys.exit(f"{path}: {response.status} {answer.decode()}")
        return response, answer


def main():
    count, urls = int(sys.argv[1]), sys.argv[2:]
    pages = [Page(urls[number % len(urls)]) for number in range(count)]
    for page in pages:
        page.call("GET", "activity")
    print("logged in", flush=True)
    start = time.monotonic()
    for turn in itertools.count():
        second, number = divmod(turn, count)
        time.sleep(max(0, start + turn / count - time.monotonic()))
        for path, period in VIEWS[number % len(VIEWS)].items():
            if (second + number // len(VIEWS)) % period == 0:
                pages[number].call("GET", path)


main()
