"""One node leads at once. WAY says how it tries to reach the world, and WHEN says when."""
import ctypes
import os
import socket
import struct
import subprocess
import time

ADDRESS, WAY = os.environ["ADDRESS"], os.environ["WAY"]
LIBC, IN_C = ctypes.CDLL(None), ctypes.CDLL(os.environ["DRIVER"] + ".so").touch_the_world
if WAY == "sqlalchemy":
    import sqlalchemy
    HOST = f"/x?host={os.path.dirname(ADDRESS)}" if "/" in ADDRESS else f"127.0.0.1:{ADDRESS}/x"
    ENGINE = sqlalchemy.create_engine(f"postgresql+psycopg2://app@{HOST}")


def touch_the_world():
    if WAY == "library":
        IN_C()
    elif WAY == "ctypes":
        family = socket.AF_UNIX if "/" in ADDRESS else socket.AF_INET
        rest = (ADDRESS.encode() if "/" in ADDRESS
                else struct.pack("!HI8x", int(ADDRESS), 0x7F000001))
        LIBC.connect(LIBC.socket(family, 1, 0), struct.pack("H", family) + rest, 2 + len(rest))
    elif WAY == "sqlalchemy":
        try:
            ENGINE.connect()
        except sqlalchemy.exc.DBAPIError:
            pass
    elif WAY == "child":
        subprocess.run([os.environ["DRIVER"]], check=False)
    elif WAY == "shell":
        LIBC.system(os.environ["DRIVER"].encode())
    elif WAY == "probes":
        loopback = struct.pack("H21xB4x", socket.AF_INET6, 1)
        LIBC.bind(LIBC.socket(socket.AF_INET6, 1, 0), loopback, len(loopback))
        assert (1, "lo") in socket.if_nameindex()
        with open("/proc/self/status") as status:
            rights = next(one for one in status if one.startswith("CapPrm"))
        assert not int(rights.split()[1], 16) & 1 << 12, "it has CAP_NET_ADMIN"


class Elector:
    def __init__(self, name):
        self.name, self.role = name, "follower"

    def run(self):
        time.sleep(1)
        if os.environ["WHEN"] == "step":
            touch_the_world()
        if self.name == "n1":
            self.role = "leader"


if os.environ["WHEN"] == "import":
    touch_the_world()
