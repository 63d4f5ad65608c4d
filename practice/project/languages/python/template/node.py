"""Your key-value store. `kvorum project show` describes the next stage, and `kvorum project check` tests it."""

from kvorum_node import NOT_SUPPORTED, Body, Env, State, error, run


class Node:
    """One node. Each start and restart creates a new object, so keep all state in it."""

    def __init__(self, env: Env) -> None:
        self.env = env

    def on_request(self, client: str, request: Body) -> None:
        """Handles a client's request. Start here."""
        self.env.reply(client, request, error(NOT_SUPPORTED))

    def on_message(self, peer: str, message: Body) -> None:
        """Handles a message from another node, from stage 3."""

    def on_timer(self, name: str) -> None:
        """Handles a timer that `env.set_timer` set."""

    def state(self) -> State | None:
        """Returns the node's Raft state, from stage 3. The library calls this after every step."""
        return None


if __name__ == "__main__":
    run(Node)
