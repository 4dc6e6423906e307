"""Keeps the released names of runtime functions that a state holds as values.

After `self.send = host.send`, a node's state has a name such as "send 1a2b3c4d". The checksum
covers the function's bytecode, the names that it uses and its docstring. So before you edit a
function that the user's code can hold, pin it, and add here the checksums from wire.wire_code_name.
"""
import functools
import sys

PYTHONS = [(3, 11), (3, 12), (3, 13), (3, 14), (3, 15)]
# Each pinned name has one checksum for each of these Pythons.
CHECKSUMS = {
    "__enter__:268": "08043c5e 08043c5e 700dd07c b54bc6b2 0f832d72",
    "_live:131": "da9bc7b9 22869523 e2063227 4d9b0842 3356a041",
    "acall:155": "3d76435a 49c9c96f 7382813f 9e296ecb d252b8d3",
    "add_handler:34": "e16e5990 112c2ea9 fa2128f5 fcfe126f e95ccb0d",
    "below:112": "a3b9d1d6 56aeb1c8 a32e7a14 99931cb4 18f8c8e6",
    "call:142": "08261a04 55715662 51d13946 39cd51d8 89a7c47c",
    "call_at:94": "72c3d9ad 98d1fcf7 ba0f58da 5a7fd3d4 24e825b5",
    "call_exception_handler:178": "c9fcd4bc 0072903e 2a584e2c 91d491ae 08b21697",
    "combine:196": "0109144a 9decd8d5 573c7c1c 4ca88c06 86385777",
    "compare:228": "a257d378 e54ea75a 91ca204d cd8f9bcf 8efb4700",
    "connect:119": "9ac0520e 8abdc571 d2fb0a63 9904ee51 5a1c633f",
    "connect:405": "267ffa69 e11a21b0 543a359d 4c51f47c f1b0e7e0",
    "create_task:87": "8ef34b99 8ca2df12 02872bd7 bbedaed7 48d57897",
    "enqueue:79": "7bee4e47 d1c0dc98 764aaff5 11339e73 50592404",
    "execute:418": "8496ac4b 9fd8d1df 13efa04f 0c97405c 069019c0",
    "exit_at_once:60": "02ac97b5 e77b3ea6 04dc1e11 f3e6e7b3 a20c378a",
    "fraction:102": "4acc488b c0d902da b990e390 3b9e996c 0d42fb5d",
    "is_alive:215": "f2bda7d7 e8f4c533 bec6b06e a3ffdce8 f85f0277",
    "parse:79": "b0ba9be9 a555e92c de55b7c2 3dfb0df3 a58ec4fd",
    "pick_seconds:53": "001abead 79cfc378 2bda5a3d 734ae139 7bd4d9bf",
    "pid:274": "0b2eb4ce 32145724 d7be9b18 cded9c71 be7034b6",
    "randbytes:201": "f23cd5eb f04d8a00 ceee2b7b 08e328e5 f01c1c57",
    "read_response:134": "69dbb83f 0f7a1f97 de331e9c 98d28523 229ada82",
    "read_response:158": "a2d4c12c 11c25356 2023f237 f618ac1a 7de45e1a",
    "register:71": "1541551c 5710ac9e a543f26d 78875d76 ced0bc4d",
    "send:41": "9c7a5bef c3588409 749a21ae d45e86a4 fa2ab5c5",
    "set_seed:55": "491d8af9 40f3595c ffed63b1 45151f44 81e567a7",
    "store:47": "a91c2d8d bbf6679f 80cd13cb cf287256 cac86830",
    "token_bytes:193": "b12ad338 52010b72 341f6bbf c2bc66e0 a272d675",
    "unregister:79": "a97e6660 25d4a088 c2576759 15fded8a 6d0a7eee",
}


@functools.cache
def released_name(pin: str | None) -> str | None:
    if pin is None or pin not in CHECKSUMS or sys.version_info[:2] not in PYTHONS:
        return None
    return f"{pin.partition(':')[0]} {CHECKSUMS[pin].split()[PYTHONS.index(sys.version_info[:2])]}"
