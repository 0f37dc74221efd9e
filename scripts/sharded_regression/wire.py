"""A client of PostgreSQL's simple query protocol, which keeps the whole answer to a statement as text."""

import base64
import hashlib
import hmac
import secrets
import socket
import struct
from collections.abc import Callable
from dataclasses import dataclass, field

ANSWER_SECONDS_MAX = 180
FIRST_USER_OID = 16384
PROTOCOL_3 = 3 << 16

Row = tuple[str | None, ...]


@dataclass(frozen=True)
class Report:
    """An error or a notice."""

    state: str
    message: str
    detail: str = field(default="", compare=False)


@dataclass
class Answer:
    """A column is its name and its type. Types of users are all 0, because each server has its own object ids. A line of COPY TO is a row."""

    columns: list[tuple[str, int]] = field(default_factory=list)
    rows: list[Row] = field(default_factory=list)
    tags: list[str] = field(default_factory=list)
    notices: list[Report] = field(default_factory=list)
    error: Report | None = None
    status: str = "I"

    @property
    def state(self) -> str:
        return self.error.state if self.error else ""


class Channel:
    """The messages on a socket."""

    def __init__(self, connection: socket.socket) -> None:
        connection.settimeout(ANSWER_SECONDS_MAX)
        self.connection = connection
        self.input = connection.makefile("rb")

    def read_body(self) -> bytes:
        return self.read_exactly(int.from_bytes(self.read_exactly(4)) - 4)

    def read(self) -> tuple[bytes, bytes]:
        return self.read_exactly(1), self.read_body()

    def read_exactly(self, size: int) -> bytes:
        data = self.input.read(size)
        if len(data) < size:
            raise ConnectionError("the connection was closed")
        return data

    def write(self, kind: bytes, body: bytes = b"") -> None:
        self.connection.sendall(kind + struct.pack("!i", len(body) + 4) + body)

    def close(self) -> None:
        self.input.close()
        self.connection.close()


@dataclass(frozen=True)
class Server:
    """The address is the path of a socket, or a port on loopback."""

    address: str | int
    password: str = ""

    def connect(self) -> Channel:
        connection = socket.socket(socket.AF_UNIX if isinstance(self.address, str) else socket.AF_INET)
        try:
            connection.connect(self.address if isinstance(self.address, str) else ("127.0.0.1", self.address))
        except OSError:
            connection.close()
            raise
        return Channel(connection)


def decode(data: bytes) -> str:
    return data.decode(errors="surrogateescape")


def encode(text: str) -> bytes:
    return text.encode(errors="surrogateescape")


def literal(text: str) -> str:
    return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'"


def report_in(body: bytes) -> Report:
    fields = {part[:1]: decode(part[1:]) for part in body.split(b"\0")}
    return Report(fields[b"C"], fields[b"M"], fields.get(b"D", ""))


def columns_in(body: bytes) -> list[tuple[str, int]]:
    columns, rest = [], body[2:]
    while rest:
        name, rest = rest.split(b"\0", 1)
        kind = int.from_bytes(rest[6:10])
        columns.append((decode(name), kind if kind < FIRST_USER_OID else 0))
        rest = rest[18:]
    return columns


def row_in(body: bytes) -> Row:
    values: list[str | None] = []
    position = 2
    while position < len(body):
        size = int.from_bytes(body[position : position + 4], signed=True)
        position += 4 + max(size, 0)
        values.append(None if size < 0 else decode(body[position - size : position]))
    return tuple(values)


class Session:
    """A session of the role app. Raises ConnectionError if the server refuses or ends it."""

    def __init__(self, server: Server, settings: dict[str, str]) -> None:
        self.channel = server.connect()
        self.status = "I"
        self.greeting: list[tuple[bytes, bytes]] = []
        startup = {"user": "app", "database": "omnisql", "client_encoding": "UTF8"} | settings
        self.channel.write(b"", struct.pack("!i", PROTOCOL_3) + b"".join(encode(f"{name}\0{value}\0") for name, value in startup.items()) + b"\0")
        while not self.greeting or self.greeting[-1][0] != b"Z":
            kind, body = self.read_login()
            if kind == b"R" and int.from_bytes(body[:4]) == 10:
                self.prove_password(server.password)
            else:
                self.greeting.append((kind, body))

    def read_login(self) -> tuple[bytes, bytes]:
        kind, body = self.channel.read()
        if kind == b"E":
            self.channel.close()
            raise ConnectionError(report_in(body).message)
        return kind, body

    def prove_password(self, password: str) -> None:
        """SCRAM-SHA-256, RFC 5802."""
        first = f"n=,r={secrets.token_hex()}"
        self.channel.write(b"p", b"SCRAM-SHA-256\0" + struct.pack("!i", len(first) + 3) + encode(f"n,,{first}"))
        challenge = decode(self.read_login()[1][4:])
        nonce, salt, iterations = (part[2:] for part in challenge.split(","))
        key = hmac.digest(hashlib.pbkdf2_hmac("sha256", encode(password), base64.b64decode(salt), int(iterations)), b"Client Key", "sha256")
        last = f"c=biws,r={nonce}"
        signature = hmac.digest(hashlib.sha256(key).digest(), encode(f"{first},{challenge},{last}"), "sha256")
        self.channel.write(b"p", encode(f"{last},p=") + base64.b64encode(bytes(a ^ b for a, b in zip(key, signature))))

    def exchange(self, sql: str, listener: Callable[[bytes, bytes], None]) -> Answer:
        """The listener sees each message of the answer, and must send the data that COPY FROM asks for."""
        self.channel.write(b"Q", encode(sql) + b"\0")
        answer = Answer()
        while True:
            kind, body = self.channel.read()
            listener(kind, body)
            match kind:
                case b"T":
                    answer.columns += columns_in(body)
                case b"D":
                    answer.rows.append(row_in(body))
                case b"d":
                    answer.rows.append((decode(body),))
                case b"C":
                    answer.tags.append(decode(body[:-1]))
                case b"N":
                    answer.notices.append(report_in(body))
                case b"E":
                    answer.error = report_in(body)
                case b"Z":
                    self.status = answer.status = decode(body)
                    return answer

    def run(self, sql: str, inputs: tuple[bytes, ...] = ()) -> Answer:
        """Each COPY FROM in the text gets the next of the inputs."""
        remaining = iter(inputs)

        def send_input(kind: bytes, _: bytes) -> None:
            if kind == b"G":
                self.channel.write(b"d", next(remaining, b""))
                self.channel.write(b"c")

        return self.exchange(sql, send_input)

    def rows(self, sql: str) -> list[tuple[str, ...]]:
        """For a statement that must succeed. NULL is an empty text."""
        answer = self.run(sql)
        if answer.error:
            raise RuntimeError(f"{sql}: {answer.error}")
        return [tuple(value or "" for value in row) for row in answer.rows]

    def close(self) -> None:
        self.channel.close()
