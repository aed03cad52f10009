from django.http import JsonResponse, StreamingHttpResponse
from django.urls import path

import endings

SECRET_KEY = "only for this test"
ALLOWED_HOSTS = ["*"]
ROOT_URLCONF = __name__
MIDDLEWARE = ["django.middleware.gzip.GZipMiddleware"]

urlpatterns = [path(end.__name__, lambda _, end=end: JsonResponse(end(), safe=False)) for end in endings.PLAIN]
urlpatterns.append(path("late_throw", lambda _: StreamingHttpResponse(endings.late_throw())))
