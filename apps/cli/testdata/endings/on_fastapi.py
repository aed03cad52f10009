from fastapi import FastAPI
from fastapi.middleware.gzip import GZipMiddleware
from fastapi.responses import JSONResponse, StreamingResponse

import endings

app = FastAPI()
app.add_middleware(GZipMiddleware, minimum_size=1)


def serve(end):
    app.get(f"/{end.__name__}")(lambda: JSONResponse(end()))


for end in endings.PLAIN:
    serve(end)
app.get("/late_throw")(lambda: StreamingResponse(endings.late_throw()))
