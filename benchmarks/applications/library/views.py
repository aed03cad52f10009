"""The routes of a library."""

import grpc
import rq
from django.db import connection
from django.http import HttpResponse
from django.urls import include, path, re_path

import tasks

READER = "rosalind@example.com"


def show_book(request, branch, number):
    with connection.cursor() as cursor:
        cursor.execute("SELECT %s", [number])
    return HttpResponse("book")


def count_visit(request):
    return HttpResponse(tasks.store.incr("visits"))


def ask_catalogue(request):
    return HttpResponse(grpc.insecure_channel("127.0.0.1:1").unary_unary("/library.Catalogue/Find")(b""))


def remind(request, queue, outcome):
    if queue == "celery":
        tasks.remind_task.delay(outcome, READER)
    elif queue == "rq":
        rq.Queue("reminders", connection=tasks.store).enqueue("tasks.remind", outcome, READER)
    else:
        tasks.open_channel().basic_publish("", "reminders", f"{outcome} {READER}")
    return HttpResponse("queued")


urlpatterns = [
    re_path(r"^(?P<branch>[^/]+)/", include([re_path(r"^books/(?P<number>\d+)/$", show_book)])),
    path("visits", count_visit),
    path("catalogue", ask_catalogue),
    path("remind/<queue>/<outcome>", remind),
]
