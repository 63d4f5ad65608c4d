"""Shows that the API check notices a missing route, using a mock of the book server."""

import sys

import http_api
import pytest

SERVER = """
import http.server, socketserver, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.headers["Authorization"] != "Bearer abc":
            self.send_response(403)
        else:
            self.send_response(415 if f"{self.command} {self.path}" == sys.argv[1] else int(sys.argv[2]))
        self.end_headers()
    do_POST = do_GET
server = socketserver.TCPServer(("127.0.0.1", 0), Handler)
print(f"Open http://127.0.0.1:{server.server_address[1]}/?token=abc", flush=True)
server.serve_forever()
"""


def list_routes(route: str, other_status: int) -> set[str]:
    with http_api.start_server([sys.executable, "-c", SERVER, route, str(other_status)]) as (port, token):
        return http_api.probe(port, token, ["GET", "POST"], {"/api/run"})


@pytest.mark.parametrize("route", ["POST /api/run", "GET /api/run"])
def test_a_route_is_listed_only_with_its_own_method(route):
    assert list_routes(route, 405) == {route}


@pytest.mark.parametrize("status", [403, 404, 405, 500])
def test_a_renamed_route_is_missing(status):
    assert list_routes("POST /api/execute", status) == set()


def test_a_server_that_accepts_everything_fails():
    with pytest.raises(RuntimeError, match="unknown route"):
        list_routes("POST /api/run", 200)


def test_a_server_that_does_not_start_fails():
    with pytest.raises(RuntimeError, match="stopped before"), http_api.start_server([sys.executable, "-c", ""]):
        pass


def test_new_routes_are_found_in_literals_and_call_tables():
    router = 'routes.route("/api/run", post(run)).route(&format!("/api/study/{call}"), handler)'
    tables = 'pub const CALLS: [&str; 2] = [\n"plan",\n"quiz"];'
    assert http_api.find_candidates(router, tables) == {"/api/run", "/api/study/plan", "/api/study/quiz"}


def test_only_routes_under_an_internal_segment_are_exempt():
    router = '"/api/internal/work/{call}", "/api/internals", "/api/{call}"'
    tables = 'const CALLS: [&str; 2] = ["save", "internal/load"];'
    assert http_api.find_candidates(router, tables) == {"/api/internals", "/api/save"}
