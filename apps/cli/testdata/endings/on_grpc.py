"""`serve PORT` runs a server, and `call PORT ENDING` exits with 0 if that call succeeds."""

import sys
from concurrent.futures import ThreadPoolExecutor

import grpc

import endings


def serve(port):
    def unary(handle):
        return grpc.unary_unary_rpc_method_handler(handle, response_serializer=lambda text: b"" if text.encode() else None)

    def plain_throw(*_):
        raise Exception("no stock")

    handlers = {end.__name__: unary(lambda *_, end=end: end()) for end in endings.PLAIN}
    handlers["late_throw"] = grpc.unary_stream_rpc_method_handler(lambda *_: endings.late_throw())
    handlers["plain_throw"] = unary(plain_throw)
    handlers["refusal"] = unary(lambda _, context: context.abort(grpc.StatusCode.INVALID_ARGUMENT, "no such size"))
    server = grpc.server(ThreadPoolExecutor(1))
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("shop.Endings", handlers)])
    server.add_insecure_port(f"127.0.0.1:{port}")
    server.start()
    server.wait_for_termination()


def call(port, ending):
    channel = grpc.insecure_channel(f"127.0.0.1:{port}")
    limit_s = endings.LIMIT_S if ending == "time_limit" else 60
    try:
        list(channel.unary_stream(f"/shop.Endings/{ending}")(b"", timeout=limit_s, wait_for_ready=True))
    except grpc.RpcError as error:
        sys.exit(0 if error.code() == grpc.StatusCode.INVALID_ARGUMENT else 1)


if __name__ == "__main__":
    {"serve": serve, "call": call}[sys.argv[1]](*sys.argv[2:])
