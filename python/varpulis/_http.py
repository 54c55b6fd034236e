"""Requests to a server or cluster, with retries. Redirects are not followed, because they would carry the API key."""
import contextlib
import http.client
import itertools
import json
import random
import ssl
import time
import urllib.parse
from collections.abc import Sequence
from typing import Any

from ._errors import ApiError, InputError

NETWORK_ERRORS = (OSError, http.client.HTTPException)
_NOT_EXECUTED = (421, 429)
_MAYBE_EXECUTED = (502, 503, 504)
_DELAY_MAX = 60


def _error_of(response: http.client.HTTPResponse, request: str) -> ApiError:
    text, code = response.read().decode(errors="replace"), None
    try:
        body = json.loads(text)
        text, code = body["error"], body.get("code")
    except (ValueError, KeyError, TypeError):
        text = text[:200]  # the page of a proxy
    return ApiError(f"{request} returned {response.status}: {text}", response.status, code)


class Transport:
    def __init__(self, urls: Sequence[str], api_key: str | None, timeout: float, retries: int, tls: ssl.SSLContext | None) -> None:
        self._urls = [urllib.parse.urlsplit(url) for url in urls]
        if not self._urls or any(url.scheme not in ("http", "https") or not url.hostname for url in self._urls):
            raise InputError(f"invalid server address in {list(urls)}. Hint: use a URL such as http://127.0.0.1:9000")
        self._headers = {"Content-Type": "application/json", "Connection": "close"} | ({"x-api-key": api_key} if api_key else {})
        self._timeout, self._retries, self._tls = timeout, retries, tls
        self._current = 0

    def _connection(self, url: urllib.parse.SplitResult) -> http.client.HTTPConnection:
        if url.scheme == "https":
            return http.client.HTTPSConnection(url.netloc, timeout=self._timeout, context=self._tls)
        return http.client.HTTPConnection(url.netloc, timeout=self._timeout)

    def request(self, method: str, path: str, body: bytes | None = None, *, key: str | None = None, streams: bool = False) -> Any:
        """Returns the parsed response or, with `streams`, the open response, its socket and an ExitStack that closes both.

        A request that may have been executed is retried only if it is a GET or has an idempotency key.
        """
        is_idempotent = method == "GET" or key is not None
        headers = self._headers | ({"Idempotency-Key": key} if key else {})
        for attempt in itertools.count():
            url = self._urls[self._current]
            target = f"{url.path.rstrip('/')}/api/v1{path}"
            name = f"{method} {url.scheme}://{url.netloc}{target}"
            delay = min(0.1 * 2**min(attempt, 6), 5) * random.uniform(0.75, 1.25)
            connection, socket = self._connection(url), None
            cleanup = contextlib.ExitStack()
            cleanup.callback(connection.close)
            try:
                connection.connect()
                socket = connection.sock
                connection.request(method, target, body, headers)
                response = cleanup.enter_context(connection.getresponse())
                if response.status < 300 and streams:
                    return response, socket, cleanup.pop_all()
                if response.status < 300:
                    return json.loads(response.read())
                error = _error_of(response, name)
                may_retry = response.status in _NOT_EXECUTED or (is_idempotent and response.status in _MAYBE_EXECUTED)
                if (wait := response.getheader("Retry-After", "")).isdigit():
                    delay = max(delay, int(wait))
            except NETWORK_ERRORS as cause:
                error = ApiError(f"{name} failed: {cause}. Hint: check the address, and that the server is running")
                may_retry = (is_idempotent or socket is None) and not isinstance(cause, ssl.SSLCertVerificationError)
            except json.JSONDecodeError as cause:
                raise ApiError(f"{name} did not return JSON. Hint: check that this is a Varpulis server", response.status) from cause
            finally:
                cleanup.close()
            if not may_retry or attempt >= self._retries or delay > _DELAY_MAX:
                raise error
            self._current = (self._current + 1) % len(self._urls)
            time.sleep(delay)
