"""What a pod does beside its election. n1 leads once its case has seen what it expects."""
import sim.apiserver

import asyncio
import datetime
import threading

import aiohttp
import kubernetes
import requests

MAPS = "/api/v1/namespaces/a/configmaps"


def watch():
    async def read():
        async with aiohttp.request("GET", f"https://api{MAPS}/b") as reply:
            return (await reply.json())["data"]

    kubernetes.config.load_kube_config(), kubernetes.config.load_incluster_config()
    core = kubernetes.client.CoreV1Api()
    threading.Timer(2, core.patch_namespaced_config_map, ["b", "a", {"data": {"c": "d"}}]).start()
    for event in kubernetes.watch.Watch().stream(core.list_namespaced_config_map, "a"):
        if event["object"].data:
            return asyncio.run(read()) == event["object"].data == {"c": "d"}


def finalizer():
    def set_finalizers(*names):
        requests.patch(url, json={"metadata": {"finalizers": names}},
                       headers={"Content-Type": "application/merge-patch+json"})

    url = f"https://api{MAPS}/b"
    set_finalizers("example.com/cleanup")
    is_kept = "deletionTimestamp" in requests.delete(url).json()["metadata"]
    set_finalizers()
    return is_kept and requests.get(url).status_code == 404


def renew():
    return requests.post("https://api/apis/coordination.k8s.io/v1/namespaces/a/leases", json={
        "metadata": {"generateName": "a"},
        "spec": {"renewTime": datetime.datetime.now(datetime.UTC).isoformat()}}).ok


def start(host):
    done = []

    def run():
        if host.name == "n1":
            assert globals()[host.settings["case"]]()
            done.append(True)
        threading.Event().wait()

    return sim.Node(run=run, leads=lambda: bool(done))


sim.main("pods", start, store=sim.apiserver.Store({MAPS + "/b": {"kind": "ConfigMap"}}),
         settings={"case": {"default": "watch", "choices": ["watch", "finalizer", "renew"]}})
