"""The ways in which work ends. Each server and queue beside this file has one handler for each."""

import os
import signal
import time

LIMIT_S = 3


class SoldOut(Exception):
    pass


def refusal():
    raise SoldOut("no such size")


def result():
    return "done"


def throw():
    return {}["street"]


def unencodable():
    return (letter for letter in "a generator")


def time_limit():
    time.sleep(2 * LIMIT_S)
    return "too late"


def killed():
    os.kill(os.getpid(), signal.SIGKILL)


def late_throw():
    yield b"the first part"
    throw()


def marker():
    return "all earlier work has ended"


PLAIN = [result, throw, unencodable, time_limit, killed, marker]
