"""Calls shop.Prices/Get at the address in its argument, on one channel, and prints each answer or status."""

import sys
import time

import grpc

get = grpc.insecure_channel(sys.argv[1], [("grpc.enable_http_proxy", 0)]).unary_unary("/shop.Prices/Get")
while True:
    try:
        # The text of the answer follows its field number and its length.
        print(get(b"", timeout=30)[2:].decode(), flush=True)
    except grpc.RpcError as error:
        print(error.code().name, flush=True)
    time.sleep(0.02)
