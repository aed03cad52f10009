# Makes this process a member. Put the loop into a thread of your program, and give each instance its own nodeId.
import json, os, time, urllib.request
local = "http://127.0.0.1:8081,http://127.0.0.1:8181,http://127.0.0.1:8281"
beat = json.dumps({"nodeId": "reports-1", "service": "reports", "address": "http://127.0.0.1:9400"}).encode()
while True:
    for url in os.environ.get("MUSTER_CLUSTER_COORDINATORS", local).split(","):
        request = urllib.request.Request(f"{url}/cluster/beats", beat, {"content-type": "application/json"})
        try: urllib.request.urlopen(request, timeout=0.5).close(); break  # It tells the others.
        except OSError as error: print(url, error, flush=True)
    time.sleep(1)
