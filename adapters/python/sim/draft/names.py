"""Has the names that elections give their parts. In a list, the likeliest pattern comes first."""
import functools
import re
from collections.abc import Mapping
from typing import TypeVar

Member = TypeVar("Member")

TOPIC = r"leader(?!_?board)|(?<![a-z])(re)?(elect(?!r)|raft)|bully|paxos|(?<![a-z])lease|campaign"
TOPIC += "|view_change"
CHIEF = "(leader|leading|master|primary|coordinator|elected)"
LEADS = [rf"leads|(is_?|am_|i_?am_?|am_i_)(the_|current_|currently_)?{CHIEF}|leading",
         r"(has|have|holds|holding|owns)_(lock|lease|leadership)|elected|leadership",
         rf"is_\w*{CHIEF}(_now|_node|_instance|_flag|_event)?|{CHIEF}_(event|flag)"]
HOLDS = [rf"{CHIEF}(_status|_state)?", r"(is_|lock_|lease_)?(held|acquired|locked|owned|owner)"]
HOLDINGS = [r"(acquired|held|owned|my)_(locks|leases|keys|shards|partitions)|(locks|leases)_held"]
ASKS = [*LEADS, rf"(check|verify)_(is_|if_)?{CHIEF}(ship)?"]
LEADER_ID = [rf"(current_|known_)?({CHIEF}|coord)(_?id|_name|_port|_addr|_address|_node)?"]
ROLE = [r"(\w+_)?role", r"(current_|raft_|node_|server_)?state", r"(\w+_)?(status|state|mode|type)"]
TERM = [r"(raft_)?(current_?|curr?_)?term(_number)?", "(current_|election_)?(epoch|term)",
        "view_(no|number)"]
VOTE = [r"voted?_?for(_node)?(_id)?|vote|voted_(candidate|to|id)"]
LOG = [r"(raft_)?logs?|(log_)?entries"]
COMMIT = [r"commit(ted)?_?(index|idx|length|len)"]
WRITE = [r"(propose|submit)(_command|_entry)?|(append|add)_(log_)?(entry|command)",
         r"(handle_)?client_(request|command|append|write)"]

RUN = ["start", "run|run_forever|serve|serve_forever|main", "aenter|enter",
       r"(run|start)_\w*|campaign|elect|begin|launch|initiali[sz]e|init|setup|startup",
       r"\w*(loop|worker|forever)"]
STOP = [r"a?(stop|shutdown)", r"(stop|shutdown)_\w*", "a?close|cleanup|destroy|cancel"]
ACQUIRE = [r"\w*(acquire|claim)_or_\w+|\w+_or_acquire\w*",
           r"(try_|attempt_)?(to_)?a?(acquire|claim|take|obtain|become|elect|campaign|lock)(_\w+)?",
           r"(\w+_)?(acquire|claim|elect)\w*|attempt\w*|(try|ensure)_lead\w*"]
RENEW = [r"(\w+_)?a?(renew|refresh|extend|reacquire|reelect|keep_?alive|prolong)(_\w+)?",
         r"(send_)?heartbeat|touch|maintain\w*"]
STEP_DOWN = "step_?down|abdicate|(yield|transfer)_leadership"
RELEASE = ["a?(release|resign|unlock)",
           r"(\w+_)?a?(release|resign|unlock|relinquish|abdicate|step_down|give_up)(_\w+)?"]
LOST = (r"\w*(lost|lose|loss|stop|demot|revok|resign|releas|follow|step_?down|stepped|depos|"
        r"standby|unelect|defeat)\w*")
GAINED = r"\w*(elect|start|gain|acquir|promot|bec[oa]me|won|win|lead|master)\w*"
CALLBACK = r"on_\w+|onst\w+|\w*(callback|_cb|_hook|_handler)"

RECEIVE = [r"(on|handle|receive|process|recv)_(message|msg|rpc)(_received)?|step",
           "receive|deliver|handle|on_receive|dispatch"]
TRANSPORT = r"\w*(transport|network|net|bus|rpc|sender|client)"
SEND = r"(send|broadcast|post|emit|transmit)\w*"
ADDRESSEE = r"(to|dest|dst|destination|target|receiver|recipient)(_node|_peer)?(_id)?"
DESTINATION = rf"{ADDRESSEE}|(peer|node|addr|address)(_id)?"
NOW = "now|current_time"
OTHER_SERVICES = ("redis|db_|database|postgres|sql|mongo|cassandra|smtp|mail|metrics|kafka|secret|"
                  "password")

UNIT = ("(my|own|self|this|local|node|instance|worker|pod|server|candidate|owner|holder|replica|"
        "process|member|peer|host)")
OWN_ID = (rf"me|name|identifier|owner|holder|candidate|hostname|[npu]?id|pod|node|rank|priority|"
          rf"index|(\w+_)?({UNIT}_?(id|name|index|number)|identity)")
OWN_ADDRESS = (rf"(\w*{UNIT}_|bind_|listen_|advertised?_)?(addr|address|endpoint)|listen|bind|"
               rf"\w*{UNIT}_url|self_node")
OWN_HOST = rf"(\w*{UNIT}_|bind_|listen_)?(host|ip)"
OWN_PORT = rf"(\w*{UNIT}_|bind_|listen_|http_|raft_|app_|tcp_|udp_|g?rpc_)?port"
OTHERS = (r"(\w+_)?(peers|others|neighbou?rs|partners|fellows?|"
          r"(peer|other|partner|neighbou?r)s?_\w*(s|list|map|dict|table|info|str|json))")
EVERYONE = (r"(\w+_)?(nodes|members|servers|voters|replicas|hosts|addresses|ports|processes)|"
            r"cluster|validators|(node|server|member|all|cluster)s?_"
            r"(ids|list|urls|addrs|map|table|dict|info)")
COUNT = r"(n|num|total|number_of)_(nodes|servers|processes|replicas)|cluster_size|node_count"
KEY = (r"(\w+_)?key(_name)?|(\w+_)?(lock|lease|election|resource|service|group|app)_(name|id)|"
       r"resource|config_?map(_name)?")
LIFETIME = r"(\w+_)?(ttl|lease|duration|expir[a-z]*|timeout)(_time|_ms|_s|_secs?|_seconds|_millis)?"
INTERVAL = (r"(\w+_)?(interval|period|retry|renew|poll|heartbeat|delay|every|refresh)"
            r"(_ms|_s|_secs?|_seconds|_millis)?")
MILLISECONDS = r"\w+_(ms|millis|milliseconds)|px"
LEASE = r"(\w+_)?(lease|ttl|acquire|renew)(_\w+)?"
OF_PEERS = [r"\w*(peer|neighbou?r|vot(e|ing)|ballot|quorum|majority|recv)\w*", OTHERS, EVERYONE,
            r"(send|broadcast)(?!_heartbeat$)\w*|transport|[io]\w*box", *TERM[:1]]
PRETENDED = r"\w*(fake|mock|mem|null)\w*"


@functools.cache
def plain(name: str) -> str:
    """Turns "__isLeader" into "is_leader"."""
    return re.sub("(?<=[a-z0-9])(?=[A-Z])", "_", name).strip("_").lower()


def fits(name: str, *patterns: str) -> bool:
    return any(re.fullmatch(one, plain(name)) for one in patterns)


def ranked(members: Mapping[str, Member], patterns: list[str]) -> list[Member]:
    """Returns the members whose names fit. For each pattern, the public ones come first."""
    order = sorted(members, key=lambda name: name.startswith("_"))
    return [members[name] for name in dict.fromkeys(
        name for pattern in patterns for name in order if fits(name, pattern))]


def best(members: Mapping[str, Member], patterns: list[str]) -> Member | None:
    return next(iter(ranked(members, patterns)), None)


def is_acquisition(name: str) -> bool:
    """Says whether a name such as "acquire_leadership" leaves no doubt about its function."""
    return "acquire" in name and fits(name, *ACQUIRE) and is_on_topic(name)


def is_on_topic(name: str) -> bool:
    return bool(re.search(TOPIC, plain(name)))
