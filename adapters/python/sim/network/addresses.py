"""Gives each node its address, and finds the node behind a host and a port."""
import functools
import re
import zlib
from collections.abc import Callable, Sequence
from typing import NoReturn

from ..base.failures import refuse
from ..base.replacing import refuse_call
from ..sched.scheduler import Scheduler

Address = tuple[str, int]
AddressesOf = Callable[[int], str | Sequence[str]]
LOOPBACK = "127.0.0.1"
THIS_MACHINE = ("", "localhost", "0.0.0.0", "::", "::1")
STORE = "127.0.2.1"
BROADCAST = "255.255.255.255"
NUMERIC = re.compile(r"\d+(\.\d+){3}")
# Each node has its own range of ports for clients, so a reply finds it even on a shared host.
FIRST_CLIENT_PORT, CLIENT_PORTS = 61_000, 500


class Addresses:
    given: AddressesOf | None = None  # The adapter passes this to sim.main.
    has_store = False  # A store with sockets has all addresses that no node has.
    names: dict[str, str] = {}  # Each name of the store has an IP address of its own.


def set_addresses(given: AddressesOf | None) -> None:
    Addresses.given = given
    table_of.cache_clear()


def texts_of(number: int) -> list[str]:
    """Returns a node's addresses as the adapter has written them."""
    given = Addresses.given(number) if Addresses.given else f"n{number + 1}:7000"
    return list(given) if isinstance(given, (list, tuple)) else [str(given)]


def split(text: str) -> Address:
    match = re.fullmatch(r"(?:\w+://)?\[?([^/\]]*)\]?:(\d+)(/.*)?", str(text))
    if not match:
        refuse(f"a node has the address {text!r}",
               'let `addresses` return a text such as "localhost:8001"')
    return LOOPBACK if match[1] in THIS_MACHINE else match[1].lower(), int(match[2])


class Table:
    """Knows the addresses of a cluster. A host's name resolves to 127.0.1.N."""

    def __init__(self, count: int) -> None:
        self.ips = {**dict.fromkeys(THIS_MACHINE, LOOPBACK), "<broadcast>": BROADCAST}
        self.owners: dict[Address, int] = {}
        self.first: dict[int, Address] = {}
        for number in range(count):
            for host, port in map(split, texts_of(number)):
                ip = host if NUMERIC.fullmatch(host) else f"127.0.1.{number + 1}"
                address = self.ips.setdefault(host, ip), port
                self.first.setdefault(number, address)
                if self.owners.setdefault(address, number) != number:
                    refuse(f"two nodes have the address {host}:{port}",
                           "let `addresses` give each number its own host or port")
        for number, (ip, _) in self.first.items():
            self.ips.setdefault(f"n{number + 1}", ip)


@functools.cache
def table_of(count: int) -> Table:
    return Table(count)


def table() -> Table:
    return table_of(len(Scheduler.host.nodes))


def own_number() -> int:
    return Scheduler.host.nodes.index(Scheduler.host.name)


def own_address() -> Address:
    return table().first[own_number()]


def ip_of(number: int) -> str:
    return table().first[number][0]


def client_port(choice: int) -> int:
    return FIRST_CLIENT_PORT + CLIENT_PORTS * own_number() + choice % CLIENT_PORTS


def is_multicast(ip: str) -> bool:
    return 224 <= int(ip.partition(".")[0]) < 240


def resolve(host: str, port: int) -> str:
    return table().ips.get(host.lower()) or (
        host if NUMERIC.fullmatch(host) else ip_of_store(host) if Addresses.has_store else
        refuse_address(host, port))


def ip_of_store(host: str) -> str:
    code = zlib.crc32(host.encode())
    ip = f"127.{1 + code % 250}.{code >> 8 & 255}.{1 + (code >> 16) % 250}"
    Addresses.names[ip] = host
    return ip


def is_foreign(address: Address, is_own_port: bool) -> bool:
    if address[0] == LOOPBACK:
        return not is_own_port and address not in table().owners
    return all(ip != address[0] for ip, _ in table().owners)


def node_at(address: Address, is_own_port: bool) -> int:
    """Returns the node that has this host and port, or is alone on this host."""
    owners, (ip, port) = table().owners, address
    if address in owners:
        return owners[address]
    on_host = {number for (its_ip, _), number in owners.items() if its_ip == ip}
    if len(on_host) == 1:
        return on_host.pop()
    if is_own_port and (ip == LOOPBACK or own_number() in on_host):
        return own_number()
    client = (port - FIRST_CLIENT_PORT) // CLIENT_PORTS
    return client if client in on_host else refuse_address(ip, port)


def refuse_address(host: str, port: int) -> NoReturn:
    known = ", ".join(text for number in table().first for text in texts_of(number))
    pattern = f"{host}:{{{port - port % 10 + 1} + number}}"
    if host != LOOPBACK and (digits := re.fullmatch(r"(.*?)(\d+)(\D*)", host)):
        pattern = f"{digits[1]}{{{int(digits[2]) // 10 * 10 + 1} + number}}{digits[3]}:{port}"
    refuse_call(f"no node has the address {host}{f':{port}' if port else ''}",
                f"the nodes are at {known}. A store needs sim.redis, sim.postgres or the like. "
                "Over HTTP, it may be sim.etcd or sim.apiserver. "
                "For a peer, give the code host.peer_addresses, or give sim.main the code's own, "
                f'as in addresses=lambda number: f"{pattern}"')
