"""Runs the same code with the Kubernetes client on the fake and on a real kube-apiserver."""
import datetime
import unittest

import kubernetes

import kubernetes_calls
import kubernetes_patches
import stores_test

START = """import json
c = kubernetes.client.Configuration(host={host!r})
c.ssl_ca_cert, c.proxy = {certificate!r}, None
client = kubernetes.client.ApiClient(c, 'Authorization', 'Bearer test')
leases, core = kubernetes.client.CoordinationV1Api(client), kubernetes.client.CoreV1Api(client)
now, versions = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=1000), dict()
def call(verb, name, version, holder, seconds, number):
    time = now + datetime.timedelta(seconds=number)
    body = dict(metadata=dict(name=name, resourceVersion=versions.get(name + version)))
    if 'lease' in name:
        api, kind = leases, 'lease'
        body['spec'] = dict(holderIdentity=holder, leaseDurationSeconds=seconds, renewTime=time)
    else:
        api, kind, body['data'] = core, 'config_map', dict(holder=holder, number=str(number))
    arguments = dict(read=[name, 'default'], create=['default', body],
                     replace=[name, 'default', body])[verb]
    try:
        one = getattr(api, verb + '_namespaced_' + kind)(*arguments)
    except kubernetes.client.ApiException as error:
        return type(error).__name__, error.status, json.loads(error.body).get('reason')
    is_new = versions.get(name + 'last') != one.metadata.resource_version
    versions[name + 'last'] = one.metadata.resource_version
    versions.setdefault(name + 'first', one.metadata.resource_version)
    return one.kind, is_new, one.data if api is core else (
        one.spec.holder_identity, str(one.spec.renew_time - now))
"""
BUSY = """client.set_default_header('Authorization', 'Bearer plain')
for write, names in (leases.create_namespaced_lease, []), (leases.replace_namespaced_lease, ['a']):
    try:
        write(*names, 'default', dict(metadata=dict(name='a')))
    except kubernetes.client.ApiException as error:
        seen.extend([error.status, error.reason, error.body, error.headers['Retry-After']])
"""
VERBS = {"get": "read", "create": "create", "update": "replace"}


class ApiServer(stores_test.Case):
    fake, maxDiff = "kubernetes", None

    def test_the_client_sees_the_same(self):
        ask, port, certificate = self.enterContext(kubernetes_calls.api_server())
        start = START.format(host=f"https://127.0.0.1:{port}", certificate=str(certificate))
        for seed in range(8):
            calls = [(VERBS[one.verb], f"{one.name}{seed}-{'lease' if seed % 2 else 'map'}",
                      one.version, one.holder, int(one.seconds[1:]), number)
                     for number, one in enumerate(kubernetes_calls.calls_of(seed))]
            code, real = start + "".join(f"seen.append(call{one})\n" for one in calls), []
            exec(code, {"seen": real, "kubernetes": kubernetes, "datetime": datetime})
            with self.subTest(seed):
                self.assertEqual(self.seen(code), list(map(repr, real)))
        names = {"seen": [], "kubernetes": kubernetes, "datetime": datetime}
        exec(start + kubernetes_patches.CODE, names)
        self.assertEqual(list(map(repr, names["seen"])), kubernetes_patches.ANSWERS)
        no_zone = {"metadata": {"name": "a"}, "spec": {"renewTime": "2026-01-01T00:00:00.000001"}}
        self.assertEqual(ask("POST", "", no_zone)["code"], 400)

    def test_a_busy_server_gives_the_same_errors(self):
        host, certificate = self.enterContext(kubernetes_calls.busy_server())
        code = START.format(host=host, certificate=str(certificate)) + BUSY
        real = []
        exec(code, {"seen": real, "kubernetes": kubernetes, "datetime": datetime})
        answer = self.node.begin(code, store_errors=True)
        while "end" not in answer["inputs"]:
            if answer["send"]:
                self.node.reply(None)
                answer = self.node.input("too_many_requests")
            else:
                answer = self.node.wake()
        self.assertEqual(answer["view"]["seen"], list(map(repr, real)))


if __name__ == "__main__":
    unittest.main()
